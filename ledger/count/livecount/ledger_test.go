package livecount_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// cosigned is a network in which every party cosigns.
func cosigned(t testing.TB, quorum int, parties ...string) *ledger.Genesis {
	t.Helper()
	doc := ledgertest.Doc(parties...)
	doc.Cosigners, doc.Quorum = doc.Members, quorum
	return ledgertest.Genesis(t, doc)
}

func open(t testing.TB, d store.Datastore, g *ledger.Genesis, o store.Options) *store.Store {
	t.Helper()
	s, _, err := store.Open(t.Context(), d, g, o)
	must(t, err)
	t.Cleanup(func() { must(t, s.Close()) })
	return s
}

// TestLive: whatever comes in whatever order, a ledger that was followed says the same as one that
// is counted from the beginning, and all that hold the same in the end say the same. What a ledger
// has said to be confirmed is so for as long as the digest covers it, or has lapsed.
func TestLive(t *testing.T) {
	t.Parallel()
	backed, disputed, anew, lapsed := 0, 0, 0, 0
	for seed := uint64(0); seed < 24; seed += ledgertest.SeedStride {
		g := cosigned(t, 3, "alice", "bob", "mallory", "trudy")
		entries := ledgertest.Forks(t, g, rand.New(rand.NewPCG(seed, 1)), 60)
		var first map[ledger.Hash]livecount.EntryStatus
		for run := range uint64(2) {
			d := storetest.NewMemory()
			r := rand.New(rand.NewPCG(seed, 2+run))
			a := storetest.NewArrival(open(t, d, g, store.Options{}), r, entries)
			l := livecount.New(a.Store, ledgertest.Origin("alice"))
			was := map[ledger.Hash]bool{} // confirmed
			for n := 0; a.Step(t); n++ {
				if r.IntN(6) > 0 {
					continue
				}
				again, err := l.Update(t.Context(), ledgertest.Start)
				must(t, err)
				if again && n > 6 {
					anew++
				}
				for hash, s := range compare(t, entries, l, a.Store) {
					if was[hash] && !s.Confirmed && !s.Lapsed {
						t.Fatalf("seed %d: an entry was confirmed, and now it is %+v", seed, s)
					}
					if s.Lapsed {
						lapsed++
					}
					was[hash] = was[hash] || s.Confirmed
				}
			}
			_, err := l.Update(t.Context(), ledgertest.Start)
			must(t, err)
			is := compare(t, entries, l, a.Store)
			audited(t, d, g, l)
			for _, e := range entries {
				switch s := is[e.Hash]; {
				case s.Backed && a.Store.Disputed(store.Ref{Origin: e.Header.Origin, Seq: e.Header.Seq}):
					disputed++
				case s.Backed:
					backed++
				}
			}
			for hash, s := range is {
				s.Lapsed = false // the one may have seen what the other has not
				is[hash] = s
			}
			if first == nil {
				first = is
			} else if fmt.Sprint(is) != fmt.Sprint(first) {
				t.Fatalf("seed %d: two ledgers with the same entries and evidence say different things", seed)
			}
		}
	}
	few := ledgertest.SeedStride > 1 // seeds: under the race detector none may lapse
	if backed == 0 || disputed == 0 || anew == 0 || (lapsed == 0 && !few) {
		t.Errorf("%d entries were backed, %d of them disputed, %d had lapsed, and %d times all was counted anew; none of these is tested",
			backed, disputed, lapsed, anew)
	}
}

// TestUnsoundDoesNotVouch: what a liar says on a branch counts, unless it breaks a rule that is not
// asked of disputed entries when they are taken.
func TestUnsoundDoesNotVouch(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*ledger.Header){
		"sound":             nil,
		"a wrong root":      func(h *ledger.Header) { h.Root[0] ^= 1 },
		"a wrong signature": func(*ledger.Header) {},
		"a record again":    func(*ledger.Header) {},
	} {
		g := cosigned(t, 3, "alice", "bob", "carol", "mallory")
		d := storetest.NewMemory()
		s := open(t, d, g, store.Options{})
		sign := func(party string, log *ledger.Log, n int, seen ...*ledger.Entry) *ledger.Entry {
			var cites []ledger.Citation
			for _, e := range seen {
				cites = append(cites, e.Citation())
			}
			e := ledgertest.Sign(t, g, party, log, n, cites...)
			log.Advance(e)
			return e
		}
		log := func(party string) *ledger.Log { return &ledger.Log{Origin: ledgertest.Origin(party)} }
		x := sign("alice", log("alice"), 1)
		bob := sign("bob", log("bob"), 2, x)
		first, branch := log("mallory"), log("mallory")
		start := sign("mallory", first, 3)
		branch.Advance(start)
		main := sign("mallory", first, 4)
		n := 6
		if name == "a record again" {
			n = 3
		}
		other := sign("mallory", branch, n, x)
		fork, err := proof.Fork(g, main, other)
		must(t, err)
		if change != nil && name != "a record again" {
			h, key := other.Header, "mallory"
			if change(&h); h.Root == other.Header.Root {
				key = "bob"
			}
			other = ledger.Sign(ledgertest.Key(key), h, other.Record)
		}
		carol := sign("carol", log("carol"), 5, other)
		_, err = s.Ingest(t.Context(), x, bob, start, main)
		must(t, err)
		_, err = s.AddEvidence(t.Context(), fork)
		must(t, err)
		_, err = s.IngestDisputed(t.Context(), other, carol)
		must(t, err)
		l := livecount.New(s, ledgertest.Origin("alice"))
		_, err = l.Update(t.Context(), ledgertest.Start)
		must(t, err)
		if is := l.Standing(x.Header.Origin, 0, x.Hash); is.Backed != (change == nil) {
			t.Errorf("%s: %+v", name, is)
		}
		if is := l.Standing(other.Header.Origin, 1, other.Hash); is.Sound != (change == nil) || !is.Counted {
			t.Errorf("%s: the branch stands %+v", name, is)
		}
		audited(t, d, g, l)
	}
}

// compare wants a ledger that was followed to say the same as one that is counted from the
// beginning.
func compare(t *testing.T, entries []*ledger.Entry, l *livecount.Ledger, s *store.Store) map[ledger.Hash]livecount.EntryStatus {
	t.Helper()
	fresh := livecount.New(s, ledgertest.Origin("bob"))
	_, err := fresh.Update(t.Context(), ledgertest.Start)
	must(t, err)
	is := map[ledger.Hash]livecount.EntryStatus{}
	for _, e := range entries {
		h := &e.Header
		got, want := l.Standing(h.Origin, h.Seq, e.Hash), fresh.Standing(h.Origin, h.Seq, e.Hash)
		if got != want {
			t.Fatalf("entry %d of %v: %+v, want %+v", h.Seq, h.Origin, got, want)
		}
		if got.Counted {
			is[e.Hash] = got
		}
	}
	for _, party := range []string{"alice", "bob", "mallory", "trudy"} {
		if got, want := l.Log(ledgertest.Origin(party)), fresh.Log(ledgertest.Origin(party)); got != want {
			t.Fatalf("log of %s: %+v, want %+v", party, got, want)
		}
	}
	return is
}

// audited wants an audit, which reads the bytes and counts by itself, to say the same.
func audited(t *testing.T, d store.Datastore, g *ledger.Genesis, l *livecount.Ledger) {
	t.Helper()
	report, err := audit.Datastore(t.Context(), d, g, audit.Options{})
	must(t, err)
	if !report.Clean() {
		t.Fatalf("the audit finds %v", report.Findings)
	}
	for _, log := range report.Counted.Logs {
		if want := l.Log(log.Origin); log.Reach != want {
			t.Fatalf("the audit says of %v: %+v, want %+v", log.Origin, log, want)
		}
	}
	if got, want := report.Counted.Events, l.Events(); got != want {
		t.Fatalf("the audit counts %+v, want %+v", got, want)
	}
	if got, want := len(report.Counted.Alarms), len(l.Alarms()); got != want {
		t.Fatalf("the audit gives %d alarms, want %d", got, want)
	}
}
