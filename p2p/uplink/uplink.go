// Package uplink keeps observers from delaying a party's messages to the cosigners. All peers share one queue
// in the party's router, so the only way to put cosigners first is to keep that queue short.
//
// Observers get gossip only within a budget that a home connection hardly notices. Beyond it they are
// muted, and pull the entries after the next comparison of digests. Each of their pulls has a
// [Window], which shrinks as soon as the queue grows.
//
// This package is internal to pyvnode, and can change with every release.
package uplink

import (
	"context"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	"golang.org/x/sync/semaphore"
	"golang.org/x/time/rate"
)

// Uplink tracks what a node sends. It is safe for concurrent use.
type Uplink struct {
	paced     func(peer.ID) bool
	observers func() int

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

// New returns an idle uplink. paced reports whether a peer is an observer whose traffic must give way
// to the cosigners, and observers returns the number of such neighbours.
func New(paced func(peer.ID) bool, observers func() int) *Uplink {
	return &Uplink{
		paced:     paced,
		observers: observers,
		gossip:    rate.NewLimiter(observerGossipRate, observerGossipBurst),
		trickle:   rate.NewLimiter(trickleRate, trickleRate),
		probes:    semaphore.NewWeighted(LeastBatch),
	}
}

// Paces reports whether traffic to a peer must give way to the cosigners.
func (u *Uplink) Paces(id peer.ID) bool { return u.paced(id) }

// Observers returns the number of neighbours that are paced.
func (u *Uplink) Observers() int { return u.observers() }

// ChargeGossip accounts for a message that is about to go to at most the given number of observers. It
// mutes them if that exceeds their budget.
func (u *Uplink) ChargeGossip(size, copies int) {
	now := time.Now()
	if u.gossip.AllowN(now, size*min(copies, u.observers())) {
		return
	}

	u.mu.Lock()
	defer u.mu.Unlock()
	u.mutedUntil = now.Add(muteTime)
}

// Mutes reports whether a peer gets no gossip at present.
func (u *Uplink) Mutes(id peer.ID) bool {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.paced(id) && time.Now().Before(u.mutedUntil)
}

// NoteWrite records that this node is sending a message of the given size to the cosigners. A burst begins
// after a quiet time, or with a large message that is not part of a steady stream.
func (u *Uplink) NoteWrite(size int, large bool) {
	u.mu.Lock()
	defer u.mu.Unlock()

	now := time.Now()
	if now.Sub(u.lastWrite) > quietTime || (large && now.Sub(u.lastLarge) > 2*headStart) {
		u.firstWrite = now
	}
	u.lastWrite = now
	if !u.trickle.AllowN(now, size) {
		u.lastHeavy = now
	}
	if large {
		u.lastLarge = now
	}
}

// burst returns when the latest burst of writes began, and whether it is more than a trickle now.
func (u *Uplink) burst() (began time.Time, heavy bool) {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.firstWrite, time.Since(u.lastHeavy) <= quietTime
}

// noteDelay records whether a batch was acknowledged late. It reports whether any batch was late
// within the last [quietTime].
func (u *Uplink) noteDelay(late bool) (congested bool) {
	u.mu.Lock()
	defer u.mu.Unlock()

	if late {
		u.lastLate = time.Now()
	}
	return time.Since(u.lastLate) <= quietTime
}

// firstWindow returns the window with which an observer's pull begins. A lone pull starts as fast as
// its transport would, unless the party writes more than a trickle.
func (u *Uplink) firstWindow() int {
	u.mu.Lock()
	defer u.mu.Unlock()

	quiet := time.Since(u.lastHeavy) > quietTime && time.Since(u.lastPull) > quietTime
	u.lastPull = time.Now()
	if quiet {
		return quietWindow
	}
	return 0
}

// AwaitProbe waits until a pull without a window may send one batch. The caller calls done when the
// peer has acknowledged it. The wait to send and the wait for done both time out, so that silent
// peers cannot stop other pulls.
func (u *Uplink) AwaitProbe(ctx context.Context, bytes int) (done func()) {
	ctx, cancel := context.WithTimeout(ctx, probeWait)
	defer cancel()

	weight := int64(min(bytes, LeastBatch))
	if u.probes.Acquire(ctx, weight) != nil {
		return func() {}
	}

	done = sync.OnceFunc(func() { u.probes.Release(weight) })
	time.AfterFunc(FarRoundTrip, done)
	return done
}
