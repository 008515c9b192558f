package intake

import (
	"context"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/base/access/authority"
)

// Rules lets admission read records as the counts of elections and books do, without importing them.
// Package admission implements it. A writer with nil Rules refuses all ballots and votes.
type Rules interface {
	authority.Parser
	// NewCount returns a count that reads a ledger on demand.
	NewCount(s *store.Store, own ledger.Origin) Count
}

// Count answers the questions for which admission needs the count of a ballot.
type Count interface {
	// RegistrarIsDesk reports whether the registrar's next withdrawal would count as that of a desk.
	RegistrarIsDesk(ctx context.Context, ballot record.ContentID) (bool, error)
	// CheckWithdrawal returns an error if the registrar would endanger the count by withdrawing a
	// registration now.
	CheckWithdrawal(ctx context.Context, ballot, reg record.ContentID) error
}
