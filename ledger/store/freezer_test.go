package store_test

import (
	"context"
	"iter"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/ledger/store/raw"
	"pyvnode/ledger/store/storetest"
)

// gated is a datastore that counts the entries that are read by scans, and lets none be read while
// its gate is closed.
type gated struct {
	store.Datastore
	scanned atomic.Int64

	mu     sync.Mutex
	closed chan struct{} // nil while the gate is open
	tried  chan struct{} // receives when somebody waits at it
}

func (g *gated) shut() (open func()) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.closed, g.tried = make(chan struct{}), make(chan struct{}, 1)
	return func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		close(g.closed)
		g.closed = nil
	}
}

func (g *gated) Scan(ctx context.Context, lower, upper string) iter.Seq2[store.Pair, error] {
	entries := strings.HasPrefix(lower, "/e/")
	g.mu.Lock()
	closed := g.closed
	g.mu.Unlock()
	if entries && closed != nil {
		select {
		case g.tried <- struct{}{}:
		default:
		}
		<-closed
	}
	return func(yield func(store.Pair, error) bool) {
		for pair, err := range g.Datastore.Scan(ctx, lower, upper) {
			if entries {
				g.scanned.Add(1)
			}
			if !yield(pair, err) {
				return
			}
		}
	}
}

// forks returns evidence that mallory forked at 0, 1, 2 and so on, and lets the store take the
// entries of one of the branches.
func forks(t *testing.T, g *ledger.Genesis, s *store.Store, n int) (pieces []*proof.Evidence) {
	log := &ledger.Log{Origin: ledgertest.Origin("mallory")}
	for i := range n {
		e := ledgertest.Sign(t, g, "mallory", log, 500_000+i)
		h := e.Header
		h.Time++
		ev, err := proof.Fork(g, e, ledger.Sign(ledgertest.Key("mallory"), h, e.Record))
		must(t, err)
		pieces = append(pieces, ev)
		log.Advance(e)
		_, err = s.Ingest(t.Context(), e)
		must(t, err)
	}
	return pieces
}

func appendMany(t *testing.T, g *ledger.Genesis, s *store.Store, from, to int) {
	var last store.Pending
	for i := from; i < to; i++ {
		var err error
		last, err = s.Submit(t.Context(), ledgertest.Draft(t, g, "vote", i))
		must(t, err)
	}
	_, err := last.Wait(t.Context())
	must(t, err)
}

// TestEvidenceDoesNotStopWrites keeps everybody from reading entries while evidence is worked on:
// records are stored all the same.
func TestEvidenceDoesNotStopWrites(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "mallory"))
	d := &gated{Datastore: storetest.NewMemory()}
	s := open(t, d, g, "alice")
	pieces := forks(t, g, s, 3)
	appendMany(t, g, s, 0, 20)
	before := s.Frontier().Digest(g.Network())

	release := d.shut()
	added := make(chan error, len(pieces))
	for i := range pieces {
		go func() {
			_, err := s.AddEvidence(context.Background(), pieces[i])
			added <- err
		}()
	}
	<-d.tried
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for i := range 10 {
		if _, err := s.Append(ctx, ledgertest.Draft(t, g, "vote", 1000+i)); err != nil {
			t.Fatalf("while evidence is worked on: %v", err)
		}
	}
	if s.EvidenceOf(ledgertest.Origin("mallory")) != nil {
		t.Error("evidence is shown before what follows from it is known")
	}
	release()
	for range pieces {
		must(t, <-added)
	}
	if ev := s.EvidenceOf(ledgertest.Origin("mallory")); ev == nil || ev.Seq() != 0 {
		t.Errorf("held is %v", ev)
	}
	digest := s.Frontier().Digest(g.Network())
	if digest == before {
		t.Error("nothing changed")
	}
	must(t, s.Close())
	if report := auditClean(t, d, g); *report.Digest != digest {
		t.Errorf("the audit finds digest %v, the store had %v", report.Digest, digest)
	}
}

// TestBetterEvidenceReadsLittle adds sixteen pieces of evidence, each better than the one before.
// The ledger is read once for all of them, and not once for each.
func TestBetterEvidenceReadsLittle(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	const entries, pieces = 6000, 16
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "mallory"))
	db, err := pebbledb.Open("db", pebbledb.Options{FS: vfs.NewMem()})
	must(t, err)
	d := &gated{Datastore: db}
	s := open(t, d, g, "alice")
	evidence := forks(t, g, s, pieces)
	appendMany(t, g, s, 0, entries)
	before := d.scanned.Load()
	for i := len(evidence) - 1; i >= 0; i-- {
		added, err := s.AddEvidence(t.Context(), evidence[i])
		if err != nil || !added {
			t.Fatalf("piece %d: %v, %v", i, added, err)
		}
	}
	// One reading, and for each piece the chunk that cites mallory, of 1,024 entries.
	if read := d.scanned.Load() - before; read > entries+pieces*1100 {
		t.Errorf("%d entries were read for %d pieces, of %d", read, pieces, entries)
	}
	digest := s.Frontier().Digest(g.Network())
	must(t, s.Close())
	if report := auditClean(t, d, g); *report.Digest != digest {
		t.Errorf("the audit finds digest %v, the store had %v", report.Digest, digest)
	}
	must(t, db.Close())
}

// TestEarlierFreezeFollowsIndirectReferences moves the freeze of mallory's log from entry 3 to
// entry 1, and checks which of its five entries are reachable then. Trudy has forked at entry 0.
func TestEarlierFreezeFollowsIndirectReferences(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "mallory", "trudy"))

	for _, c := range []struct {
		name        string
		aliceCites  string // "mallory" for mallory's entry 4, "branch" for trudy's side branch
		branchCites uint64 // the entry of mallory that trudy's side branch cites
		want        []uint64
	}{
		{"the predecessors of a reachable entry are reachable", "mallory", 0, []uint64{1, 2, 3, 4}},
		{"a reachable side branch passes on its citations", "branch", 2, []uint64{1, 2}},
		{"a citation of an undisputed entry reaches nothing", "branch", 0, nil},
		{"an unreachable side branch reaches nothing", "", 2, nil},
	} {
		t.Run(c.name, func(t *testing.T) {
			ctx := t.Context()
			d := storetest.NewMemory()
			s := open(t, d, g, "alice")
			pieces := forks(t, g, s, 5)
			var mallory []*ledger.Entry
			for seq := range uint64(len(pieces)) {
				e, err := s.Get(ctx, store.Ref{Origin: ledgertest.Origin("mallory"), Seq: seq})
				must(t, err)
				mallory = append(mallory, e.Entry)
			}

			first := func(party string, n int, seen ...ledger.Citation) *ledger.Entry {
				return ledgertest.Sign(t, g, party, &ledger.Log{Origin: ledgertest.Origin(party)}, n, seen...)
			}
			trunk := first("trudy", 1)
			branch := first("trudy", 2, mallory[c.branchCites].Citation())
			_, err := s.Ingest(ctx, trunk)
			must(t, err)
			fork, err := proof.Fork(g, trunk, branch)
			must(t, err)
			_, err = s.AddEvidence(ctx, fork)
			must(t, err)

			switch c.aliceCites {
			case "mallory":
				_, err = s.Ingest(ctx, first("alice", 3, mallory[4].Citation()))
			case "branch":
				_, err = s.IngestDisputed(ctx, branch, first("alice", 3, branch.Citation()))
			default:
				value := raw.EncodeValue(branch)
				raw.SetHops(value, raw.BranchHops)
				err = d.Put(ctx, raw.Key(raw.BranchKey(branch.Header.Origin, 0, branch.Hash)), value)
			}
			must(t, err)

			for _, seq := range []int{3, 1} {
				_, err = s.AddEvidence(ctx, pieces[seq])
				must(t, err)
			}

			var got []uint64
			for _, e := range mallory {
				if s.Reaches(e) {
					got = append(got, e.Header.Seq)
				}
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("entries %v are reachable, want %v", got, c.want)
			}
		})
	}
}
