package livetally

import (
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ballotindex"
	"pyvnode/ledger/record"
)

// board tracks the ballot state that a node needs to perform its own duties and to report whom a
// ballot is waiting for. It does not count votes. It tracks only official ballots, so a stranger's
// definition costs just one list element.
type board struct {
	rules *ledger.Rules
	own   ledger.Origin
	facts []fact // all relevant events, replayed when entries leave the domain

	defined []Ballot // all defined ballots, including strangers'

	index    *ballotindex.Index
	ballots  map[record.ContentID]*ballot
	parts    map[record.ContentID]bool // ballots in which this node is the registrar or a desk
	closings map[ledger.Hash]*closing  // closings that need a response
	unshut   map[*closing]bool         // closings that this node still owes a shut
	unviewed map[*closing]bool         // closings that this node still owes a view
	// carriers holds, for each ballot, the strangers' logs that carry card statements, with the
	// first such entry in each.
	carriers map[record.ContentID]map[ledger.Origin]count.ID
}

// fact is a ballot event and its position in the ledger.
type fact struct {
	id     count.ID
	at     election.Place
	event  *election.Event
	joined time.Time // when this node first saw it
}

// ballot is an official ballot.
type ballot struct {
	*ballotindex.Ballot
	serving  map[ledger.Origin]bool // desks that announced they serve it
	consents map[ledger.Origin]bool // for a meeting: trustees whose officers consented
	marks    []*mark
	moved    []fact // the registrar's reschedule events
	gaps     []fact // notices of restored nodes
}

// mark is an open, closing or close in the registrar's log.
type mark struct {
	fact
	looked, closes bool // for a close: whether it was checked, and whether it is valid
}

// closing is the announced end of a ballot, with the responses of desks and cosigners.
type closing struct {
	*mark
	ballot *ballot
	shuts  map[ledger.Origin]bool
	views  map[ledger.Origin][]count.ID // by cosigner; several if its log forked
}

func newBoard(rules *ledger.Rules, own ledger.Origin) *board {
	b := &board{rules: rules, own: own, index: ballotindex.New(rules), carriers: map[record.ContentID]map[ledger.Origin]count.ID{}}
	b.clear()
	return b
}

func (b *board) clear() {
	b.index.Clear()
	b.ballots = map[record.ContentID]*ballot{}
	b.parts, b.closings = map[record.ContentID]bool{}, map[ledger.Hash]*closing{}
	b.unshut, b.unviewed = map[*closing]bool{}, map[*closing]bool{}
}

// add processes a ballot event. The events of its dependencies must be added first.
func (b *board) add(g *count.Graph, f fact) {
	if f.event.Malformed != "" || !g.Sound(f.id) {
		return
	}
	if d := f.event.Definition; d != nil {
		b.defined = append(b.defined, Ballot{ID: d.ID, Title: d.Title, UUID: d.UUID, Registrar: d.Registrar, Test: d.Test, At: f.at,
			Standing: b.standing(d, f.at.Origin), IsMeeting: d.Meeting != nil, ItemOf: d.Item, id: f.id})
	}
	if b.apply(g, f) {
		b.facts = append(b.facts, f)
	}
}

// standing classifies a definition found in the given log.
func (b *board) standing(d *election.Definition, in ledger.Origin) Authenticity {
	switch {
	case d.Registrar != in:
		return Copied
	case b.rules.Names(in):
		return Official
	}
	return Other
}

// carried reports whether a log is already known to carry statements for a ballot.
func (b *board) carried(ballot record.ContentID, o ledger.Origin) bool {
	_, ok := b.carriers[ballot][o]
	return ok
}

// carries records that a stranger's log carries a card statement for a ballot. Named origins and
// desks are cited anyway, and no other event by a stranger can count.
func (b *board) carries(ballot record.ContentID, o ledger.Origin, id count.ID) {
	if b.carriers[ballot] == nil {
		b.carriers[ballot] = map[ledger.Origin]count.ID{}
	}
	if _, already := b.carriers[ballot][o]; !already {
		b.carriers[ballot][o] = id
	}
}

// rebuild rebuilds the board from the entries that remain in the domain.
func (b *board) rebuild(g *count.Graph, in func(count.ID) bool) {
	b.facts = slices.DeleteFunc(b.facts, func(f fact) bool { return !in(f.id) })
	b.defined = slices.DeleteFunc(b.defined, func(d Ballot) bool { return !in(d.id) })
	b.clear()
	for _, f := range b.facts {
		b.apply(g, f)
	}
}

// apply applies a fact and reports whether it is relevant. An irrelevant fact never becomes
// relevant, because it can refer only to its own causal past.
func (b *board) apply(g *count.Graph, f fact) bool {
	e, o := f.event, f.at.Origin
	indexed := b.index.Add(g, ballotindex.Record{ID: f.id, At: f.at, Event: e})
	switch e.Action {
	case election.ActionDefine:
		if !indexed {
			return false
		}
		if b.ballots[e.Content] == nil {
			b.ballots[e.Content] = &ballot{Ballot: b.index.Ballot(e.Content), serving: map[ledger.Origin]bool{}, consents: map[ledger.Origin]bool{}}
			if o == b.own {
				b.parts[e.Content] = true
			}
		}
		return true
	case election.ActionShut, election.ActionView:
		return b.answered(g, f)
	case election.ActionCertify, election.ActionDecide:
		return indexed
	case election.ActionRestored:
		return b.restored(f)
	case election.ActionConsent:
		return b.consented(f)
	case election.ActionOpen, election.ActionClosing, election.ActionClose:
		if indexed {
			b.mark(g, b.ballots[e.Ballot], &mark{fact: f})
		}
		return indexed
	}
	of := b.ballots[e.Ballot]
	if of == nil || !of.DefinedBefore(g, f.id) {
		return false
	}
	switch e.Action {
	case election.ActionServe:
		if !slices.Contains(of.Desks, o) {
			return false
		}
		of.serving[o] = true
		b.served(of, o)
		return true
	case election.ActionReschedule:
		if o != of.Registrar || of.Rules() < election.StatutesRulesVersion {
			return false
		}
		of.moved = append(of.moved, f)
		return true
	}
	return false
}

// mark processes an open, closing or close by the registrar. A closing needs a response only if
// there was an open since the previous closing. The count decides whether that open was valid; the
// check here only limits how many responses a registrar can trigger.
func (b *board) mark(g *count.Graph, of *ballot, m *mark) {
	of.marks = append(of.marks, m)
	if m.event.Action != election.ActionClosing || !of.OpenBefore(g, m.id) {
		return
	}
	c := &closing{mark: m, ballot: of, shuts: map[ledger.Origin]bool{}, views: map[ledger.Origin][]count.ID{}}
	b.closings[m.at.Hash] = c
	if of.serving[b.own] {
		b.unshut[c] = true
	}
	if slices.Contains(b.rules.Cosigners, b.own) {
		b.unviewed[c] = true
	}
}

// phase returns the phase of an official ballot according to its registrar's entries.
func (b *board) phase(g *count.Graph, id record.ContentID) election.Phase {
	of, status := b.ballots[id], election.PhaseDefined
	if of == nil {
		return status
	}
	for _, m := range of.marks {
		if c := b.closings[m.at.Hash]; c != nil && c.closed(g, b.rules.Quorum) {
			return election.PhaseClosed
		} else if c != nil {
			status = election.PhaseClosing
		} else if m.event.Action == election.ActionOpen && status == election.PhaseDefined {
			status = election.PhaseOpen
		}
	}
	return status
}

// served handles a desk's serve event. If the desk is this node, it records the node's part in the
// ballot and any earlier closings that now need a shut.
func (b *board) served(of *ballot, desk ledger.Origin) {
	if desk != b.own {
		return
	}
	b.parts[of.ID] = true
	for _, m := range of.marks {
		if c := b.closings[m.at.Hash]; c != nil && !c.shuts[desk] {
			b.unshut[c] = true
		}
	}
}

// answered processes a shut or view, and reports whether it responds to any closing.
func (b *board) answered(g *count.Graph, f fact) (some bool) {
	shut, o := f.event.Action == election.ActionShut, f.at.Origin
	for _, hash := range f.event.Closings {
		c := b.closings[hash]
		switch {
		case c == nil || !g.InPast(c.id, f.id): // needs no response, or is not in the causal past
			continue
		case shut && slices.Contains(c.ballot.Desks, o):
			c.shuts[o] = true
			if o == b.own {
				delete(b.unshut, c)
			}
		case !shut && slices.Contains(b.rules.Cosigners, o):
			c.views[o] = append(c.views[o], f.id)
			if o == b.own {
				delete(b.unviewed, c)
			}
		default:
			continue
		}
		some = true
	}
	return some
}

// closed reports whether the registrar has written a close with enough cosigners' views in its
// causal past. Whether the closing is also backed in time is left to the count, which examines
// every citation.
func (c *closing) closed(g *count.Graph, quorum int) bool {
	tries := 0
	for _, m := range c.ballot.marks {
		if m.event.Action != election.ActionClose || !g.Precedes(c.id, m.id) {
			continue
		}
		if !m.looked {
			if tries++; tries > ballotindex.MaxCloses {
				return false
			}
			viewed := 0
			for _, views := range c.views {
				if slices.ContainsFunc(views, func(view count.ID) bool { return g.InPast(view, m.id) }) {
					viewed++
				}
			}
			m.looked, m.closes = true, viewed >= quorum
		}
		if m.closes {
			return true
		}
	}
	return false
}
