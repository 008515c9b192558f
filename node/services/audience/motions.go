package audience

import (
	"context"

	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
)

// Redact returns motions that have no texts unless their ballot is for everyone. Outcomes and limits
// stay, so that a published book still warns of payments without authority.
func (g *Gate) Redact(m books.Motions) books.Motions { return redactedMotions{m, g} }

type redactedMotions struct {
	motions books.Motions
	gate    *Gate
}

func (r redactedMotions) Of(ctx context.Context, ballot string, p problem.Progress) ([]books.Motion, error) {
	all, err := r.motions.Of(ctx, ballot, p)
	if err != nil {
		return nil, err
	}
	for i, m := range all {
		s, err := r.gate.Ballot(ctx, m.Ballot)
		if err != nil {
			return nil, err
		}
		if s == nil || !s.Everyone {
			all[i] = books.Motion{Citation: m.Citation, State: m.State, Amount: m.Amount}
		}
	}
	return all, nil
}
