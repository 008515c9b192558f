package p2p

import (
	"context"
	"errors"
	"log/slog"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/peerstore"
	"github.com/libp2p/go-libp2p/core/sec"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	"github.com/libp2p/go-libp2p/p2p/protocol/circuitv2/proto"
	ma "github.com/multiformats/go-multiaddr"

	"pyvnode/ledger/delay"
	"pyvnode/p2p/relay"
)

// keepConnected stays connected to a configured peer, a party or a relay, redialling with backoff.
func (n *Network) keepConnected(p peer.AddrInfo) {
	news := n.parties.news[p.ID] // nil unless it is a party
	n.host.Peerstore().AddAddrs(p.ID, p.Addrs, peerstore.PermanentAddrTTL)
	gone := make(chan struct{}, 1)
	notify := &network.NotifyBundle{DisconnectedF: func(_ network.Network, c network.Conn) {
		if c.RemotePeer() == p.ID {
			kick(gone)
		}
	}}
	n.host.Network().Notify(notify)
	defer n.host.Network().StopNotify(notify)
	longest := retryMax
	if news != nil || n.relays.has(p.ID) {
		longest = partyRetryMax
	}
	for wait, first := retryMin, time.Now(); ; wait = min(2*wait, longest) {
		n.mu.Lock()
		banned := n.banRemaining(p.ID)
		n.mu.Unlock()
		select {
		case <-time.After(banned):
		case <-n.ctx.Done():
			return
		}
		if !n.sources.awaitNeed(p.ID) {
			return
		}

		redial := n.redial.next()
		if n.connect(n.routesTo(p, time.Since(first)), redial) || n.connect(n.surveyRoutesTo(p.ID), redial) {
			since := time.Now()
			for n.host.Network().Connectedness(p.ID) == network.Connected { // it can have several connections
				select {
				case <-gone:
				case <-n.ctx.Done():
					return
				}
			}
			if _, full := n.sources.lastFull(p.ID); full {
				delay.Sleep(n.ctx, reviewInterval) // the review of sources decides when to redial
			}
			// Reset the backoff only if the connection lasted. A peer that closes it quickly had no
			// slot for this node.
			if redial = n.redial.next(); time.Since(since) > wait {
				wait = retryMin
			}
		}
		select {
		case <-time.After(wait/2 + rand.N(wait)):
		case <-news:
		case <-redial:
			wait = retryMin
		case <-n.ctx.Done():
			return
		}
	}
}

// routesTo adds every known way of reaching a party to its configured addresses.
func (n *Network) routesTo(p peer.AddrInfo, trying time.Duration) peer.AddrInfo {
	if n.parties.news[p.ID] == nil {
		return p
	}
	listed := n.parties.addrs(p.ID)
	p.Addrs = slices.Concat(p.Addrs, listed)
	if last := n.routes.lastAddrs()[p.ID.String()]; last != nil {
		p.Addrs = append(p.Addrs, last)
	}
	// Give the party's own addresses time to arrive, or a reachable party would be relayed needlessly.
	if len(listed) > 0 || trying > punchStartTime {
		p.Addrs = append(p.Addrs, n.relays.circuitsTo(p.ID)...)
	}
	return p
}

// surveyRoutesTo returns circuits to a party through each party that reports a connection to it. They
// let an observer compare ledgers with parties that advertise no address that it can dial, as on a LAN
// with one listening party.
//
// An observer's circuits are slow, and share their limits with voters. It therefore uses them only
// during a survey, and only after the party's own addresses have failed.
func (n *Network) surveyRoutesTo(party peer.ID) peer.AddrInfo {
	routes := peer.AddrInfo{ID: party}
	if !n.sources.reviewed() || !n.sources.surveying() {
		return routes
	}

	for _, via := range n.parties.kept {
		if n.parties.reportsConnection(via, party) && n.speaks(via, proto.ProtoIDv2Hop) && n.isDirect(via) {
			routes.Addrs = append(routes.Addrs, circuitAddr(nil, via))
		}
	}
	return routes
}

// isDirect reports whether this node is connected to a peer without a relay.
func (n *Network) isDirect(id peer.ID) bool {
	return slices.ContainsFunc(n.host.Network().ConnsToPeer(id), func(c network.Conn) bool {
		return !relay.IsCircuit(c.RemoteMultiaddr())
	})
}

// connect dials a peer and reports whether it is connected. It gives up when abort is closed, since a
// dial to an unreachable address would delay the next attempt.
func (n *Network) connect(p peer.AddrInfo, abort <-chan struct{}) bool {
	if len(p.Addrs) == 0 {
		return n.host.Network().Connectedness(p.ID) == network.Connected
	}
	if s, ok := n.host.Network().(*swarm.Swarm); ok {
		s.Backoff().Clear(p.ID) // keepConnected does its own backoff
	}
	ctx, cancel := context.WithTimeout(n.ctx, dialTimeout)
	defer cancel()
	dialled := make(chan error, 1)
	go func() { dialled <- n.host.Connect(ctx, p) }()
	var err error
	select {
	case err = <-dialled:
	case <-abort:
		cancel()
		return <-dialled == nil
	}
	if n.ctx.Err() != nil {
		return false
	}
	if first := n.reach.note(p.ID, err); err != nil {
		level := slog.LevelDebug
		if first && (n.configured[p.ID] || n.relays.has(p.ID)) {
			level = slog.LevelWarn
		}
		n.log.Log(n.ctx, level, "cannot reach a peer; retrying", "peer", p.ID, "error", oneLine(err))
	}
	n.dialOtherKey(err)
	return err == nil
}

// dialOtherKey connects to the node that answered a failed dial with an unexpected key. A party keeps
// its address when it replaces its key or goes back to an old one, and that node may be the only one
// that can show the handover. It is treated as a stranger unless a genesis document names it.
func (n *Network) dialOtherKey(failed error) {
	for _, other := range otherKeys(failed) {
		n.dial(other)
	}
}

// DialReached reports whether the last dial of a peer failed because other was at its address.
func (n *Network) DialReached(id, other peer.ID) bool {
	return slices.ContainsFunc(otherKeys(n.reach.last(id)), func(p peer.AddrInfo) bool { return p.ID == other })
}

// otherKeys returns the nodes that answered a failed dial with an unexpected key.
func otherKeys(failed error) (all []peer.AddrInfo) {
	dial, ok := errors.AsType[*swarm.DialError](failed)
	if !ok {
		return nil
	}

	for _, attempt := range dial.DialErrors {
		if other, ok := errors.AsType[sec.ErrPeerIDMismatch](attempt.Cause); ok {
			all = append(all, peer.AddrInfo{ID: other.Actual, Addrs: []ma.Multiaddr{attempt.Address}})
		}
	}
	return all
}

// broadcast wakes every goroutine that waits for it. The zero value is ready to use.
type broadcast struct {
	mu sync.Mutex
	c  chan struct{}
}

// next returns a channel that the next call of notify closes.
func (b *broadcast) next() <-chan struct{} {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.c == nil {
		b.c = make(chan struct{})
	}
	return b.c
}

func (b *broadcast) notify() {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.c != nil {
		close(b.c)
		b.c = nil
	}
}
