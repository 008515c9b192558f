package p2p

import (
	"crypto/ed25519"
	"io"
	"slices"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
)

// A command that compares ledgers cannot connect with its node's key, because peers would send it
// the running node's streams. It uses an ephemeral key and presents a delegation: the node's public
// key, and its signature over both ends of the connection.

const delegationSize = ed25519.PublicKeySize + ed25519.SignatureSize

// DelegationMessage returns the text that a reader signs to let client read from server.
func DelegationMessage(client, server peer.ID) []byte {
	return []byte("pyvnode/inspect/1\n" + client.String() + "\n" + server.String())
}

// delegate lets client read from server with the rights of key.
func delegate(key ed25519.PrivateKey, client, server peer.ID) []byte {
	reader := ledger.OriginOf(key)
	return slices.Concat(reader[:], ed25519.Sign(key, DelegationMessage(client, server)))
}

// serveInspect serves the sync protocol to a client that presents a reader's delegation.
func (n *Network) serveInspect(s network.Stream) {
	var raw [delegationSize]byte
	_ = s.SetReadDeadline(time.Now().Add(ioTimeout))
	if _, err := io.ReadFull(s, raw[:]); err != nil {
		_ = s.Reset()
		return
	}

	key, signature := raw[:ed25519.PublicKeySize], raw[ed25519.PublicKeySize:]
	reader := ledger.Origin(key).PeerID()
	if !ed25519.Verify(key, DelegationMessage(s.Conn().RemotePeer(), n.host.ID()), signature) || !n.serves(reader) {
		refuse(s)
		return
	}
	n.serve(&gatedStream{s, reader, n.serves})
}
