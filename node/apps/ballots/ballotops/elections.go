package ballotops

import (
	"context"
	"errors"

	"pyvnode/node/apps/admission"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/operations"
)

// The operations on ballots.
var (
	ListBallots = operations.Unary(&Table, ballots.Elections.List, operations.Spec{
		Socket: "/v1/elections/list", Route: "GET /elections", Query: "earlier",
		Summary: "Ballots, including those from before the parties changed.",
	})
	ActInBallot = operations.Define(&Table, operations.Spec{
		Effect: operations.Records, Socket: "/v1/elections/act", Route: "POST /elections", AnyUser: true, LargeNeeds: users.Officer,
		Summary: "Write one record of an officer or a desk, if the count would not refuse it.",
	}, actInBallot)
	BallotStatus = operations.Unary(&Table, ballots.Elections.Status, operations.Spec{
		Socket: "/v1/elections/status", Route: "GET /elections/{ballot}",
		Summary: "A ballot's progress. It is named by the beginning of its content ID, or its title.",
	})
	Tally = operations.Unary(&Table, ballots.Elections.Tally, operations.Spec{
		Socket: "/v1/elections/tally", Route: "GET /elections/{ballot}/tally", Query: "at rankings",
		Summary: "The count.",
	})
	Explain = operations.Unary(&Table, ballots.Elections.Explain, operations.Spec{
		Socket: "/v1/elections/explain", Route: "GET /elections/{ballot}/explain", Query: "at what",
		Summary: "The history of one voter, registration or event.",
	})
	Certificate = operations.Unary(&Table, ballots.Elections.Certificate, operations.Spec{
		Socket: "/v1/elections/certificate", Route: "GET /elections/{ballot}/certificate", Query: "at",
		Summary: "The result document with the signed results of cosigners.",
	})
	Summary = operations.Unary(&Table, summary, operations.Spec{
		Socket: "/v1/elections/summary", Route: "GET /elections/{ballot}/summary", Query: "at",
		Summary: "The summary of a meeting or ballot, which officers sign with the action certify, and its certificate.",
	})
	Voters = operations.Streaming(&Table, ballots.Elections.Voters, operations.Spec{
		Socket: "/v1/elections/voters", Route: "GET /elections/{ballot}/voters", Query: "at voter", Needs: users.Officer,
		Summary: "The whole roll, in order of registration, and whether each voter has voted. It has no names.",
	})
	Events = operations.Streaming(&Table, ballots.Elections.Events, operations.Spec{Socket: "/v1/elections/events"})
	_      = operations.Unary(&Table, pageOfEvents, operations.Spec{
		Route: "GET /elections/{ballot}/events", Query: "at class reason after rows",
		Summary: "The verdict on every event.",
	})
	Strays  = operations.Unary(&Table, ballots.Elections.Strays, operations.Spec{Socket: "/v1/elections/strays"})
	Enroll  = operations.Unary(&Table, ballots.Elections.Enroll, operations.Spec{Effect: operations.Records, Socket: "/v1/elections/enroll", Needs: users.Officer})
	Archive = operations.Streaming(&Table, archive, operations.Spec{Socket: "/v1/elections/archive"})
)

// actInBallot checks the role itself, because that depends on the action.
func actInBallot(ctx context.Context, c *operations.Call, e ballots.Elections, a ballots.Act) (*ballots.Acted, error) {
	if err := admission.CheckAct(authority.Author{Roles: c.Roles}, a.Action); err != nil {
		return nil, err
	}

	done, err := e.Act(ctx, a, c.Progress)
	if err == nil {
		done.Warnings = append(done.Warnings, ballotEffects(&a).Warnings(a)...)
		if a.Register != nil {
			done.Warnings = append(done.Warnings, registrationEffects(a.Register).Warnings(a.Register)...)
		}
	}
	return done, err
}

// page is a part of a list. Next is the cursor of the following page, and is empty at the end.
type page[T any] struct {
	Rows []T    `json:"rows"`
	Next string `json:"next,omitempty"`
}

// pageOfEvents returns up to q.Rows events. They are ordered by ID, so a cursor stays valid.
func pageOfEvents(e ballots.Elections, ctx context.Context, q ballots.EventsQuestion, p problem.Progress) (page[ballots.ToldEvent], error) {
	out, rows := page[ballots.ToldEvent]{Rows: []ballots.ToldEvent{}}, q.Rows
	q.Rows++ // to learn whether there is another page
	err := e.Events(ctx, q, p, func(event *ballots.ToldEvent) error {
		if len(out.Rows) == rows {
			out.Next = out.Rows[rows-1].Event.String()
		} else {
			out.Rows = append(out.Rows, *event)
		}
		return nil
	})
	return out, err
}

func summary(e ballots.Elections, ctx context.Context, q ballots.BallotQuestion, p problem.Progress) (*ballots.Summary, error) {
	return ballots.SummaryOf(ctx, e, q, p)
}

func archive(e ballots.Elections, ctx context.Context, q ballots.BallotQuestion, p problem.Progress, each func([]byte) error) error {
	if a, ok := e.(ballots.Archiver); ok {
		return a.Archive(ctx, q, p, each)
	}
	return errors.ErrUnsupported
}
