package p2p

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	"golang.org/x/sync/semaphore"
	"golang.org/x/time/rate"

	"pyvnode/ledger"
)

// uplink keeps observers from delaying a party's messages to the cosigners. All peers share one queue
// in the party's router, so the only way to put cosigners first is to keep that queue short.
//
// Observers get gossip only within a budget that a home connection hardly notices. Beyond it they are
// muted, and pull the entries after the next comparison of digests. Each of their pulls has a
// [sendWindow], which shrinks as soon as the queue grows.
type uplink struct {
	n       *Network
	guarded bool // this node is a party, and needs other cosigners
	gossip  *rate.Limiter
	trickle *rate.Limiter       // the writes that do not count as heavy
	probes  *semaphore.Weighted // bytes in flight for pulls that have no window

	mu         sync.Mutex
	mutedUntil time.Time
	firstWrite time.Time // of the current burst of writes
	lastWrite  time.Time
	lastLarge  time.Time // the last write of a large message
	lastHeavy  time.Time // the last write that exceeded the trickle
	lastLate   time.Time // when a batch was last acknowledged late
	lastPull   time.Time // when an observer last began a pull
}

func newUplink(n *Network) *uplink {
	isOther := func(o ledger.Origin) bool { return o != n.own }
	return &uplink{
		n:       n,
		guarded: n.genesis.Names(n.own) && slices.ContainsFunc(n.genesis.Cosigners, isOther),
		gossip:  rate.NewLimiter(observerGossipRate, observerGossipBurst),
		trickle: rate.NewLimiter(trickleRate, trickleRate),
		probes:  semaphore.NewWeighted(leastBatch),
	}
}

// paces reports whether traffic to a peer must give way to the cosigners.
func (u *uplink) paces(id peer.ID) bool { return u.guarded && !u.n.known[id] }

// observers returns the number of neighbours that are paced.
func (u *uplink) observers() (count int) {
	for _, b := range u.n.allNeighbours() {
		if u.paces(b.id) {
			count++
		}
	}
	return count
}

// noticeSpread returns the time over which the notices of a change are spread. Up to a dozen
// observers are notified as quickly as any other neighbour.
func (u *uplink) noticeSpread() time.Duration {
	const dozen = 12
	return changeDelay * time.Duration(max(dozen, u.observers())) / dozen
}

// chargeGossip accounts for a message that is about to go to at most the given number of observers. It
// mutes them if that exceeds their budget.
func (u *uplink) chargeGossip(size, copies int) {
	now := time.Now()
	if u.gossip.AllowN(now, size*min(copies, u.observers())) {
		return
	}

	u.mu.Lock()
	defer u.mu.Unlock()
	u.mutedUntil = now.Add(muteTime)
}

// mutes reports whether a peer gets no gossip at present.
func (u *uplink) mutes(id peer.ID) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.paces(id) && time.Now().Before(u.mutedUntil)
}

// noteWrite records that this node is sending a message of the given size to the cosigners. A burst begins
// after a quiet time, or with a large message that is not part of a steady stream.
func (u *uplink) noteWrite(size int) {
	u.mu.Lock()
	defer u.mu.Unlock()

	now := time.Now()
	if now.Sub(u.lastWrite) > quietTime || size >= largeMessage && now.Sub(u.lastLarge) > 2*headStart {
		u.firstWrite = now
	}
	u.lastWrite = now
	if !u.trickle.AllowN(now, size) {
		u.lastHeavy = now
	}
	if size >= largeMessage {
		u.lastLarge = now
	}
}

// burst returns when the latest burst of writes began, and whether it is more than a trickle now.
func (u *uplink) burst() (began time.Time, heavy bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.firstWrite, time.Since(u.lastHeavy) <= quietTime
}

// noteDelay records whether a batch was acknowledged late. It reports whether any batch was late
// within the last [quietTime].
func (u *uplink) noteDelay(late bool) (congested bool) {
	u.mu.Lock()
	defer u.mu.Unlock()

	if late {
		u.lastLate = time.Now()
	}
	return time.Since(u.lastLate) <= quietTime
}

// firstWindow returns the window with which an observer's pull begins. A lone pull starts as fast as
// its transport would, unless the party writes more than a trickle.
func (u *uplink) firstWindow() int {
	u.mu.Lock()
	defer u.mu.Unlock()

	quiet := time.Since(u.lastHeavy) > quietTime && time.Since(u.lastPull) > quietTime
	u.lastPull = time.Now()
	if quiet {
		return quietWindow
	}
	return 0
}

// awaitProbe waits until a pull without a window may send one batch. The caller calls done when the
// peer has acknowledged it. The wait to send and the wait for done both time out, so that silent
// peers cannot stop other pulls.
func (u *uplink) awaitProbe(ctx context.Context, bytes int) (done func()) {
	ctx, cancel := context.WithTimeout(ctx, probeWait)
	defer cancel()

	weight := int64(min(bytes, leastBatch))
	if u.probes.Acquire(ctx, weight) != nil {
		return func() {}
	}

	done = sync.OnceFunc(func() { u.probes.Release(weight) })
	time.AfterFunc(farRoundTrip, done)
	return done
}
