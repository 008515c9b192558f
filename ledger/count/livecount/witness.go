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
		} else {
			next = sooner(next, at)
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

// dueWitness is a witness entry to be written now.
type dueWitness struct {
	cite map[ledger.Origin]uint64
	pace pace // the one that allows it
}

// due returns the witness entry to write now, or nil. It also returns the time at which to check
// again, which is zero if no check is needed before the next change.
func (r *runLoop) due(now time.Time, retry time.Duration) (*dueWitness, time.Time) {
	r.mu.RLock()
	defer r.mu.RUnlock()

	var again time.Time
	for _, group := range r.dutiesByPace() {
		if len(group.logs) == 0 {
			continue
		}
		if at := group.pace.next(now); at.After(now) {
			again = sooner(again, at)
			continue
		}

		logs, next := r.owed(group.logs, now, group.pace.delay())
		again = sooner(again, next)
		if cite := r.mustCite(logs); len(cite) > 0 {
			return &dueWitness{cite, group.pace}, now
		}
		if len(logs) > 0 {
			again = sooner(again, now.Add(retry))
		}
	}
	return nil, again
}

// sooner returns the earlier of two times, where zero means never.
func sooner(a, b time.Time) time.Time {
	if a.IsZero() || (!b.IsZero() && b.Before(a)) {
		return b
	}
	return a
}
