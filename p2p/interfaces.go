package p2p

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/p2p/protocol/ping"
	manet "github.com/multiformats/go-multiaddr/net"
	"github.com/multiformats/go-multistream"

	"pyvnode/p2p/portmap"
)

// machine follows changes of the machine's network: interfaces that come and go, sleep, and a new
// public address. Left to themselves, dead connections take most of a minute to time out, and block
// new ones meanwhile.
type machine struct {
	n        *Network
	mapper   *portmap.Mapper    // nil if ports are not mapped; set before start
	stopMDNS context.CancelFunc // owned by run

	mu  sync.Mutex
	ips []netip.Addr
}

func (m *machine) currentIPs() []netip.Addr {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.ips
}

func (m *machine) run() {
	n := m.n
	// A peer that connects again has often lost its earlier connection without closing it.
	reconnected := &network.NotifyBundle{ConnectedF: func(nw network.Network, c network.Conn) {
		m.probe(slices.DeleteFunc(nw.ConnsToPeer(c.RemotePeer()), func(old network.Conn) bool { return old == c }))
	}}
	n.host.Network().Notify(reconnected)
	defer n.host.Network().StopNotify(reconnected)
	m.startMDNS()
	defer func() { m.stopMDNS() }()
	poll, keepalive := time.NewTicker(interfacePoll), time.NewTicker(probeInterval)
	defer poll.Stop()
	defer keepalive.Stop()
	last := time.Now()
	for {
		select {
		case <-poll.C:
			// Round(0) selects the wall clock. The monotonic clock stops during sleep.
			slept := time.Since(last.Round(0)) > interfacePoll+probeInterval
			m.checkInterfaces(slept)
			last = time.Now()
		case <-keepalive.C:
			// A new public address is invisible on this machine. It only shows as dead connections.
			m.probe(beyondLAN(n.relays.reservedConns()))
		case <-n.ctx.Done():
			return
		}
	}
}

func (m *machine) checkInterfaces(slept bool) {
	old, now := m.currentIPs(), machineIPs()
	if !slept && slices.Equal(old, now) {
		return
	}
	m.mu.Lock()
	m.ips = now
	m.mu.Unlock()
	n := m.n
	n.log.Info("the machine's network has changed; reconnecting", "addresses", now)
	conns := slices.DeleteFunc(n.host.Network().Conns(), onLoopback)
	// QUIC connections can survive a move, but peers would then know the wrong address for hole
	// punching. IPv6 addresses are ignored here because privacy extensions rotate them.
	if slices.ContainsFunc(old, func(ip netip.Addr) bool { return ip.Is4() && !slices.Contains(now, ip) }) {
		for _, c := range conns {
			n.spawn(func() { _ = c.Close() })
		}
	} else {
		m.probe(conns)
	}
	if m.mapper != nil {
		m.mapper.Refresh()
	}
	m.stopMDNS()
	m.startMDNS()
	n.redial.notify()
	kick(n.parties.wake)
}

func onLoopback(c network.Conn) bool { return manet.IsIPLoopback(c.RemoteMultiaddr()) }

// beyondLAN drops the connections within this machine's private subnets, which cross no router.
func beyondLAN(conns []network.Conn) []network.Conn {
	subnets, _ := net.InterfaceAddrs() // without the list, all connections are kept
	return slices.DeleteFunc(conns, func(c network.Conn) bool {
		ip, err := manet.ToIP(c.RemoteMultiaddr())
		if err != nil || (ip.To4() != nil && !ip.IsPrivate()) {
			return false
		}
		return slices.ContainsFunc(subnets, func(a net.Addr) bool {
			subnet, ok := a.(*net.IPNet)
			return ok && subnet.Contains(ip)
		})
	})
}

// probePeer probes the direct connections to a trusted peer that has gone silent.
func (m *machine) probePeer(id peer.ID) {
	m.probe(slices.DeleteFunc(m.n.relays.reservedConns(), func(c network.Conn) bool { return c.RemotePeer() != id }))
}

// probe closes, in the background, those of conns on which the peer does not answer in time.
func (m *machine) probe(conns []network.Conn) {
	for _, c := range slices.DeleteFunc(conns, onLoopback) {
		go func() { // ends with the connection
			if !answers(m.n.ctx, c) {
				m.n.log.Debug("closing a dead connection", "peer", c.RemotePeer(), "address", c.RemoteMultiaddr())
				_ = c.Close()
			}
		}()
	}
}

// answers reports whether the peer responds on c. Only silence counts as failure: even a refusal shows
// that the peer is there.
func answers(ctx context.Context, c network.Conn) bool {
	deadline := time.Now().Add(probeTimeout)
	return roundTrip(ctx, c, deadline) == nil || time.Now().Before(deadline)
}

// roundTrip makes one round trip on c. libp2p's ping cannot be told which connection to use.
func roundTrip(ctx context.Context, c network.Conn, deadline time.Time) error {
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	s, err := c.NewStream(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = s.Close() }()

	_ = s.SetDeadline(deadline)
	err = multistream.SelectProtoOrFail(ping.ID, s)
	if errors.Is(err, multistream.ErrNotSupported[protocol.ID]{}) {
		return nil
	}
	return err
}

// startMDNS starts discovery on the local networks. It binds to the interfaces that exist now.
func (m *machine) startMDNS() {
	n := m.n
	ctx, stop := context.WithCancel(n.ctx)
	m.stopMDNS = stop

	if addrs := localAddrs(n.host, m.currentIPs()); n.o.MDNS && !loopbackOnly(addrs) {
		n.spawn(func() { n.runMDNS(ctx, addrs) })
	}
}
