package uplink

import (
	"time"

	"pyvnode/ledger/store"
)

const (
	// MaxBatches is how many batches of a pull may await acknowledgement.
	MaxBatches = 4
	// fullWindow is the size in bytes of the window of a pull that is not paced.
	fullWindow = MaxBatches * store.RangeBytes
	// Token bucket for the bytes that a party gossips to all its observers. The burst covers one record
	// for two dozen of them, and takes an eighth of a second at 2 Mbit/s.
	observerGossipRate, observerGossipBurst = 16 << 10, 32 << 10
	// trickleRate is how many bytes a second a party may write, a few records, before pulls give way.
	trickleRate = 4 << 10
	// LeastBatch is the size in bytes of the smallest batches of a paced pull. quietWindow is the first
	// window of a paced pull that has the uplink to itself.
	LeastBatch, quietWindow = 16 << 10, 256 << 10
	// muteTime is how long observers get no gossip after a message has exceeded their budget. It
	// outlasts GossipSub's cache, from which they could otherwise still request the message.
	muteTime = 4 * time.Second
	// quietTime is how long after its last write a party assumes that no confirmation is under way.
	quietTime = 2 * time.Second
	// For headStart after a burst of writes begins, the windows of observers' pulls do not grow.
	headStart = 500 * time.Millisecond
	// queueTarget is the delay that observers' pulls may add to a party's uplink during heavy writes.
	queueTarget = 50 * time.Millisecond
	// FarRoundTrip is the longest round trip that is attributed to distance, and not to a queue.
	FarRoundTrip = 500 * time.Millisecond
	// probeWait is the longest that a throttled pull waits for its turn to send a batch. After that
	// it sends anyway, so that the pulling peer does not time out.
	probeWait = 3 * time.Second
)
