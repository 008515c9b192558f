package ballots

import (
	"errors"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
)

func init() { explain.Register(explainElections) }

// explainElections maps errors from ballot queries.
func explainElections(err error) *problem.Problem {
	if errors.As(err, new(*livetally.NotFoundError)) {
		return problem.Because(problem.ClassNotFound, "not-found", "see how much of that log this node holds").Try(problem.ShowHeld)
	}
	if errors.As(err, new(*election.UnknownBallotError)) {
		return problem.Because(problem.ClassNotFound, "no-such-ballot", "if you are counting up to an entry, name a later one; or list the ballots").Try(problem.ListBallots)
	}
	return nil
}
