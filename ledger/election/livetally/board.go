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
	shares   map[ledger.Origin]fact    // each party's last partial decryption that this node must cite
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
	consents map[ledger.Origin]bool // a meeting's trustees whose officers consented, or an item's office
	closings []*closing             // those that need a response
	stepped  time.Time              // when this node last saw an open, closing or close
	gaps     []fact                 // notices of restored nodes
}

// closing is the announced end of a ballot, with the responses of desks and cosigners.
type closing struct {
	fact
	ballot *ballot
	shuts  map[ledger.Origin]bool
	views  map[ledger.Origin][]count.ID // by cosigner; several if its log forked
	// viewed caches one answer for each close record of the ballot: whether a quorum of cosigners
	// had responded, with view records, to this announcement of the ballot's end before that close
	// record was written.
	viewed map[count.ID]bool
}

func newBoard(rules *ledger.Rules, own ledger.Origin, backed func(count.ID) bool) *board {
	b := &board{rules: rules, own: own, index: ballotindex.New(rules, backed), carriers: map[record.ContentID]map[ledger.Origin]count.ID{}}
	b.clear()
	return b
}

func (b *board) clear() {
	b.index.Clear()
	b.ballots = map[record.ContentID]*ballot{}
	b.parts, b.closings = map[record.ContentID]bool{}, map[ledger.Hash]*closing{}
	b.unshut, b.unviewed = map[*closing]bool{}, map[*closing]bool{}
	b.shares = map[ledger.Origin]fact{}
}

// add processes a ballot event or a registration. The events of its dependencies must be added first.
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
	case election.ActionRegister, election.ActionReschedule, election.ActionCertify, election.ActionDecide:
		return indexed
	case election.ActionRestored:
		return b.restored(f)
	case election.ActionConsent:
		return b.consented(f)
	case election.ActionOpen, election.ActionClosing, election.ActionClose:
		if indexed {
			b.addStep(g, b.ballots[e.Ballot], f)
		}
		return indexed
	case election.ActionServe:
		return b.served(g, f)
	case election.ActionCountShare:
		return b.shared(f)
	}
	return false
}

// addStep processes an open, closing or close by the registrar. A closing needs a response only if
// there was an open since the previous closing. The count decides whether that open was valid; the
// check here only limits how many responses a registrar can trigger.
func (b *board) addStep(g *count.Graph, of *ballot, f fact) {
	of.stepped = f.joined
	if f.event.Action != election.ActionClosing || !of.OpenBefore(g, f.id) {
		return
	}

	c := &closing{
		fact:   f,
		ballot: of,
		shuts:  map[ledger.Origin]bool{},
		views:  map[ledger.Origin][]count.ID{},
		viewed: map[count.ID]bool{},
	}
	of.closings = append(of.closings, c)
	b.closings[f.at.Hash] = c
	if of.serving[b.own] {
		b.unshut[c] = true
	}
	if slices.Contains(b.rules.Cosigners, b.own) {
		b.unviewed[c] = true
	}
}

// closingOf returns the [ballotindex.Ballot.Closing] of a ballot with the responses to it, or nil.
func (b *board) closingOf(of *ballot) *closing {
	if r := of.Closing(); r != nil {
		return b.closings[r.At.Hash]
	}
	return nil
}

// phase returns the phase of an official ballot according to its registrar's entries.
func (b *board) phase(g *count.Graph, id record.ContentID) election.Phase {
	of := b.ballots[id]
	if of == nil || !of.Opened() {
		return election.PhaseDefined
	}

	switch c := b.closingOf(of); {
	case c == nil:
		return election.PhaseOpen
	case c.closed(g, b.rules.Quorum):
		return election.PhaseClosed
	}
	return election.PhaseClosing
}

// served processes a serve event, and reports whether a desk of the ballot wrote it. If the desk is
// this node, it records the node's part in the ballot and any earlier closings that now need a shut.
func (b *board) served(g *count.Graph, f fact) bool {
	of := b.ballots[f.event.Ballot]
	desk := f.at.Origin
	if of == nil || !slices.Contains(of.Desks, desk) || !of.DefinedBefore(g, f.id) {
		return false
	}
	of.serving[desk] = true
	if desk != b.own {
		return true
	}

	b.parts[of.ID] = true
	for _, c := range of.closings {
		if !c.shuts[desk] {
			b.unshut[c] = true
		}
	}
	return true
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
	return slices.ContainsFunc(c.ballot.CloseRecords(), func(r ballotindex.Record) bool {
		enough, known := c.viewed[r.ID]
		if !known {
			enough = g.Precedes(c.id, r.ID) && c.viewsBefore(g, r.ID) >= quorum
			c.viewed[r.ID] = enough
		}
		return enough
	})
}

// viewsBefore returns how many cosigners have a view of the closing in the causal past of an entry.
func (c *closing) viewsBefore(g *count.Graph, id count.ID) (cosigners int) {
	for _, views := range c.views {
		if slices.ContainsFunc(views, func(view count.ID) bool { return g.InPast(view, id) }) {
			cosigners++
		}
	}
	return cosigners
}
