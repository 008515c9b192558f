package p2p

import (
	"maps"
	"sync"
	"time"

	"pyvnode/ledger"
)

const (
	// writerWindow is how long another node counts as a writer after its last message.
	writerWindow = 250 * time.Millisecond
	// maxWriters bounds the pause, and the memory for tracking writers.
	maxWriters = 15
)

// pacer spaces this node's gossip messages, so that the network's message rate hardly grows with the
// number of writers. Each message costs every node a signature check, an fsync and several packets,
// however few entries it holds. The zero value is ready for use.
type pacer struct {
	mu      sync.Mutex
	writers map[ledger.Origin]time.Time // when each was last heard
}

// received notes a valid message of another node.
func (p *pacer) received(from ledger.Origin) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.writers == nil {
		p.writers = map[ledger.Origin]time.Time{}
	}
	if p.activeWriters() < maxWriters {
		p.writers[from] = time.Now()
	}
}

// pause returns how long to batch entries after a message.
func (p *pacer) pause() time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	return gatherDelay + time.Duration(p.activeWriters())*writerDelay
}

// activeWriters forgets silent writers, and counts the rest. The caller holds mu.
func (p *pacer) activeWriters() int {
	maps.DeleteFunc(p.writers, func(_ ledger.Origin, heard time.Time) bool { return time.Since(heard) > writerWindow })
	return len(p.writers)
}
