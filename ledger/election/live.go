package election

import (
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed/ceremony"
)

// Live counts a ballot incrementally over a growing domain, such as a node's ledger. It answers
// queries that do not need a scan of all events; use [Count] for the full result. It is not safe
// for concurrent use.
//
// A new entry recounts only the registrations whose events it adds or backs. Structural changes
// (the opening, the closing, a fork of the registrar's log) cause a full recount at the next query.
type Live struct {
	g      *count.Graph
	rules  *ledger.Rules
	ev     *Events
	ballot record.ContentID

	domain *count.Backing
	tally  *tally // nil if the domain lacks the definition or a full recount is needed
	grown  []uint32

	key   *ceremony.KeyState // cached DKG state of an unopened sealed ballot, computed from keyOf
	keyOf *ceremony.Held
}

// NewLive returns a count over an empty domain.
func NewLive(g *count.Graph, rules *ledger.Rules, ev *Events, ballot record.ContentID) *Live {
	l := &Live{g: g, rules: rules, ev: ev, ballot: ballot}
	l.domain = count.NewBacking(g, rules, nil, l.grew)
	return l
}

// grew records a chain whose backed prefix grew, by all citations or by those in time.
func (l *Live) grew(chain uint32) { l.grown = append(l.grown, chain) }

// Add adds an entry to the domain. Its dependencies must already be in the domain, and its event in
// Events.
func (l *Live) Add(id count.ID) {
	l.grown = l.grown[:0]
	l.domain.Add(id)
	if l.tally != nil && !l.tally.add(id, &l.grown) {
		l.tally = nil
	}
}

// Anew reports whether the next query needs a full recount.
func (l *Live) Anew() bool { return l.tally == nil }

// Move switches the count from a snapshot to the graph and events that the snapshot was taken from.
// This lets a long count run in the background.
func (l *Live) Move(g *count.Graph, ev *Events) {
	l.g, l.ev = g, ev
	l.domain.Move(g)
	if t := l.tally; t != nil {
		t.g, t.ev, t.ballot = g, ev, ev.ballots[t.number]
		t.timed.Move(g)
	}
}

// Brief returns the ballot's state over the whole domain, even if it is closed. It omits the parts
// that need a full scan: verdicts, registrations and Beside. It returns an [*UnknownBallotError]
// until the ballot is defined.
func (l *Live) Brief() (*Result, error) {
	t, err := l.settled()
	if err != nil {
		return nil, err
	}
	return t.begin().result, nil
}

// RegistrarIsDesk reports whether the registrar has validly opened the ballot and serves it. From then
// on, it withdraws the voters of its own desk as their desk, and no longer as the registrar.
func (l *Live) RegistrarIsDesk() (bool, error) {
	t, err := l.settled()
	if err != nil || t.opened == nil {
		return false, err
	}
	return t.registrarServes(), nil
}

func (t *tally) registrarServes() bool {
	return slices.ContainsFunc(t.servedIn(t.log), func(s serveRecord) bool { return s.ballot == t.number })
}

// UnsafeWithdrawal reports whether the ballot could become impossible to count if the registrar withdrew
// a registration now. The count would refuse such a withdrawal as the registrar's, but could later accept
// it as a desk's too (rule V10). The result is the reason for the refusal, or "" if there is no danger.
func (l *Live) UnsafeWithdrawal(reg record.ContentID) (count.Reason, error) {
	t, err := l.settled()
	if err != nil || !t.registrarServes() {
		return "", err
	}

	at := slices.IndexFunc(t.ballot.events, func(i uint32) bool {
		e := &t.ev.list[i]
		return e.action == doesRegister && t.g.Log(e.id) == t.log && t.ev.regs[e.reg].id == reg
	})
	if at < 0 { // the registration could still be written
		return ReasonNotRegistered, nil
	}

	n := t.registration(t.ev.list[t.ballot.events[at]].reg)
	if n < 0 { // the registration was refused for good
		return "", nil
	}
	if r := &t.regs[n]; t.opened == nil && r.voter >= 0 && r.Desk == t.def.Registrar && t.holds[r.VoterID] > 0 {
		return ReasonProxyHolder, nil
	}
	return "", nil
}

// Overview is like [Live.Brief], but also fills in Flags and Beside.
func (l *Live) Overview() (*Result, error) {
	r, err := l.Brief()
	if err != nil {
		return nil, err
	}
	r.Flags, r.Beside = l.tally.flags(), l.tally.beside()
	return r, nil
}

// Find looks up accepted registrations by name. It returns the active registration with that voter
// ID if there is one. Otherwise it returns all with that voter ID, or whose content ID starts with
// name, which must then have at least the given number of hex digits.
func (l *Live) Find(name string, digits int) ([]RegState, error) {
	t, err := l.settled()
	if err != nil {
		return nil, err
	}
	if n := t.active(name); n >= 0 {
		return []RegState{t.state(n)}, nil
	}
	begins := newIDPrefix(name, digits)
	var found []RegState
	for n := range t.regs {
		if begins.is((*[32]byte)(&t.ev.regs[t.regs[n].number].id)) || t.regs[n].VoterID == name {
			found = append(found, t.state(int32(n)))
		}
	}
	return found, nil
}

// Registrations returns a voter ID's accepted registrations in the order of the registrar's log. An
// empty ID selects all voters.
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

// BySlip returns the registration whose desk recorded a vote with the given slip hash, or nil.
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

// settled returns the tally with all pending changes applied.
func (l *Live) settled() (*tally, error) {
	t, err := l.current()
	if err != nil {
		return nil, err
	}
	t.recountChanged()
	return t, nil
}

// current returns the tally, recounting from scratch if necessary.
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
