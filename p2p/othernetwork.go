package p2p

import (
	"maps"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/p2p/netstatus"
)

// noteNetwork records the network that a party or configured peer reported. A peer of another
// network is disconnected at once, and would otherwise look as if it were offline.
func (n *Network) noteNetwork(id peer.ID, theirs ledger.Hash) {
	if !n.isTrusted(id) {
		return
	}

	n.mu.Lock()
	defer n.mu.Unlock()
	if theirs == n.genesis.Network() || slices.Contains(n.o.Earlier, theirs) {
		delete(n.otherNetworks, id)
		return
	}
	if _, known := n.otherNetworks[id]; !known {
		n.log.Info("a peer belongs to another network", "peer", id, "network", theirs)
	}
	n.otherNetworks[id] = netstatus.NetworkReport{Network: theirs, At: time.Now()}
}

// OtherNetworks returns the parties and configured peers that last reported another network.
func (n *Network) OtherNetworks() map[peer.ID]netstatus.NetworkReport {
	n.mu.Lock()
	defer n.mu.Unlock()
	return maps.Clone(n.otherNetworks)
}

// inOtherNetwork disconnects a neighbour that reported another network, unless the connection is
// still needed. There is no ban: the usual cause is a mistake, which its operator is about to fix.
func (b *neighbour) inOtherNetwork(theirs ledger.Hash) {
	n := b.n
	n.noteNetwork(b.id, theirs)
	if n.o.OtherNetwork != nil && n.o.OtherNetwork(b.ctx, b.id, theirs) {
		return
	}
	// While a network is being founded, its parties are still in networks of their own.
	if n.parties.news[b.id] != nil || n.relays.has(b.id) || n.relayToken() != "" {
		return
	}

	if more, ok := n.dropLog.mayLog(); ok {
		n.log.Warn("dropping a peer of another network", "peer", b.id, "network", theirs.Short(), "others_dropped", more)
	}
	_ = n.host.Network().ClosePeer(b.id)
}
