package election

import (
	"maps"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/record"
)

// Events stores the decoded events of a graph's entries compactly. It is shared by all domains and
// ballots. Neither it nor the counts that use it are safe for concurrent use; give other goroutines
// an [Events.Snapshot].
//
// Stored events are immutable, which makes snapshots cheap.
type Events struct {
	g       *count.Graph
	network ledger.Hash

	list []event
	// at maps a count.ID to its index in list plus one, or to 0 if the entry is not an event.
	at []uint32

	ballotNumbers map[record.ContentID]uint32 // numbers of defined or referenced ballots
	ballots       []*ballotIndex              // by number; 0 means none
	regNumbers    numbers                     // numbers of existing or referenced registrations
	regs          []regIndex                  // by number; 0 means none

	choices map[string]uint32 // numbers of distinct choices, by Choices.appendKey
	chosen  []Choices         // by number; 0 means no choices

	signed count.Set // list indexes of carriers with a valid card signature
	// early holds the votes that arrived before their registration, by registration number. Once
	// the registration is known, only its authorized votes remain.
	early map[uint32][]uint32
	// unsure holds the early statements whose card is not known yet, by list index.
	unsure map[uint32]*Statement

	byUUID   map[string][]uint32 // votes without a ballot ID, by buuid
	closings map[ledger.Hash]*closingIndex
	serves   map[uint32][]uint32 // serve events, by log

	remarked count.Set // entries with a remark

	curve *cryptoCache
}

// ballotIndex indexes the events that refer to one ballot ID.
type ballotIndex struct {
	definition *Definition // nil if unknown
	events     []uint32    // events that refer to it or define it
	closes     []uint32    // the closes among events
	said       []uint32    // the results and challenges among events
	trustees   []uint32    // the trustees' statements among events
	official   []count.ID  // entries that define it in its registrar's log
	// items holds, for a meeting, the numbers of the official ballots that are its items.
	items   []uint32
	remarks []remark // set only for a meeting
}

// regIndex indexes the votes that refer to one registration ID.
type regIndex struct {
	id           record.ContentID
	registration *Registration // nil if unknown
	// last is the index plus one of the newest authorized vote. event.before links to the older
	// ones.
	last uint32
}

// closingIndex indexes the shuts and views that refer to one closing hash.
type closingIndex struct {
	is    uint32   // index plus one of the closing; 0 if the entry is unknown or not a closing
	named []uint32 // shuts and views that refer to it
}

// NewEvents returns an empty Events for a graph, which may already have entries.
func NewEvents(g *count.Graph, network ledger.Hash) *Events {
	return &Events{g: g, network: network, ballotNumbers: map[record.ContentID]uint32{}, ballots: make([]*ballotIndex, 1),
		regNumbers: newNumbers(), regs: make([]regIndex, 1), choices: map[string]uint32{}, chosen: make([]Choices, 1),
		early: map[uint32][]uint32{}, unsure: map[uint32]*Statement{}, byUUID: map[string][]uint32{},
		closings: map[ledger.Hash]*closingIndex{}, serves: map[uint32][]uint32{}, curve: newCryptoCache()}
}

// Snapshot returns a copy for counting one ballot in another goroutine while ev keeps growing. g
// must be a snapshot of the graph taken just before. It takes a few tens of milliseconds per
// million events.
func (ev *Events) Snapshot(g *count.Graph, ballot record.ContentID) *Events {
	s := &Events{g: g, network: ev.network, list: ev.list, at: ev.at, ballotNumbers: map[record.ContentID]uint32{}, ballots: slices.Clone(ev.ballots),
		regs: slices.Clone(ev.regs), chosen: ev.chosen, signed: ev.signed.Clone(), early: maps.Clone(ev.early), byUUID: map[string][]uint32{},
		closings: map[ledger.Hash]*closingIndex{}, serves: maps.Clone(ev.serves), curve: ev.curve}
	for i, b := range s.ballots {
		if b != nil {
			now := *b
			s.ballots[i] = &now
		}
	}
	s.include(ev, ballot)
	return s
}

// SnapshotMeeting is like [Events.Snapshot], for counting a meeting and all its items.
func (ev *Events) SnapshotMeeting(g *count.Graph, meeting record.ContentID) *Events {
	s := ev.Snapshot(g, meeting)
	if number := ev.ballotNumbers[meeting]; number != 0 {
		for _, item := range ev.ballots[number].items {
			s.include(ev, ev.ballots[item].definition.ID)
		}
	}
	return s
}

// include copies the indexes that counting a ballot needs from the events of which ev is a snapshot.
func (ev *Events) include(from *Events, ballot record.ContentID) {
	number, known := from.ballotNumbers[ballot]
	if !known {
		return
	}
	ev.ballotNumbers[ballot] = number
	b := ev.ballots[number]
	if b.definition != nil {
		ev.byUUID[b.definition.UUID] = from.byUUID[b.definition.UUID]
	}
	copied := func(h ledger.Hash) *closingIndex {
		if ev.closings[h] == nil {
			now := *from.closings[h]
			ev.closings[h] = &now
		}
		return ev.closings[h]
	}
	for _, i := range b.events {
		if e := &ev.list[i]; e.action == doesClosing {
			for _, named := range copied(e.hash).named {
				for _, h := range ev.list[named].more.closings {
					copied(h)
				}
			}
		}
	}
}

// Grow preallocates space for the given number of events.
func (ev *Events) Grow(events int) { ev.list = count.GrowTo(ev.list, events) }

// Len returns the number of events.
func (ev *Events) Len() int { return len(ev.list) }

// Prepare computes a statement's ID, which is much of the cost of [Events.Add]. It is safe for
// concurrent use. Calling it before Add is optional.
func (ev *Events) Prepare(e *Event) {
	if e.Statement == nil || !e.statementID.IsZero() {
		return
	}
	if e.Statement.Network != ev.network {
		e.Statement = e.Statement.In(ev.network) // copy, because the event may be shared
	}
	e.statementID = e.Statement.ID()
}

// Add adds the event of a graph entry. The events of the entry's dependencies must be added first.
// Only ballot and vote entries have events.
func (ev *Events) Add(id count.ID, hash ledger.Hash, e *Event) {
	ev.addRemark(id, hash, e)

	// A free vote names no ballot, but may belong to one that its desk serves.
	free := e.Kind == KindVote && !e.NamesBallot && e.BUUID != ""
	concernsBallot := e.NamesBallot || e.Definition != nil || len(e.Closings) > 0 || free
	if ev.known(id) || !concernsBallot {
		return
	}

	ev.Prepare(e)
	i := uint32(len(ev.list))
	if missing := int(id) + 1 - len(ev.at); missing > 0 {
		ev.at = append(ev.at, make([]uint32, missing)...)
	}
	ev.at[id] = i + 1
	p := event{id: id, action: actionNumbers[e.Action], hash: hash, content: e.Content, choices: ev.choicesOf(e)}
	if e.Malformed != "" {
		p.flags |= malformed
	}
	if e.Kind == KindVote {
		p.flags |= vote
	}
	if e.Stop {
		p.flags |= stops
	}
	if e.NamesBallot {
		p.ballot = ev.ballotNumber(e.Ballot)
	}
	ev.pack(&p, e)
	if p.reg != 0 && p.action != doesRegister {
		ev.act(i, &p, e)
	}
	ev.list = append(ev.list, p)
	ev.index(i, e, free)
}

func (ev *Events) known(id count.ID) bool { return int(id) < len(ev.at) && ev.at[id] != 0 }

// ballotNumber returns a ballot's number, assigning one if necessary.
func (ev *Events) ballotNumber(id record.ContentID) uint32 {
	n, ok := ev.ballotNumbers[id]
	if !ok {
		n = uint32(len(ev.ballots))
		ev.ballots, ev.ballotNumbers[id] = append(ev.ballots, new(ballotIndex)), n
	}
	return n
}

// regNumber returns a registration's number, assigning one if necessary.
func (ev *Events) regNumber(id record.ContentID) uint32 {
	n, ok := ev.regNumbers.find(id, ev.regs)
	if !ok {
		n = uint32(len(ev.regs))
		ev.regs = append(ev.regs, regIndex{id: id})
		ev.regNumbers.add(id, n)
	}
	return n
}

// pack fills in the optional fields of p.
func (ev *Events) pack(p *event, e *Event) {
	var m eventExtras
	switch {
	case e.Statement != nil:
		s := e.Statement
		p.flags |= carrier
		p.reg, p.n, p.statementID, m.text, m.sealed = ev.regNumber(s.Reg), s.N, e.statementID, s.Text, s.Sealed
	case e.Vote != nil:
		v := e.Vote
		if v.HasReg {
			p.reg = ev.regNumber(v.Reg)
		} else {
			p.flags |= original
		}
		p.statementID, m.code, m.text = v.Slip, v.Code, v.Text
	case e.Registration != nil:
		p.reg = ev.regNumber(e.Content)
		if r := e.Registration; r.Replaces != nil {
			m.replaces = ev.regNumber(*r.Replaces)
		}
	}
	m.open, m.key, m.result, m.closings, m.trustee = e.Open, e.OpenKey, e.Result, e.Closings, e.Trustee
	if p.is(original) || e.BUUID != "" || e.Labels != (Labels{}) { // an original client may not identify any voter
		m.buuid, m.labels = e.BUUID, e.Labels
		if p.is(original) || !ev.fits(p, &m) {
			p.flags |= uncertain
		} else {
			m.buuid, m.labels = "", Labels{}
		}
	}
	if m.open != nil || m.result != nil || m.closings != nil || !m.code.IsZero() || m.text != "" || m.replaces != 0 || m.trustee != nil || m.sealed != nil || p.is(uncertain) {
		p.more = &m
	}
}

// act links a vote to its registration if it is authorized, either by the card's signature or by
// being in the desk's log (rule V15). Unauthorized votes cannot affect the registration and are not
// revisited when it is counted.
func (ev *Events) act(i uint32, p *event, e *Event) {
	r := &ev.regs[p.reg]
	if r.registration == nil {
		ev.early[p.reg] = append(ev.early[p.reg], i)
		if e.Statement != nil {
			ev.unsure[i] = e.Statement
		}
		return
	}
	if e.Statement != nil && e.signature == signatureUnchecked {
		e.signature = signatureOf(e.Statement.Check(r.registration.Card))
	}
	if ev.acts(i, p, r.registration, e.signature == signatureValid) {
		p.before, r.last = r.last, i+1
	}
}

// acts reports whether a vote is authorized to act for a registration.
func (ev *Events) acts(i uint32, p *event, r *Registration, valid bool) bool {
	if p.is(carrier) {
		if valid {
			ev.signed.Add(count.ID(i))
		}
		return valid
	}
	return p.action != doesChallenge && r.Desk == ev.g.Origin(p.id)
}

// register records a registration, and determines which of its early votes are authorized.
func (ev *Events) register(number uint32, r *Registration) {
	name := &ev.regs[number]
	if name.registration != nil {
		return // This is a copy of the registration in another log.
	}
	name.registration = r
	early := ev.early[number]
	if early == nil {
		return
	}
	delete(ev.early, number)
	var acting []uint32
	for _, i := range early {
		s := ev.unsure[i]
		delete(ev.unsure, i)
		if ev.acts(i, &ev.list[i], r, s != nil && s.Check(r.Card)) {
			acting = append(acting, i)
		}
	}
	if acting != nil {
		ev.early[number] = acting
	}
}

// index adds an event to the lookup indexes.
func (ev *Events) index(i uint32, e *Event, free bool) {
	p := &ev.list[i]
	if p.ballot != 0 {
		b := ev.ballots[p.ballot]
		b.events = append(b.events, i)
		switch e.Action {
		case ActionClose:
			b.closes = append(b.closes, i)
		case ActionResult, ActionChallenge:
			b.said = append(b.said, i)
		}
		if e.Trustee != nil {
			b.trustees = append(b.trustees, i)
		}
	}
	if e.Registration != nil {
		ev.register(p.reg, e.Registration)
	}
	for _, h := range e.Closings {
		c := ev.closing(h)
		c.named = append(c.named, i)
	}
	switch {
	case e.Definition != nil:
		ev.define(i, e.Definition)
	case e.Action == ActionClosing:
		ev.closing(p.hash).is = i + 1
	case e.Action == ActionServe && e.Malformed == "":
		log := ev.g.Log(p.id)
		ev.serves[log] = append(ev.serves[log], i)
	case free:
		ev.byUUID[e.BUUID] = append(ev.byUUID[e.BUUID], i)
	}
}

// define records a ballot's definition, and whether this entry is an official one.
func (ev *Events) define(i uint32, d *Definition) {
	p := &ev.list[i]
	p.ballot = ev.ballotNumber(p.content)
	b := ev.ballots[p.ballot]
	b.definition, b.events = d, append(b.events, i)
	if ev.g.Origin(p.id) == d.Registrar && ev.g.Sound(p.id) {
		if b.official = append(b.official, p.id); d.Item != nil && len(b.official) == 1 {
			meeting := ev.ballotNumber(*d.Item)
			ev.ballots[meeting].items = append(ev.ballots[meeting].items, p.ballot)
		}
	}
}

// choicesOf interns an event's choices and returns their number, or 0 if there are none.
func (ev *Events) choicesOf(e *Event) uint32 {
	var c Choices
	switch {
	case e.Statement != nil:
		c = e.Statement.Choices
	case e.Vote != nil:
		c = e.Vote.Choices
	}
	if len(c) == 0 {
		return 0
	}
	var room [128]byte
	key := c.appendKey(room[:0])
	n, ok := ev.choices[string(key)]
	if !ok {
		n = uint32(len(ev.chosen))
		ev.chosen, ev.choices[string(key)] = append(ev.chosen, c), n
	}
	return n
}

func (ev *Events) closing(h ledger.Hash) *closingIndex {
	c := ev.closings[h]
	if c == nil {
		c = new(closingIndex)
		ev.closings[h] = c
	}
	return c
}

// event returns an entry's event, which must exist.
func (ev *Events) event(id count.ID) *event { return &ev.list[ev.at[id]-1] }

// acting iterates over a registration's authorized votes, newest first.
func (ev *Events) acting(reg uint32, yield func(uint32, *event) bool) {
	for next := ev.regs[reg].last; next != 0; {
		e := &ev.list[next-1]
		if !yield(next-1, e) {
			return
		}
		next = e.before
	}
	if ev.regs[reg].registration == nil {
		return
	}
	for _, i := range slices.Backward(ev.early[reg]) {
		if !yield(i, &ev.list[i]) {
			return
		}
	}
}
