package election

import (
	"bytes"
	"encoding/hex"
	"iter"
	"maps"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/record"
)

// Subject is a handle for one event of a ballot. It gives access to the event's verdict and entry
// without a full scan.
type Subject struct {
	Event ledger.Hash // a card statement's ID, or an entry's hash
	At    Place       // the entry; for a statement, the first carrier to arrive
	Voter string      // voter ID; "" if the event concerns no known voter
	Card  CardKey     // card in that voter's registration; zero if none

	of uint32 // index of the entry's event
}

// Story returns a ballot's events that match a name, and all other events of the same voters. The
// name is a voter ID, or a prefix of a registration or event ID with at least the given number of
// hex digits. Some of the events may be outside the counted domain and have no verdict.
func (ev *Events) Story(ballot record.ContentID, name string, digits int) []Subject {
	begins, voters := newIDPrefix(name, digits), map[string]bool{name: true}
	for i := range ev.regs {
		if r := &ev.regs[i]; begins.is((*[32]byte)(&r.id)) && r.registration != nil && r.registration.Ballot == ballot {
			voters[r.registration.VoterID] = true
		}
	}
	for {
		known := len(voters)
		theirs := make([]bool, len(ev.regs)) // by registration number
		for i := range ev.regs {
			r := ev.regs[i].registration
			theirs[i] = r != nil && voters[r.VoterID] && r.Ballot == ballot
		}
		all := ev.subjects(ballot, func(e *event) bool {
			if begins.is((*[32]byte)(&e.hash)) || (e.is(carrier) && begins.is((*[32]byte)(&e.statementID))) {
				if voter := ev.voterOf(e, ballot); voter != "" {
					voters[voter] = true
				}
				return true
			}
			return theirs[e.reg] || (e.is(original) && voters[e.more.labels.VoterID])
		})
		if len(voters) == known {
			return all
		}
	}
}

// Locate returns a ballot's events with the given IDs, in no particular order.
func (ev *Events) Locate(ballot record.ContentID, ids map[ledger.Hash]bool) []Subject {
	all := ev.subjects(ballot, func(e *event) bool { return ids[e.hash] || (e.is(carrier) && ids[e.statementID]) })
	return slices.DeleteFunc(all, func(s Subject) bool { return !ids[s.Event] })
}

// subjects returns the distinct subjects of a ballot's entries that satisfy want.
func (ev *Events) subjects(ballot record.ContentID, want func(*event) bool) (all []Subject) {
	carried := map[ledger.Hash]bool{}
	for i, e := range ev.about(ev.ballotNumbers[ballot]) {
		if !want(e) {
			continue
		}
		all = append(all, ev.subject(i, e.hash, ballot))
		if e.is(carrier) && !carried[e.statementID] {
			carried[e.statementID] = true
			all = append(all, ev.subject(i, e.statementID, ballot))
		}
	}
	return all
}

func (ev *Events) subject(i uint32, id ledger.Hash, ballot record.ContentID) Subject {
	e := &ev.list[i]
	s := Subject{Event: id, At: Place{ev.g.Origin(e.id), ev.g.Seq(e.id), e.hash}, Voter: ev.voterOf(e, ballot), of: i}
	if r := ev.regs[e.reg].registration; r != nil {
		s.Card = r.Card
	}
	return s
}

// about iterates over the events that can have a verdict in a ballot: those that refer to it,
// original clients' votes with its buuid, and responses to its closings (rule V2).
func (ev *Events) about(number uint32) iter.Seq2[uint32, *event] {
	return func(yield func(uint32, *event) bool) {
		b := ev.ballots[number]
		if b == nil {
			return
		}
		naming := map[uint32]bool{}
		for _, i := range b.events {
			e := &ev.list[i]
			if !yield(i, e) {
				return
			}
			if e.action == doesClosing {
				for _, n := range ev.closing(e.hash).named {
					naming[n] = true
				}
			}
		}
		for i := range naming {
			if !yield(i, &ev.list[i]) {
				return
			}
		}
		if b.definition == nil || !b.definition.Original {
			return
		}
		for _, i := range ev.byUUID[b.definition.UUID] {
			if !yield(i, &ev.list[i]) {
				return
			}
		}
	}
}

// voterOf returns the ID of the voter that an event concerns, or "" if unknown. Original clients'
// votes state the voter ID, even for unregistered voters.
func (ev *Events) voterOf(e *event, ballot record.ContentID) string {
	if e.is(original) {
		return e.more.labels.VoterID
	}
	if r := ev.regs[e.reg].registration; r != nil && r.Ballot == ballot {
		return r.VoterID
	}
	return ""
}

// idPrefix is a hex prefix for matching IDs.
type idPrefix struct {
	digits string // lower-case hex digits; "" matches nothing
	whole  string // the complete bytes in digits
}

// newIDPrefix parses a name as a hex prefix of at least the given length. Any other name matches
// nothing.
func newIDPrefix(name string, digits int) idPrefix {
	lower := strings.ToLower(name)
	whole, err := hex.DecodeString(lower[:len(lower)/2*2])
	if err != nil || len(name) < max(digits, 2) || len(name) > 2*len(ledger.Hash{}) {
		return idPrefix{}
	}
	return idPrefix{lower, string(whole)}
}

func (b *idPrefix) is(id *[32]byte) bool {
	return b.digits != "" && id[0] == b.whole[0] && string(id[:len(b.whole)]) == b.whole && strings.HasPrefix(hex.EncodeToString(id[:]), b.digits)
}

// Part is like [Live.Brief], but adds the verdicts on the given events, where they have one, and
// the registrations among them. These match the full result.
func (l *Live) Part(of []Subject) (*Result, error) {
	t, err := l.settled()
	if err != nil {
		return nil, err
	}
	r := t.begin()
	r.some(of)
	return r.result, nil
}

// Page is like [Live.Part] for the next page of events that have a verdict, in ID order, starting
// after the given ID. It also returns those events.
func (l *Live) Page(after ledger.Hash, events int) (*Result, []Subject, error) {
	page, err := l.Brief()
	if err != nil {
		return nil, nil, err
	}
	var of []Subject
	for len(page.Verdicts) < events {
		next := l.tally.after(after, events-len(page.Verdicts))
		if len(next) == 0 {
			break
		}
		part, err := l.Part(next)
		if err != nil {
			return nil, nil, err
		}
		page.Verdicts, page.Registrations = append(page.Verdicts, part.Verdicts...), append(page.Registrations, part.Registrations...)
		of, after = append(of, next...), next[len(next)-1].Event
	}
	return page, of, nil
}

// after returns up to most events in the domain with the lowest IDs above id, in order. Each entry
// has at least one ID with a verdict.
func (t *tally) after(id ledger.Hash, most int) (least []Subject) {
	end := ledger.Hash(bytes.Repeat([]byte{0xff}, len(id)))
	cut := func() {
		slices.SortStableFunc(least, func(a, b Subject) int { return a.Event.Compare(b.Event) })
		least = slices.CompactFunc(least, func(a, b Subject) bool { return a.Event == b.Event })
		if len(least) > most {
			least = least[:most]
			end = least[most-1].Event
		}
	}
	look := func(i uint32, of *ledger.Hash) {
		if bytes.Compare(of[:], end[:]) <= 0 && bytes.Compare(of[:], id[:]) > 0 {
			least = append(least, t.ev.subject(i, *of, t.def.ID))
		}
	}
	for i, e := range t.ev.about(t.number) {
		if !t.plain.Has(e.id) {
			continue
		}
		if look(i, &e.hash); e.is(carrier) {
			look(i, &e.statementID)
		}
		if len(least) >= 2*most+64 {
			cut()
		}
	}
	cut()
	return least
}

// some fills in the report for the given events only.
func (r *report) some(of []Subject) {
	wanted, voters, regs := make(map[ledger.Hash]bool, len(of)), map[int32]bool{}, map[int32]bool{}
	challenged := false
	for _, s := range of {
		wanted[s.Event] = true
		e := &r.ev.list[s.of]
		switch {
		case s.Event != e.hash:
			challenged = challenged || e.action == doesChallenge
		case r.plain.Has(e.id):
			r.tellOrAsk(e, r.fateOf(s.of, e))
		}
		n := r.registrationOf(e)
		if n < 0 {
			continue
		}
		if r.regs[n].event == s.of {
			regs[n] = true
		}
		if v := r.regs[n].voter; v >= 0 {
			voters[v] = true
		}
	}
	r.copies()
	for v := range voters {
		r.tellVoter(v)
	}
	if challenged {
		r.signedChallenges()
	}
	r.result.Verdicts = slices.DeleteFunc(r.result.Verdicts, func(v count.Verdict) bool { return !wanted[v.Event] })
	r.result.Verdicts.Sort()
	for _, n := range slices.Sorted(maps.Keys(regs)) {
		r.result.Registrations = append(r.result.Registrations, r.state(n))
	}
}

// fateOf judges an event that may have a verdict in the ballot. It returns undecided if it has
// none, or if it is judged with the other votes of its registration.
func (r *report) fateOf(i uint32, e *event) fate {
	switch {
	case e.ballot == r.number:
		return r.entryFate(i, e)
	case e.action == doesShut || e.action == doesView:
		for _, h := range e.more.closings {
			if c := r.ev.closing(h); c.is > 0 && r.ev.list[c.is-1].ballot == r.number && r.isClosing(&r.ev.list[c.is-1]) {
				return r.namingFate(e)
			}
		}
	case r.serves(e.id):
		return r.voteFate(e)
	}
	return undecided
}
