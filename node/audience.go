package node

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"fmt"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/core/health"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/records"
	"pyvnode/node/services/audience"
	"pyvnode/node/services/mail"
)

// newVisitorGate returns the gate of the pages and the cast protocol, or nil in a public network.
func (r *Running) newVisitorGate() *audience.Gate {
	g := r.host.Genesis()
	if !g.Private {
		return nil
	}
	secret := hmac.New(sha256.New, r.core.Key().Seed())
	secret.Write([]byte("pyvnode/visitors/1"))
	gate := &audience.Gate{
		Access:    r.core.Access().Records,
		Ledger:    r.host.Reader,
		Node:      r.host.Own,
		Secret:    secret.Sum(nil),
		Suspended: r.core.Access().Suspension,
		Networks:  []audience.Network{{ID: g.Network(), Store: r.host.Reader.Store(), Ballots: r.elections.Tally(), Books: r.books.Books(nil)}},
	}
	for _, e := range r.core.Earlier() {
		gate.Networks = append(gate.Networks, audience.Network{
			ID:      e.Genesis().Network(),
			Store:   e.Store(),
			Ballots: ballots.TallyOf(e.Earlier),
			Books:   endedNode{e}.Books(),
		})
	}
	return gate
}

func (r *Running) audiences(w records.Writer) *audience.Service {
	return &audience.Service{
		Gate:    r.visitors,
		Writer:  w,
		Ballots: r.elections.Reader(),
		Books:   r.books.Books(nil),
		Pages:   publicNode{r}.PublicPages,

		LinkWarnings: r.memberLinkWarnings,
	}
}

// memberLinkWarnings warns if asking for the member link, or replacing it, ends emailed result links.
func (r *Running) memberLinkWarnings(ctx context.Context, replace bool) ([]string, error) {
	ends, err := r.mail.EndsResultLinks(ctx, replace)
	if err != nil || !ends {
		return nil, err
	}
	return []string{mail.ResultLinksWarning}, nil
}

// audienceApp lets the core name the pages that a change of parties closes. It has no other work.
type audienceApp struct{ *audience.Service }

func (audienceApp) Run(context.Context)        {}
func (audienceApp) Warnings() []health.Warning { return nil }

// Unfinished lists the subjects that are open to everyone, each of which closes with its owner's key.
func (a audienceApp) Unfinished(ctx context.Context, kind change.WorkKind) (work []change.Unfinished, err error) {
	if kind != change.KeyBound || a.Gate == nil {
		return nil, nil
	}
	all, err := a.List(ctx)
	if err != nil {
		return nil, fmt.Errorf("list the audiences: %w", err)
	}

	for _, l := range all {
		if l.Audience == audience.Everyone {
			text := fmt.Sprintf("the %s %q is open to everyone, and the change limits it to members until it is published again", l.Kind, l.Title)
			work = append(work, change.Unfinished{Text: text, Party: l.Owner()})
		}
	}
	return work, nil
}
