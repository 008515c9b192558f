package p2p

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	manet "github.com/multiformats/go-multiaddr/net"

	"pyvnode/p2p/netstatus"
	"pyvnode/p2p/tunnel"
)

// dialErrors records why disconnected configured peers could not be dialled.
type dialErrors struct {
	mu     sync.Mutex
	failed map[peer.ID]error // error of the last attempt
}

// note records the result of a dial and reports whether it is the first failure since the peer was
// last connected.
func (r *dialErrors) note(id peer.ID, err error) (first bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err == nil {
		delete(r.failed, id)
		return false
	}
	if isDialBackoff(err) {
		return false
	}
	if r.failed == nil {
		r.failed = map[peer.ID]error{}
	}
	first = r.failed[id] == nil
	r.failed[id] = err
	return first
}

func (r *dialErrors) last(id peer.ID) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.failed[id]
}

func (r *dialErrors) lastError(id peer.ID) string {
	if err := r.last(id); err != nil {
		return oneLine(err)
	}
	return ""
}

// configuredPeers returns the peers of the peer list, including those added since the start.
func (n *Network) configuredPeers() []peer.AddrInfo {
	n.mu.Lock()
	defer n.mu.Unlock()
	return slices.Concat(n.o.Peers, n.met)
}

// absent returns the configured peers that are being dialled but are not connected.
func (n *Network) absent() (all []netstatus.PeerInfo) {
	for i, p := range n.configuredPeers() {
		if p.ID == n.host.ID() || i >= MaxConfiguredPeers || n.neighbour(p.ID) != nil || n.sources.spares(p.ID) {
			continue
		}
		s := netstatus.PeerInfo{ID: p.ID, Protected: true, LastError: n.reach.lastError(p.ID)}
		if len(p.Addrs) > 0 {
			s.Addr = p.Addrs[0].String()
			s.Listen = s.Addr
		}
		all = append(all, s)
	}
	return all
}

// knowsPeers reports whether the node has any address to dial.
func (n *Network) knowsPeers() bool {
	n.mu.Lock()
	listed := len(n.configured) + len(n.met) + len(n.savedPeers) + len(n.o.Relays)
	n.mu.Unlock()
	return listed > 0 || slices.ContainsFunc(n.parties.kept, func(id peer.ID) bool { return len(n.parties.addrs(id)) > 0 })
}

// isDialBackoff reports whether a dial failed only because of libp2p's backoff after an earlier
// failure.
func isDialBackoff(err error) bool {
	var dial *swarm.DialError
	if !errors.As(err, &dial) || len(dial.DialErrors) == 0 {
		return errors.Is(err, swarm.ErrDialBackoff)
	}
	for _, attempt := range dial.DialErrors {
		if !errors.Is(attempt.Cause, swarm.ErrDialBackoff) {
			return false
		}
	}
	return true
}

// NewUnreachableError returns a [*netstatus.UnreachableError] whose message fits on one line, although
// libp2p's dial errors have several.
func NewUnreachableError(to peer.AddrInfo, err error) error {
	return &netstatus.UnreachableError{Peer: to, Err: oneLineError{err}}
}

// oneLineError formats the error that it wraps with [oneLine].
type oneLineError struct{ err error }

func (e oneLineError) Error() string { return oneLine(e.err) }
func (e oneLineError) Unwrap() error { return e.err }

// oneLine formats an error on a single line. For a failed dial it lists the result of each attempt.
func oneLine(err error) string {
	var parts []string
	var dial *swarm.DialError
	if errors.As(err, &dial) && len(dial.DialErrors) > 0 {
		for _, attempt := range relevantAttempts(dial.DialErrors) {
			parts = append(parts, fmt.Sprintf("%s: %v", attempt.Address, attempt.Cause))
		}
		return strings.Join(parts, "; ")
	}
	for line := range strings.Lines(err.Error()) {
		if line = strings.Trim(line, " *\n"); line != "" {
			parts = append(parts, line)
		}
	}
	return strings.Join(parts, "; ")
}

// relevantAttempts omits the attempts on loopback ports if a tunnel was dialled too. A peer list has
// those addresses only for nodes on the party's own machine.
func relevantAttempts(all []swarm.TransportError) []swarm.TransportError {
	if !slices.ContainsFunc(all, func(a swarm.TransportError) bool { return tunnel.IsWebSocket(a.Address) }) {
		return all
	}
	return slices.DeleteFunc(slices.Clone(all), func(a swarm.TransportError) bool {
		return manet.IsIPLoopback(a.Address) && !tunnel.IsWebSocket(a.Address)
	})
}

// IsListening reports whether a node with the given peer ID is listening at the address. Before it
// starts listening, a node can probe its own ID this way to detect that its key is in use
// elsewhere.
func IsListening(ctx context.Context, at peer.AddrInfo) bool {
	h, err := NewClientHost()
	if err != nil {
		return false
	}
	defer func() { _ = h.Close() }()
	return h.Connect(ctx, at) == nil
}
