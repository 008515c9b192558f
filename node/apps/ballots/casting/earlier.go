package casting

import (
	"cmp"
	"context"
	"slices"
	"time"

	"pyvnode/node/base/problem"
)

// earlierAnswer answers a request about a ballot that the current network lacks. A card of an earlier
// network can still look up its vote.
func (s *Server) earlierAnswer(ctx context.Context, q *Request) *Answer {
	networks := s.earlier
	if q.inProcess { // the voting page sends such a card to the earlier network's own pages
		networks = nil
	}

	for _, earlier := range networks {
		held, err := earlier.opts.Counts.Held(ctx, q.Ballot, q.Card)
		if err != nil {
			return s.statementAnswer(q, nil, refuse(RefusedCannot, "the node cannot look it up: %s", problem.MessageOf(err)))
		}
		if held != nil {
			return earlier.readOnlyAnswer(ctx, q, *held)
		}
	}
	return s.statementAnswer(q, nil, refuse(RefusedNoBallot, "this node knows no ballot %v of network %q", q.Ballot, s.opts.Genesis.Name))
}

// readOnlyAnswer answers for a network that has ended. A client asks for the standing of a statement by
// sending it again, so stored statements are accepted.
func (s *Server) readOnlyAnswer(ctx context.Context, q *Request, held Held) *Answer {
	isStored := func(k Known) bool { return k.Place != nil && k.Statement.ID() == q.Statement.ID() }
	switch {
	case held.Open == nil && held.AmendedBy == nil:
		return &Answer{Refused: refuse(RefusedClosed, "the ballot was cancelled, because the parties changed before it opened")}
	case q.Statement == nil:
		held.Deadline = time.Time{}
		held.Ended = cmp.Or(held.Ended, RefusedClosed)
		return s.ballotAnswer(q, &held)
	case !slices.ContainsFunc(held.Statements, isStored):
		return &Answer{Refused: refuse(RefusedClosed, "the ballot is from before the parties changed, and can only be read")}
	}
	stored, refused := s.storeStatement(ctx, q, &held)
	return s.statementAnswer(q, stored, refused)
}
