package p2p

import (
	"slices"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/p2p/protocol/circuitv2/proto"
	"github.com/libp2p/go-libp2p/p2p/protocol/identify"
	"github.com/libp2p/go-libp2p/p2p/protocol/ping"
	ma "github.com/multiformats/go-multiaddr"

	"pyvnode/p2p/tunnel"
)

// followerProtocols are the protocols that a stranger may use through the tunnel. A private network
// checks its readers as well.
var followerProtocols = slices.Concat(syncProtocols, rulesProtocols, pubsub.GossipSubDefaultProtocols, []protocol.ID{
	identify.ID, identify.IDPush, ping.ID,
	GenesisProtocolID, PartiesProtocolID, InspectProtocolID, LapseProtocolID, CosignProtocolID,
	EarlierProtocolID, HasEarlierProtocolID,
	InviteProtocolID, // serves only the holder of an invitation's token
	FileProtocolID,   // serves only a file's recipients, who may be observers
})

// newTunnel returns a tunnel that restricts all peers but the known ones: parties and configured peers.
func newTunnel(known map[peer.ID]bool) *tunnel.Tunnel {
	return tunnel.New(tunnel.Guard{
		Known:     func(id peer.ID) bool { return known[id] },
		Protocols: followerProtocols,
		UserAgent: userAgent,
		Timeout:   ioTimeout,
	})
}

// Tunnel returns the tunnel through which the node accepts WebSockets.
func (n *Network) Tunnel() *tunnel.Tunnel { return n.tunnel }

// TunnelGateway returns a party that reports a connection to the given one, but does not relay for
// this node, because this node is a stranger in its tunnel. It returns "" if there is none, or if this
// node is connected to the given party.
//
// Strangers get no circuits through a tunnel, because the party at the far end would reveal its own
// addresses and those of the relay.
func (n *Network) TunnelGateway(party peer.ID) peer.ID {
	if n.host.Network().Connectedness(party) == network.Connected {
		return ""
	}

	isTunnel := func(c network.Conn) bool { return tunnel.DialledAddr(c) != nil }
	for _, via := range n.parties.kept {
		tunnelled := slices.ContainsFunc(n.host.Network().ConnsToPeer(via), isTunnel)
		if tunnelled && n.parties.reportsConnection(via, party) && !n.speaks(via, proto.ProtoIDv2Hop) {
			return via
		}
	}
	return ""
}

// tunnelOf returns a peer's WebSocket address, or nil if none is known. It prefers the address at
// which an open connection to the peer was dialled. Otherwise it returns the last WebSocket address
// in the peer's entry in the peer list.
func (n *Network) tunnelOf(id peer.ID) ma.Multiaddr {
	for _, c := range n.host.Network().ConnsToPeer(id) {
		if addr := tunnel.DialledAddr(c); addr != nil {
			return addr
		}
	}

	for _, p := range n.configuredPeers() {
		for _, addr := range slices.Backward(p.Addrs) {
			if p.ID == id && tunnel.IsWebSocket(addr) {
				return addr
			}
		}
	}
	return nil
}
