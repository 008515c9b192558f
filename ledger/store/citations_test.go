package store_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
)

// put stores record number n and returns the entry.
func put(t *testing.T, s *store.Store, n int) *ledger.Entry {
	t.Helper()
	ack, err := s.Append(t.Context(), ledgertest.Draft(t, s.Genesis(), "vote", n))
	must(t, err)
	e, err := s.Get(t.Context(), ack.Ref)
	must(t, err)
	return e.Entry
}

// cites returns the citation of a party's log in an entry, and nil if there is none.
func cites(e *ledger.Entry, party string) *ledger.Citation {
	i := slices.IndexFunc(e.Header.Seen, func(c ledger.Citation) bool { return c.Origin == ledgertest.Origin(party) })
	if i < 0 {
		return nil
	}
	return &e.Header.Seen[i]
}

// run signs count entries of a party's log, from record number n on.
func run(t *testing.T, g *ledger.Genesis, party string, log *ledger.Log, n, count int) (entries []*ledger.Entry) {
	t.Helper()
	for i := range count {
		e := ledgertest.Sign(t, g, party, log, n+i)
		log.Advance(e)
		entries = append(entries, e)
	}
	return entries
}

// TestBusyLogIsCited: a log of which more comes in than signatures are checked is cited as far as
// they are. Without cosigners it is left alone until all are.
func TestBusyLogIsCited(t *testing.T) {
	t.Parallel()
	for _, cosigned := range []bool{true, false} {
		doc := ledgertest.Doc("alice", "bob")
		if cosigned {
			doc = ledgertest.Cosigned(doc)
		}
		g := ledgertest.Genesis(t, doc)
		d := storetest.NewMemory()
		s := open(t, d, g, "alice")
		log := &ledger.Log{Origin: ledgertest.Origin("bob")}
		bobs := run(t, g, "bob", log, 100, 9)
		_, err := s.Ingest(t.Context(), bobs[:3]...)
		must(t, err)
		_, err = s.IngestRange(t.Context(), bobs[3:6]) // two of these are not verified
		must(t, err)
		switch c := cites(put(t, s, 1), "bob"); {
		case cosigned && (c == nil || *c != bobs[2].Citation()):
			t.Errorf("cites %+v, want what is verified", c)
		case !cosigned && c != nil:
			t.Errorf("cites %+v, which may not stay", c)
		}
		if c := cites(put(t, s, 2), "bob"); c != nil {
			t.Errorf("cites %+v again", c)
		}
		must(t, s.VerifySignatures(t.Context(), nil))
		if c := cites(put(t, s, 3), "bob"); c == nil || *c != bobs[5].Citation() {
			t.Errorf("cites %+v, want the head", c)
		}
		_, err = s.Ingest(t.Context(), bobs[6:8]...)
		must(t, err)
		must(t, s.Close())
		s = open(t, d, g, "alice")
		if c := cites(put(t, s, 4), "bob"); c == nil || *c != bobs[7].Citation() {
			t.Errorf("after a restart it cites %+v, want the head", c)
		}
		must(t, s.Close())
		s = open(t, d, g, "alice")
		if c := cites(put(t, s, 5), "bob"); c != nil {
			t.Errorf("after another restart it cites %+v again", c)
		}
		must(t, s.Close())
		auditClean(t, d, g)
	}
}

// TestFrozenLogIsCited: with cosigners, what is undisputed of a frozen log is cited, and nothing
// that is disputed, however late better evidence comes. Without them frozen logs are left alone.
func TestFrozenLogIsCited(t *testing.T) {
	t.Parallel()
	for _, cosigned := range []bool{true, false} {
		doc := ledgertest.Doc("alice", "mallory")
		if cosigned {
			doc = ledgertest.Cosigned(doc)
		}
		g := ledgertest.Genesis(t, doc)
		s := open(t, storetest.NewMemory(), g, "alice")
		log := &ledger.Log{Origin: ledgertest.Origin("mallory")}
		main := run(t, g, "mallory", log, 100, 8)
		fork := func(at int) {
			t.Helper()
			h := main[at].Header
			h.Time++
			ev, err := proof.Fork(g, main[at], ledger.Sign(ledgertest.Key("mallory"), h, nil))
			must(t, err)
			_, err = s.AddEvidence(t.Context(), ev)
			must(t, err)
		}
		want := func(n, to int) {
			t.Helper()
			c := cites(put(t, s, n), "mallory")
			if !cosigned || to < 0 {
				if c != nil {
					t.Errorf("cites %+v", c)
				}
			} else if c == nil || *c != main[to].Citation() {
				t.Errorf("cites %+v, want entry %d", c, to)
			}
		}
		_, err := s.Ingest(t.Context(), main[:3]...)
		must(t, err)
		fork(6)
		want(1, 2)
		_, err = s.Ingest(t.Context(), main[3:6]...) // undisputed, although the log is frozen
		must(t, err)
		want(2, 5)
		want(3, -1)
		fork(4) // what was cited is disputed now
		want(4, -1)
		fork(1)
		want(5, -1)
		must(t, s.Close())
	}
}

// mustCite is a draft that must cite a log from a sequence number on.
func mustCite(t *testing.T, g *ledger.Genesis, n int, party string, seq uint64) *ledger.Draft {
	d := ledgertest.Draft(t, g, "vote", n)
	d.MustCite = map[ledger.Origin]uint64{ledgertest.Origin(party): seq}
	return d
}

// TestMustCite: an entry cites what its draft says it must, or there is none, and the reason is
// given.
func TestMustCite(t *testing.T) {
	t.Parallel()
	for _, cosigned := range []bool{true, false} {
		parties := []string{"alice", "bob", "mallory"}
		for i := range 20 {
			parties = append(parties, fmt.Sprint("party ", i))
		}
		doc := ledgertest.Doc(parties...)
		if cosigned {
			doc = ledgertest.Cosigned(doc)
		}
		g := ledgertest.Genesis(t, doc)
		s := open(t, storetest.NewMemory(), g, "alice")
		log, mallorys := &ledger.Log{Origin: ledgertest.Origin("bob")}, &ledger.Log{Origin: ledgertest.Origin("mallory")}
		bobs, main := run(t, g, "bob", log, 100, 6), run(t, g, "mallory", mallorys, 200, 5)
		other := main[3].Header
		other.Time++
		ev, err := proof.Fork(g, main[3], ledger.Sign(ledgertest.Key("mallory"), other, nil))
		must(t, err)
		_, err = s.Ingest(t.Context(), slices.Concat(bobs[:2], main)...)
		must(t, err)
		_, err = s.AddEvidence(t.Context(), ev)
		must(t, err)

		size := uint64(0)
		refused := func(d *ledger.Draft, want store.MustCiteError) {
			t.Helper()
			_, err := s.Append(t.Context(), d)
			var got *store.MustCiteError
			if !errors.As(err, &got) || *got != want {
				t.Errorf("%v, want %+v", err, want)
			}
			if row, _ := s.Row(ledgertest.Origin("alice")); row.Size() != size {
				t.Errorf("the log has %d entries, want %d", row.Size(), size)
			}
		}
		taken := func(d *ledger.Draft, party string, want *ledger.Entry) {
			t.Helper()
			ack, err := s.Append(t.Context(), d)
			must(t, err)
			size++
			e, err := s.Get(t.Context(), ack.Ref)
			must(t, err)
			switch c := cites(e.Entry, party); {
			case want == nil && c != nil:
				t.Errorf("cites %+v", c)
			case want != nil && (c == nil || *c != want.Citation()):
				t.Errorf("cites %+v, want %+v", c, want.Citation())
			}
		}
		bob, mallory := ledgertest.Origin("bob"), ledgertest.Origin("mallory")
		refused(mustCite(t, g, 1, "bob", 2), store.MustCiteError{Ref: store.Ref{Origin: bob, Seq: 2}, Why: store.CiteNotHeld})
		refused(mustCite(t, g, 1, "nobody", 0), store.MustCiteError{Ref: store.Ref{Origin: ledgertest.Origin("nobody")}, Why: store.CiteNotHeld})
		refused(mustCite(t, g, 1, "mallory", 3), store.MustCiteError{Ref: store.Ref{Origin: mallory, Seq: 3}, Why: store.CiteDisputed})
		taken(mustCite(t, g, 1, "bob", 0), "bob", bobs[1])
		taken(mustCite(t, g, 2, "bob", 1), "bob", bobs[1]) // again, although it is no news
		taken(ledgertest.Draft(t, g, "vote", 3), "bob", nil)
		taken(mustCite(t, g, 4, "mallory", 1), "mallory", main[2]) // what is undisputed, in any network
		taken(mustCite(t, g, 5, "alice", 3), "alice", nil)         // its own log, which it cannot cite and need not

		_, err = s.IngestRange(t.Context(), bobs[2:])
		must(t, err)
		refused(mustCite(t, g, 6, "bob", 4), store.MustCiteError{Ref: store.Ref{Origin: bob, Seq: 4}, Why: store.CiteNotVerified})
		taken(mustCite(t, g, 6, "bob", 1), "bob", bobs[1])
		must(t, s.VerifySignatures(t.Context(), nil))
		taken(mustCite(t, g, 7, "bob", 4), "bob", bobs[5])

		d := mustCite(t, g, 8, "bob", 0)
		var last ledger.Origin
		for i, p := range parties[3:] {
			_, err = s.Ingest(t.Context(), run(t, g, p, &ledger.Log{Origin: ledgertest.Origin(p)}, 300+i, 1)...)
			must(t, err)
			d.MustCite[ledgertest.Origin(p)] = 0
		}
		all := []ledger.Origin{}
		for o := range d.MustCite {
			all = append(all, o)
		}
		slices.SortFunc(all, ledger.Origin.Compare)
		last = all[ledger.MaxSeen]
		refused(d, store.MustCiteError{Ref: store.Ref{Origin: last}, Why: store.CiteTooMany})
		for _, o := range all[ledger.MaxSeen:] {
			delete(d.MustCite, o)
		}
		ack, err := s.Append(t.Context(), d)
		must(t, err)
		e, err := s.Get(t.Context(), ack.Ref)
		must(t, err)
		if len(e.Header.Seen) != ledger.MaxSeen {
			t.Errorf("%d citations", len(e.Header.Seen))
		}
		for _, c := range e.Header.Seen {
			if _, ok := d.MustCite[c.Origin]; !ok {
				t.Errorf("cites %v, for which there was no room", c.Origin)
			}
		}
		must(t, s.Close())
	}
}
