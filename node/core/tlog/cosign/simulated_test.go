package cosign

import (
	"context"
	"crypto"
	"crypto/ed25519"
	"fmt"
	"io"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	ds "github.com/ipfs/go-datastore"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/p2p"
	"pyvnode/p2p/p2ptest"
)

// signatures are what honest cosigners have signed: for each of them, a log and a size, the root.
type signatures struct {
	t   *testing.T
	mu  sync.Mutex
	all map[string]string
}

// pen is a cosigner's key that notes which checkpoints it signs.
type pen struct {
	ed25519.PrivateKey
	name string
	to   *signatures
}

func (p pen) Sign(r io.Reader, text []byte, o crypto.SignerOpts) ([]byte, error) {
	if lines := strings.Split(string(text), "\n"); lines[0] == "cosignature/v1" {
		what := fmt.Sprintf("%s signs %s entries of %s", p.name, lines[3], lines[2])
		p.to.mu.Lock()
		defer p.to.mu.Unlock()
		if was := p.to.all[what]; was != "" && was != lines[4] {
			p.to.t.Errorf("%s twice, with the roots %s and %s", what, was, lines[4])
		}
		p.to.all[what] = lines[4]
	}
	return p.PrivateKey.Sign(r, text, o)
}

// cosigner is an honest one, with all that its node does.
type cosigner struct {
	name string
	node *p2ptest.Node
	data *storetest.Memory
	*Service
	stop func()
}

// simulation is a network of honest cosigners and mallory, in fake time.
type simulation struct {
	t       *testing.T
	g       *ledger.Genesis
	sim     *p2ptest.Sim
	signed  *signatures
	honest  []*cosigner
	mallory host.Host
}

func (w *simulation) start(c *cosigner, alone bool) {
	key, own := ledgertest.Key(c.name), ledgertest.Origin(c.name)
	s, _, err := store.Open(w.t.Context(), c.data, w.g, store.Options{Key: key})
	w.must(err)
	var others []peer.AddrInfo
	for _, other := range w.honest {
		if other != c {
			others = append(others, w.sim.Info(other.name))
		}
	}
	c.node = w.sim.Start(w.g, c.name, p2p.Options{Store: s, Peers: others, Alone: alone})
	l, node := livecount.New(s, own), c.node
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		vouch := func(ctx context.Context, cite map[ledger.Origin]uint64) error {
			d, err := livecount.Draft(ctx, w.g, ledger.KindWitness, new(record.Dict), cite)
			if err == nil {
				_, err = node.Append(ctx, d)
			}
			return err
		}
		if err := l.Run(ctx, livecount.Options{Vouch: vouch, Logger: slog.New(slog.DiscardHandler)}); err != nil {
			w.t.Errorf("%s: %v", c.name, err)
		}
	})
	c.Service = Serve(Options{Host: node.Host(), Own: own, Key: pen{key, c.name, w.signed}, Store: s, Live: l,
		MaySign: node.MaySign, Log: slog.New(slog.DiscardHandler)})
	service := c.Service
	c.stop = func() {
		cancel()
		service.Close()
		running.Wait()
		w.must(node.Close())
		w.must(s.Close())
	}
}

func (w *simulation) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

// lie shows some a log of mallory's, and others one that is different from an entry on, and has all sign
// the checkpoints of both.
func (w *simulation) lie(r *rand.Rand, common []*ledger.Entry, sides map[string]int, n int) []*ledger.Entry {
	var branches [2][]*ledger.Entry
	for side := range branches {
		branch := slices.Clone(common)
		log := &ledger.Log{Origin: ledgertest.Origin("mallory")}
		for _, e := range branch {
			log.Advance(e)
		}
		for i := range 1 + r.IntN(3) {
			e := ledgertest.Sign(w.t, w.g, "mallory", log, n+10*side+i)
			log.Advance(e)
			branch = append(branch, e)
		}
		branches[side] = branch
		for _, c := range w.honest {
			if sides[c.name] == side {
				_, _ = c.node.Store.Ingest(w.t.Context(), branch...) // refused where the other one is held
			}
		}
	}
	time.Sleep(time.Duration(r.Int64N(int64(3 * livecount.DefaultWitnessAfter))))
	asking := &Service{o: Options{Host: w.mallory, Log: slog.New(slog.DiscardHandler)}}
	for _, branch := range branches {
		var tree ledger.Tree
		for _, e := range branch {
			tree.Append(e.Hash)
			c, err := proof.SignCheckpoint(w.g, ledgertest.Key("mallory"), proof.Checkpoint{Origin: ledgertest.Origin("mallory"), Size: tree.Size(), Root: tree.Root()})
			w.must(err)
			for _, honest := range w.honest {
				_, _ = asking.ask(w.t.Context(), ledgertest.Origin(honest.name).PeerID(), w.g, &request{Sign: c.Note})
			}
		}
	}
	return branches[r.IntN(2)]
}

// TestNoTwoRoots: a party shows different logs to different cosigners, they are cut off from each other,
// and come back from old copies of their data. No honest one signs two roots of one size.
func TestNoTwoRoots(t *testing.T) {
	t.Parallel()
	for seed := range uint64(8 / ledgertest.Stride) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) { simulate(t, seed) })
		})
	}
}

func simulate(t *testing.T, seed uint64) {
	r := rand.New(rand.NewPCG(seed, 0))
	names := []string{"alice", "bob", "carol"}
	w := &simulation{t: t, g: ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc(append(names, "mallory")...))), sim: p2ptest.NewSim(t, seed),
		signed: &signatures{t: t, all: map[string]string{}}}
	t.Cleanup(w.sim.Close)
	for _, name := range names {
		w.honest = append(w.honest, &cosigner{name: name, data: storetest.NewMemory()})
	}
	for _, c := range w.honest {
		w.start(c, true)
		t.Cleanup(func() { c.stop() })
	}
	w.mallory = w.sim.Host("mallory", ledgertest.Key("mallory"))
	t.Cleanup(func() { _ = w.mallory.Close() })
	for _, c := range w.honest {
		w.mallory.Peerstore().AddAddrs(c.node.Host().ID(), c.node.Host().Addrs(), time.Hour)
	}
	var lies []*ledger.Entry
	old := map[string]*storetest.Memory{}
	for step := range 12 {
		sides := map[string]int{"mallory": p2ptest.EverySide}
		for _, c := range w.honest {
			sides[c.name] = r.IntN(2)
		}
		c := w.honest[r.IntN(len(w.honest))]
		switch r.IntN(4) {
		case 0:
			w.sim.Split(sides)
		case 1:
			w.sim.Split(nil)
		case 2:
			if old[c.name] == nil {
				old[c.name] = clone(t, c.data)
				break
			}
			c.stop()
			c.data, old[c.name] = old[c.name], nil
			w.start(c, false)
		}
		if c.node.MaySign() == nil {
			ack := c.node.Put(t, int(seed)*1000+step)
			time.Sleep(3 * livecount.DefaultWitnessAfter)
			_, _ = c.Checkpoint(t.Context(), ledgertest.Origin(c.name), ack.Seq)
		}
		lies = w.lie(r, lies[:min(len(lies), 2*step)], sides, int(seed)*100_000+step*100)
	}
	if len(w.signed.all) == 0 {
		t.Error("nobody signed anything")
	}
	t.Logf("%d checkpoints were signed", len(w.signed.all))
}

// clone copies what a datastore holds.
func clone(t *testing.T, m *storetest.Memory) *storetest.Memory {
	to := storetest.NewMemory()
	for pair, err := range m.Scan(t.Context(), "\x00", "\xff") {
		if err == nil {
			err = to.Put(t.Context(), ds.RawKey(string(pair.Key)), pair.Value)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return to
}
