package cosign

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/libp2p/go-libp2p/core/network"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
	"pyvnode/p2p/p2ptest"
)

// inBackground runs a test in fake time, on three cosigners that count the requests they receive. The
// first one collects checkpoints unasked only if eager is set; release 0.3.0 does not.
func inBackground(t *testing.T, eager bool, test func(t *testing.T, nodes []*cosigner, requests *atomic.Int64)) {
	synctest.Test(t, func(t *testing.T) {
		names := parties[:3]
		w := &simulation{
			t:      t,
			g:      ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc(names...))),
			sim:    p2ptest.NewSim(t, 1),
			signed: &signatures{t: t, all: map[string]string{}},
		}
		t.Cleanup(w.sim.Close)
		for _, name := range names {
			w.honest = append(w.honest, &cosigner{name: name, data: storetest.NewMemory()})
		}

		var requests atomic.Int64
		var running sync.WaitGroup
		defer running.Wait()
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		for i, c := range w.honest {
			w.start(c, true)
			t.Cleanup(c.stop)
			c.o.Host.SetStreamHandler(ProtocolID, func(s network.Stream) {
				requests.Add(1)
				c.serve(s)
			})
			if i > 0 || eager {
				running.Go(func() { c.Run(ctx) })
			}
		}
		time.Sleep(time.Minute)
		test(t, w.honest, &requests)
	})
}

func TestEveryNodeGetsACheckpointAndFallsSilent(t *testing.T) {
	t.Parallel()
	for eager, limit := range map[bool]int64{true: 4, false: 6} {
		inBackground(t, eager, func(t *testing.T, nodes []*cosigner, requests *atomic.Int64) {
			ack := nodes[0].node.Put(t, 1)
			time.Sleep(3 * time.Minute)
			for _, c := range nodes {
				if c.kept.covering(t.Context(), ack.Origin, ack.Seq) == nil {
					t.Errorf("eager = %v: %s has no checkpoint", eager, c.name)
				}
			}
			if n := requests.Load(); n > limit {
				t.Errorf("eager = %v: one record caused %d requests, want at most %d", eager, n, limit)
			}
		})
	}
}

func TestWriterThatRefusesIsNotAskedForEver(t *testing.T) {
	t.Parallel()
	inBackground(t, false, func(t *testing.T, nodes []*cosigner, requests *atomic.Int64) {
		nodes[0].o.Host.SetStreamHandler(ProtocolID, func(s network.Stream) { _ = s.Reset() })
		ack := nodes[0].node.Put(t, 1)
		time.Sleep(3 * time.Minute)
		if n := requests.Load(); n != 2*maxFailures {
			t.Errorf("the other two asked each other %d times, want %d", n, 2*maxFailures)
		}

		_, err := nodes[1].Checkpoint(t.Context(), ack.Origin, ack.Seq)
		if !errors.As(err, new(*writerNeededError)) || explain.Error(err).ToDo.Task != problem.ExportEntries {
			t.Errorf("got %v, want an error that names the writer and another proof", err)
		}
	})
}

func TestSavedCheckpointWaitsForItsEntries(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	alice := w.services["alice"]
	files := Files{Kept: filepath.Join(t.TempDir(), "checkpoints.json")}
	alice.kept.file = files.Kept
	c, err := w.checkpoint(t, "alice", 2)
	if err != nil {
		t.Fatal(err)
	}

	if size := alice.newCheckpoints(alice.store, files).kept.size(t.Context(), c.Origin); size != c.Size {
		t.Errorf("after a crash, the checkpoint covers %d entries, want %d", size, c.Size)
	}
	w.start(t, "erin", w.entries[:1])
	if size := alice.newCheckpoints(w.services["erin"].store, files).kept.size(t.Context(), c.Origin); size != 0 {
		t.Errorf("a ledger of one entry uses a checkpoint of %d", size)
	}
}

func TestFinalLedgerIsCosignedOnlyIfCertified(t *testing.T) {
	t.Parallel()
	for _, certified := range []bool{true, false} {
		w := newWorld(t)
		for _, s := range w.services {
			ended := s.AddEnded(s.store, certified, Files{})
			s.mu.Lock()
			s.networks = []*Checkpoints{ended}
			s.mu.Unlock()
		}

		unconfirmed := uint64(len(w.entries) - 1)
		_, err := w.services["alice"].allNetworks()[0].Checkpoint(t.Context(), ledgertest.Origin("alice"), unconfirmed)
		if (err == nil) != certified {
			t.Errorf("certified = %v: got the error %v", certified, err)
		}
	}
}

func TestFinalizeCoversOnlyTheFinalLedger(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	alice := w.services["alice"]
	writer := ledgertest.Origin("alice")
	w.start(t, "erin", w.entries[:1])

	if err := alice.Finalize(t.Context(), w.services["erin"].store); err != nil {
		t.Fatal(err)
	}
	if covered := alice.Covered(writer); covered != 1 {
		t.Errorf("checkpoints can cover %d entries, but the final ledger has one", covered)
	}
}

func TestNobodyWaitsForACheckpointThatCannotBeSigned(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.services["alice"]
	writer := ledgertest.Origin("alice")
	cosigners := s.genesis.Cosigners
	without := func(gone ...ledger.Origin) *ledger.Genesis {
		doc := ledgertest.Doc("newcomer")
		for _, o := range s.genesis.Named() {
			if !slices.Contains(gone, o) {
				doc.Members = append(doc.Members, o)
			}
		}
		return ledgertest.Genesis(t, doc)
	}
	others := slices.DeleteFunc(slices.Clone(cosigners), func(o ledger.Origin) bool { return o == writer })
	spare := len(cosigners) - s.genesis.Quorum

	for _, tt := range []struct {
		name      string
		next      *ledger.Genesis
		certified bool
		want      string
	}{
		{"a quorum remains", without(others[:spare]...), true, "network-ended"},
		{"no quorum remains", without(others[:spare+1]...), true, records.NoCheckpoint},
		{"the writer's key is gone", without(writer), true, records.NoCheckpoint},
		{"the successor is uncertified", without(), false, records.NoCheckpoint},
	} {
		successor := &Service{Checkpoints: &Checkpoints{genesis: tt.next}}
		ended := successor.AddEnded(s.store, tt.certified, Files{})
		err := ended.explainMissing(store.Ref{Origin: writer}, nil)
		if refused, ok := errors.AsType[*problem.RefusedError](err); !ok || refused.Reason != tt.want {
			t.Errorf("%s: got %v, want the reason %s", tt.name, err, tt.want)
		}
	}
}

func TestStreamGetsFewCheckpoints(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	inBackground(t, true, func(t *testing.T, nodes []*cosigner, requests *atomic.Int64) {
		const seconds, perSecond = 10, 2 * streamEntries
		writer := nodes[0]
		var last store.Ack
		for i := range seconds * perSecond {
			last = writer.node.Put(t, i)
			time.Sleep(time.Second / perSecond)
		}
		if n := requests.Load(); n > 4*seconds/streamPauses+4 {
			t.Errorf("%d seconds caused %d requests", seconds, n)
		}

		time.Sleep(20 * time.Second)
		for _, c := range nodes {
			if c.kept.covering(t.Context(), last.Origin, last.Seq) == nil {
				t.Errorf("%s has no checkpoint for the end of the stream", c.name)
			}
		}
	})
}
