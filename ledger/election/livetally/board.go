package livetally

import (
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
)

// board is what a node has to know of ballots to do its own part in them, and to say what is
// awaited from whom. It counts nothing. It follows official ballots only, so what strangers define
// costs no more than its place in facts.
type board struct {
	rules *ledger.Rules
	own   ledger.Origin
	facts []fact // all that matters, to begin again from when entries leave the domain

	defined []Ballot // all that are defined, strangers' too

	ballots  map[record.ContentID]*ballot
	amended  map[record.ContentID][]*ballot // the ballots that name an ID in amends, oldest first
	carded   map[registrarOf]bool           // ballots for which a card was registered
	parts    map[record.ContentID]bool      // ballots in which this node has a part: registrar or desk
	closings map[ledger.Hash]*closing       // the announced ends that are to be answered
	unshut   map[*closing]bool              // those that this node has to shut for
	unviewed map[*closing]bool              // those that this node has to view
	// carriers are the logs of strangers that carry statements of a ballot's cards, with the first
	// entry of each that does.
	carriers map[record.ContentID]map[ledger.Origin]count.ID
}

// fact is an event of kind ballot: what it says, and where.
type fact struct {
	id     count.ID
	at     election.Place
	event  *election.Event
	joined time.Time // when this node noticed it
}

// ballot is an official ballot.
type ballot struct {
	*election.Definition
	defined []count.ID             // the entries that define it: several if the registrar's log forked
	serving map[ledger.Origin]bool // desks that said that they serve it
	marks   []*mark
	moved   []fact // the planned end, by its registrar
}

// mark is an open, closing or close in the registrar's log.
type mark struct {
	fact
	looked, closes bool // of a close: whether it was found out, and what
}

// closing is the announced end of a ballot, with what desks and cosigners answered.
type closing struct {
	*mark
	ballot *ballot
	shuts  map[ledger.Origin]bool
	views  map[ledger.Origin][]count.ID // of cosigners: several where one forked its log
}

func newBoard(rules *ledger.Rules, own ledger.Origin) *board {
	b := &board{rules: rules, own: own, carded: map[registrarOf]bool{}, carriers: map[record.ContentID]map[ledger.Origin]count.ID{}}
	b.clear()
	return b
}

func (b *board) clear() {
	b.ballots, b.amended = map[record.ContentID]*ballot{}, map[record.ContentID][]*ballot{}
	b.parts, b.closings = map[record.ContentID]bool{}, map[ledger.Hash]*closing{}
	b.unshut, b.unviewed = map[*closing]bool{}, map[*closing]bool{}
}

// add takes in an event of kind ballot, after those of all that its entry names.
func (b *board) add(g *count.Graph, f fact) {
	if f.event.Malformed != "" || !g.Sound(f.id) {
		return
	}
	if d := f.event.Definition; d != nil {
		b.defined = append(b.defined, Ballot{ID: d.ID, Title: d.Title, UUID: d.UUID, Registrar: d.Registrar, Test: d.Test, At: f.at,
			Standing: b.standing(d, f.at.Origin), id: f.id})
	}
	if b.apply(g, f) {
		b.facts = append(b.facts, f)
	}
}

// standing says what a definition is in a log.
func (b *board) standing(d *election.Definition, in ledger.Origin) Standing {
	switch {
	case d.Registrar != in:
		return Copied
	case b.rules.Names(in):
		return Official
	}
	return Other
}

// carried reports whether that is noted of a log.
func (b *board) carried(ballot record.ContentID, o ledger.Origin) bool {
	_, ok := b.carriers[ballot][o]
	return ok
}

// carries notes that the log of a stranger carries a statement of a ballot's card. Named origins
// and desks are cited anyway, and nothing else of a stranger can count.
func (b *board) carries(ballot record.ContentID, o ledger.Origin, id count.ID) {
	if b.carriers[ballot] == nil {
		b.carriers[ballot] = map[ledger.Origin]count.ID{}
	}
	if _, already := b.carriers[ballot][o]; !already {
		b.carriers[ballot][o] = id
	}
}

// again begins anew with what is left of the domain.
func (b *board) again(g *count.Graph, in func(count.ID) bool) {
	b.facts = slices.DeleteFunc(b.facts, func(f fact) bool { return !in(f.id) })
	b.defined = slices.DeleteFunc(b.defined, func(d Ballot) bool { return !in(d.id) })
	b.clear()
	for _, f := range b.facts {
		b.apply(g, f)
	}
}

// apply reports whether a fact is of interest. If it is not, it never will be: what it may be about
// is in its past, or is not there for it.
func (b *board) apply(g *count.Graph, f fact) bool {
	e, o := f.event, f.at.Origin
	switch e.Action {
	case election.ActionDefine:
		if b.standing(e.Definition, o) != Official {
			return false
		}
		if b.ballots[e.Content] == nil {
			b.ballots[e.Content] = &ballot{Definition: e.Definition, serving: map[ledger.Origin]bool{}}
			if o == b.own {
				b.parts[e.Content] = true
			}
		}
		of := b.ballots[e.Content]
		of.defined = append(of.defined, f.id)
		for _, id := range of.Amends {
			b.amended[id] = append(b.amended[id], of)
		}
		return true
	case election.ActionShut, election.ActionView:
		return b.answered(g, f)
	}
	of := b.ballots[e.Ballot]
	if of == nil || !slices.ContainsFunc(of.defined, func(id count.ID) bool { return g.InPast(id, f.id) }) {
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
	case election.ActionOpen, election.ActionClosing, election.ActionClose:
		if o != of.Registrar {
			return false
		}
		b.mark(g, of, &mark{fact: f})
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

// registrarOf is a ballot and a log that claims to register voters for it.
type registrarOf struct {
	ballot record.ContentID
	origin ledger.Origin
}

// registered notes a registration in a log.
func (b *board) registered(r *election.Registration, in ledger.Origin) {
	if r.Card != (election.CardKey{}) && b.rules.Names(in) {
		b.carded[registrarOf{r.Ballot, in}] = true
	}
}

// newest returns the ballot that takes the place of another one, or that one itself if none does.
// A ballot that was opened keeps its place, because people may have voted in it. So does a secret
// ballot with cards, if its amendment weakens the secrecy.
func (b *board) newest(id record.ContentID) record.ContentID {
	first := b.ballots[id]
	if first == nil {
		return id
	}
	newest, carded := first, b.carded[registrarOf{id, first.Registrar}]
	for _, by := range b.amended[id] {
		if newest.opened() != nil {
			break
		}
		if by.Replaces(first.Definition) || !carded && by.Registrar == first.Registrar {
			newest = by
		}
	}
	return newest.ID
}

// mark takes in what the registrar said of the course of a ballot. A closing is to be answered if
// an open came after the closing before it. Whether that open was in order is for the count to say;
// here it only keeps a registrar from being answered often.
func (b *board) mark(g *count.Graph, of *ballot, m *mark) {
	announces := m.event.Action == election.ActionClosing && of.last(g, m.id) == election.ActionOpen
	of.marks = append(of.marks, m)
	if !announces {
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

// last returns whether an open or a closing came last before an entry of the registrar's log, on
// its branch.
func (of *ballot) last(g *count.Graph, id count.ID) election.Action {
	for _, m := range slices.Backward(of.marks) {
		if m.event.Action != election.ActionClose && g.Precedes(m.id, id) {
			return m.event.Action
		}
	}
	return ""
}

// opened returns the newest open, nil if there is none. Where it is confirmed, those before it are
// too, so it need not be known which was in order.
func (of *ballot) opened() *mark {
	for _, m := range slices.Backward(of.marks) {
		if m.event.Action == election.ActionOpen {
			return m
		}
	}
	return nil
}

// status says how far an official ballot is, by what its registrar said.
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

// served notes that this node has a part in a ballot, and closings to shut for, if it says only now
// that it serves it.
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

// answered takes in a shut or a view, and reports whether it answers any closing.
func (b *board) answered(g *count.Graph, f fact) (some bool) {
	shut, o := f.event.Action == election.ActionShut, f.at.Origin
	for _, hash := range f.event.Closings {
		c := b.closings[hash]
		switch {
		case c == nil || !g.InPast(c.id, f.id): // one that is not to be answered, or that this cannot mean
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

// closed reports whether the registrar has closed the ballot for good: with the views of enough
// cosigners in the past of its close. Whether the closing is backed in time as well is left to the
// count, which looks at every citation.
func (c *closing) closed(g *count.Graph, quorum int) bool {
	tries := 0
	for _, m := range c.ballot.marks {
		if m.event.Action != election.ActionClose || !g.Precedes(c.id, m.id) {
			continue
		}
		if !m.looked {
			if tries++; tries > mostCloses {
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

// mostCloses is how many closes of one ballot are looked at in one go. Each costs what came since the
// views.
const mostCloses = 64
