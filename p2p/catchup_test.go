package p2p_test

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/p2p"
	"pyvnode/p2p/p2ptest"
)

// catchUpEntries is more than a pull has in flight, so that a fault can strike in the middle.
const catchUpEntries = 24 * store.RangeEntries

// catchUp is a source that has a long log of alice, and a newcomer's disk.
type catchUp struct {
	*testing.T
	sim     *p2ptest.Sim
	genesis *ledger.Genesis
	log     []*ledger.Entry
	disk    *fullDisk
}

func (c *catchUp) startSource() *p2ptest.Node {
	source := c.sim.Start(c.genesis, "bob", p2p.Options{Alone: true})
	_, err := source.Store.Ingest(c.Context(), c.log...)
	must(c.T, err)
	return source
}

func (c *catchUp) openStore(committed func(store.Commit)) *store.Store {
	s, _, err := store.Open(c.Context(), c.disk, c.genesis, store.Options{Committed: committed})
	must(c.T, err)
	c.Cleanup(func() { _ = s.Close() })
	return s
}

func (c *catchUp) startNewcomer(name string, s *store.Store) *p2ptest.Node {
	return c.sim.Start(c.genesis, name, p2p.Options{Store: s, Peers: []peer.AddrInfo{c.sim.Info("bob")}})
}

// resign returns another log of alice: her entries before first, then first, and then count new ones.
func (c *catchUp) resign(first *ledger.Entry, count int) []*ledger.Entry {
	entries := append(slices.Clone(c.log[:first.Header.Seq]), first)
	log := ledger.Log{Origin: first.Header.Origin}
	for _, e := range entries {
		log.Advance(e)
	}

	for i := range count {
		e, err := log.Sign(c.genesis, ledgertest.Key("alice"), ledgertest.Draft(c, c.genesis, "vote", 1_000_000+i), nil, 0, nil)
		must(c.T, err)
		log.Advance(e)
		entries = append(entries, e)
	}
	return entries
}

func (c *catchUp) expectFrozen(n *p2ptest.Node, at uint64) {
	p2ptest.WaitFor(c, "the evidence", []*p2ptest.Node{n}, func() bool {
		ev := n.Store.EvidenceOf(ledgertest.Origin("alice"))
		return ev != nil && ev.Seq() == at && n.Store.Held().Entries == at && n.Store.Unverified() == 0
	})
}

func TestCatchUpOfLongLog(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob"))
	log := aliceSigned(t, g, catchUpEntries).Entries

	for name, test := range map[string]func(*catchUp){
		"signatures are checked on arrival": (*catchUp).checksOnArrival,
		"a bad signature":                   (*catchUp).meetsBadSignature,
		"a fork":                            (*catchUp).meetsFork,
		"a full disk":                       (*catchUp).fillsDisk,
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				sim := p2ptest.NewSim(t, 1)
				t.Cleanup(sim.Close)
				test(&catchUp{T: t, sim: sim, genesis: g, log: log, disk: &fullDisk{Datastore: storetest.NewMemory()}})
			})
		})
	}
}

func (c *catchUp) checksOnArrival() {
	var s *store.Store
	s = c.openStore(func(store.Commit) {
		if left := s.Unverified(); left > 0 {
			c.Errorf("%d signatures were left for a second pass", left)
		}
	})
	p2ptest.Agree(c, []*p2ptest.Node{c.startSource(), c.startNewcomer("newcomer", s)}, catchUpEntries)
}

func (c *catchUp) meetsBadSignature() {
	const bad = catchUpEntries/2 + 7
	entries := c.resign(p2ptest.Unsigned(c, c.log[bad]), 1000)
	newcomer := c.startNewcomer("newcomer", c.openStore(nil))

	a := (&hostile{genesis: c.genesis, victim: newcomer}).simAttacker(c.T, c.sim, "alice")
	a.rows = ledger.Frontier{{Citation: entries[len(entries)-1].Citation()}}
	a.pulled = func(f p2p.Frames, _ []byte) error {
		for batch := range slices.Chunk(entries, store.RangeEntries) {
			for _, e := range batch {
				if err := f.Send(p2p.FrameEntry, e.Append(nil)); err != nil {
					return err
				}
			}
			if err := f.Send(p2p.FrameBatch, nil); err != nil {
				return err
			}
		}
		return nil
	}
	a.serves()
	a.connect(c.T)
	c.expectFrozen(newcomer, bad)
}

// meetsFork gives the newcomer another branch while the source's is on its way.
func (c *catchUp) meetsFork() {
	const fork = catchUpEntries * 3 / 4
	other := c.resign(c.log[fork-1], 1)
	source := c.startSource()
	newcomer := c.startNewcomer("newcomer", c.openStore(nil))

	p2ptest.WaitFor(c, "the first entries", []*p2ptest.Node{newcomer}, func() bool { return newcomer.Store.Held().Entries > 0 })
	_, err := newcomer.Store.Ingest(c.Context(), other...)
	must(c.T, err)
	c.expectFrozen(newcomer, fork)
	c.expectFrozen(source, fork)
}

func (c *catchUp) fillsDisk() {
	source := c.startSource()
	full := c.openStore(func(store.Commit) { c.disk.full.Store(true) })
	c.startNewcomer("newcomer", full)
	time.Sleep(10 * time.Second)

	kept := full.Held().Entries
	if full.Failure() == nil || kept == 0 || kept == catchUpEntries {
		c.Fatalf("%d entries are stored, and the failure is %v", kept, full.Failure())
	}

	c.disk.full.Store(false)
	restarted := c.startNewcomer("restarted", c.openStore(nil))
	p2ptest.Agree(c, []*p2ptest.Node{source, restarted}, catchUpEntries)
	time.Sleep(time.Second) // the counters follow the store
	if got := restarted.Overview().Received.Sync; got.New != catchUpEntries-kept {
		c.Errorf("%d entries were kept, and then it fetched %+v", kept, got)
	}
}
