package p2ptest

import (
	"cmp"
	"crypto/ed25519"
	"fmt"
	"math/rand/v2"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/connmgr"
	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/metrics"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/x/simlibp2p"
	"github.com/marcopolo/simnet"
	ma "github.com/multiformats/go-multiaddr"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/p2p"
)

// Sim is a network of simulated links between real QUIC hosts. It must be used inside a
// [testing/synctest] bubble.
type Sim struct {
	tb  testing.TB
	net *simnet.Simnet

	mu      sync.Mutex
	rand    *rand.Rand
	packets uint64  // packets sent
	loss    float64 // packet loss rate, 0 to 1
	// sides maps an IP address to its side. Packets between different sides are lost.
	sides   map[string]int
	slow    map[string]time.Duration // extra latency in both directions, by IP address
	name    map[string]string        // host names by IP address
	addr    map[string]net.IP        // IP addresses by host name, stable across restarts
	sent    map[string]*counter      // by host name
	uplinks map[string]int           // in bits a second, by host name
}

// counter counts the bytes sent on streams. libp2p's own counter uses a process-wide goroutine,
// which synctest does not allow.
type counter struct {
	metrics.Reporter
	sent atomic.Int64
}

func (c *counter) LogSentMessage(n int64)                           { c.sent.Add(n) }
func (c *counter) LogRecvMessage(int64)                             {}
func (c *counter) LogSentMessageStream(int64, protocol.ID, peer.ID) {}
func (c *counter) LogRecvMessageStream(int64, protocol.ID, peer.ID) {}

const (
	simLatency = 20 * time.Millisecond
	// simLost is the latency of a lost packet, far beyond any timeout.
	simLost = 240 * time.Hour
	// EverySide is the side for hosts that can reach all others despite a partition.
	EverySide = -1
)

// NewSim starts a network without hosts.
func NewSim(tb testing.TB, seed uint64) *Sim {
	s := &Sim{tb: tb, rand: rand.New(rand.NewPCG(seed, 1)), sides: map[string]int{}, slow: map[string]time.Duration{}, name: map[string]string{}, addr: map[string]net.IP{}}
	s.sent = map[string]*counter{}
	s.uplinks = map[string]int{}
	s.net = &simnet.Simnet{LatencyFunc: s.latency}
	s.net.Start()
	return s
}

// Close stops the links. Close the hosts first.
func (s *Sim) Close() { s.net.Close() }

func (s *Sim) latency(p *simnet.Packet) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.packets++
	from, to := p.From.(*net.UDPAddr).IP.String(), p.To.(*net.UDPAddr).IP.String()
	a, b := s.sides[from], s.sides[to]
	partitioned := a != b && a != EverySide && b != EverySide
	if partitioned || s.rand.Float64() < s.loss {
		return simLost
	}
	return simLatency/2 + time.Duration(s.rand.Int64N(int64(simLatency))) + s.slow[from] + s.slow[to]
}

// Sent returns the total number of UDP packets and stream bytes sent.
func (s *Sim) Sent() (packets uint64, bytes int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range s.sent {
		bytes += c.sent.Load()
	}
	return s.packets, bytes
}

// SentBy returns the number of stream bytes that a host has sent.
func (s *Sim) SentBy(name string) int64 { return s.counterOf(name).sent.Load() }

func (s *Sim) counterOf(name string) *counter {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.sent[name] == nil {
		s.sent[name] = new(counter)
	}
	return s.sent[name]
}

// LimitUplink sets the rate at which a host can send. Call it before the host is created.
func (s *Sim) LimitUplink(name string, bitsPerSecond int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.uplinks[name] = bitsPerSecond
}

// Loss sets the fraction of packets that are lost.
func (s *Sim) Loss(part float64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.loss = part
}

// Split partitions the network by assigning hosts to sides. Unlisted hosts are on side 0, so nil
// heals the partition.
func (s *Sim) Split(sides map[string]int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	clear(s.sides)
	for ip, name := range s.name {
		s.sides[ip] = sides[name]
	}
}

// Slow adds latency to all packets to and from a host. Zero removes it.
func (s *Sim) Slow(name string, by time.Duration) {
	s.listen(name)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.slow[s.addr[name].String()] = by
}

// Info returns the peer ID and address of a party's host, whether or not it is running.
func (s *Sim) Info(name string) peer.AddrInfo {
	return peer.AddrInfo{ID: ledgertest.Origin(name).PeerID(), Addrs: []ma.Multiaddr{ma.StringCast(s.listen(name))}}
}

func (s *Sim) listen(name string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	ip := s.addr[name]
	if ip == nil {
		ip = simnet.IntToPublicIPv4(len(s.addr))
		s.addr[name], s.name[ip.String()] = ip, name
	}
	return fmt.Sprintf("/ip4/%s/udp/8000/quic-v1", ip)
}

// Host creates a host with the given key on its own link. The options in more follow the defaults.
func (s *Sim) Host(name string, key ed25519.PrivateKey, more ...libp2p.Option) host.Host {
	s.tb.Helper()
	k, err := crypto.UnmarshalEd25519PrivateKey(key)
	if err != nil {
		s.tb.Fatal(err)
	}
	const mbps = 100 * simlibp2p.OneMbps
	s.mu.Lock()
	uplink := cmp.Or(s.uplinks[name], mbps)
	s.mu.Unlock()

	h, err := libp2p.New(append([]libp2p.Option{
		libp2p.Identity(k),
		libp2p.ListenAddrStrings(s.listen(name)),
		simlibp2p.QUICSimnet(s.net, simnet.NodeBiDiLinkSettings{
			Downlink: simnet.LinkSettings{BitsPerSecond: mbps},
			Uplink:   simnet.LinkSettings{BitsPerSecond: uplink},
		}),
		libp2p.DisableIdentifyAddressDiscovery(), // it stalls fake time
		libp2p.ResourceManager(&network.NullResourceManager{}),
		libp2p.BandwidthReporter(s.counterOf(name)),
		libp2p.ConnectionManager(connmgr.NullConnMgr{}),
		libp2p.DisableRelay(),
		libp2p.DisableMetrics(),
	}, more...)...)
	if err != nil {
		s.tb.Fatal(err)
	}
	return h
}

// Start starts a party's node on its own link.
func (s *Sim) Start(g *ledger.Genesis, name string, o p2p.Options) *Node {
	s.tb.Helper()
	o.Host = s.Host(name, ledgertest.Key(name))
	return Start(s.tb, g, name, o)
}
