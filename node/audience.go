package node

import (
	"crypto/ed25519"
	"crypto/hmac"
	"crypto/sha256"

	"pyvnode/ledger"
	"pyvnode/node/access/audience"
	"pyvnode/node/ballots"
	"pyvnode/node/books"
	"pyvnode/node/books/motions"
	"pyvnode/node/records"
	"pyvnode/node/records/intake"
)

// newVisitorGate returns the gate of the pages and the cast protocol, or nil in a public network.
func (r *Running) newVisitorGate(key ed25519.PrivateKey) *audience.Gate {
	g := r.node.Genesis()
	if !g.Private {
		return nil
	}
	secret := hmac.New(sha256.New, key.Seed())
	secret.Write([]byte("pyvnode/visitors/1"))
	gate := &audience.Gate{
		Access: r.node.readers, Node: ledger.OriginOf(key), Secret: secret.Sum(nil), Suspended: r.suspension,
		Networks: []audience.Network{{ID: g.Network(), Store: r.node.store, Ballots: r.elections, Books: r.bookkeeping(nil)}},
	}
	for _, e := range r.earlier {
		gate.Networks = append(gate.Networks, audience.Network{ID: e.Genesis().Network(), Store: e.Store(), Ballots: ballots.TallyOf(e.Earlier), Books: endedNode{e}.Books()})
	}
	return gate
}

func (r *Running) audiences(w records.Writer) *audience.Service {
	return &audience.Service{
		Gate: r.visitors, Writer: w,
		Ballots: r.office(nil), Books: r.bookkeeping(nil), Pages: publicNode{r}.PublicPages,
	}
}

func (n consoleNode) Audiences(w *intake.Writer) *audience.Service { return n.r.audiences(w) }
func (n consoleNode) Visitors() *audience.Gate                     { return n.r.visitors }

func (n publicNode) RedactedBooks(g *audience.Gate) books.Reader {
	return n.r.bookkeeping(nil).WithMotions(g.Redact(motions.Finder{Ballots: n.Elections()}))
}

func (n endedNode) RedactedBooks(g *audience.Gate) books.Reader {
	return n.bookkeeping().WithMotions(g.Redact(motions.Finder{Ballots: n.Elections()}))
}
