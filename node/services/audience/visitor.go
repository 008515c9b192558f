package audience

import (
	"context"
	"fmt"
	"strings"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/node/core/readers"
)

// Visitor holds a request's authentic passes. The zero value is a stranger.
type Visitor struct {
	Passes []string

	gate   *Gate
	link   string
	tokens []token // one for each pass, without a link
}

// Visitor verifies passes, and skips the invalid ones. A link's passes end when it is replaced.
func (g *Gate) Visitor(ctx context.Context, passes []string, now time.Time) Visitor {
	v := Visitor{gate: g}
	if g.Suspended() == readers.SuspendAll {
		return v
	}
	for _, pass := range passes {
		switch t := g.parseToken(pass, now); t.kind {
		case subjectToken, cardToken, rollToken:
			v.tokens = append(v.tokens, t)
			v.Passes = append(v.Passes, pass)
		case linkToken:
			if key, err := election.ParseCardKey(t.scope); err == nil && g.checkLink(ctx, key) == nil {
				return Visitor{Passes: []string{pass}, link: pass}
			}
		}
	}
	return v
}

// IsMember reports whether the visitor has a member link.
func (v Visitor) IsMember() bool { return v.link != "" }

// Reads reports whether the visitor may read a subject, which may be nil. If a pass opens it, shared
// is an equivalent pass that other visitors have too, so that caches and relays can merge requests.
func (v Visitor) Reads(ctx context.Context, s *Subject) (shared string, ok bool, err error) {
	if v.IsMember() || s == nil {
		return v.link, v.IsMember(), nil
	}
	for _, t := range v.tokens {
		if shared, err = v.gate.sharedPass(ctx, t, s); shared != "" || err != nil {
			return shared, err == nil, err
		}
	}
	return "", s.Everyone, nil
}

// sharedPass returns a pass for a subject that other visitors have too. It returns "" if the token is
// for another subject, or no longer opens this one.
func (g *Gate) sharedPass(ctx context.Context, t token, s *Subject) (string, error) {
	subject, detail, _ := strings.Cut(t.scope, "-")
	if subject != s.ID.String() {
		return "", nil
	}
	var card election.CardKey
	switch t.kind {
	case subjectToken:
		return g.sign(t), nil
	case cardToken:
		card = g.decryptCard(detail)
	}
	state, err := s.card(ctx, card)
	if err != nil {
		return "", err
	}
	roll := token{rollToken, fmt.Sprintf("%s-%d-%d", subject, len(s.Versions), state.Revoked), t.expires}

	// A roll pass names the ballot's numbers of versions and of revoked cards, so it ends when either
	// changes. A card's pass lasts for as long as the card is valid.
	rollIsUnchanged := t.scope == roll.scope
	hasValidCard := t.kind == cardToken && state.Registration != nil && !state.Replaced && !state.Withdrawn
	if rollIsUnchanged || hasValidCard {
		return g.sign(roll), nil
	}
	return "", nil
}
