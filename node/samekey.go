package node

import (
	"context"
	"fmt"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/node/problem"
	"pyvnode/p2p"
)

// SameKeyError reports that another node is running with this node's key.
type SameKeyError struct{ At peer.AddrInfo }

func (e *SameKeyError) Error() string {
	return fmt.Sprintf("a node with this node's key runs already, at %s", e.At.Addrs)
}

// Explain implements [problem.Explained].
func (e *SameKeyError) Explain() *problem.Problem {
	return &problem.Problem{Class: problem.ClassDisagree, Reason: "same-key",
		Hint: "two nodes with one key sign two histories; stop the other one, or give this one another directory and a key of its own",
		ToDo: problem.Do(problem.CreateIdentity)}
}

// ownProbeTimeout limits the probe of this node's own addresses.
const ownProbeTimeout = 3 * time.Second

// checkAlone returns an error if another node is running with the same key, because two signers
// would fork the log. It dials this node's own addresses from the peer lists before listening, so
// any node that authenticates with the key is a duplicate. If this node is not in the lists, its
// peers detect the fork once both have signed.
func checkAlone(ctx context.Context, own peer.ID, configured []peer.AddrInfo) error {
	ctx, cancel := context.WithTimeout(ctx, ownProbeTimeout)
	defer cancel()
	for _, p := range configured {
		if p.ID == own && p2p.Answers(ctx, p) {
			return &SameKeyError{p}
		}
	}
	return nil
}
