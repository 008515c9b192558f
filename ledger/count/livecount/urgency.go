package livecount

import (
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/document"
)

// paces holds a cosigner's paces. [runLoop.paceOf] chooses one for each log.
type paces struct {
	// The logs of members and cosigners, from the most urgent to the least.
	hurried credit // a client waits
	prompt  budget // a built-in kind, or a client may wait without this node being told
	shared  budget // nobody waits

	delayed   window // replaces hurried, prompt and shared if WitnessAfter is set
	strangers window // for all other logs, so that they cannot delay the members' logs

	credited map[ledger.Origin]uint64 // how many records of each log have earned credit
}

func newPaces() paces {
	return paces{
		shared:    budget{refill: sharedRefill},
		delayed:   window{limit: namedWitnesses},
		strangers: window{limit: strangerWitnesses},
		credited:  map[ledger.Origin]uint64{},
	}
}

// update applies the current witness interval, and the tokens that new records have earned.
func (p *paces) update(interval time.Duration, earned float64) {
	p.delayed.interval = interval
	p.strangers.interval = interval

	p.prompt.refill = min(promptRefill, max(countInterval, interval/namedWitnesses))
	p.prompt.earn(earned)
	p.shared.earn(earned)
}

// pacedDuties are the duties that share a pace, with the times at which they arose.
type pacedDuties struct {
	pace pace
	logs map[ledger.Origin]time.Time
}

// dutiesByPace groups the outstanding duties, the most urgent first. The caller holds mu.
func (r *runLoop) dutiesByPace() []pacedDuties {
	named := map[pace]map[ledger.Origin]time.Time{}
	for o, since := range r.duties.named {
		p := r.paceOf(o)
		if named[p] == nil {
			named[p] = map[ledger.Origin]time.Time{}
		}
		named[p][o] = since
	}

	var groups []pacedDuties
	for _, p := range []pace{&r.paces.hurried, &r.paces.prompt, &r.paces.shared, &r.paces.delayed} {
		groups = append(groups, pacedDuties{p, named[p]})
	}
	return append(groups, pacedDuties{&r.paces.strangers, r.duties.strangers})
}

// paceOf returns the pace for the log of a member or cosigner. The caller holds mu.
func (r *runLoop) paceOf(o ledger.Origin) pace {
	switch {
	case r.WitnessAfter > 0:
		return &r.paces.delayed
	case r.Awaited == nil:
		return &r.paces.prompt
	}

	awaited, known := r.Awaited(o)
	if r.unfinished(o, awaited) {
		r.earnCredit(o, awaited)
		if r.paces.hurried.left > 0 {
			return &r.paces.hurried
		}
		return &r.paces.prompt
	}

	if !known || r.unfinished(o, r.builtIn[o]) {
		return &r.paces.prompt
	}
	return &r.paces.shared
}

// unfinished reports whether this node has yet to attest that the first entries of a log are backed.
// The caller holds mu.
func (l *Ledger) unfinished(o ledger.Origin, entries uint64) bool {
	entries = min(entries, l.held.Undisputed(o))
	return l.counter.SeenBacked(o, entries) < entries
}

// earnCredit credits the awaited records of a log that have arrived, each only once. The caller holds mu.
func (r *runLoop) earnCredit(o ledger.Origin, awaited uint64) {
	arrived := count.Reach{Entries: min(awaited, r.held.Undisputed(o))}
	records := r.counter.Events(o, arrived).Entries
	if credited := r.paces.credited[o]; records > credited {
		r.paces.hurried.earn(records - credited)
		r.paces.credited[o] = records
	}
}

// activity counts the records that have arrived, which excludes witness entries.
type activity struct {
	named int // in the logs of members and cosigners
	own   int // in this node's log
}

// originalGift is the kind of the original programs' gifts. Books read it like a built-in kind.
const originalGift = "charity"

// noteActivity counts a new entry. The caller holds mu.
func (l *Ledger) noteActivity(h *ledger.Header) {
	if h.Kind == ledger.KindWitness || !l.rules.Names(h.Origin) {
		return
	}

	l.activity.named++
	if h.Origin == l.own {
		l.activity.own++
	}
	if document.IsBuiltIn(h.Kind) || h.Kind == originalGift {
		l.builtIn[h.Origin] = max(l.builtIn[h.Origin], h.Seq+1)
	}
}

// takeActivity returns the activity since the last call.
func (l *Ledger) takeActivity() activity {
	l.mu.Lock()
	defer l.mu.Unlock()

	recent := l.activity
	l.activity = activity{}
	return recent
}
