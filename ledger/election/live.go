package election

import (
	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed/ceremony"
)

// Live counts a ballot in a domain that grows entry by entry, such as what a node holds. It answers
// what takes no look at all events; [Count] gives the whole result. It belongs to one goroutine.
//
// What an entry changes is counted by itself: the registrations whose events it makes known or
// backed. Only what changes the frame of all (the opening, the closing, a fork of the registrar's
// log) makes the ballot be counted anew, when something is asked next.
type Live struct {
	g      *count.Graph
	rules  *ledger.Rules
	ev     *Events
	ballot record.ContentID

	domain *count.Backing
	tally  *tally // nil if the domain does not hold the ballot's definition, or all has to be counted anew
	grown  []uint32

	key   *ceremony.KeyState // of a sealed ballot before its opening, as of what trustees had said
	keyOf *ceremony.Held
}

// NewLive returns a count of an empty domain.
func NewLive(g *count.Graph, rules *ledger.Rules, ev *Events, ballot record.ContentID) *Live {
	l := &Live{g: g, rules: rules, ev: ev, ballot: ballot}
	l.domain = count.NewBacking(g, rules, nil, l.grew)
	return l
}

// grew notes a chain of which more is backed, by all citations or by those in time.
func (l *Live) grew(chain uint32) { l.grown = append(l.grown, chain) }

// Add adds an entry to the domain, after all that it names and after its event was given to Events.
func (l *Live) Add(id count.ID) {
	l.grown = l.grown[:0]
	l.domain.Add(id)
	if l.tally != nil && !l.tally.add(id, &l.grown) {
		l.tally = nil
	}
}

// Anew reports whether everything is counted anew when something is asked next.
func (l *Live) Anew() bool { return l.tally == nil }

// Move makes the count go on with other events and their graph, of which those that it has used up to
// now are a snapshot: so a long count can be made beside everything else.
func (l *Live) Move(g *count.Graph, ev *Events) {
	l.g, l.ev = g, ev
	l.domain.Move(g)
	if t := l.tally; t != nil {
		t.g, t.ev, t.ballot = g, ev, ev.ballots[t.number]
		t.timed.Move(g)
	}
}

// Brief returns how the ballot stands in the whole domain, closed or not, without what takes a look at
// all events: verdicts, registrations and what is beside. The error is an [*UnknownBallotError] as
// long as the ballot is not defined.
func (l *Live) Brief() (*Result, error) {
	t, err := l.settled()
	if err != nil {
		return nil, err
	}
	return t.begin().result, nil
}

// Overview is [Live.Brief] with the flags, and with what people say.
func (l *Live) Overview() (*Result, error) {
	r, err := l.Brief()
	if err != nil {
		return nil, err
	}
	r.Flags, r.Beside = l.tally.flags(), l.tally.beside()
	return r, nil
}

// Find returns the accepted registrations that a name means: the active one with that voter ID; else
// all with it, or whose content ID begins so, in at least so many hex digits.
func (l *Live) Find(name string, digits int) ([]RegState, error) {
	t, err := l.settled()
	if err != nil {
		return nil, err
	}
	if n := t.active(name); n >= 0 {
		return []RegState{t.state(n)}, nil
	}
	begins := newBeginning(name, digits)
	var found []RegState
	for n := range t.regs {
		if begins.is((*[32]byte)(&t.ev.regs[t.regs[n].number].id)) || t.regs[n].VoterID == name {
			found = append(found, t.state(int32(n)))
		}
	}
	return found, nil
}

// Registrations returns the accepted registrations of a voter ID, in the order of the registrar's log; all
// if it is empty.
func (l *Live) Registrations(voter string) (some []RegState, err error) {
	t, err := l.settled()
	if err != nil {
		return nil, err
	}
	if voter == "" {
		return t.states(), nil
	}
	for n := range t.regs {
		if t.regs[n].VoterID == voter {
			some = append(some, t.state(int32(n)))
		}
	}
	return some, nil
}

// BySlip returns the registration for which its desk wrote a vote with a slip; nil if there is none.
func (l *Live) BySlip(slip ledger.Hash) (*RegState, error) {
	t, err := l.settled()
	if err != nil {
		return nil, err
	}
	for _, i := range t.ballot.events {
		e := &t.ev.list[i]
		if e.action != doesCast || e.is(carrier) || e.statementID != slip || !t.plain.Has(e.id) {
			continue
		}
		if n := t.registrationOf(e); n >= 0 && t.mayVote(n, e) {
			s := t.state(n)
			return &s, nil
		}
	}
	return nil, nil
}

// settled returns the count of the domain, with all that changed.
func (l *Live) settled() (*tally, error) {
	t, err := l.current()
	if err != nil {
		return nil, err
	}
	t.recountChanged()
	return t, nil
}

// current returns the count of the domain.
func (l *Live) current() (*tally, error) {
	if l.tally != nil {
		return l.tally, nil
	}
	t, err := newTally(l.g, l.rules, l.ev, l.ballot)
	if err != nil {
		return nil, err
	}
	if !t.defined(l.domain) {
		return nil, &UnknownBallotError{Ballot: l.ballot}
	}
	t.plain, t.grown = l.domain, l.grew
	t.recount()
	t.followChains()
	l.tally = t
	return t, nil
}
