package p2p

import (
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/p2p/uplink"
)

// newUplink returns the node's uplink. It paces observers only if this node is a party that needs other
// cosigners.
func newUplink(n *Network) *uplink.Uplink {
	isOther := func(o ledger.Origin) bool { return o != n.own }
	needsCosigners := n.genesis.Names(n.own) && slices.ContainsFunc(n.genesis.Cosigners, isOther)

	paced := func(id peer.ID) bool { return needsCosigners && !n.known[id] }
	observers := func() (count int) {
		for _, b := range n.allNeighbours() {
			if paced(b.id) {
				count++
			}
		}
		return count
	}
	return uplink.New(paced, observers)
}

// noticeSpread returns the time over which the notices of a change are spread. Up to a dozen
// observers are notified as quickly as any other neighbour.
func (n *Network) noticeSpread() time.Duration {
	const dozen = 12
	return changeDelay * time.Duration(max(dozen, n.uplink.Observers())) / dozen
}
