package p2p

import (
	"math/rand/v2"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
)

// Two nodes with the same key (twins, from a copied directory) never connect to each other, because
// each takes the other for itself. A third node connected to both, however, hears them alternately
// under one peer ID. Each comparison request therefore carries a random run ID, and the response
// reports whether the peer has seen two. This warns the operator before either twin signs a fork.
// It does not stop signing, because the reporting peer may be lying.

// runID is a random number chosen at each start. It is small because every comparison carries it,
// so one in 16,383 pairs of twins goes undetected.
type runID uint16

const maxRunID = 1<<14 - 1 // two bytes on the wire

func newRunID() runID { return 1 + rand.N[runID](maxRunID) }

// runTracker holds the last two run IDs of a neighbour. The old ID does not recur after a restart,
// so two alternating IDs indicate two nodes.
type runTracker struct {
	now, before runID
	turns       int // number of alternations
	at          time.Time
}

// twinTurns is the number of alternations that indicate a twin. One is not enough, since a message
// sent before a restart may arrive late.
const twinTurns = 2

// hear records a run ID.
func (r *runTracker) hear(id runID, now time.Time) {
	switch {
	case id == 0 || id == r.now:
		return
	case id == r.before:
		r.turns++
		r.at = now
	default:
		r.turns = 0
	}
	r.now, r.before = id, r.now
}

// twin reports whether two nodes have recently used this peer ID.
func (r *runTracker) twin(now time.Time) bool {
	return r.turns >= twinTurns && now.Sub(r.at) < twinTime
}

// twinReport is the latest report of another node with this node's key.
type twinReport struct {
	mu   sync.Mutex
	from peer.ID
	at   time.Time
}

// toldOfTwin records that a peer has seen another node with this node's key.
func (n *Network) toldOfTwin(from peer.ID) {
	t := &n.twin
	t.mu.Lock()
	defer t.mu.Unlock()
	if time.Since(t.at) >= twinTime {
		n.log.Error("another node runs with this node's key; stop one of them before both write, or they will fork the log", "peer", from)
	}
	t.from, t.at = from, time.Now()
}

// seenBy returns the peer that recently reported a twin, or "" if there is none.
func (t *twinReport) seenBy() peer.ID {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.at.IsZero() || time.Since(t.at) >= twinTime {
		return ""
	}
	return t.from
}
