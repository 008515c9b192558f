package records

import (
	"context"
	"iter"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
)

// Side is one of two ledgers being compared: a local one or that of an untrusted peer.
type Side interface {
	// Frontier returns the frontier that the side reports.
	Frontier(ctx context.Context) (ledger.Frontier, error)
	// Entries yields the entries of a log with from ≤ seq < to, in order.
	Entries(ctx context.Context, o ledger.Origin, from, to uint64) iter.Seq2[*ledger.Entry, error]
}

// Side returns this ledger as one side of a comparison.
func (r *Reader) Side() Side { return storeSide{r.s} }

type storeSide struct{ s *store.Store }

func (s storeSide) Frontier(context.Context) (ledger.Frontier, error) { return s.s.Frontier(), nil }

func (s storeSide) Entries(ctx context.Context, o ledger.Origin, from, to uint64) iter.Seq2[*ledger.Entry, error] {
	return s.s.Log(ctx, o, from, to)
}
