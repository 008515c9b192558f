//go:build !js

package election

import "github.com/libp2p/go-libp2p/core/peer"

// checkNodeAddress returns an error unless address is a multiaddr that ends in a peer ID.
func checkNodeAddress(address string) error {
	_, err := peer.AddrInfoFromString(address)
	return err
}
