package ballots

import (
	"context"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/node/core/records"
)

// SafetyReader says whether a vote is safe. It is separate from [Reader], which other programs may
// implement.
type SafetyReader interface {
	Safety(ctx context.Context, ballot record.ContentID, vote records.Place) (livetally.Safety, error)
}

// SafetyOf returns the safety of a vote. If e is no [SafetyReader], no vote is known to be safe.
func SafetyOf(ctx context.Context, e Reader, ballot record.ContentID, vote records.Place) (livetally.Safety, error) {
	if reader, ok := e.(SafetyReader); ok {
		return reader.Safety(ctx, ballot, vote)
	}
	return livetally.Safety{}, nil
}

// Safety implements [SafetyReader], also for the ballots of earlier networks.
func (o *OfficeReader) Safety(ctx context.Context, ballot record.ContentID, vote records.Place) (livetally.Safety, error) {
	if _, err := o.tallies.Definition(ctx, ballot); err != nil {
		if o, err = o.holder(ctx, ballot.String(), nil); err != nil {
			return livetally.Safety{}, err
		}
	}
	return livetally.SafetyOf(ctx, o.tallies, ballot, election.Place(vote))
}
