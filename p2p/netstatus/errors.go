package netstatus

import (
	"errors"
	"fmt"
	"strings"

	"github.com/libp2p/go-libp2p/core/peer"
)

// ErrNotAdmitted means that a peer in a private network does not let this key read.
var ErrNotAdmitted = errors.New("the network is private, and the peer has not admitted this key")

// UnreachableError reports that a peer could not be reached. For a failed dial, create it with
// [pyvnode/p2p.NewUnreachableError], which keeps the message on one line.
type UnreachableError struct {
	Peer peer.AddrInfo
	Err  error
}

func (e *UnreachableError) Error() string {
	at := e.Peer.ID.String()
	if addrs, err := peer.AddrInfoToP2pAddrs(&e.Peer); err == nil && len(addrs) > 0 {
		texts := make([]string, len(addrs))
		for i, a := range addrs {
			texts[i] = a.String()
		}
		at = strings.Join(texts, ", ")
	}
	return fmt.Sprintf("cannot reach %s: %v", at, e.Err)
}

// Unwrap returns the underlying error.
func (e *UnreachableError) Unwrap() error { return e.Err }
