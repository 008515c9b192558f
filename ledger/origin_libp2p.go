//go:build !js

// The recount page is built without libp2p, which would nearly double its size.

package ledger

import "github.com/libp2p/go-libp2p/core/peer"

// PeerID returns the libp2p peer ID.
func (o Origin) PeerID() peer.ID { return peer.ID(o.appendWire(nil)) }
