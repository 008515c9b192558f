package casting

import (
	"runtime"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/p2p"
)

// This file holds all limits on the memory and work that clients can demand of a node.
//
// Many voters can share one address, in a meeting hall or behind carrier-grade NAT, so an address
// may send far more than one voter would. The final bound on work is the proof-of-work search,
// which runs for one statement at a time on half of the processors. The proofs of secret votes are
// verified on the other half. Both require a registered card, and each card is rate limited.
//
// Memory: an answer is at most 1 MiB (a client accepts up to [MaxAnswer]), so open streams hold at
// most 128 MiB, and each of the 256 waiting streams holds 48 KiB. Networks with short documents
// need about a hundredth of that.
const (
	// allStreams limits the streams being answered, and addressStreams those from one address.
	allStreams, addressStreams = 128, 96
	// allWaiting limits the streams waiting for cosigners, and addressWaiting those from one
	// address.
	allWaiting, addressWaiting = 256, 192
	// queue limits the statements being verified or waiting for their proof of work.
	queue = 64
	// maxKnown limits the bytes of a card's encrypted votes in an answer. The newest vote always
	// fits.
	maxKnown = 256 << 10
	// recent limits the stored statements that are remembered for recentTime, until the tally
	// catches up.
	recent = 1024
	// The token bucket of an address: requests per second, and the burst.
	addressRate, addressBurst = 16, 1024
	// The token bucket of a registration: stored statements per second, and the burst.
	registrationRate, registrationBurst = 1.0 / 60, 8
	// itemRequests is the number of extra requests that an address may send for each member present
	// at a meeting, anew with every item. Each member also adds one to the limits on streams and to
	// the queue.
	itemRequests = 8
	// absentRate is the extra rate of an address for each member who has not checked in, with a burst
	// of itemRequests. Their phones may look the card up every five seconds while others arrive.
	// At most maxAbsent members count.
	absentRate, maxAbsent = 0.25, 4096
	// limitedNames is the maximum number of token buckets of each kind.
	limitedNames = 1 << 14
)

// VisitorLimits limits voters' connections. A client stays connected while the voter decides, and
// reconnects if the node has dropped it.
var VisitorLimits = p2p.VisitorLimits{
	All:     2 * (allStreams + allWaiting),
	Address: 2 * (addressStreams + addressWaiting),
	Rate:    addressRate,
	Burst:   addressBurst,
}

const (
	recentTime = time.Minute
	// requestTime is the timeout for reading a request, and answerTime for writing the answer.
	requestTime, answerTime = 10 * time.Second, 20 * time.Second
	// workTime is the timeout for storing a statement, including the time in the queue.
	workTime = 40 * time.Second
	// waitTime is how long a stream waits for cosigners.
	waitTime = 30 * time.Second
)

// atOnce returns the number of secret votes that are verified concurrently.
func atOnce() int { return max(1, runtime.GOMAXPROCS(0)/2) }

// limiter enforces the limits per address and per registration. A client with many addresses is
// still bounded by the global limits.
type limiter struct {
	mu            sync.Mutex
	open, waiting counter
	addresses     map[p2p.AddressGroup]*rate.Limiter
	registrations map[record.ContentID]*rate.Limiter

	crowd    func() ballots.Crowd
	extra    map[p2p.AddressGroup]int // extra requests since the last item opened
	openings int
	halls    map[p2p.AddressGroup]*rate.Limiter // see absentRate
}

func newLimiter() *limiter {
	return &limiter{
		open:          newCounter(allStreams, addressStreams),
		waiting:       newCounter(allWaiting, addressWaiting),
		addresses:     map[p2p.AddressGroup]*rate.Limiter{},
		registrations: map[record.ContentID]*rate.Limiter{},
		crowd:         func() ballots.Crowd { return ballots.Crowd{} },
		halls:         map[p2p.AddressGroup]*rate.Limiter{},
		extra:         map[p2p.AddressGroup]int{},
	}
}

// asks takes a token for a request from an address, and reports whether one was available.
func (l *limiter) asks(a p2p.AddressGroup) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if p2p.TokenBucket(l.addresses, limitedNames, a, addressRate, addressBurst).AllowN(time.Now(), 1) {
		return true
	}
	crowd := l.crowd()
	if absent := min(crowd.Absent, maxAbsent); absent > 0 {
		limit := rate.Limit(absent) * absentRate
		hall := p2p.TokenBucket(l.halls, limitedNames, a, limit, absent*itemRequests)
		hall.SetLimit(limit)
		hall.SetBurst(absent * itemRequests)
		if hall.Allow() {
			return true
		}
	}
	if crowd.Openings != l.openings {
		l.openings = crowd.Openings
		clear(l.extra)
	}
	if used, known := l.extra[a]; used >= itemRequests*crowd.Present || (!known && len(l.extra) >= limitedNames) {
		return false
	}
	l.extra[a]++
	return true
}

// stores takes a token for storing a registration's statement, and reports whether one was
// available.
func (l *limiter) stores(reg record.ContentID) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return p2p.TokenBucket(l.registrations, limitedNames, reg, registrationRate, registrationBurst).AllowN(time.Now(), 1)
}

// enter reserves a slot in c for a stream from a. Calling leave releases it.
func (l *limiter) enter(c *counter, a p2p.AddressGroup) (leave func(), ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	crowd := l.crowd()
	if more := crowd.Present + min(crowd.Absent, maxAbsent); c.all >= c.most+more || c.of[a] >= c.mostOf+more {
		return nil, false
	}
	c.all++
	c.of[a]++
	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		c.all--
		if c.of[a]--; c.of[a] == 0 {
			delete(c.of, a)
		}
	}, true
}

// counter counts streams, in total and per address.
type counter struct {
	all, most, mostOf int
	of                map[p2p.AddressGroup]int
}

func newCounter(most, mostOf int) counter {
	return counter{most: most, mostOf: mostOf, of: map[p2p.AddressGroup]int{}}
}
