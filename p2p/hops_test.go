package p2p_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/p2p"
	"pyvnode/p2p/p2ptest"
)

// hopLine is a line of nodes in an open network, where nobody would dial the writer directly.
type hopLine struct {
	*testing.T
	sim     *p2ptest.Sim
	genesis *ledger.Genesis
	nodes   []*p2ptest.Node
}

func testHopLine(t *testing.T, test func(*hopLine)) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		sim := p2ptest.NewSim(t, 1)
		t.Cleanup(sim.Close)
		doc := ledgertest.Doc()
		doc.Open = true
		doc.MaxHops = 2
		test(&hopLine{T: t, sim: sim, genesis: ledgertest.Genesis(t, doc)})
	})
}

// start starts the next node.
func (l *hopLine) start(o p2p.Options) *p2ptest.Node {
	o.Alone = true
	n := l.sim.Start(l.genesis, fmt.Sprint("node", len(l.nodes)), o)
	l.nodes = append(l.nodes, n)
	return n
}

// extend adds nodes, each of which dials the one before, and waits for the gossip mesh.
func (l *hopLine) extend(count int) {
	for range count {
		l.start(p2p.Options{Peers: []peer.AddrInfo{l.nodes[len(l.nodes)-1].Info()}})
	}
	time.Sleep(15 * time.Second)
}

// expect checks the hop count of an entry at each node after the first. 0 means unknown.
func (l *hopLine) expect(at store.Ref, route store.Route, counts ...uint32) {
	l.Helper()
	p2ptest.Agree(l, l.nodes, at.Seq+1)

	for i, want := range counts {
		n := l.nodes[i+1]
		e, err := n.Store.Get(l.Context(), at)
		must(l.T, err)
		known := e.HopsKnown(ledgertest.Origin(n.Name))
		if e.Hops != max(want, 1) || known != (want > 0) || (route != store.NoRoute && e.Route != route) {
			l.Errorf("%s: route %d, %d hops, known %v; want route %d and %d", n.Name, e.Route, e.Hops, known, route, want)
		}
	}
}

func TestHopsBySyncAndGossip(t *testing.T) {
	testHopLine(t, func(l *hopLine) {
		writer := l.start(p2p.Options{})
		first := writer.Put(l, 1)
		l.extend(3)
		l.expect(first.Ref, store.BySync, 1, 2, 3)

		// This also pins that GossipSub forwards the envelope which a validator has replaced.
		l.expect(writer.Put(l, 2).Ref, store.ByGossip, 1, 2, 3)

		fromServer := ledgertest.Draft(l, l.genesis, "vote", 3)
		fromServer.Hops = ledger.MaxHops - 1
		last, err := writer.Append(l.Context(), fromServer)
		must(l.T, err)
		l.expect(last.Ref, store.ByGossip, ledger.MaxHops, 0, 0)
	})
}

func TestHopsOverLinks(t *testing.T) {
	testHopLine(t, func(l *hopLine) {
		for i := range 3 {
			l.start(p2p.Options{Links: []peer.AddrInfo{l.sim.Info(fmt.Sprint("node", i+1))}})
		}
		l.start(p2p.Options{})
		time.Sleep(time.Minute)

		l.expect(l.nodes[0].Put(l, 1).Ref, store.NoRoute, 1, 2, 3)
		time.Sleep(time.Second)
		if below, atLimit := l.nodes[1].Links()[0], l.nodes[2].Links()[0]; below.Sent != 1 || atLimit.NotSent != 1 {
			l.Errorf("the links report %+v and %+v; want the second to stop at the hop limit", below, atLimit)
		}
	})
}

func TestHopsBehindAnImport(t *testing.T) {
	testHopLine(t, func(l *hopLine) {
		history := ledgertest.NewNetwork(l, l.genesis)
		history.Put("absent")
		_, err := l.start(p2p.Options{}).Store.Ingest(l.Context(), history.Entries...)
		must(l.T, err)

		l.extend(2)
		l.expect(store.Ref{Origin: ledgertest.Origin("absent")}, store.BySync, 0, 0)
	})
}

func TestHopsBehindAnOlderSync(t *testing.T) {
	testHopLine(t, func(l *hopLine) {
		first := l.start(p2p.Options{}).Put(l, 1)
		l.extend(1)
		l.nodes[1].Host().RemoveStreamHandler(p2p.RunsSyncProtocolID)
		l.nodes[1].Host().RemoveStreamHandler(p2p.PackedSyncProtocolID)
		l.extend(2)
		l.expect(first.Ref, store.BySync, 1, 0, 0)
	})
}

// TestHopsBehindOlderGossip puts plain GossipSub between two nodes. It forwards a stamp unchanged, and like
// release 0.9.0 it takes no packed runs, so the node before it has to repeat the writer's run.
func TestHopsBehindOlderGossip(t *testing.T) {
	testHopLine(t, func(l *hopLine) {
		writer := l.start(p2p.Options{})
		l.extend(1)
		l.start(p2p.Options{})

		older := l.sim.Host("older", ledgertest.Key("older"))
		l.Cleanup(func() { _ = older.Close() })
		older.SetStreamHandler(p2p.SyncProtocolID, func(s network.Stream) { _ = s.Reset() })
		gossip, err := pubsub.NewGossipSub(l.Context(), older, pubsub.WithMessageSignaturePolicy(pubsub.StrictNoSign), pubsub.WithNoAuthor())
		must(l.T, err)
		topic, err := gossip.Join("/pyvnode/entries/1/" + l.genesis.Network().String())
		must(l.T, err)
		_, err = topic.Relay()
		must(l.T, err)
		for _, n := range l.nodes[1:] {
			must(l.T, older.Connect(l.Context(), n.Info()))
		}

		l.extend(1)
		l.expect(writer.Put(l, 1).Ref, store.ByGossip, 1, 0, 0)
	})
}
