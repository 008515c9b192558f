package p2p

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"

	"pyvnode/p2p/netstatus"
)

// A node works with nodes of its own release and of the previous one. It sends no entries to an older
// node, and answers that node's sync requests by asking for an upgrade. Releases do not announce their
// version, so they are recognised by the protocols that they list.

// identifyTimeout is how long a peer may take to list its protocols.
const identifyTimeout = 3 * time.Second

// firstSyncProtocolID is listed by every release up to 0.9.0, and by no later one.
const firstSyncProtocolID = "/pyvnode/sync/1"

// upgradeYours is sent to a node that is too old. That release displays it in its list of peers and
// links.
const upgradeYours = "your node is too old to exchange data with this one: upgrade pyvnode on your side"

var (
	errTooOld = errors.New("its release of pyvnode is too old for this node: its operator has to upgrade it")
	errTooNew = errors.New("its release of pyvnode is too new for this node: upgrade this one")
	errNoNode = errors.New("the peer is not a node: it does not support the sync protocol")
)

// compatibility holds the reason why a peer is incompatible with this node, or nil.
type compatibility struct{ error }

var (
	compatible = compatibility{}
	tooOld     = compatibility{errTooOld}
	tooNew     = compatibility{errTooNew}
	noNode     = compatibility{errNoNode}
)

func (a compatibility) upgrade() netstatus.Upgrade {
	return map[compatibility]netstatus.Upgrade{tooOld: netstatus.UpgradePeer, tooNew: netstatus.UpgradeSelf}[a]
}

// compatibilityOf returns the peer's compatibility as far as it is known.
func (n *Network) compatibilityOf(id peer.ID) compatibility {
	listed, _ := n.host.Peerstore().GetProtocols(id)
	newest := 0
	for _, name := range listed {
		newest = max(newest, syncVersion(name))
	}
	sharesProtocol := slices.ContainsFunc(syncProtocols, func(name protocol.ID) bool { return slices.Contains(listed, name) })
	switch {
	case newest == 0:
		return noNode
	case isUnsupportedRelease(listed):
		return tooOld
	case !sharesProtocol:
		return tooNew
	}
	return compatible
}

// isUnsupportedRelease reports whether a node that lists these protocols runs a release before 0.9.0.
func isUnsupportedRelease(listed []protocol.ID) bool {
	lists := func(name protocol.ID) bool { return slices.Contains(listed, name) }
	if !lists(firstSyncProtocolID) {
		return false
	}

	// Release 0.9.0 added files. It does not list them while it starts or stops, in a short run that only
	// syncs, or to a stranger on its tunnel. It then lacks one of these two protocols as well.
	listsEverything := lists(CastProtocolID) && lists(AddressProtocolID)
	return !lists(Ballots5ProtocolID) || (listsEverything && !lists(FileProtocolID))
}

// checkCompatible returns nil if the peer is compatible, and otherwise the reason. A peer that is
// starting may not have listed all its protocols yet, so it gets a moment before it is first refused.
func (n *Network) checkCompatible(ctx context.Context, id peer.ID) error {
	deadline := time.Now().Add(identifyTimeout)
	a := n.compatibilityOf(id)
	for (a == noNode || a == tooOld) && !n.incompatible(id) && time.Now().Before(deadline) {
		select {
		case <-time.After(identifyTimeout / 60):
		case <-ctx.Done():
			return ctx.Err()
		}
		a = n.compatibilityOf(id)
	}
	n.neighbour(id).setCompatibility(a)
	return a.error
}

// setCompatibility records the neighbour's compatibility and logs a warning if it is incompatible.
func (b *neighbour) setCompatibility(a compatibility) {
	if b == nil {
		return
	}
	b.mu.Lock()
	news := b.compat != a
	b.compat = a
	b.mu.Unlock()
	if news && a.upgrade() != "" {
		b.n.log.Warn("not exchanging data with a node of an incompatible release", "peer", b.id, "error", a.error)
	}
}

func (b *neighbour) whoUpgrades() netstatus.Upgrade {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.compat.upgrade()
}

// incompatible reports whether the peer is known to be incompatible.
func (n *Network) incompatible(id peer.ID) bool {
	b := n.neighbour(id)
	return b != nil && b.whoUpgrades() != ""
}

// compatHost is a host that opens streams only to compatible peers. It is passed to GossipSub,
// which sends only on streams that it opened.
type compatHost struct {
	host.Host
	n *Network
}

func (h compatHost) NewStream(ctx context.Context, id peer.ID, names ...protocol.ID) (network.Stream, error) {
	if err := h.n.checkCompatible(ctx, id); err != nil {
		return nil, err
	}
	return h.Host.NewStream(network.WithNoDial(ctx, "gossip follows connections"), id, names...)
}

// LacksPrivateRecords reports whether a peer is known to run release 0.9.0.
func LacksPrivateRecords(h host.Host, id peer.ID) bool {
	listed, _ := h.Peerstore().SupportsProtocols(id, firstSyncProtocolID) // An unknown peer lists none.
	return len(listed) > 0
}
