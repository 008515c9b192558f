package remote

import (
	"context"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/base/problem"
	"pyvnode/node/frontend/localapi"
)

// electionsClient implements [ballots.Elections] by calling the running node.
type electionsClient struct{ c *localapi.Client }

// Elections returns the running node's elections service.
func Elections(c *localapi.Client) ballots.Elections { return electionsClient{c} }

func (e electionsClient) List(ctx context.Context, q ballots.ListBallots, p problem.Progress) ([]ballots.ListedBallot, error) {
	return localapi.Call(ctx, e.c, ballotops.ListBallots, q, p)
}

func (e electionsClient) Status(ctx context.Context, q ballots.BallotQuestion, p problem.Progress) (*ballots.BallotStatus, error) {
	return localapi.Call(ctx, e.c, ballotops.BallotStatus, q, p)
}

func (e electionsClient) Tally(ctx context.Context, q ballots.TallyQuestion, p problem.Progress) (*ballots.Tally, error) {
	return localapi.Call(ctx, e.c, ballotops.Tally, q, p)
}

func (e electionsClient) Explain(ctx context.Context, q ballots.ExplainQuestion, p problem.Progress) (*ballots.Story, error) {
	return localapi.Call(ctx, e.c, ballotops.Explain, q, p)
}

func (e electionsClient) Certificate(ctx context.Context, q ballots.BallotQuestion, p problem.Progress) (*ballots.Certificate, error) {
	return localapi.Call(ctx, e.c, ballotops.Certificate, q, p)
}

func (e electionsClient) Strays(ctx context.Context, q ballots.ListBallots, p problem.Progress) ([]ballots.Stray, error) {
	return localapi.Call(ctx, e.c, ballotops.Strays, q, p)
}

func (e electionsClient) Act(ctx context.Context, a ballots.Act, p problem.Progress) (*ballots.Acted, error) {
	return localapi.CallAcrossSwitch(ctx, e.c, ballotops.ActInBallot, a, p)
}

func (e electionsClient) Enroll(ctx context.Context, in ballots.Enrolling, p problem.Progress) (*ballots.Enrolled, error) {
	return localapi.Call(ctx, e.c, ballotops.Enroll, in, p)
}

func (e electionsClient) Events(
	ctx context.Context, q ballots.EventsQuestion, p problem.Progress, each func(*ballots.ToldEvent) error,
) error {
	return localapi.CallEach(ctx, e.c, ballotops.Events, q, p, each)
}

func (e electionsClient) Voters(ctx context.Context, q ballots.VotersQuestion, p problem.Progress, each func(*ballots.Voter) error) error {
	return localapi.CallEach(ctx, e.c, ballotops.Voters, q, p, each)
}

// Archive implements [ballots.Archiver].
func (e electionsClient) Archive(ctx context.Context, q ballots.BallotQuestion, p problem.Progress, each func([]byte) error) error {
	return localapi.CallEach(ctx, e.c, ballotops.Archive, q, p, each)
}

// Summary implements [ballots.Summariser].
func (e electionsClient) Summary(ctx context.Context, q ballots.BallotQuestion, p problem.Progress) (*ballots.Summary, error) {
	return localapi.Call(ctx, e.c, ballotops.Summary, q, p)
}
