package ballots

import (
	"context"
)

// warnOfNamedSum explains why a secret ballot without a close takes no more votes.
func (o *OfficeReader) warnOfNamedSum(ctx context.Context, b *BallotStatus, s *ballotState) error {
	if s.closed != nil {
		return nil
	}
	sums, err := o.tallies.NamedSums(ctx, s.Definition)
	if len(sums) > 0 {
		b.Warnings = append(b.Warnings, "voting has ended: the trustees have started the count without a close, so nodes refuse further votes")
	}
	return err
}
