package livecount

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"pyvnode/ledger"
)

// duties are the logs about which this node owes something, since when.
type duties struct {
	named, strangers map[ledger.Origin]time.Time
	before           map[ledger.Origin]time.Time // as they were when counting began anew
}

func newDuties() duties {
	return duties{named: map[ledger.Origin]time.Time{}, strangers: map[ledger.Origin]time.Time{}}
}

// anew returns duties of which none is known yet. What is owed again is owed since the same time.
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

// owes reports whether this node owes something about a log. The caller holds mu.
func (l *Ledger) owes(o ledger.Origin) bool {
	d := l.counter.Duty(o, l.held.Undisputed(o))
	return d.Uncited || d.Unbacked
}

// owed returns the logs of a group about which something is owed for a while, longest first, and
// when the next one will be.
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

// mustCite returns which logs a witness entry must cite, and from which sequence number on, to say
// what is owed about some logs: at most [ledger.MaxSeen], for the first of them. It is empty if
// nothing of them can be cited yet. The caller holds mu.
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
		// Those that vouch for it are frozen or have nothing new: it is in the past of some other
		// log.
		for i := range l.held.Frontier {
			add(l.held.Frontier[i].Origin)
		}
	}
	return cite
}

// Limits of witness entries, each in the time after which one is due.
const (
	namedWitnesses    = 4 // about logs of named origins
	strangerWitnesses = 1 // about all other logs together
)

// pace says when witness entries may be written.
type pace struct{ named, strangers []time.Time }

// room returns when there is room for another one, which is not after now if that is so now.
func room(written []time.Time, most int, now time.Time, after time.Duration) time.Time {
	if len(written) < most {
		return now
	}
	return written[len(written)-most].Add(after)
}

func noted(written []time.Time, most int, now time.Time) []time.Time {
	written = append(written, now)
	return written[max(0, len(written)-most):]
}

// due is a witness entry to be written now.
type due struct {
	cite  map[ledger.Origin]uint64
	named bool
}

// due returns what is to be written now, nil if nothing is, and when to ask again, zero if only a
// change can make something due.
func (l *Ledger) due(p *pace, now time.Time, after time.Duration) (*due, time.Time) {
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
		if at := room(group.written, group.most, now, after); at.After(now) {
			soonest(at)
			continue
		}
		logs, next := l.owed(group.logs, now, after)
		soonest(next)
		if cite := l.mustCite(logs); len(cite) > 0 {
			return &due{cite, group.named}, now
		}
		if len(logs) > 0 {
			soonest(now.Add(after))
		}
	}
	return nil, again
}
