package p2p

import (
	"errors"
	"slices"
	"time"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/p2p/protocol/identify"
	identifypb "github.com/libp2p/go-libp2p/p2p/protocol/identify/pb"
	"github.com/libp2p/go-libp2p/p2p/protocol/ping"
	"google.golang.org/protobuf/encoding/protodelim"
)

// A tunnel hides where a node runs, which is often somebody's home. A stranger who comes through it
// may follow the ledger, but must not learn the node's addresses, or make it dial anything.

// followerProtocols are the protocols that a stranger may use through the tunnel. A private network
// checks its readers as well.
var followerProtocols = slices.Concat(syncProtocols, rulesProtocols, pubsub.GossipSubDefaultProtocols, []protocol.ID{
	identify.ID, identify.IDPush, ping.ID,
	GenesisProtocolID, PartiesProtocolID, InspectProtocolID, EarlierProtocolID, LapseProtocolID, CosignProtocolID,
	InviteProtocolID, // serves only the holder of an invitation's token
})

var errNotForTunnel = errors.New("the protocol is not offered at the public address")

// restricts reports whether c is a tunnelled connection whose peer is neither a party nor a
// configured peer.
func (t *Tunnel) restricts(c network.Conn) bool {
	return isTunnelled(c) && !t.n.Load().known[c.RemotePeer()]
}

// forgetAddrs drops the addresses that a restricted peer has advertised, so that nothing dials them.
func (t *Tunnel) forgetAddrs(c network.Conn) {
	if t.restricts(c) {
		t.n.Load().host.Peerstore().ClearAddrs(c.RemotePeer())
	}
}

// guard returns a handler for all inbound streams that passes only unrestricted ones to next.
func (t *Tunnel) guard(next network.StreamHandler) network.StreamHandler {
	return func(s network.Stream) {
		if !t.restricts(s.Conn()) {
			next(s)
		} else if err := t.serveFollower(s); err != nil {
			_ = s.ResetWithError(network.StreamProtocolNegotiationFailed)
		}
	}
}

func (t *Tunnel) serveFollower(s network.Stream) error {
	mux := t.n.Load().host.Mux()
	_ = s.SetDeadline(time.Now().Add(ioTimeout))
	name, handle, err := mux.Negotiate(s)
	if err != nil {
		return err
	}
	if !slices.Contains(followerProtocols, name) {
		return errNotForTunnel
	}
	if err := s.SetProtocol(name); err != nil {
		return err
	}

	if name == identify.ID {
		return identifyWithoutAddrs(s, mux.Protocols())
	}
	_ = s.SetDeadline(time.Time{})
	return handle(name, s)
}

// identifyWithoutAddrs answers libp2p's identify protocol with nothing but the followers' protocols.
func identifyWithoutAddrs(s network.Stream, served []protocol.ID) error {
	offered := slices.DeleteFunc(served, func(name protocol.ID) bool { return !slices.Contains(followerProtocols, name) })
	answer := &identifypb.Identify{Protocols: protocol.ConvertToStrings(offered), AgentVersion: new(userAgent)}

	if _, err := protodelim.MarshalTo(s, answer); err != nil {
		return err
	}
	return s.Close()
}

// guardedResources restricts outbound streams. Identify, AutoNAT and the DHT open them by themselves,
// and send the node's addresses. The resource manager is the only part of libp2p that they all ask.
type guardedResources struct {
	network.ResourceManager
	tunnel *Tunnel
}

func (g guardedResources) OpenStream(id peer.ID, dir network.Direction) (network.StreamManagementScope, error) {
	scope, err := g.ResourceManager.OpenStream(id, dir)
	n := g.tunnel.n.Load()
	if err != nil || n == nil || dir != network.DirOutbound {
		return scope, err
	}

	if slices.ContainsFunc(n.host.Network().ConnsToPeer(id), g.tunnel.restricts) {
		return followerScope{scope}, nil
	}
	return scope, nil
}

// followerScope is the scope of an outbound stream to a restricted peer.
type followerScope struct{ network.StreamManagementScope }

func (s followerScope) SetProtocol(name protocol.ID) error {
	if name == identify.IDPush || !slices.Contains(followerProtocols, name) {
		return errNotForTunnel
	}
	return s.StreamManagementScope.SetProtocol(name)
}
