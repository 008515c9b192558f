package livecount

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"pyvnode/ledger"
)

// duties maps the logs for which this node has outstanding duties to the time they arose.
type duties struct {
	named, strangers map[ledger.Origin]time.Time
	before           map[ledger.Origin]time.Time // the duties before the last recount
}

func newDuties() duties {
	return duties{named: map[ledger.Origin]time.Time{}, strangers: map[ledger.Origin]time.Time{}}
}

// anew returns an empty set for a recount. Duties that reappear keep their original time.
func (d *duties) anew() duties {
	next := newDuties()
	next.before = map[ledger.Origin]time.Time{}
	maps.Copy(next.before, d.named)
	maps.Copy(next.before, d.strangers)
	return next
}

func (d *duties) note(o ledger.Origin, owed, named bool, now time.Time) {
	group := d.strangers
	if named {
		group = d.named
	}
	if !owed {
		delete(group, o)
	} else if _, ok := group[o]; !ok {
		since, ok := d.before[o]
		if !ok {
			since = now
		}
		group[o] = since
	}
}

// owes reports whether this node has an outstanding duty for a log. The caller holds mu.
func (l *Ledger) owes(o ledger.Origin) bool {
	d := l.counter.Duty(o, l.held.Undisputed(o))
	return d.Uncited || d.Unbacked
}

// owed returns the logs in group whose duties are overdue, oldest first, and when the next one
// falls due.
func (l *Ledger) owed(group map[ledger.Origin]time.Time, now time.Time, after time.Duration) (logs []ledger.Origin, next time.Time) {
	for o, since := range group {
		if at := since.Add(after); !at.After(now) {
			logs = append(logs, o)
		} else if next.IsZero() || at.Before(next) {
			next = at
		}
	}
	slices.SortFunc(logs, func(a, b ledger.Origin) int { return cmp.Or(group[a].Compare(group[b]), a.Compare(b)) })
	return logs, next
}

// mustCite returns the citations that a witness entry needs to fulfill the duties for logs, as
// minimum sequence numbers. It has at most [ledger.MaxSeen], favoring earlier logs, and is empty if
// nothing can be cited yet. The caller holds mu.
func (l *Ledger) mustCite(logs []ledger.Origin) map[ledger.Origin]uint64 {
	cite := map[ledger.Origin]uint64{}
	add := func(o ledger.Origin) bool {
		cited := l.counter.Cited(o)
		if o == l.own || l.held.Verified(o) <= cited {
			return false
		}
		if len(cite) < ledger.MaxSeen {
			cite[o] = cited
		}
		return true
	}
	for _, o := range logs {
		if len(cite) == ledger.MaxSeen {
			break
		}
		d := l.counter.Duty(o, l.held.Undisputed(o))
		if d.Uncited {
			add(o)
		}
		if !d.Unbacked {
			continue
		}
		some := false
		for _, cosigner := range d.Lacking {
			some = add(cosigner) || some
		}
		if some {
			continue
		}
		// The vouching cosigners are frozen or have nothing new to cite, so their entries must be
		// in the past of some other log.
		for i := range l.held.Frontier {
			add(l.held.Frontier[i].Origin)
		}
	}
	return cite
}

// Rate limits for witness entries, per WitnessAfter interval.
const (
	namedWitnesses    = 4 // for the logs of members and cosigners
	strangerWitnesses = 1 // for all other logs together
)

// rateLimiter holds the times of recent witness entries, for rate limiting.
type rateLimiter struct{ named, strangers []time.Time }

// nextAllowed returns the earliest time at which the rate limit allows another witness entry.
func nextAllowed(written []time.Time, most int, now time.Time, after time.Duration) time.Time {
	if len(written) < most {
		return now
	}
	return written[len(written)-most].Add(after)
}

func recordWrite(written []time.Time, most int, now time.Time) []time.Time {
	written = append(written, now)
	return written[max(0, len(written)-most):]
}

// dueWitness is a witness entry to be written now.
type dueWitness struct {
	cite  map[ledger.Origin]uint64
	named bool
}

// due returns the witness entry to write now, or nil, and when to check again, or zero if that can
// wait for the next change.
func (l *Ledger) due(p *rateLimiter, now time.Time, after time.Duration) (*dueWitness, time.Time) {
	l.mu.RLock()
	defer l.mu.RUnlock()
	var again time.Time
	soonest := func(t time.Time) {
		if !t.IsZero() && (again.IsZero() || t.Before(again)) {
			again = t
		}
	}
	for _, group := range []struct {
		logs    map[ledger.Origin]time.Time
		named   bool
		written []time.Time
		most    int
	}{{l.duties.named, true, p.named, namedWitnesses}, {l.duties.strangers, false, p.strangers, strangerWitnesses}} {
		if len(group.logs) == 0 {
			continue
		}
		if at := nextAllowed(group.written, group.most, now, after); at.After(now) {
			soonest(at)
			continue
		}
		logs, next := l.owed(group.logs, now, after)
		soonest(next)
		if cite := l.mustCite(logs); len(cite) > 0 {
			return &dueWitness{cite, group.named}, now
		}
		if len(logs) > 0 {
			soonest(now.Add(after))
		}
	}
	return nil, again
}
