package tunnel

import (
	"errors"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/p2p/protocol/identify"
	identifypb "github.com/libp2p/go-libp2p/p2p/protocol/identify/pb"
	"google.golang.org/protobuf/encoding/protodelim"
)

// Guard restricts the strangers who connect through a tunnel. A tunnel hides where a node runs, which is
// often somebody's home. A stranger may follow the ledger, but must not learn the node's addresses, or
// make it dial anything.
type Guard struct {
	// Known reports whether a peer is exempt from the restrictions.
	Known func(peer.ID) bool
	// Protocols lists the protocols that a stranger may use.
	Protocols []protocol.ID
	// UserAgent is the agent string that a stranger is told.
	UserAgent string
	// Timeout is how long a stranger may take to choose a protocol.
	Timeout time.Duration
}

var errNotForTunnel = errors.New("the protocol is not offered at the public address")

// Restricts reports whether c is a tunnelled connection with a stranger.
func (t *Tunnel) Restricts(c network.Conn) bool {
	return isTunnelled(c) && !t.guard.Known(c.RemotePeer())
}

// ForgetAddrs drops the addresses that a restricted peer has advertised, so that nothing dials them.
func (t *Tunnel) ForgetAddrs(c network.Conn) {
	if t.Restricts(c) {
		t.host().Peerstore().ClearAddrs(c.RemotePeer())
	}
}

// guardStreams returns a handler for all inbound streams that passes only unrestricted ones to next.
func (t *Tunnel) guardStreams(next network.StreamHandler) network.StreamHandler {
	return func(s network.Stream) {
		if !t.Restricts(s.Conn()) {
			next(s)
		} else if err := t.serveFollower(s); err != nil {
			_ = s.ResetWithError(network.StreamProtocolNegotiationFailed)
		}
	}
}

func (t *Tunnel) serveFollower(s network.Stream) error {
	mux := t.host().Mux()
	_ = s.SetDeadline(time.Now().Add(t.guard.Timeout))
	name, handle, err := mux.Negotiate(s)
	if err != nil {
		return err
	}
	if !slices.Contains(t.guard.Protocols, name) {
		return errNotForTunnel
	}
	if err := s.SetProtocol(name); err != nil {
		return err
	}

	if name == identify.ID {
		return t.identifyWithoutAddrs(s, mux.Protocols())
	}
	_ = s.SetDeadline(time.Time{})
	return handle(name, s)
}

// identifyWithoutAddrs answers libp2p's identify protocol with nothing but the protocols for strangers.
func (t *Tunnel) identifyWithoutAddrs(s network.Stream, served []protocol.ID) error {
	offered := slices.DeleteFunc(served, func(name protocol.ID) bool { return !slices.Contains(t.guard.Protocols, name) })
	answer := &identifypb.Identify{Protocols: protocol.ConvertToStrings(offered), AgentVersion: new(t.guard.UserAgent)}

	if _, err := protodelim.MarshalTo(s, answer); err != nil {
		return err
	}
	return s.Close()
}

// GuardResources returns a resource manager that restricts outbound streams to strangers. Identify, AutoNAT
// and the DHT open such streams by themselves, and send the node's addresses. The resource manager is the
// only part of libp2p that they all ask.
func (t *Tunnel) GuardResources(m network.ResourceManager) network.ResourceManager {
	return guardedResources{m, t}
}

type guardedResources struct {
	network.ResourceManager
	tunnel *Tunnel
}

func (g guardedResources) OpenStream(id peer.ID, dir network.Direction) (network.StreamManagementScope, error) {
	scope, err := g.ResourceManager.OpenStream(id, dir)
	h := g.tunnel.host()
	if err != nil || h == nil || dir != network.DirOutbound {
		return scope, err
	}

	if slices.ContainsFunc(h.Network().ConnsToPeer(id), g.tunnel.Restricts) {
		return followerScope{scope, g.tunnel.guard.Protocols}, nil
	}
	return scope, nil
}

// followerScope is the scope of an outbound stream to a restricted peer.
type followerScope struct {
	network.StreamManagementScope
	allowed []protocol.ID
}

func (s followerScope) SetProtocol(name protocol.ID) error {
	if name == identify.IDPush || !slices.Contains(s.allowed, name) {
		return errNotForTunnel
	}
	return s.StreamManagementScope.SetProtocol(name)
}
