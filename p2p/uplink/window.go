package uplink

import (
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
)

// Window limits the unacknowledged bytes of one pull, counted before compression. For an observer
// it follows the delay, as LEDBAT does (RFC 6817): an acknowledgement that takes much longer than the
// peer's best round trip has waited in a queue, and the window then shrinks.
type Window struct {
	uplink    *Uplink // nil if the pull is not paced
	size      int
	roundTrip time.Duration // the shortest so far
	restarted time.Time
	unacked   []sentBatch // oldest first
}

type sentBatch struct {
	bytes int
	at    time.Time
}

// NewWindow returns the window for a pull by a peer, given that peer's shortest round trip so far.
func (u *Uplink) NewWindow(id peer.ID, roundTrip time.Duration) *Window {
	if !u.paced(id) {
		return &Window{size: fullWindow}
	}
	return &Window{
		uplink:    u,
		size:      u.firstWindow(),
		roundTrip: roundTrip,
		restarted: time.Now(),
	}
}

// Closed reports whether the window is too small for a batch. See [Uplink.AwaitProbe].
func (w *Window) Closed() bool { return w.size < LeastBatch }

// BatchBytes returns the size at which the next batch ends.
func (w *Window) BatchBytes() int { return max(LeastBatch, w.size/MaxBatches) }

// InFlight returns the number of unacknowledged bytes.
func (w *Window) InFlight() (bytes int) {
	for _, batch := range w.unacked {
		bytes += batch.bytes
	}
	return bytes
}

// Full reports whether the next batch must wait for an acknowledgement.
func (w *Window) Full() bool {
	if len(w.unacked) == 0 {
		return false
	}
	return len(w.unacked) == MaxBatches || w.Closed() || w.InFlight() >= w.size
}

// Sent records a batch of the given size.
func (w *Window) Sent(bytes int) { w.unacked = append(w.unacked, sentBatch{bytes, time.Now()}) }

// Acknowledged records the acknowledgement of the oldest batch.
func (w *Window) Acknowledged() {
	if w.uplink != nil {
		w.adjust(w.unacked[0])
	}
	w.unacked = w.unacked[1:]
}

func (w *Window) adjust(batch sentBatch) {
	delay := time.Since(batch.at)
	w.roundTrip = min(w.roundTrip, delay)

	// A transport in slow start needs a second round trip to deliver a window, which looks like
	// queueing delay. Reacting to that delay halves a distant peer's speed. The allowed delay is
	// therefore doubled, except during heavy writes, when the cosigners need the bandwidth.
	began, heavy := w.uplink.burst()
	allowed := w.roundTrip + queueTarget
	if !heavy {
		allowed *= 2
	}

	congested := w.uplink.noteDelay(delay > allowed)
	switch {
	case congested && began.After(w.restarted): // empty the queue for the cosigners
		w.size = 0
		w.restarted = began
	case delay > allowed:
		w.size = max(0, min(w.size, w.InFlight())-batch.bytes/2)
	case batch.at.Before(began.Add(headStart)):
	case congested:
		w.size = min(fullWindow, w.size+batch.bytes/4)
	default:
		w.size = min(fullWindow, w.size+2*batch.bytes)
	}
}
