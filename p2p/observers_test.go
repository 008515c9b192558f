package p2p_test

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/p2p"
	"pyvnode/p2p/netstatus"
	"pyvnode/p2p/p2ptest"
)

// observed is a simulated network whose observers all start from one list of the parties.
type observed struct {
	*testing.T
	sim       *p2ptest.Sim
	genesis   *ledger.Genesis
	list      []peer.AddrInfo
	parties   []*p2ptest.Node
	observers []*p2ptest.Node
	servers   []*p2ptest.Node // the reachable observers
	entries   uint64
}

// simulateObserved runs a test in fake time. The parties have the given uplink, or a fast one if it is 0.
func simulateObserved(t *testing.T, parties, uplink int, test func(*observed)) {
	synctest.Test(t, func(t *testing.T) {
		o := &observed{T: t, sim: p2ptest.NewSim(t, 1)}
		t.Cleanup(o.sim.Close)
		o.genesis = ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc(names("party", parties)...)))

		prober := o.sim.Host("prober", ledgertest.Key("prober"))
		t.Cleanup(func() { _ = prober.Close() })
		dialBack := func(ctx context.Context, p peer.AddrInfo) bool { return prober.Connect(ctx, p) == nil }

		for _, name := range names("party", parties) {
			o.sim.LimitUplink(name, uplink)
			o.parties = append(o.parties, o.sim.Start(o.genesis, name, p2p.Options{Peers: o.list, Alone: true, DialBack: dialBack}))
			o.list = append(o.list, o.sim.Info(name))
		}
		time.Sleep(5 * time.Second)
		test(o)
	})
}

// join starts observers, ten a second. Every nth is reachable, or none if nth is 0.
func (o *observed) join(count, nth int) {
	for i := range count {
		name := fmt.Sprint("observer", len(o.observers))
		serves := nth > 0 && i%nth == nth-1
		h := &withholdingHost{Host: o.sim.Host(name, ledgertest.Key(name))}
		n := p2ptest.Start(o, o.genesis, name, p2p.Options{Host: h, Peers: o.list, Serve: serves})

		o.observers = append(o.observers, n)
		if serves {
			o.servers = append(o.servers, n)
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// write has a party write a batch of records.
func (o *observed) write(party *p2ptest.Node, count int) {
	drafts := make([]*ledger.Draft, count)
	for i := range drafts {
		o.entries++
		drafts[i] = ledgertest.Draft(o, o.genesis, "vote", int(o.entries))
	}
	pending, err := party.Submit(o.Context(), drafts...)
	must(o.T, err)
	_, err = pending.Wait(o.Context())
	must(o.T, err)
}

// within waits until a condition holds for all nodes, and returns how long that took.
func (o *observed) within(limit time.Duration, nodes []*p2ptest.Node, holds func(*p2ptest.Node) bool) time.Duration {
	o.Helper()
	begin := time.Now()
	for left := slices.Clone(nodes); ; time.Sleep(20 * time.Millisecond) {
		if left = slices.DeleteFunc(left, holds); len(left) == 0 {
			return time.Since(begin)
		}
		if time.Since(begin) >= limit {
			o.Fatalf("after %v, %d nodes are left, such as %s with the peers %+v", limit, len(left), left[0].Name, left[0].Peers())
		}
	}
}

func (o *observed) hasAll(n *p2ptest.Node) bool { return n.Store.Held().Entries == o.entries }

func (o *observed) sentByAParty() (bytes int64) {
	for _, p := range o.parties {
		bytes += o.sim.SentBy(p.Name)
	}
	return bytes / int64(len(o.parties))
}

func (o *observed) expectNobodyOffline() {
	o.Helper()
	for _, n := range o.observers {
		if s := n.Overview(); len(s.Away) > 0 {
			o.Fatalf("%s says that %v is offline", n.Name, s.Away)
		}
	}
}

// withholdingHost can keep its connections open while it sends nothing on the streams of its node.
type withholdingHost struct {
	host.Host
	withholds atomic.Bool
}

func (h *withholdingHost) NewStream(ctx context.Context, id peer.ID, names ...protocol.ID) (network.Stream, error) {
	s, err := h.Host.NewStream(ctx, id, names...)
	return withheldStream{s, h}, err
}

func (h *withholdingHost) SetStreamHandler(name protocol.ID, handle network.StreamHandler) {
	h.Host.SetStreamHandler(name, func(s network.Stream) { handle(withheldStream{s, h}) })
}

type withheldStream struct {
	network.Stream
	host *withholdingHost
}

func (s withheldStream) Write(p []byte) (int, error) {
	if s.host.withholds.Load() {
		return len(p), nil
	}
	return s.Stream.Write(p)
}

// fail makes a reachable observer withhold everything, or cuts it off.
func (o *observed) fail(n *p2ptest.Node, withhold bool) {
	if withhold {
		n.Host().(*withholdingHost).withholds.Store(true)
	} else {
		must(o.T, n.Host().Network().Close())
	}
	o.observers = slices.DeleteFunc(o.observers, func(other *p2ptest.Node) bool { return other == n })
}

func TestADozenObserversFollowPromptly(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	simulateObserved(t, 4, 0, func(o *observed) {
		o.join(12, 0)
		time.Sleep(30 * time.Second)
		for _, n := range o.observers {
			if s := n.Overview(); s.Peers != 3 || s.Absent != 0 {
				o.Errorf("%s has %d peers and misses %d, want three sources", n.Name, s.Peers, s.Absent)
			}
		}
		o.expectNobodyOffline()

		for _, party := range o.parties {
			o.write(party, 1)
			o.Log("a record took", o.within(time.Second, o.observers, o.hasAll))
			time.Sleep(3 * time.Second)
		}

		forker := o.parties[3].Name
		liar := p2ptest.NewLiar(o, o.genesis, forker, nil, 1)
		fork, err := proof.Fork(o.genesis, liar.Event(nil), liar.Event(nil))
		must(o.T, err)
		o.parties[0].StoreEvidence(fork)
		o.within(time.Second, o.observers, func(n *p2ptest.Node) bool { return len(n.Store.Evidence()) == 1 })

		o.observers[0].CompareWithAll()
		o.within(time.Second, o.observers[:1], func(n *p2ptest.Node) bool { return n.Overview().Agreeing == 4 })
	})
}

func TestObserversNoticeAStoppedParty(t *testing.T) {
	t.Parallel()
	simulateObserved(t, 5, 0, func(o *observed) {
		o.join(4, 0)
		time.Sleep(30 * time.Second)

		must(o.T, o.parties[0].Host().Network().Close())
		o.within(time.Minute, o.observers, func(n *p2ptest.Node) bool {
			s := n.Overview()
			return s.Peers == 3 && len(s.Away) == 1 && s.Away[0].ID == o.list[0].ID
		})
	})
}

func TestCosignersComeFirst(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	simulateObserved(t, 2, 2_000_000, func(o *observed) {
		batch := func(limit time.Duration) time.Duration {
			defer time.Sleep(time.Second)
			o.write(o.parties[0], 100)
			return o.within(limit, o.parties, o.hasAll)
		}
		limit := 2*batch(time.Minute) + time.Second
		for range 5 {
			batch(limit)
		}

		o.join(24, 0)
		o.Log("limit", limit, "while they catch up:", batch(limit), batch(limit))
		o.Log("they caught up after", o.within(2*time.Minute, o.observers, o.hasAll))
		time.Sleep(15 * time.Second)
		o.Log("while they follow:", batch(limit), batch(limit))
		o.Log("they followed after", o.within(time.Minute, o.observers, o.hasAll))
	})
}

// TestDistantNewcomer compares a paced first sync with the plain stream of a party that has no
// cosigners, which is what older releases send.
func TestDistantNewcomer(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	limit := time.Minute
	for parties := 1; parties <= 2; parties++ {
		simulateObserved(t, parties, 0, func(o *observed) {
			if parties == 1 {
				o.parties[0].Host().RemoveStreamHandler(p2p.RunsSyncProtocolID)
				o.parties[0].Host().RemoveStreamHandler(p2p.PackedSyncProtocolID)
			}
			o.write(o.parties[0], 5000)
			time.Sleep(15 * time.Second)

			o.sim.Slow("observer0", 130*time.Millisecond)
			o.join(1, 0)
			limit = o.within(limit, o.observers, o.hasAll)
			o.Log(parties, "parties:", limit)
		})
	}
}

func TestDistantNewcomerOfAWritingParty(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	const history = 8000
	firstSync := func(writing bool) (took time.Duration) {
		simulateObserved(t, 2, 0, func(o *observed) {
			o.write(o.parties[0], history)
			time.Sleep(30 * time.Second)
			o.sim.Split(map[string]int{o.parties[1].Name: 1}) // or the newcomer might fetch from the idle party
			o.sim.Slow("observer0", 130*time.Millisecond)
			o.join(1, 0)

			var wrote time.Time
			took = o.within(2*time.Minute, o.observers, func(n *p2ptest.Node) bool {
				if writing && time.Since(wrote) >= time.Second {
					o.write(o.parties[0], 1)
					wrote = time.Now()
				}
				return n.Store.Held().Entries >= history
			})
		})
		return took
	}

	idle := firstSync(false)
	writing := firstSync(true)
	t.Logf("the first sync takes %v from an idle party, and %v from one that writes", idle, writing)
	if writing > idle*11/10 {
		t.Error("one record a second slows the first sync by more than a tenth")
	}
}

func TestObserversOfAFullParty(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	simulateObserved(t, 1, 0, func(o *observed) {
		party := o.parties[0]
		var connections atomic.Int32
		party.Host().Network().Notify(&network.NotifyBundle{ConnectedF: func(network.Network, network.Conn) { connections.Add(1) }})

		const count = p2p.ConnHigh + 8
		o.join(count, 0)
		for range 3 {
			time.Sleep(30 * time.Second)
			o.write(party, 1)
			o.within(20*time.Second, o.observers, o.hasAll)
			o.expectNobodyOffline()
		}
		if s := party.Overview(); s.Waiting != 8 || connections.Load() != count {
			o.Errorf("%d observers wait, after %d connections", s.Waiting, connections.Load())
		}

		// A reachable observer gets a slot at once, and those that wait are referred to it.
		o.join(1, 1)
		hasSource := func(n *p2ptest.Node) bool {
			return slices.ContainsFunc(n.Peers(), func(p netstatus.PeerInfo) bool { return p.Syncs && !p.Full })
		}
		o.within(6*time.Minute, o.observers, hasSource)
		time.Sleep(20 * time.Second)
		o.write(party, 1)
		o.within(2*time.Second, o.observers, o.hasAll)

		// If the reachable observer withholds entries, the others get them from the party, and
		// disconnect from that observer.
		o.fail(o.servers[0], true)
		o.write(party, 1)
		o.within(2*time.Minute, o.observers, o.hasAll)
		o.within(4*time.Minute, o.observers, func(n *p2ptest.Node) bool { return n.Overview().Peers == 1 })
	})
}

// TestManyObservers is a small case of the audience that "make bench" simulates.
func TestManyObservers(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	simulateObserved(t, ledgertest.Number(t, "PYVNODE_PARTIES", 2), 0, func(o *observed) {
		o.join(ledgertest.Number(t, "PYVNODE_OBSERVERS", 70), 10)
		time.Sleep(time.Minute)

		// A record and the witness entries that follow it come from all parties.
		spread := func(limit time.Duration) time.Duration {
			for _, party := range o.parties {
				o.write(party, 1)
			}
			return o.within(limit, o.observers, o.hasAll)
		}
		for range 3 {
			const round = 10 * time.Second
			before := o.sentByAParty()
			took := spread(round)
			time.Sleep(round - took)
			o.Logf("all have a record after %v; a party sends %d kB in %v", took, (o.sentByAParty()-before)/1000, round)
		}
		o.expectNobodyOffline()

		for i, n := range o.servers[:len(o.servers)/3] {
			o.fail(n, i%2 == 0)
		}
		o.Log("after a third of the reachable ones stop or withhold:", spread(2*time.Minute))
	})
}

func TestAllPartiesConnect(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		o := &observed{T: t, sim: p2ptest.NewSim(t, 1)}
		t.Cleanup(o.sim.Close)
		all := names("party", 25)
		g := ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc(all...)))

		for _, name := range all {
			o.parties = append(o.parties, o.sim.Start(g, name, p2p.Options{Peers: []peer.AddrInfo{o.sim.Info(all[0])}}))
		}
		o.within(30*time.Second, o.parties, func(n *p2ptest.Node) bool { return n.Overview().Peers == len(all)-1 })
	})
}

func TestOffersToServe(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		private, answers bool
		servers          int
	}{
		{answers: true, servers: 1},
		{answers: false},
		{answers: true, private: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			sim := p2ptest.NewSim(t, 1)
			t.Cleanup(sim.Close)
			doc := ledgertest.Doc("party")
			doc.Private = c.private
			g := ledgertest.Genesis(t, doc)
			readers := map[peer.ID]bool{sim.Info("party").ID: true, sim.Info("observer").ID: true}
			o := p2p.Options{
				Peers:    []peer.AddrInfo{sim.Info("party")},
				Readers:  func() map[peer.ID]bool { return readers },
				DialBack: func(context.Context, peer.AddrInfo) bool { return c.answers },
				Serve:    true,
			}

			party := sim.Start(g, "party", o)
			sim.Start(g, "observer", o)
			time.Sleep(10 * time.Second)
			if s := party.Overview(); s.Peers != 1 || s.Servers != c.servers {
				t.Errorf("%+v: %d of %d peers serve others", c, s.Servers, s.Peers)
			}
		})
	}
}
