package drafts

import (
	"context"

	"github.com/google/uuid"

	"pyvnode/node/apps/ballots"
)

// Published returns the ballot that this node made from a draft, or nil. The draft need not exist any more.
func Published(ctx context.Context, e ballots.Reader, id uuid.UUID) (*ballots.BallotStatus, error) {
	all, err := e.List(ctx, ballots.ListBallots{}, nil)
	if err != nil {
		return nil, err
	}
	for _, b := range all {
		if !b.Official || b.UUID != id.String() {
			continue
		}
		status, err := e.Status(ctx, ballots.BallotQuestion{Ballot: b.ID.String()}, nil)
		if err != nil || status.Is("registrar") {
			return status, err
		}
	}
	return nil, nil
}
