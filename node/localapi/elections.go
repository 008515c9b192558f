package localapi

import (
	"context"
	"errors"

	"pyvnode/node/ballots"
	"pyvnode/node/problem"
)

// The RPCs for elections.
var (
	listBallots       = unaryRPC("/v1/elections/list", ballots.Elections.List)
	ballotStatus      = unaryRPC("/v1/elections/status", ballots.Elections.Status)
	ballotTally       = unaryRPC("/v1/elections/tally", ballots.Elections.Tally)
	explainEvent      = unaryRPC("/v1/elections/explain", ballots.Elections.Explain)
	ballotCertificate = unaryRPC("/v1/elections/certificate", ballots.Elections.Certificate)
	listStrays        = unaryRPC("/v1/elections/strays", ballots.Elections.Strays)
	actInBallot       = unaryRPC("/v1/elections/act", ballots.Elections.Act)
	enrollVoters      = unaryRPC("/v1/elections/enroll", ballots.Elections.Enroll)
	listEvents        = streamRPC("/v1/elections/events", ballots.Elections.Events)
	listVoters        = streamRPC("/v1/elections/voters", ballots.Elections.Voters)
	ballotArchive     = streamRPC("/v1/elections/archive", func(e ballots.Elections, ctx context.Context, q ballots.BallotQuestion, p problem.Progress, each func([]byte) error) error {
		if a, ok := e.(ballots.Archiver); ok {
			return a.Archive(ctx, q, p, each)
		}
		return errors.ErrUnsupported
	})

	electionQuestions = []servable[ballots.Elections]{
		listBallots, ballotStatus, ballotTally, explainEvent, ballotCertificate, listStrays, actInBallot, enrollVoters, listEvents, listVoters, ballotArchive,
	}
)

// remoteElections implements [ballots.Elections] by calling the running node.
type remoteElections struct{ c *Client }

// Elections returns the running node's elections service.
func (c *Client) Elections() ballots.Elections { return remoteElections{c} }

func (e remoteElections) List(ctx context.Context, q ballots.ListBallots, p problem.Progress) ([]ballots.ListedBallot, error) {
	return listBallots.ask(ctx, e.c, q, p)
}

func (e remoteElections) Status(ctx context.Context, q ballots.BallotQuestion, p problem.Progress) (*ballots.BallotStatus, error) {
	return ballotStatus.ask(ctx, e.c, q, p)
}

func (e remoteElections) Tally(ctx context.Context, q ballots.TallyQuestion, p problem.Progress) (*ballots.Tally, error) {
	return ballotTally.ask(ctx, e.c, q, p)
}

func (e remoteElections) Explain(ctx context.Context, q ballots.ExplainQuestion, p problem.Progress) (*ballots.Story, error) {
	return explainEvent.ask(ctx, e.c, q, p)
}

func (e remoteElections) Certificate(ctx context.Context, q ballots.BallotQuestion, p problem.Progress) (*ballots.Certificate, error) {
	return ballotCertificate.ask(ctx, e.c, q, p)
}

func (e remoteElections) Strays(ctx context.Context, q ballots.ListBallots, p problem.Progress) ([]ballots.Stray, error) {
	return listStrays.ask(ctx, e.c, q, p)
}

func (e remoteElections) Act(ctx context.Context, a ballots.Act, p problem.Progress) (*ballots.Acted, error) {
	return actInBallot.ask(ctx, e.c, a, p)
}

func (e remoteElections) Enroll(ctx context.Context, in ballots.Enrolling, p problem.Progress) (*ballots.Enrolled, error) {
	return enrollVoters.ask(ctx, e.c, in, p)
}

func (e remoteElections) Events(ctx context.Context, q ballots.EventsQuestion, p problem.Progress, each func(*ballots.ToldEvent) error) error {
	return listEvents.askEach(ctx, e.c, q, p, each)
}

func (e remoteElections) Voters(ctx context.Context, q ballots.VotersQuestion, p problem.Progress, each func(*ballots.Voter) error) error {
	return listVoters.askEach(ctx, e.c, q, p, each)
}

// Archive implements [ballots.Archiver].
func (e remoteElections) Archive(ctx context.Context, q ballots.BallotQuestion, p problem.Progress, each func([]byte) error) error {
	return ballotArchive.askEach(ctx, e.c, q, p, each)
}
