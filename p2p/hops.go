package p2p

import (
	"context"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
)

// uncountedHops is stored for entries from gossip and sync, which carry no hop count. It is a lower
// bound, and tells original clients that the record was replicated.
const uncountedHops = 1

// linkDelay replaces [pullDelay] for a peer whose link has priority.
const linkDelay = 2 * time.Second

// linkHasPriority reports whether entries from a peer should arrive over its replication link. Gossip
// would usually overtake the link, and the hop count would be lost. That matters only in a network
// whose links forward entries.
func (n *Network) linkHasPriority(from peer.ID) bool {
	if n.genesis.MaxHops <= 1 {
		return false
	}
	for _, c := range n.host.Network().ConnsToPeer(from) {
		for _, s := range c.GetStreams() {
			if s.Protocol() == LinkProtocolID && s.Stat().Direction == network.DirInbound {
				return true
			}
		}
	}
	return false
}

// mayForward reports whether an entry is known to be below the hop limit. The count of an imported
// entry starts at this node.
func (n *Network) mayForward(e *store.Stored) bool {
	return e.Hops < uint32(n.genesis.MaxHops) && (e.Hops == 0 || e.HopsKnown(n.own))
}

// originOf returns the origin that a peer signs as, or zero if its key is of another type.
func originOf(id peer.ID) (o ledger.Origin) {
	if key, err := id.ExtractPublicKey(); err == nil {
		if raw, _ := key.Raw(); len(raw) == len(o) {
			copy(o[:], raw)
		}
	}
	return o
}

// ingest stores entries that were pulled from the neighbour.
func (b *neighbour) ingest(ctx context.Context, sigs store.Signatures, entries ...*ledger.Entry) (store.Result, error) {
	p, err := b.n.store.Prepare(entries, sigs)
	if err != nil {
		return store.Result{}, err
	}
	p.SetHops(uncountedHops)
	p.SetRoute(store.BySync, originOf(b.id))

	pending, err := b.n.store.SubmitPrepared(ctx, p)
	if err != nil {
		return store.Result{}, err
	}
	return pending.Wait(ctx)
}
