package ballots_test

import (
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/book/livebook"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/apps/admission"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/nodetest"
)

// council is a group of connected nodes that are not running. The test decides when they exchange
// entries. A whole council has the cosigners office, a, b and c, with a quorum of three, and a desk.
type council []*councillor

// councillor is a node of a council.
type councillor struct {
	t       *testing.T
	name    string
	store   *store.Store
	tallies *livetally.Elections
	office  *ballots.Office
	books   *books.Local
}

func newCouncil(t *testing.T) (c council) {
	names := []string{"office", "a", "b", "c", "desk"}
	doc := ledgertest.Doc(names...)
	doc.Cosigners = doc.Members[:4]
	doc.Quorum = 3

	g := ledgertest.Genesis(t, doc)
	for _, name := range names {
		c = append(c, newCouncillor(t, g, name))
	}
	return c
}

func newCouncillor(t *testing.T, g *ledger.Genesis, name string) *councillor {
	s, _, err := store.Open(t.Context(), storetest.NewMemory(), g, store.Options{Key: ledgertest.Key(name)})
	nodetest.Must(t, err)
	t.Cleanup(func() { nodetest.Must(t, s.Close()) })
	return (&councillor{t: t, name: name, store: s}).restarted()
}

// restarted returns a node with the same store, and with none of the counts in n's memory.
func (n *councillor) restarted() *councillor {
	own := ledgertest.Origin(n.name)
	reader := records.NewReader(n.store, &own)
	writer := admission.NewWriter(n.store.Genesis(), intake.SubmitTo(n.store.Submit), authority.Operator())
	counted := livecount.New(n.store, own)

	fresh := &councillor{t: n.t, name: n.name, store: n.store}
	fresh.tallies = livetally.New(n.store, counted, own)
	fresh.office = ballots.NewElections(reader, ballots.ElectionOptions{
		Writer:  writer,
		Follows: fresh.tallies,
		Venue:   ballots.NewVenue(n.t.TempDir()),
	})
	fresh.books = books.NewBooks(reader, writer, livebook.New(n.store, counted))
	return fresh
}

// node returns the node with a name, or nil.
func (c council) node(name string) *councillor {
	if i := slices.IndexFunc(c, func(n *councillor) bool { return n.name == name }); i >= 0 {
		return c[i]
	}
	return nil
}

// pull copies the entries that another node holds.
func (n *councillor) pull(from *councillor) {
	for _, e := range from.entriesBeyond(n.store) {
		_, err := n.store.Ingest(n.t.Context(), e)
		nodetest.Must(n.t, err)
	}
}

// entriesBeyond returns the node's entries that lie beyond the ends of the logs in another store.
func (n *councillor) entriesBeyond(other *store.Store) (all []*ledger.Entry) {
	for e, err := range n.store.Chain(n.t.Context()) {
		nodetest.Must(n.t, err)
		if e.Header.Seq >= other.Held().Undisputed(e.Header.Origin) {
			all = append(all, e)
		}
	}
	return all
}

// spread gives every node all entries.
func (c council) spread() {
	for _, n := range c[1:] {
		c[0].pull(n)
	}
	for _, n := range c[1:] {
		n.pull(c[0])
	}
}

// witness holds one round of witnessing, in which the cosigners also answer new closings. Two rounds
// confirm an entry.
func (c council) witness() {
	c.spread()
	for _, n := range c {
		nodetest.Must(n.t, n.tallies.Update(n.t.Context()))
		for _, awaited := range n.tallies.Awaited() {
			if slices.Contains(awaited.Views, ledgertest.Origin(n.name)) {
				view, err := election.ClosingsPayload(election.ActionView, []ledger.Hash{awaited.Closing})
				nodetest.Must(n.t, err)
				n.write(election.KindBallot, view)
			}
		}
		n.write(ledger.KindWitness, new(record.Dict))
	}
	c.spread()
}

// write appends a record that cites everything that the node holds, and returns its position.
func (n *councillor) write(kind string, payload *record.Dict) store.Ref {
	d, err := livecount.Draft(n.t.Context(), n.store.Genesis(), kind, payload, nil)
	nodetest.Must(n.t, err)
	ack, err := n.store.Append(n.t.Context(), d)
	nodetest.Must(n.t, err)
	return ack.Ref
}
