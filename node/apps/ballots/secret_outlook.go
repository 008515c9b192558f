package ballots

import (
	"context"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/node/core/records"
)

// OutlookReader says whether the count can still refuse a vote. It is separate from [Reader],
// which other programs may implement.
type OutlookReader interface {
	Outlook(ctx context.Context, ballot record.ContentID, vote records.Place) (livetally.Outlook, error)
}

// Outlook implements [OutlookReader].
func (o *Office) Outlook(ctx context.Context, ballot record.ContentID, vote records.Place) (livetally.Outlook, error) {
	return o.tallies.Outlook(ctx, ballot, election.Place(vote))
}

// warnOfNamedSum explains why a secret ballot without a close takes no more votes.
func (o *Office) warnOfNamedSum(ctx context.Context, b *BallotStatus, s *ballotState) error {
	if s.closed != nil {
		return nil
	}
	sums, err := o.tallies.NamedSums(ctx, s.Definition)
	if len(sums) > 0 {
		b.Warnings = append(b.Warnings, "voting has ended: the trustees have started the count without a close, so nodes refuse further votes")
	}
	return err
}
