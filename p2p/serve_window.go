package p2p

import (
	"time"

	"pyvnode/ledger/store"
)

// fullWindow is the window of a pull that is not paced.
const fullWindow = pullCredit * store.RangeBytes

// sendWindow limits the unacknowledged bytes of one pull, counted before compression. For an observer
// it follows the delay, as LEDBAT does (RFC 6817): an acknowledgement that takes much longer than the
// peer's best round trip has waited in a queue, and the window then shrinks.
type sendWindow struct {
	uplink    *uplink // nil if the pull is not paced
	size      int
	roundTrip time.Duration // the shortest so far
	restarted time.Time
	unacked   []sentBatch // oldest first
}

type sentBatch struct {
	bytes int
	at    time.Time
}

// pace makes the window follow the delay. roundTrip is the peer's shortest so far.
func (w *sendWindow) pace(u *uplink, roundTrip time.Duration) {
	w.uplink = u
	w.size = u.firstWindow()
	w.roundTrip = roundTrip
	w.restarted = time.Now()
}

// closed reports whether the window is too small for a batch. See [uplink.awaitProbe].
func (w *sendWindow) closed() bool { return w.size < leastBatch }

// batchBytes returns the size at which the next batch ends.
func (w *sendWindow) batchBytes() int { return max(leastBatch, w.size/pullCredit) }

func (w *sendWindow) inFlight() (bytes int) {
	for _, batch := range w.unacked {
		bytes += batch.bytes
	}
	return bytes
}

// full reports whether the next batch must wait for an acknowledgement.
func (w *sendWindow) full() bool {
	if len(w.unacked) == 0 {
		return false
	}
	return len(w.unacked) == pullCredit || w.closed() || w.inFlight() >= w.size
}

func (w *sendWindow) sent(bytes int) { w.unacked = append(w.unacked, sentBatch{bytes, time.Now()}) }

// acknowledged records the acknowledgement of the oldest batch.
func (w *sendWindow) acknowledged() {
	if w.uplink != nil {
		w.adjust(w.unacked[0])
	}
	w.unacked = w.unacked[1:]
}

func (w *sendWindow) adjust(batch sentBatch) {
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
		w.size = max(0, min(w.size, w.inFlight())-batch.bytes/2)
	case batch.at.Before(began.Add(headStart)):
	case congested:
		w.size = min(fullWindow, w.size+batch.bytes/4)
	default:
		w.size = min(fullWindow, w.size+2*batch.bytes)
	}
}
