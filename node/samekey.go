package node

import (
	"context"
	"fmt"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/node/problem"
	"pyvnode/p2p"
)

// SameKeyError says that another node runs with this node's key.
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

// ownPatience is how long it is waited for an answer at this node's own addresses.
const ownPatience = 3 * time.Second

// checkAlone refuses to run beside another node with the same key: each would sign a history of its
// own. Before this node listens, whoever answers at one of its own addresses and proves to hold the
// key is another one. The addresses are those in the lists of peers, which serve every node; where
// this node is not in them, its peers notice when both have signed.
func checkAlone(ctx context.Context, own peer.ID, configured []peer.AddrInfo) error {
	ctx, cancel := context.WithTimeout(ctx, ownPatience)
	defer cancel()
	for _, p := range configured {
		if p.ID == own && p2p.Answers(ctx, p) {
			return &SameKeyError{p}
		}
	}
	return nil
}
