package tiles_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/document"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/core/records"
	"pyvnode/node/core/tlog/tiles"
)

// cosigning is a network of cosigners, whose entries one node receives.
type cosigning struct {
	*ledgertest.Network
	tb    testing.TB
	store *store.Store
	logs  *tiles.Logs

	written int
}

func newCosigning(tb testing.TB, private bool, cosigners ...string) *cosigning {
	doc := ledgertest.Cosigned(ledgertest.Doc(cosigners...))
	doc.Private = private
	g := ledgertest.Genesis(tb, doc)

	d, err := pebbledb.Open(tb.TempDir(), pebbledb.Options{Staging: true})
	must(tb, err)
	tb.Cleanup(func() { must(tb, d.Close()) })
	s := openStore(tb, d, g)
	return &cosigning{Network: ledgertest.NewNetwork(tb, g), tb: tb, store: s, logs: tiles.New(s, nil, nil)}
}

func openStore(tb testing.TB, d store.Datastore, g *ledger.Genesis) *store.Store {
	s, _, err := store.Open(tb.Context(), d, g, store.Options{})
	must(tb, err)
	tb.Cleanup(func() { must(tb, s.Close()) })
	return s
}

// write adds an entry to a party's log, citing the heads of other parties. It is faster than Put.
func (c *cosigning) write(party, kind string, cite ...string) *ledger.Entry {
	c.written++
	header, err := document.Header(kind, fmt.Sprint(c.written), ledgertest.Start)
	must(c.tb, err)
	checker := ledger.Checker{Genesis: c.Genesis}
	draft, err := checker.DraftWithoutWork(kind, ledgertest.Texts("n", fmt.Sprint(c.written)), header)
	must(c.tb, err)
	return c.PutDraft(party, draft, cite...)
}

// deliver stores the entries that were written since the last call.
func (c *cosigning) deliver() {
	for len(c.Entries) > 0 {
		size := 1
		for size < min(len(c.Entries), store.RangeEntries) && c.Entries[size].Header.Origin == c.Entries[0].Header.Origin {
			size++
		}
		_, err := c.store.IngestRange(c.tb.Context(), c.Entries[:size])
		must(c.tb, err)
		c.Entries = c.Entries[size:]
	}
}

func sightingsOf(tb testing.TB, logs *tiles.Logs, e *ledger.Entry) []proof.Sighting {
	tb.Helper()
	found, err := logs.Sightings(tb.Context(), e.Header.Network, records.PlaceOf(e))
	must(tb, err)
	return found
}

// wantCiting checks that the sightings of e consist of exactly these citing entries.
func wantCiting(tb testing.TB, logs *tiles.Logs, e *ledger.Entry, want ...*ledger.Entry) {
	tb.Helper()
	found := sightingsOf(tb, logs, e)
	if !slices.EqualFunc(found, want, func(s proof.Sighting, citing *ledger.Entry) bool { return s.Citing.Hash == citing.Hash }) {
		tb.Errorf("entry %d: got the sightings %+v, want %d others", e.Header.Seq, found, len(want))
	}
}

func TestSightingsAreTheFirstCitations(t *testing.T) {
	t.Parallel()
	c := newCosigning(t, false, "alice", "bob", "carol", "dave")
	c.write("alice", "note")
	c.write("bob", "note", "alice")
	bid := c.write("alice", "bid", "bob")
	byBob := c.write("bob", "note", "alice")
	c.write("carol", "note", "bob") // she has the bid, but only direct citations count
	later := c.write("alice", "note")
	byCarol := c.write("carol", "note", "alice")
	uncited := c.write("alice", "note")
	c.write("dave", "note", "bob")
	c.deliver()

	wantCiting(t, c.logs, bid, byBob, byCarol)
	wantCiting(t, c.logs, later, byCarol)
	if raw, err := json.Marshal(sightingsOf(t, c.logs, uncited)); err != nil || string(raw) != "[]" {
		t.Errorf("an entry that nobody cites: got %s, %v", raw, err)
	}
}

// A cosigner that is cut off goes on writing, so its entries pass the record's height long before it
// cites the record.
func TestSightingAfterAPartition(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	c := newCosigning(t, false, "alice", "bob", "carol")
	bid := c.write("alice", "bid")
	for range 6_000 {
		c.write("bob", "note")
	}
	byBob := c.write("bob", "note", "alice")
	for range 60_000 {
		c.write("carol", "note")
	}
	c.write("carol", "note", "alice")

	// The limit counts from the record's height, and not from the start of the log.
	next := c.write("alice", "bid", "carol")
	nextByCarol := c.write("carol", "note", "alice")
	c.deliver()

	wantCiting(t, c.logs, bid, byBob)
	wantCiting(t, c.logs, next, nextByCarol)
}

func TestPrivateSightingsHoldOnlyWitnessHeaders(t *testing.T) {
	t.Parallel()
	for _, madePrivateLater := range []bool{false, true} {
		c := newCosigning(t, !madePrivateLater, "alice", "bob", "carol", "dave")
		bid := c.write("alice", "bid")
		c.write("bob", "secret", "alice")
		byCarol := c.write("carol", ledger.KindWitness, "alice")
		c.write("alice", "secret")
		c.write("bob", ledger.KindWitness, "alice")
		c.write("dave", ledger.KindWitness, "alice")
		witness := c.write("alice", ledger.KindWitness)
		c.write("dave", "secret", "alice")
		byBob := c.write("bob", ledger.KindWitness, "alice")
		c.deliver()

		logs := c.logs
		if madePrivateLater {
			logs = newCosigning(t, true, "alice", "bob").logs
			logs.AddEarlier(c.store, nil, true)
		}
		wantCiting(t, logs, bid, byBob, byCarol)
		for _, s := range sightingsOf(t, logs, bid) {
			if s.Cited != nil && s.Cited.Hash != witness.Hash {
				t.Errorf("a sighting has the header of a %s", s.Cited.Header.Kind)
			}
		}
	}
}

func TestSightingsMatchTheBranch(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc("alice", "bob", "carol")))
	n := ledgertest.NewNetwork(t, g)
	common := n.Put("alice")
	losing := ledgertest.Sign(t, g, "alice", n.Log("alice"), 100)
	byCarol := ledgertest.Sign(t, g, "carol", n.Log("carol"), 101, losing.Citation())
	winning := n.Put("alice")
	n.Put("alice")
	byBob := n.Put("bob", "alice")

	// The node receives the losing branch first, so the winning one becomes a side branch.
	s := openStore(t, storetest.NewMemory(), g)
	_, refusal := s.Ingest(t.Context(), common, losing, byCarol, winning)
	_, err := s.AddEvidence(t.Context(), storetest.Evidence(t, s, refusal))
	must(t, err)
	_, err = s.IngestDisputed(t.Context(), n.Entries...)
	must(t, err)

	logs := tiles.New(s, nil, nil)
	wantCiting(t, logs, common, byBob, byCarol)
	wantCiting(t, logs, winning, byBob)
	wantCiting(t, logs, losing, byCarol)
}

// BenchmarkSightings searches a ledger of four cosigners on disk. In the usual case, all of them cite
// the record soon. In the worst case, none does, so each log is scanned up to the limit.
func BenchmarkSightings(b *testing.B) {
	const run = 250 // entries that a party writes in a row
	entries := ledgertest.Number(b, "PYVNODE_ENTRIES", 1_000_000)
	cosigners := []string{"alice", "bob", "carol", "dave"}
	c := newCosigning(b, false, cosigners...)

	// During the first third, alice is cut off.
	unseen := c.write("alice", "bid")
	var bids []*ledger.Entry
	for turn := 0; c.written < entries; turn++ {
		connected := cosigners
		if c.written < entries/3 {
			connected = cosigners[1:]
		}
		party := connected[turn%len(connected)]
		first := c.write(party, "bid", slices.DeleteFunc(slices.Clone(connected), func(p string) bool { return p == party })...)
		for range run - 1 {
			c.write(party, "note")
		}
		if party == "alice" {
			bids = append(bids, first)
		}
		c.deliver()
	}
	must(b, c.store.VerifySignatures(b.Context(), nil))
	bids = bids[:len(bids)-1]                 // the last one may be uncited
	sightingsOf(b, c.logs, bids[len(bids)-1]) // builds the Merkle tree, as a node does when it starts

	b.Run("usual", func(b *testing.B) {
		for i := 0; b.Loop(); i += 7919 {
			if found := sightingsOf(b, c.logs, bids[i%len(bids)]); len(found) != 3 {
				b.Fatalf("got %d sightings, want 3", len(found))
			}
		}
	})
	b.Run("worst", func(b *testing.B) {
		var found []proof.Sighting
		for b.Loop() {
			found = sightingsOf(b, c.logs, unseen)
		}
		b.ReportMetric(float64(len(found)), "sightings")
	})
}
