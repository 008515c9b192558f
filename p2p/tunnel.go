package p2p

import (
	"slices"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/p2p/protocol/identify"
	"github.com/libp2p/go-libp2p/p2p/protocol/ping"
	ma "github.com/multiformats/go-multiaddr"

	"pyvnode/p2p/tunnel"
)

// followerProtocols are the protocols that a stranger may use through the tunnel. A private network
// checks its readers as well.
var followerProtocols = slices.Concat(syncProtocols, rulesProtocols, pubsub.GossipSubDefaultProtocols, []protocol.ID{
	identify.ID, identify.IDPush, ping.ID,
	GenesisProtocolID, PartiesProtocolID, InspectProtocolID, EarlierProtocolID, LapseProtocolID, CosignProtocolID,
	InviteProtocolID, // serves only the holder of an invitation's token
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
