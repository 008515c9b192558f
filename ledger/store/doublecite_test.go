package store_test

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
)

// branches is a log of mallory that forks at 2, held with both of its branches, and again at 4 on
// the second:
//
//	0  1  2   3   4   5   6
//	      2'  3'  4'  5'  6'
//	              4"  5"
type branches struct {
	main, second, third []*ledger.Entry
}

func newBranches(t *testing.T, g *ledger.Genesis, s *store.Store) *branches {
	t.Helper()
	log := &ledger.Log{Origin: ledgertest.Origin("mallory")}
	b := new(branches)
	b.main = run(t, g, "mallory", log, 100, 2)
	other := log.Clone()
	b.main = append(b.main, run(t, g, "mallory", log, 102, 5)...)
	b.second = append(slices.Clone(b.main[:2]), run(t, g, "mallory", other, 202, 2)...)
	third := other.Clone()
	b.second = append(b.second, run(t, g, "mallory", other, 204, 3)...)
	b.third = append(slices.Clone(b.second[:4]), run(t, g, "mallory", third, 304, 2)...)
	_, err := s.Ingest(t.Context(), b.main...)
	must(t, err)
	ev, err := proof.Fork(g, b.main[2], b.second[2])
	must(t, err)
	_, err = s.AddEvidence(t.Context(), ev)
	must(t, err)
	_, err = s.IngestDisputed(t.Context(), slices.Concat(b.second[2:], b.third[4:])...)
	must(t, err)
	return b
}

// TestDoubleCitation: an entry that cites another branch than its log did before does not join, and
// is evidence, however the two are cited, and however they come. Without cosigners it joins.
func TestDoubleCitation(t *testing.T) {
	t.Parallel()
	type from func(*branches) *ledger.Entry
	main := func(seq int) from { return func(b *branches) *ledger.Entry { return b.main[seq] } }
	second := func(seq int) from { return func(b *branches) *ledger.Entry { return b.second[seq] } }
	third := func(seq int) from { return func(b *branches) *ledger.Entry { return b.third[seq] } }
	for _, c := range []struct {
		name  string
		cites []from // entry by entry
		bad   int    // the first that cites another branch; -1 if none does
	}{
		{"one branch", []from{main(2), main(5), main(3), main(3), main(6)}, -1},
		{"one other branch", []from{second(2), second(6), second(3), second(6)}, -1},
		{"before the fork", []from{main(6), main(1), second(1)}, -1},
		{"before the fork first", []from{main(0), main(1), third(4), third(5), third(2)}, -1},
		{"before the later fork", []from{second(3), third(5)}, -1},
		{"the fork", []from{main(2), second(2)}, 1},
		{"the fork, the other way", []from{second(2), main(2)}, 1},
		{"one place", []from{main(5), main(6), second(6)}, 2},
		{"the main one far on", []from{second(2), main(6)}, 1},
		{"the other one far on", []from{main(3), second(6)}, 1},
		{"the main one, lower", []from{second(6), main(3)}, 1},
		{"the other one, lower", []from{main(6), second(2)}, 1},
		{"two others", []from{second(6), third(4)}, 1},
		{"two others, the other way", []from{third(5), second(4)}, 1},
		{"with others in between", []from{main(1), second(3), second(2), third(5), second(2), main(0), second(4)}, 6},
	} {
		for _, how := range []string{"one by one", "as a range", "after a restart", "without cosigners"} {
			t.Run(c.name+"/"+how, func(t *testing.T) {
				t.Parallel()
				doc := ledgertest.Doc("alice", "bob", "mallory")
				if how != "without cosigners" {
					doc = ledgertest.Cosigned(doc)
				}
				g := ledgertest.Genesis(t, doc)
				d := storetest.NewMemory()
				s := open(t, d, g, "")
				b := newBranches(t, g, s)
				log, bad := &ledger.Log{Origin: ledgertest.Origin("bob")}, c.bad
				var bobs []*ledger.Entry
				for i, cited := range c.cites {
					e := ledgertest.Sign(t, g, "bob", log, 400+i, cited(b).Citation())
					log.Advance(e)
					bobs = append(bobs, e)
				}
				if how == "without cosigners" {
					bad = -1
				}
				good := bobs
				if bad >= 0 {
					good = bobs[:bad]
				}
				if how == "as a range" {
					_, err := s.IngestRange(t.Context(), bobs)
					if refusedDouble(t, s, err, bobs, bad); bad >= 0 {
						_, err = s.IngestRange(t.Context(), good)
						must(t, err)
					}
				} else {
					_, err := s.Ingest(t.Context(), good...)
					must(t, err)
				}
				if how == "after a restart" {
					must(t, s.Close())
					s = open(t, d, g, "")
				}
				if bad >= 0 {
					_, err := s.Ingest(t.Context(), bobs[bad])
					ev := refusedDouble(t, s, err, bobs, bad)
					added, err := s.AddEvidence(t.Context(), ev)
					if !added || err != nil || ev.Seq() != uint64(bad) || ev.Origin() != log.Origin {
						t.Fatalf("%v, %v: %v", added, err, ev)
					}
					// Alice cites it all the same, so it is held as a disputed one.
					alice := ledgertest.Sign(t, g, "alice", &ledger.Log{Origin: ledgertest.Origin("alice")}, 500, bobs[len(bobs)-1].Citation())
					_, err = s.IngestDisputed(t.Context(), append(slices.Clone(bobs[bad:]), alice)...)
					must(t, err)
				}
				if row, _ := s.Row(log.Origin); row.Size() != uint64(len(good)) || (bad >= 0 && row.Frozen.Seq != uint64(bad)) {
					t.Errorf("row %+v, want %d entries", row, len(good))
				}
				must(t, s.Close())
				auditClean(t, d, g)
			})
		}
	}
}

// refusedDouble wants an error of an entry that cites another branch than one before, and returns
// the evidence.
func refusedDouble(t *testing.T, s *store.Store, err error, log []*ledger.Entry, bad int) *proof.Evidence {
	t.Helper()
	var double *store.DoubleCitationError
	if bad < 0 {
		must(t, err)
		return nil
	}
	if !errors.As(err, &double) || double.Later.Hash != log[bad].Hash {
		t.Fatalf("%v, want entry %d refused", err, bad)
	}
	ev, err := s.ProveDoubleCitation(t.Context(), double)
	must(t, err)
	return ev
}

// TestUnprovenDoubleCitation: of an entry whose root does not tell its branch there is no evidence.
// What cites it besides another branch does not join either.
func TestUnprovenDoubleCitation(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc("bob", "mallory")))
	d := storetest.NewMemory()
	s := open(t, d, g, "")
	b := newBranches(t, g, s)
	h := b.second[5].Header
	h.Root = b.main[5].Header.Root // so it says by its root that it is on the main branch, and by prev that it is not
	unsound := ledger.Sign(ledgertest.Key("mallory"), h, b.second[5].Record)
	_, err := s.IngestDisputed(t.Context(), unsound)
	must(t, err)
	log := &ledger.Log{Origin: ledgertest.Origin("bob")}
	first := ledgertest.Sign(t, g, "bob", log, 400, b.main[2].Citation())
	log.Advance(first)
	second := ledgertest.Sign(t, g, "bob", log, 401, unsound.Citation())
	_, err = s.Ingest(t.Context(), first, second)
	var double *store.DoubleCitationError
	if !errors.As(err, &double) {
		t.Fatalf("%v", err)
	}
	if ev, err := s.ProveDoubleCitation(t.Context(), double); err == nil {
		t.Errorf("proven: %v", ev)
	}
	if row, _ := s.Row(log.Origin); row.Size() != 1 {
		t.Errorf("row %+v", row)
	}
	must(t, s.Close())
}

// TestDoubleCitationsConverge: whatever liars sign, and in whichever order it comes, every ledger
// freezes the same logs at the same places: where they fork, or cite two branches, whichever is
// first.
func TestDoubleCitationsConverge(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc("alice", "bob", "mallory", "trudy")))
	doubles := 0
	for seed := uint64(0); seed < 12; seed += ledgertest.Stride {
		r := rand.New(rand.NewPCG(seed, 11))
		one := newHistory(t, g, r, 70)
		want := freezes(one.left)
		for _, honest := range []string{"alice", "bob"} {
			if _, ok := want[ledgertest.Origin(honest)]; ok {
				t.Fatalf("seed %d: %s is not honest", seed, honest)
			}
		}
		two := &history{g: g, s: open(t, storetest.NewMemory(), g, ""), r: rand.New(rand.NewPCG(seed, 12)),
			all: one.all, left: slices.Clone(one.left), taken: map[ledger.Hash]bool{}, known: map[ledger.Hash]bool{}}
		r.Shuffle(len(two.left), func(i, j int) { two.left[i], two.left[j] = two.left[j], two.left[i] })
		for _, h := range []*history{one, two} {
			for h.step(t) {
			}
			got := map[ledger.Origin]uint64{}
			for _, ev := range h.s.Evidence() {
				got[ev.Origin()] = ev.Seq()
				if ev.Kind() == proof.KindDoubleCitation {
					doubles++
				}
			}
			if !maps.Equal(got, want) {
				t.Fatalf("seed %d: frozen at %v, want %v", seed, got, want)
			}
		}
		for _, pair := range [][2]*history{{one, two}, {two, one}} {
			for _, ev := range pair[0].s.Evidence() {
				_, err := pair[1].s.AddEvidence(t.Context(), ev)
				must(t, err)
			}
		}
		if a, b := one.s.Held(), two.s.Held(); a.Digest != b.Digest {
			t.Errorf("seed %d: one ledger has\n%+v\nthe other\n%+v", seed, a.Frontier, b.Frontier)
		}
	}
	if doubles == 0 {
		t.Error("nobody was frozen for citing two branches")
	}
	t.Logf("%d logs were frozen for citing two branches", doubles)
}

// freezes works out where logs are to be frozen, from all entries.
func freezes(entries []*ledger.Entry) map[ledger.Origin]uint64 {
	all, at := map[ledger.Hash]*ledger.Entry{}, map[string]ledger.Hash{}
	frozen := map[ledger.Origin]uint64{}
	freeze := func(e *ledger.Entry) {
		if is, ok := frozen[e.Header.Origin]; !ok || e.Header.Seq < is {
			frozen[e.Header.Origin] = e.Header.Seq
		}
	}
	leads := func(from, to ledger.Hash) bool {
		for e := all[from]; e != nil; e = all[e.Header.Prev] {
			if e.Hash == to {
				return true
			}
		}
		return false
	}
	for _, e := range entries {
		all[e.Hash] = e
	}
	for _, e := range entries {
		place := fmt.Sprint(e.Header.Origin, e.Header.Seq)
		if is, ok := at[place]; ok && is != e.Hash {
			freeze(e)
		}
		at[place] = e.Hash
		for before := all[e.Header.Prev]; before != nil; before = all[before.Header.Prev] {
			for _, a := range e.Header.Seen {
				for _, b := range before.Header.Seen {
					if a.Origin == b.Origin && !leads(a.Hash, b.Hash) && !leads(b.Hash, a.Hash) {
						freeze(e)
					}
				}
			}
		}
	}
	return frozen
}

// TestLongBranches cites a long branch up and down: its entries are not read along the branch each
// time.
func TestLongBranches(t *testing.T) {
	t.Parallel()
	const length = 300
	g := ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc("bob", "mallory")))
	d := &reading{Datastore: storetest.NewMemory()}
	s := open(t, d, g, "")
	log := &ledger.Log{Origin: ledgertest.Origin("mallory")}
	other := log.Clone()
	first := run(t, g, "mallory", log, 1, 1)
	branch := run(t, g, "mallory", other, 1000, length)
	_, err := s.Ingest(t.Context(), first...)
	must(t, err)
	ev, err := proof.Fork(g, first[0], branch[0])
	must(t, err)
	_, err = s.AddEvidence(t.Context(), ev)
	must(t, err)
	_, err = s.IngestDisputed(t.Context(), branch...)
	must(t, err)
	bobs := &ledger.Log{Origin: ledgertest.Origin("bob")}
	before := d.reads.Load()
	for i := range length {
		at := i / 2
		if i%2 == 0 {
			at = length - 1 - i/2
		}
		e := ledgertest.Sign(t, g, "bob", bobs, 5000+i, branch[at].Citation())
		bobs.Advance(e)
		_, err = s.Ingest(t.Context(), e)
		must(t, err)
	}
	if read := d.reads.Load() - before; read > 6*length {
		t.Errorf("%d reads for %d citations of a branch as long", read, length)
	}
	last := ledgertest.Sign(t, g, "bob", bobs, 9000, first[0].Citation())
	_, err = s.Ingest(t.Context(), last)
	var double *store.DoubleCitationError
	if !errors.As(err, &double) || double.First.Seq != length-1 {
		t.Fatalf("%v", err)
	}
	ev, err = s.ProveDoubleCitation(t.Context(), double)
	must(t, err)
	if ev.Seq() != length {
		t.Errorf("%v", ev)
	}
	must(t, s.Close())
}
