package core

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node/core/datadir"
	"pyvnode/p2p"
)

// retireTime limits how long an unresponsive relay delays the switch to the next network.
const retireTime = 5 * time.Second

// signLastCheckpoints gets checkpoints for the last records of the node's network, if the node is about
// to switch to a successor that drops a party's key. Some of those records were confirmed after the seals,
// and others count only because the final ledger has them. The dropped key cannot sign after the switch.
func (n *Node) signLastCheckpoints() {
	g := n.ledger.Genesis()
	next := datadir.CertifiedSuccessor(n.parties.Chain(), g)
	if next == nil || !g.Names(n.own) {
		return
	}
	if !slices.ContainsFunc(g.Named(), func(o ledger.Origin) bool { return !next.Names(o) }) {
		return
	}

	ctx, cancel := context.WithTimeout(context.Background(), checkpointsTime)
	defer cancel()
	err := n.parties.ReadCut(ctx, next.Predecessor.Digest, func(final *store.Store) error {
		return n.cosigning.Finalize(ctx, final)
	})
	if err != nil {
		n.log.Debug("the last checkpoints will cover only confirmed records", "error", err)
	}
	n.cosigning.FlushAll(ctx)
}

// retireKey releases the node's public address at its relay, if the node is about to switch to a
// network that does not name its key. That must happen before the switch, while the node still has
// the key that holds the address.
func (n *Node) retireKey() {
	own := n.own
	c, _ := datadir.ReadStoredChain(n.o.Data) // the next start reports damage
	if g := n.ledger.Genesis(); datadir.CertifiedSuccessor(c, g) == nil || !g.Names(own) || c.Last().Names(own) {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), retireTime)
	defer cancel()
	if n.o.Hooks.Retiring != nil {
		n.o.Hooks.Retiring(ctx)
	}
	n.net.EnrolSuccessor(ctx, c)
}

// ReplacedKeys maps each key that a handover has replaced to its party's current key.
func (n *Node) ReplacedKeys() map[peer.ID]peer.ID {
	all := map[peer.ID]peer.ID{}
	for e := range n.ledger.Reader.History(context.Background()) { // newest first
		if !e.Certified() {
			break
		}
		for old, next := range e.Terms.Keys {
			if !n.ledger.Genesis().Names(old) {
				all[old.PeerID()] = cmp.Or(all[next.PeerID()], next.PeerID())
			}
		}
	}
	return all
}

// followReplacedKeys updates the peer IDs of the relays and links in o. The settings may still have
// keys that a handover has since replaced.
func (n *Node) followReplacedKeys(o *p2p.Options) {
	replaced := n.ReplacedKeys()
	o.Relays = slices.Clone(o.Relays)
	for i, code := range o.Relays {
		o.Relays[i].ID = cmp.Or(replaced[code.ID], code.ID)
	}
	o.Links = slices.Clone(o.Links)
	for i, link := range o.Links {
		o.Links[i].ID = cmp.Or(replaced[link.ID], link.ID)
	}
}
