// Package portmap asks a home router to forward the node's ports, by UPnP or NAT-PMP.
//
// This package is internal to pyvnode, and can change with every release.
//
// It replaces libp2p's own port mapper for two reasons. That one picks a random external port at
// every start, which invalidates the addresses that other parties have saved. On Linux it also never
// finds the gateway for NAT-PMP.
package portmap

import (
	"context"
	"log/slog"
	"net/netip"
	"strconv"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	ma "github.com/multiformats/go-multiaddr"
	manet "github.com/multiformats/go-multiaddr/net"
)

const (
	lease = time.Hour
	// renewInterval is much shorter than the lease, to notice a new public address or a rebooted router.
	renewInterval = time.Minute
	// searchInterval is how often a router is searched for where none has answered.
	searchInterval = 5 * time.Minute
	// alternatives is how many following ports are tried if another machine has the wanted one.
	alternatives = 8
)

// port is a local listening port.
type port struct {
	protocol string // "tcp" or "udp"
	number   uint16
}

// Mapper keeps a router's port mappings alive. It implements libp2p's NATManager.
type Mapper struct {
	network network.Network
	log     *slog.Logger
	refresh chan struct{}
	stop    context.CancelFunc
	done    chan struct{}

	mu       sync.Mutex
	external map[port]netip.AddrPort
}

// Start maps the IPv4 listening ports of n until Close is called.
func Start(n network.Network, log *slog.Logger) *Mapper {
	ctx, stop := context.WithCancel(context.Background())
	m := &Mapper{network: n, log: log, refresh: make(chan struct{}, 1), stop: stop, done: make(chan struct{})}
	go m.run(ctx)
	return m
}

// Refresh searches for the router again, after the machine's network has changed.
func (m *Mapper) Refresh() {
	select {
	case m.refresh <- struct{}{}:
	default:
	}
}

func (m *Mapper) run(ctx context.Context) {
	defer close(m.done)
	var r router
	for {
		if r == nil {
			r = findRouter(ctx)
		}
		wait := renewInterval
		if !m.renew(ctx, r) {
			if r == nil {
				wait = searchInterval
			}
			r = nil
		}
		select {
		case <-time.After(wait):
		case <-m.refresh:
			r = nil
		case <-ctx.Done():
			if r != nil {
				m.release(r)
			}
			return
		}
	}
}

// renew maps every listening port at r, which may be nil, and reports whether any is mapped.
func (m *Mapper) renew(ctx context.Context, r router) bool {
	mapped := map[port]netip.AddrPort{}
	for _, addr := range m.network.ListenAddresses() {
		p, ok := portOf(addr)
		if !ok || r == nil {
			continue
		}
		external, err := mapStable(ctx, r, p)
		if err != nil {
			m.log.Debug("the router did not forward a port", "protocol", p.protocol, "port", p.number, "error", err)
			continue
		}
		mapped[p] = external
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	for p, external := range mapped {
		if m.external[p] != external {
			m.log.Info("the router forwards a port", "protocol", p.protocol, "port", p.number, "from", external)
		}
	}
	m.external = mapped
	return len(mapped) > 0
}

// mapStable maps p to the same external port, or else to the first free one after it. The fixed
// order gives the same result after a restart.
func mapStable(ctx context.Context, r router, p port) (netip.AddrPort, error) {
	ip, err := r.externalIP(ctx)
	if err != nil {
		return netip.AddrPort{}, err
	}
	for offset := uint16(0); ; offset++ {
		external, err := r.add(ctx, p, p.number+offset)
		if err == nil || offset == alternatives || ctx.Err() != nil {
			return netip.AddrPortFrom(ip, external), err
		}
	}
}

func (m *Mapper) release(r router) {
	ctx, cancel := context.WithTimeout(context.Background(), requestTimeout)
	defer cancel()
	for p, external := range m.external { // only run writes the map
		_ = r.remove(ctx, p, external.Port()) // otherwise the lease runs out
	}
}

func portOf(addr ma.Multiaddr) (port, bool) {
	if len(addr) < 2 || addr[0].Code() != ma.P_IP4 || manet.IsIPLoopback(addr) {
		return port{}, false
	}
	number, err := strconv.ParseUint(addr[1].Value(), 10, 16)
	return port{addr[1].Protocol().Name, uint16(number)}, err == nil
}

// GetMapping returns the router's address for a listening address, or nil if it is not mapped.
func (m *Mapper) GetMapping(addr ma.Multiaddr) ma.Multiaddr {
	p, _ := portOf(addr)
	m.mu.Lock()
	external, ok := m.external[p]
	m.mu.Unlock()
	if !ok {
		return nil
	}
	mapped, err := ma.NewMultiaddr("/ip4/" + external.Addr().String() + "/" + p.protocol + "/" + strconv.Itoa(int(external.Port())))
	if err != nil {
		return nil
	}
	return append(mapped, addr[2:]...)
}

// HasDiscoveredNAT reports whether a router forwards a port.
func (m *Mapper) HasDiscoveredNAT() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return len(m.external) > 0
}

// Close removes the mappings.
func (m *Mapper) Close() error {
	m.stop()
	<-m.done
	return nil
}
