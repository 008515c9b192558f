package p2p

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"

	"pyvnode/p2p/netstatus"
)

// Three wire formats shared the ID /pyvnode/sync/1 before protocol IDs were versioned strictly. The
// later two are supported, provided that the run ID is not sent to nodes that encode it as 16 bytes
// (before d408fb7). The first (8684926) requests logs in a different form, and its nodes mistake an
// honest log for a Byzantine one if it has the same content under two kinds. Such a node is sent
// nothing, on any protocol, except a request to upgrade.
//
// The only way to recognise the first format is that its have messages carry no run ID. Later
// releases send one as soon as they connect.

// runIDTimeout is how long a peer may take to send its run ID.
const runIDTimeout = 3 * time.Second

// upgradeYours is sent to a node that is too old. That release displays it in its list of peers and
// links.
const upgradeYours = "your node is too old to exchange data with this one: upgrade pyvnode on your side"

var (
	errTooOld = errors.New("its release of pyvnode is too old for this node: its operator has to upgrade it")
	errTooNew = errors.New("its release of pyvnode is too new for this node: upgrade this one")
	// errLeftBehind is sent to a node of release 0.1.0, which shows it in its list of peers.
	errLeftBehind = errors.New("the network has changed its parties: upgrade this node, or follow with network join")
	errNoNode     = errors.New("the peer is not a node: it does not support the sync protocol")
)

// compatibility holds the reason why a peer is incompatible with this node, or nil.
type compatibility struct{ error }

var (
	compatible   = compatibility{}
	unidentified = compatibility{errors.New("the peer has not identified its release yet")}
	tooOld       = compatibility{errTooOld}
	tooNew       = compatibility{errTooNew}
	noNode       = compatibility{errNoNode}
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
	switch {
	case readsRuns(listed):
		return compatible
	case newest == 0:
		return noNode
	case !slices.Contains(listed, OlderSyncProtocolID):
		return tooNew
	}
	b := n.neighbour(id)
	if b == nil {
		return unidentified
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case b.runs.now > 0:
		return compatible
	case b.compat == tooOld:
		return tooOld
	}
	return unidentified
}

// readsRuns reports whether a peer understands this node's run ID encoding. Among peers on the
// older protocol, those are the releases that support [CastProtocolID].
func readsRuns(listed []protocol.ID) bool {
	if slices.Contains(listed, PackedSyncProtocolID) || slices.Contains(listed, SyncProtocolID) {
		return true
	}
	return slices.Contains(listed, OlderSyncProtocolID) && slices.Contains(listed, CastProtocolID)
}

// checkCompatible returns nil if the peer is compatible, and otherwise the reason. If that is not
// known yet, it waits briefly for the peer to identify itself.
func (n *Network) checkCompatible(ctx context.Context, id peer.ID) error {
	patience := time.NewTimer(runIDTimeout)
	defer patience.Stop()
	tick := time.NewTicker(runIDTimeout / 60)
	defer tick.Stop()
	a := n.compatibilityOf(id)
	for a == unidentified || a == noNode {
		select {
		case <-tick.C:
			a = n.compatibilityOf(id)
			continue
		case <-patience.C:
		case <-ctx.Done():
			return ctx.Err()
		}
		if a == unidentified {
			a = tooOld
		}
		break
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

// olderRun converts a run ID encoded as bytes to a number.
func olderRun(data []byte) uint64 {
	sum := sha256.Sum256(data)
	return 1 + binary.BigEndian.Uint64(sum[:])%maxRunID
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
