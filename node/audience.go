package node

import (
	"crypto/hmac"
	"crypto/sha256"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/core/records"
	"pyvnode/node/services/audience"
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
	}
}
