package p2p

import (
	"cmp"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
)

// A node with a slot is a neighbour: it gets gossip, is told of every change, and is pulled from. A
// node without a slot waits. It stays connected, because a handshake costs as much as a dozen
// comparisons, but it has to poll for changes. Nodes of older releases know nothing of slots, but
// they poll anyway, because they treat every connected node as a neighbour.
//
// A waiting node claims a slot whenever its ledger differs, so the slots rotate only while there is
// something to exchange.

// updateNeighbour adds or removes the neighbour for a peer. It checks the current connection state,
// because the peer may have left or returned since the event was sent.
func (n *Network) updateNeighbour(id peer.ID) { n.assignSlot(id, false) }

// assignSlot implements [Network.updateNeighbour]. If claim is set, a node that is already waiting may
// displace a neighbour.
func (n *Network) assignSlot(id peer.ID, claim bool) {
	connected := n.host.Network().Connectedness(id) == network.Connected
	admitted := n.admits(id)

	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case !connected, !admitted: // in a private network, slots are kept for admitted readers
		n.forget(id)
		delete(n.waiting, id)
		n.servers.forget(id)
	case n.neighbours[id] != nil || n.ctx.Err() != nil:
	case n.banRemaining(id) > 0:
		n.running.Go(func() { _ = n.host.Network().ClosePeer(id) })
	case !n.known[id] && !n.isNode(id): // a visitor, or not identified yet
	case !n.findSlot(id, claim || !n.waiting[id]):
		n.makeWait(id)
	default:
		delete(n.waiting, id)
		b := newNeighbour(n, id)
		n.neighbours[id] = b
		n.running.Go(b.run)
		n.parties.noteNeighbour(id, true)
	}
}

// needsSlot reports whether a peer counts towards [connHigh].
func (n *Network) needsSlot(id peer.ID) bool { return !n.known[id] && !n.sources.wasReferredTo(id) }

// findSlot reports whether a node can become a neighbour. If all slots are taken and displace is set,
// it may take the slot of a neighbour, which then waits instead. The caller holds mu.
func (n *Network) findSlot(id peer.ID, displace bool) bool {
	var holders []*neighbour
	for _, b := range n.neighbours {
		if n.needsSlot(b.id) {
			holders = append(holders, b)
		}
	}
	if len(holders) < connHigh || !n.needsSlot(id) {
		return true
	}
	if !displace {
		return false
	}

	b := n.displacedBy(id, holders)
	if b == nil {
		return false
	}
	n.forget(b.id)
	n.makeWait(b.id)
	return true
}

// makeWait tells a node that there is no slot for it, unless the node is waiting already. The caller
// holds mu.
func (n *Network) makeWait(id peer.ID) {
	if !n.waiting[id] {
		n.waiting[id] = true
		n.running.Go(func() { n.parties.tell(n.ctx, id) })
	}
}

// displacedBy returns the neighbour that must give its slot to a node, or nil. It picks the oldest
// neighbour from the address that holds the most slots. A neighbour is safe for [minStay], unless its
// address exceeds its fair share. Observers that serve others have priority for [serverSlots].
func (n *Network) displacedBy(id peer.ID, holders []*neighbour) *neighbour {
	from := map[AddressGroup]int{}
	for _, b := range holders {
		from[b.address]++
	}

	plain := slices.DeleteFunc(slices.Clone(holders), func(b *neighbour) bool { return n.servers.has(b.id) })
	servers := len(holders) - len(plain)
	if servers <= serverSlots {
		holders = plain
	}
	first := slices.MinFunc(holders, func(a, b *neighbour) int {
		return cmp.Or(cmp.Compare(from[b.address], from[a.address]), a.since.Compare(b.since))
	})

	preferred := servers < serverSlots && n.servers.has(id)
	unfair := from[first.address] > from[n.addressOf(id)]+1
	// If this node is an observer, it does not rotate its slots. A displaced node would move to
	// another source and displace a neighbour there, which would then do the same.
	turnOver := time.Since(first.since) >= minStay && !n.sources.reviewed()
	if preferred || unfair || turnOver {
		return first
	}
	return nil
}

func (n *Network) addressOf(id peer.ID) AddressGroup {
	if conns := n.host.Network().ConnsToPeer(id); len(conns) > 0 {
		return RemoteAddressGroup(conns[0])
	}
	return AddressGroup{}
}

// isWaiting reports whether a connected node has no slot.
func (n *Network) isWaiting(id peer.ID) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.waiting[id]
}

func (n *Network) countWaiting() int {
	n.mu.Lock()
	defer n.mu.Unlock()
	return len(n.waiting)
}
