// Package relay forwards connections between the members of one network, so that nodes behind NAT
// can reach each other. Every node runs a [Service], and so does a standalone relay.
//
// This package is internal to pyvnode, and can change with every release.
//
// It wraps libp2p's circuit relay v2. Circuits are encrypted and authenticated end to end: a relay
// sees who talks to whom and how much, and can drop traffic, but cannot read or forge it.
//
// Only members can be reached through a relay. Their circuits have no limits, so sync works over
// them as over a direct connection. Anybody else is a visitor, such as a voter or an invited party,
// and may connect to a member within the limits in visitor.go.
//
// A relay knows its members from a genesis document, or from a node that holds the relay's token
// and calls [Enrol]. The token lets parties found a network through a relay before there is a
// genesis document. When the parties change, any node can present the certified handovers, and the
// relay then serves the new keys instead of the retired ones.
package relay

import (
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peer"
	circuit "github.com/libp2p/go-libp2p/p2p/protocol/circuitv2/relay"
	ma "github.com/multiformats/go-multiaddr"
	"golang.org/x/time/rate"

	"pyvnode/ledger"
)

const (
	// MaxMembers is the maximum number of nodes that can be reached through one relay.
	MaxMembers = 256
	// maxCircuits is the maximum number of circuits to or from one node. Visitors can take only half.
	maxCircuits = 2 * maxVisitors
	bufferSize  = 16 << 10
)

// Options configure a [Service].
type Options struct {
	// Member reports whether a peer is a member without having been enrolled. It may be nil.
	Member func(peer.ID) bool
	// Genesis, if not nil, is a network to serve without an enrolment.
	Genesis *ledger.Genesis
	// Token returns the secret that authorises [Enrol], or "" while enrolment is off.
	Token func() string
	// File keeps enrolments across restarts. If it is empty, they are kept in memory only.
	File   string
	Logger *slog.Logger
}

// Service is a running relay.
type Service struct {
	o        Options
	host     host.Host
	circuits *circuit.Relay
	visitors *visitors
	// strangers limits the chains that are verified for callers without the token.
	strangers *rate.Limiter

	mu       sync.Mutex
	enrolled enrolments
}

// Start makes h a relay.
func Start(h host.Host, o Options) (*Service, error) {
	s := &Service{o: o, host: h, visitors: newVisitors(), strangers: rate.NewLimiter(rate.Every(time.Second), maxEnrollers)}
	var err error
	if s.enrolled, err = readEnrolments(o.File); err != nil {
		return nil, err
	}
	s.enrolled.setGenesis(o.Genesis)
	limits := circuit.DefaultResources()
	limits.Limit, limits.MaxCircuits, limits.BufferSize = nil, maxCircuits, bufferSize
	// All members may sit behind one router.
	limits.MaxReservations, limits.MaxReservationsPerIP, limits.MaxReservationsPerASN = MaxMembers, MaxMembers, MaxMembers
	if s.circuits, err = circuit.New(meteredHost{h, s}, circuit.WithResources(limits), circuit.WithACL(acl{s})); err != nil {
		return nil, err
	}
	h.SetStreamHandler(ProtocolID, s.serveEnrolment)
	return s, nil
}

// Close stops accepting circuits. Open ones end with the host.
func (s *Service) Close() error {
	s.host.RemoveStreamHandler(ProtocolID)
	return s.circuits.Close()
}

// IsMember reports whether id can be reached through this relay.
func (s *Service) IsMember(id peer.ID) bool {
	if s.o.Member != nil && s.o.Member(id) {
		return true
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, e := range s.enrolled {
		if slices.Contains(e.Members, id) {
			return true
		}
	}
	return false
}

// acl implements [circuit.ACLFilter].
type acl struct{ s *Service }

func (a acl) AllowReserve(id peer.ID, _ ma.Multiaddr) bool { return a.s.IsMember(id) }

func (a acl) AllowConnect(_ peer.ID, _ ma.Multiaddr, to peer.ID) bool { return a.s.IsMember(to) }
