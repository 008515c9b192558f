package p2p

import (
	"sync/atomic"
	"time"
)

// pacer spaces this node's gossip messages, so that the network's message rate does not grow with
// the number of writers. Each message costs every node a signature check, an fsync and several
// packets, however few entries it holds.
//
// A pause follows each message. It lasts [gatherDelay], plus as much again for every message that
// another node publishes meanwhile, up to [maxGatherDelay].
type pacer struct {
	others atomic.Int64 // messages of other nodes since the last own one
	last   time.Time    // of the last own message; only the publisher uses it
}

// received notes a valid message of another node. It may be called concurrently.
func (p *pacer) received() { p.others.Add(1) }

// published starts a pause.
func (p *pacer) published() {
	p.others.Store(0)
	p.last = time.Now()
}

// remaining returns the rest of the pause. It may grow while the caller waits.
func (p *pacer) remaining() time.Duration {
	pause := min(time.Duration(1+p.others.Load())*gatherDelay, maxGatherDelay)
	return max(time.Until(p.last.Add(pause)), 0)
}
