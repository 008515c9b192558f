package node

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/node/records"
	"pyvnode/p2p"
)

// retireTime limits how long an unresponsive relay delays the switch to the next network.
const retireTime = 5 * time.Second

// retireKey frees the relay's address if the node is about to switch to a network without its key. A
// relay of release 0.2.0 does not follow handovers, and takes this only from the old key.
func (r *Running) retireKey() {
	own := *r.node.own
	c, _ := readStoredChain(r.o.Data) // the next start reports damage
	if g := r.node.Genesis(); certifiedSuccessor(c, g) == nil || !g.Names(own) || c.Last().Names(own) {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), retireTime)
	defer cancel()
	r.address.Release(ctx)
	r.net.EnrolSuccessor(ctx, c)
}

// replacedKeys maps each key that a handover has replaced to its party's current key.
func (r *Running) replacedKeys() map[peer.ID]peer.ID {
	all := map[peer.ID]peer.ID{}
	for e := range records.History(context.Background(), r.node.Reader) { // newest first
		if !e.Certified() {
			break
		}
		for old, next := range e.Terms.Keys {
			if !r.node.Genesis().Names(old) {
				all[old.PeerID()] = cmp.Or(all[next.PeerID()], next.PeerID())
			}
		}
	}
	return all
}

// followReplacedKeys updates the relays and links that settings name by a replaced key.
func (r *Running) followReplacedKeys(o *p2p.Options) {
	replaced := r.replacedKeys()
	o.Relays = slices.Clone(o.Relays)
	for i, code := range o.Relays {
		o.Relays[i].ID = cmp.Or(replaced[code.ID], code.ID)
	}
	o.Links = slices.Clone(o.Links)
	for i, link := range o.Links {
		o.Links[i].ID = cmp.Or(replaced[link.ID], link.ID)
	}
}
