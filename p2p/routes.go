package p2p

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	ma "github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"

	"pyvnode/p2p/relay"
)

// routes tracks how each party is connected, and prefers direct connections to circuits.
type routes struct {
	n       *Network
	retries map[peer.ID]int // circuits reopened since the last direct connection; owned by update

	mu sync.Mutex
	// via maps each connected party, and each extra relay in use, to the relay through which it is
	// reached. The value is empty for a direct connection.
	via     map[peer.ID]peer.ID
	changed time.Time // when via last changed
	// last is the public address at which each party was last connected directly. If both sides keep
	// dialling it, they meet again even while every relay is down.
	last map[string]ma.Multiaddr
}

func newRoutes(n *Network) *routes {
	return &routes{n: n, retries: map[peer.ID]int{}, last: map[string]ma.Multiaddr{}}
}

// splitConns returns the direct and the relayed connections to a peer.
func (n *Network) splitConns(id peer.ID) (direct, relayed []network.Conn) {
	for _, c := range n.host.Network().ConnsToPeer(id) {
		if relay.IsCircuit(c.RemoteMultiaddr()) {
			relayed = append(relayed, c)
		} else {
			direct = append(direct, c)
		}
	}
	return direct, relayed
}

// update records the current routes, and tells the neighbours if they have changed.
func (r *routes) update() {
	n := r.n
	via, last := map[peer.ID]peer.ID{}, r.lastAddrs()
	for _, id := range n.parties.kept {
		switch direct, relayed := n.splitConns(id); {
		case len(direct) > 0:
			via[id] = ""
			delete(r.retries, id)
			if addr := direct[len(direct)-1].RemoteMultiaddr(); manet.IsPublicAddr(addr) {
				last[id.String()] = addr
			}
			r.closeSuperseded(direct[len(direct)-1], relayed)
		case len(relayed) > 0:
			via[id] = relay.Of(relayed[0].RemoteMultiaddr()).ID
			r.retryDirect(id, relayed)
		}
	}
	for _, c := range n.relays.reservedConns() {
		if n.relays.has(c.RemotePeer()) {
			via[c.RemotePeer()] = ""
		}
	}
	r.mu.Lock()
	changed := !maps.Equal(r.via, via) || !maps.EqualFunc(r.last, last, ma.Multiaddr.Equal)
	if changed {
		r.via, r.last, r.changed = via, last, time.Now()
	}
	r.mu.Unlock()
	if changed {
		n.parties.touch()
	}
}

// closeSuperseded closes the circuits to a party that is connected directly.
func (r *routes) closeSuperseded(direct network.Conn, relayed []network.Conn) {
	for _, c := range relayed {
		// A direct connection that is older than the circuit may be dead. Let its probe finish first.
		if direct.Stat().Opened.After(c.Stat().Opened) || time.Since(c.Stat().Opened) > 2*probeTimeout {
			r.n.spawn(func() { _ = c.Close() })
		}
	}
}

// retryDirect closes the circuits to a party now and then, with growing pauses. Redialling tries the
// party's own addresses first, and a new circuit makes libp2p try hole punching again.
func (r *routes) retryDirect(id peer.ID, relayed []network.Conn) {
	due := func(c network.Conn) bool {
		return c.Stat().Direction == network.DirOutbound && time.Since(c.Stat().Opened) > punchRetry<<min(2*r.retries[id], 6)
	}
	if !slices.ContainsFunc(relayed, due) || r.n.progress.Load() != nil { // not in the middle of a pull
		return
	}
	r.retries[id]++
	for _, c := range relayed {
		r.n.spawn(func() { _ = c.Close() })
	}
}

func (r *routes) lastAddrs() map[string]ma.Multiaddr {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.last)
}

// report returns the parties that are reached only through a relay, and the extra relays in use.
func (r *routes) report() (relayed, relays []peer.ID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for id, via := range r.via {
		if via != "" {
			relayed = append(relayed, id)
		} else if !r.n.parties.tracks(id) {
			relays = append(relays, id)
		}
	}
	return relayed, relays
}

// singlePoints returns the machines whose failure would stop confirmation even though enough
// cosigners would still be running. It returns none while connections are still settling, or if a
// party has not reported its own.
func (r *routes) singlePoints() []peer.ID {
	n := r.n
	r.mu.Lock()
	via, changed := r.via, r.changed
	r.mu.Unlock()
	if len(via) == 0 || time.Since(changed) < routesSettle || len(n.genesis.Cosigners) > keptParties {
		return nil
	}
	graph, complete := n.parties.reportedLinks()
	if !complete {
		return nil
	}
	for id, relay := range via {
		graph.add(n.host.ID(), id, relay == "")
	}
	var cosigners []peer.ID
	for _, o := range n.genesis.Cosigners {
		cosigners = append(cosigners, o.PeerID())
	}
	return graph.singlePoints(cosigners, n.genesis.Quorum)
}

// linkGraph holds the connections between machines. A link is true if it is direct.
type linkGraph map[peer.ID]map[peer.ID]bool

// add records one end's report of a link. A link is direct only if neither end says otherwise.
func (g linkGraph) add(a, b peer.ID, direct bool) {
	if was, ok := g[a][b]; ok {
		direct = direct && was
	}
	for _, ends := range [][2]peer.ID{{a, b}, {b, a}} {
		if g[ends[0]] == nil {
			g[ends[0]] = map[peer.ID]bool{}
		}
		g[ends[0]][ends[1]] = direct
	}
}

// singlePoints returns the single points of failure. If such a machine fails, a quorum of cosigners
// is still running, but no quorum of them can reach each other.
func (g linkGraph) singlePoints(cosigners []peer.ID, quorum int) (points []peer.ID) {
	for _, failed := range slices.Sorted(maps.Keys(g)) {
		left := slices.DeleteFunc(slices.Clone(cosigners), func(id peer.ID) bool { return id == failed || g[id] == nil })
		joinsQuorum := func(from peer.ID) bool {
			reached := g.reachable(from, failed)
			return len(slices.DeleteFunc(slices.Clone(left), func(id peer.ID) bool { return !reached[id] })) >= quorum
		}
		if quorum > 0 && len(left) >= quorum && !slices.ContainsFunc(left, joinsQuorum) {
			points = append(points, failed)
		}
	}
	return points
}

// reachable returns the machines that from reaches over direct links that avoid failed.
func (g linkGraph) reachable(from, failed peer.ID) map[peer.ID]bool {
	reached := map[peer.ID]bool{from: true}
	for queue := []peer.ID{from}; len(queue) > 0; queue = queue[1:] {
		for next, direct := range g[queue[0]] {
			if direct && next != failed && !reached[next] {
				reached[next] = true
				queue = append(queue, next)
			}
		}
	}
	return reached
}
