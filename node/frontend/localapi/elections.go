package localapi

import (
	"context"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/problem"
	"pyvnode/node/services/operations"
)

// remoteElections implements [ballots.Elections] by calling the running node.
type remoteElections struct{ c *Client }

// Elections returns the running node's elections service.
func (c *Client) Elections() ballots.Elections { return remoteElections{c} }

func (e remoteElections) List(ctx context.Context, q ballots.ListBallots, p problem.Progress) ([]ballots.ListedBallot, error) {
	return call(ctx, e.c, operations.ListBallots, q, p)
}

func (e remoteElections) Status(ctx context.Context, q ballots.BallotQuestion, p problem.Progress) (*ballots.BallotStatus, error) {
	return call(ctx, e.c, operations.BallotStatus, q, p)
}

func (e remoteElections) Tally(ctx context.Context, q ballots.TallyQuestion, p problem.Progress) (*ballots.Tally, error) {
	return call(ctx, e.c, operations.Tally, q, p)
}

func (e remoteElections) Explain(ctx context.Context, q ballots.ExplainQuestion, p problem.Progress) (*ballots.Story, error) {
	return call(ctx, e.c, operations.Explain, q, p)
}

func (e remoteElections) Certificate(ctx context.Context, q ballots.BallotQuestion, p problem.Progress) (*ballots.Certificate, error) {
	return call(ctx, e.c, operations.Certificate, q, p)
}

func (e remoteElections) Strays(ctx context.Context, q ballots.ListBallots, p problem.Progress) ([]ballots.Stray, error) {
	return call(ctx, e.c, operations.Strays, q, p)
}

func (e remoteElections) Act(ctx context.Context, a ballots.Act, p problem.Progress) (*ballots.Acted, error) {
	return callAcrossSwitch(ctx, e.c, operations.ActInBallot, a, p)
}

func (e remoteElections) Enroll(ctx context.Context, in ballots.Enrolling, p problem.Progress) (*ballots.Enrolled, error) {
	return call(ctx, e.c, operations.Enroll, in, p)
}

func (e remoteElections) Events(ctx context.Context, q ballots.EventsQuestion, p problem.Progress, each func(*ballots.ToldEvent) error) error {
	return callEach(ctx, e.c, operations.Events, q, p, each)
}

func (e remoteElections) Voters(ctx context.Context, q ballots.VotersQuestion, p problem.Progress, each func(*ballots.Voter) error) error {
	return callEach(ctx, e.c, operations.Voters, q, p, each)
}

// Archive implements [ballots.Archiver].
func (e remoteElections) Archive(ctx context.Context, q ballots.BallotQuestion, p problem.Progress, each func([]byte) error) error {
	return callEach(ctx, e.c, operations.Archive, q, p, each)
}

// Summary implements [ballots.Summariser].
func (e remoteElections) Summary(ctx context.Context, q ballots.BallotQuestion, p problem.Progress) (*ballots.Summary, error) {
	return call(ctx, e.c, operations.Summary, q, p)
}
