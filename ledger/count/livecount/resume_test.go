package livecount_test

import (
	"context"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/count"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/count/marks"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
)

var alice = ledgertest.Origin("alice")

// update updates l, and returns how many undisputed entries it had to read.
func update(t *testing.T, l *livecount.Ledger) (read uint64) {
	t.Helper()
	l.ShowProgress(func(_, all uint64) { read = all })
	_, err := l.Update(t.Context(), ledgertest.Start)
	must(t, err)
	l.ShowProgress(nil)
	return read
}

// TestResume compares a resumed count with the graph of a store that has no cache, while forks and late
// evidence arrive. The node restarts with or without saving, and its cache gets damaged. Each cache then
// meets other arrival orders of the same history, as after a restore, a rebuild or a new sync.
func TestResume(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	resumed, recounted := 0, 0

	for seed := uint64(0); seed < uint64(ledgertest.Number(t, "SEEDS", 6)); seed += ledgertest.SeedStride {
		doc := ledgertest.Doc("alice", "bob", "mallory", "trudy")
		doc.Cosigners = doc.Members[:4-seed%3]
		doc.Quorum = len(doc.Cosigners)/2 + 1
		g := ledgertest.Genesis(t, doc)
		entries := ledgertest.Forks(t, g, rand.New(rand.NewPCG(seed, 1)), 60)

		data := t.TempDir()
		options := store.Options{CachePath: store.CachePath(data)}
		for run := range uint64(3) {
			r := rand.New(rand.NewPCG(seed, 2+run))
			d := storetest.NewMemory()
			a := storetest.NewArrival(open(t, d, g, options), r, entries)
			l := livecount.New(a.Store, alice)

			for a.Step(t) {
				if r.IntN(6) > 0 {
					continue
				}
				if r.IntN(2) == 0 {
					livecount.SaveAs(l, r.IntN(marks.Generations))
				}
				restart := r.IntN(3) == 0
				if restart {
					must(t, a.Store.Close())
					damageSome(t, options.CachePath, r)
					a.Store = open(t, d, g, options)
					l = livecount.New(a.Store, alice)
				}

				if read := update(t, l); restart && read < a.Store.Held().Entries {
					resumed++
				} else if restart {
					recounted++
				}
				compareWithGraph(t, l, open(t, d, g, store.Options{ReadOnly: true}), entries)
			}

			must(t, a.Store.Close())
			report, err := audit.Datastore(t.Context(), d, g, audit.Options{Data: data})
			must(t, err)
			if !report.Clean() {
				t.Fatalf("seed %d: the audit finds %v", seed, report.Findings)
			}
		}
	}

	t.Logf("%d restarts resumed, and %d recounted", resumed, recounted)
	if ledgertest.SeedStride == 1 && (resumed == 0 || recounted == 0) {
		t.Error("want some restarts of each kind")
	}
}

// damageSome changes or truncates some of the files in a directory.
func damageSome(t *testing.T, dir string, r *rand.Rand) {
	for _, name := range []string{"count-0", "count-1", "count-2", "frozen"} {
		accident, where := r.IntN(10), r.Float64()
		data, _ := os.ReadFile(filepath.Join(dir, name))
		if len(data) == 0 || accident > 1 {
			continue
		}

		if at := int(where * float64(len(data))); accident == 0 {
			data[at] ^= 1
		} else {
			data = data[:at]
		}
		must(t, os.WriteFile(filepath.Join(dir, name), data, 0o600))
	}
}

func compareWithGraph(t *testing.T, l *livecount.Ledger, uncached *store.Store, entries []*ledger.Entry) {
	t.Helper()
	reference := livecount.New(uncached, alice).Graph()
	held, err := reference.Update(t.Context())
	must(t, err)
	if l.Held().Digest != held.Digest {
		t.Fatal("the cache has changed the ledger's digest")
	}

	for _, e := range entries {
		o, seq := e.Header.Origin, e.Header.Seq
		if got, want := l.Standing(o, seq, e.Hash), reference.Standing(o, seq, e.Hash); got != want {
			t.Fatalf("entry %d of %v: %+v, want %+v", seq, o, got, want)
		}
		if l.Standing(o, seq, ledger.Hash{1}).Counted {
			t.Fatalf("entry %d of %v is counted with a wrong hash", seq, o)
		}
	}

	reference.View(func(_ *count.Graph, c *count.Counter, _ *store.Held) {
		for _, row := range held.Frontier {
			o := row.Origin
			if l.Log(o) != c.Reach(o, row.Size()) || l.SeenBacked(o) != c.SeenBacked(o, row.Size()) {
				t.Errorf("the counts disagree on the log of %v", o)
			}
		}
		if got, want := len(l.Alarms()), len(c.Alarms()); got != want {
			t.Errorf("%d alarms, want %d", got, want)
		}
	})
}

// TestStartReadsOnlyNewEntries also covers a release that extends the ledger without knowing the cache.
func TestStartReadsOnlyNewEntries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := ledgertest.Vouching(t, 100)
		s := open(t, storetest.NewMemory(), n.Genesis, store.Options{CachePath: t.TempDir()})
		ctx, stop := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() {
			ended <- livecount.New(s, alice).Run(ctx, livecount.Options{Logger: slog.New(slog.DiscardHandler)})
		}()
		synctest.Wait()

		_, err := s.Ingest(ctx, n.Entries[:80]...)
		must(t, err)
		time.Sleep(time.Second)
		stop()
		must(t, <-ended)

		_, err = s.Ingest(t.Context(), n.Entries[80:]...)
		must(t, err)
		l := livecount.New(s, alice)
		if read := update(t, l); read != 20 {
			t.Errorf("the start read %d entries, want 20", read)
		}
		compareWithGraph(t, l, s, n.Entries)
	})
}

func TestSaveFinalSavesAReadOnlyLedgerOnce(t *testing.T) {
	t.Parallel()
	n := ledgertest.Vouching(t, 60)
	d := storetest.NewMemory()
	writable, _, err := store.Open(t.Context(), d, n.Genesis, store.Options{})
	must(t, err)
	_, err = writable.Ingest(t.Context(), n.Entries...)
	must(t, err)
	must(t, writable.Close())
	s := open(t, d, n.Genesis, store.Options{ReadOnly: true, CachePath: t.TempDir()})
	all := uint64(len(n.Entries))

	update(t, livecount.New(s, alice))
	if read := update(t, livecount.New(s, alice)); read != all {
		t.Errorf("a plain reader saved its count: the next one read %d entries, want %d", read, all)
	}

	must(t, livecount.SaveFinal(t.Context(), livecount.New(s, alice)))
	reader := livecount.New(s, alice)
	if read := update(t, reader); read != 0 {
		t.Errorf("after a complete count, a reader read %d entries", read)
	}
	compareWithGraph(t, reader, s, n.Entries)

	must(t, livecount.SaveFinal(t.Context(), livecount.New(s, alice)))
	if saved := marks.Load(store.CacheOf(s), reader.Rules()); len(saved) != 1 {
		t.Errorf("%d counts are saved, want 1", len(saved))
	}
}

func TestAuditFindsWrongSavedCount(t *testing.T) {
	t.Parallel()
	n := ledgertest.Vouching(t, 60)
	data := t.TempDir()
	d := storetest.NewMemory()
	s := open(t, d, n.Genesis, store.Options{CachePath: store.CachePath(data)})
	_, err := s.Ingest(t.Context(), n.Entries[:40]...)
	must(t, err)

	l := livecount.New(s, alice)
	update(t, l)
	livecount.SaveAs(l, 0)
	_, err = s.Ingest(t.Context(), n.Entries[40:]...)
	must(t, err)

	wrong := marks.Load(store.CacheOf(s), l.Rules())[0]
	wrong.Generation = 1
	wrong.Chains[0].Best[0] = wrong.Chains[0].End
	wrong.Chains[0].Best[1] = 0
	wrong.Save(store.CacheOf(s))

	report, err := audit.Datastore(t.Context(), d, n.Genesis, audit.Options{Data: data})
	must(t, err)
	if f := report.Findings; len(f) != 1 || f[0].Reason != audit.ReasonCount || filepath.Base(f[0].Where) != "count-1" {
		t.Errorf("the audit finds %v, want a mismatch in count-1", f)
	}
}

func TestCountingWaitsBriefly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := open(t, storetest.NewMemory(), cosigned(t, 1, "alice"), store.Options{})
		start := time.Now()

		slow := livecount.New(s, alice)
		for range 2 {
			if !livecount.Counting(t.Context(), slow) || time.Since(start) != 3*time.Second {
				t.Errorf("after %v, want only the first read to wait, and both to be warned", time.Since(start))
			}
		}

		quick := livecount.New(s, alice)
		time.AfterFunc(time.Second, func() { update(t, quick) })
		if livecount.Counting(t.Context(), quick) {
			t.Error("a read did not wait for a quick count")
		}
	})
}
