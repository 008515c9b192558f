package p2p

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	ma "github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"
)

// servers tracks the connected observers that have offered to serve others. A party without a free
// slot refers newcomers to them. A private network has no such observers, because only parties
// enforce a reader's removal.
type servers struct {
	n       *Network
	dialing chan struct{} // semaphore for dialling back

	mu     sync.Mutex
	offers map[peer.ID]*offer
}

// offer is the state of one observer's offer.
type offer struct {
	made   time.Time
	cancel context.CancelFunc // ends the check
	addr   ma.Multiaddr       // the address at which the observer answered; nil if it has not
}

func newServers(n *Network) *servers {
	return &servers{n: n, dialing: make(chan struct{}, dialBacks), offers: map[peer.ID]*offer{}}
}

// offersToServe reports whether this node tells the parties that it serves other observers.
func (n *Network) offersToServe() bool {
	listens := n.punches || len(n.announced) > 0
	return n.o.Serve && listens && !n.genesis.Private && !n.genesis.Names(n.own)
}

// consider checks, in the background, the signed addresses that an observer has offered on c.
func (s *servers) consider(c network.Conn, signed []byte) {
	n, id := s.n, c.RemotePeer()
	if n.genesis.Private || !n.genesis.Names(n.own) {
		return
	}
	record, ok := openPeerRecord(signed)
	if !ok || record.PeerID != id {
		return
	}
	addrs := dialBackAddrs(c.RemoteMultiaddr(), record.Addrs)
	if len(addrs) == 0 {
		return
	}

	s.mu.Lock()
	last := s.offers[id]
	acceptedOrRecent := last != nil && (last.addr != nil || time.Since(last.made) < minStay)
	if c.IsClosed() || acceptedOrRecent {
		s.mu.Unlock()
		return
	}
	ctx, cancel := context.WithTimeout(n.ctx, minStay)
	o := &offer{made: time.Now(), cancel: cancel}
	s.offers[id] = o
	s.mu.Unlock()

	n.spawn(func() {
		defer cancel()
		addr := s.dialBack(ctx, id, addrs)

		s.mu.Lock()
		o.addr = addr
		s.mu.Unlock()
		n.assignSlot(id, addr != nil)
	})
}

// dialBackAddrs returns the offered addresses that have the same IP address as remote, the
// observer's end of its connection. Otherwise anybody could make the party, and all the newcomers
// that it refers, dial somebody else.
//
// It returns none for a connection through a relay, which hides the observer's IP address. It also
// returns none for a tunnel's client, because dialling back would reveal the party's own address.
func dialBackAddrs(remote ma.Multiaddr, offered []ma.Multiaddr) []ma.Multiaddr {
	if !isPlain(remote) {
		return nil
	}
	return slices.DeleteFunc(offered, func(a ma.Multiaddr) bool { return !isPlain(a) || !a[0].Equal(&remote[0]) })
}

// isPlain reports whether a is an IP address with a TCP or QUIC port, and nothing else.
func isPlain(a ma.Multiaddr) bool {
	if len(a) < 2 || (a[0].Code() != ma.P_IP4 && a[0].Code() != ma.P_IP6) {
		return false
	}
	tcp := len(a) == 2 && a[1].Code() == ma.P_TCP
	quic := len(a) == 3 && a[1].Code() == ma.P_UDP && a[2].Code() == ma.P_QUIC_V1
	return tcp || quic
}

// dialBack returns the first address at which an observer answers, or nil. It does not dial from
// the node's own port. The observer's router already lets traffic from that port through, so an
// answer would not show that others can reach the observer.
func (s *servers) dialBack(ctx context.Context, id peer.ID, addrs []ma.Multiaddr) ma.Multiaddr {
	select {
	case s.dialing <- struct{}{}:
		defer func() { <-s.dialing }()
	case <-ctx.Done():
		return nil
	}

	for _, addr := range addrs {
		attempt, cancel := context.WithTimeout(ctx, probeTimeout)
		answers := s.n.o.DialBack(attempt, peer.AddrInfo{ID: id, Addrs: []ma.Multiaddr{addr}})
		cancel()
		if answers {
			return addr
		}
	}
	return nil
}

// forget drops the offer of an observer that has disconnected.
func (s *servers) forget(id peer.ID) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if o := s.offers[id]; o != nil {
		o.cancel()
		delete(s.offers, id)
	}
}

// has reports whether an observer has answered at an address that it offered.
func (s *servers) has(id peer.ID) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.offers[id] != nil && s.offers[id].addr != nil
}

// all returns the observers that have answered, each with one address.
func (s *servers) all() (list []peer.AddrInfo) {
	s.mu.Lock()
	defer s.mu.Unlock()

	for id, o := range s.offers {
		if o.addr != nil {
			list = append(list, peer.AddrInfo{ID: id, Addrs: []ma.Multiaddr{o.addr}})
		}
	}
	return list
}

// referrals returns the addresses of a few random observers, for the peer at the other end of c.
func (s *servers) referrals(c network.Conn) (addrs []string) {
	all := s.all()
	for _, i := range rand.Perm(len(all)) {
		if p := all[i]; len(addrs) < maxReferrals && p.ID != c.RemotePeer() && mayRefer(p.Addrs[0], c) {
			addrs = append(addrs, withID(p.Addrs, p.ID)...)
		}
	}
	return addrs
}

// mayRefer reports whether a referral to addr makes sense on a connection. Both ends check it, so a
// party on the internet cannot make an observer dial into the observer's own network or machine.
func mayRefer(addr ma.Multiaddr, on network.Conn) bool {
	switch {
	case !isPlain(addr), manet.IsIPUnspecified(addr):
		return false
	case manet.IsIPLoopback(addr):
		return onLoopback(on)
	}
	return manet.IsPublicAddr(addr) || !manet.IsPublicAddr(on.RemoteMultiaddr())
}
