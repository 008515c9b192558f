package p2p

import (
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	"golang.org/x/time/rate"

	"pyvnode/ledger"
)

// limiter rate-limits entries from gossip and links: per peer and in total before validation, and
// per origin once the signature is verified. It also rate-limits evidence and sync requests.
type limiter struct {
	mu       sync.Mutex
	all      *rate.Limiter
	excess   *rate.Limiter
	peers    map[peer.ID]*rate.Limiter
	origins  map[ledger.Origin]*rate.Limiter
	evidence map[ledger.Origin]*rate.Limiter
	asking   map[peer.ID]*rate.Limiter
}

func newLimiter() *limiter {
	return &limiter{
		all:      rate.NewLimiter(allRate, allBurst),
		excess:   rate.NewLimiter(excessRate, excessBurst),
		peers:    map[peer.ID]*rate.Limiter{},
		origins:  map[ledger.Origin]*rate.Limiter{},
		evidence: map[ledger.Origin]*rate.Limiter{},
		asking:   map[peer.ID]*rate.Limiter{},
	}
}

// allowPeer reports whether the given number of entries from a peer may be validated now.
func (l *limiter) allowPeer(from peer.ID, entries int) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	return TokenBucket(l.peers, limitedNames, from, peerRate, peerBurst).AllowN(now, entries) && l.all.AllowN(now, entries)
}

// allowExcess is like allowPeer, for the entries with which a party exceeds the per-peer rate limit.
func (l *limiter) allowExcess(entries int) bool { return l.excess.AllowN(time.Now(), entries) }

// allowOrigin reports whether the given number of entries signed by an origin may be stored now.
// Because the signature is verified first, others cannot use up the origin's quota.
func (l *limiter) allowOrigin(o ledger.Origin, entries int) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return TokenBucket(l.origins, limitedNames, o, originRate, originBurst).AllowN(time.Now(), entries)
}

// allowEvidence reports whether evidence against an origin may be stored now. Each new piece can
// force the disputed set to be recomputed, and a Byzantine origin can produce one for each of its
// entries. If verified is false, it checks for a token without consuming it, so that the caller can
// skip verification.
func (l *limiter) allowEvidence(o ledger.Origin, verified bool) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	of, now := TokenBucket(l.evidence, limitedNames, o, evidenceRate, evidenceBurst), time.Now()
	if !verified {
		return of.TokensAt(now) >= 1
	}
	return of.AllowN(now, 1)
}

// requests returns the token bucket for a peer's requests, shared by all its streams. Requests over
// the limit are delayed.
func (l *limiter) requests(from peer.ID) *rate.Limiter {
	l.mu.Lock()
	defer l.mu.Unlock()
	return TokenBucket(l.asking, limitedNames, from, requestRate, requestBurst)
}

// TokenBucket returns the token bucket for name, creating it if needed. When the map holds most buckets
// it is cleared, as if every client had been idle. A limit that must hold under attack therefore
// needs an additional global bucket.
func TokenBucket[K comparable](all map[K]*rate.Limiter, most int, name K, r rate.Limit, burst int) *rate.Limiter {
	b := all[name]
	if b == nil {
		if len(all) >= most {
			clear(all)
		}
		b = rate.NewLimiter(r, burst)
		all[name] = b
	}
	return b
}

// weigh returns the token cost of a run: one per entry, plus more for large entries.
func weigh(run []*ledger.Entry) (entries int) {
	for _, e := range run {
		entries += 1 + e.Len()/entryBytes
	}
	return entries
}

// logThrottle limits the log lines that untrusted peers can trigger to an initial burst and then
// one per minute. Each line reports how many were suppressed before it.
type logThrottle struct {
	mu   sync.Mutex
	left int // remaining burst
	more int // suppressed lines
	last time.Time
}

// mayLog reports whether a line may be logged, and how many were suppressed since the last one.
func (q *logThrottle) mayLog() (more int, ok bool) {
	q.mu.Lock()
	defer q.mu.Unlock()
	now := time.Now()
	if q.last.IsZero() {
		q.left, q.last = logBurst, now
	}
	if minutes := int(now.Sub(q.last) / logInterval); minutes > 0 {
		q.left = min(logBurst, q.left+minutes)
		q.last = q.last.Add(time.Duration(minutes) * logInterval)
	}
	if q.left == 0 {
		q.more++
		return 0, false
	}
	more = q.more
	q.left, q.more = q.left-1, 0
	return more, true
}
