package p2p

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger/delay"
)

// flushPeers is the maximum number of neighbours that [gossip.flush] waits for.
const flushPeers = 4

// flush publishes the entries that the pacer is holding back, so that they do not stay on this node
// until it runs again. GossipSub has no acknowledgements and drops its queues when it stops, so flush
// then asks a few neighbours until they have the newest entry, for at most [flushTime].
func (g *gossip) flush() {
	n := g.n
	ctx, cancel := context.WithTimeout(n.ctx, flushTime)
	defer cancel()

	g.publishNew(ctx)
	g.publishing.Lock()
	size, published := g.next, g.published
	g.publishing.Unlock()
	if time.Since(published) > flushTime {
		return
	}

	neighbours := n.allNeighbours()
	trusted := slices.DeleteFunc(slices.Clone(neighbours), func(b *neighbour) bool { return !n.isTrusted(b.id) })
	if len(trusted) > 0 {
		neighbours = trusted
	}

	var asking sync.WaitGroup
	for _, b := range neighbours[:min(len(neighbours), flushPeers)] {
		asking.Go(func() {
			if err := n.awaitDelivery(ctx, b.id, size); err != nil {
				n.log.Debug("a peer may lack this node's newest entries", "peer", b.id, "error", err)
			}
		})
	}
	asking.Wait()
}

// awaitDelivery waits until a neighbour has the given number of entries of this node's log.
func (n *Network) awaitDelivery(ctx context.Context, id peer.ID, size uint64) (err error) {
	s, err := n.open(ctx, id)
	if err != nil {
		return err
	}
	defer func() { s.close(err) }()
	defer context.AfterFunc(ctx, func() { s.close(ctx.Err()) })()

	for ctx.Err() == nil {
		head, err := s.statement(n.own, newest)
		if err != nil || (head != nil && head.Header.Seq+1 >= size) {
			return err
		}
		delay.Sleep(ctx, flushPoll)
	}
	return ctx.Err()
}
