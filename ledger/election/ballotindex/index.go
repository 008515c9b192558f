// Package ballotindex finds the records on which the result of an official ballot rests: its newest
// version, its close, the decisions on its ties and the signatures under it. Package election does
// the counting. This package does no I/O, so that a node's live tally and the recount can share it.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with [Index.Add].
package ballotindex

import (
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
)

// Index holds the official ballots of one network. It is not safe for concurrent use.
type Index struct {
	rules   *ledger.Rules
	backed  func(count.ID) bool
	ballots map[record.ContentID]*Ballot
	amended map[registrarOf][]Record   // the definitions that name a ballot in amends
	carded  map[registrarOf][]count.ID // the first registration of a card on each branch
}

// registrarOf pairs a ballot with a log that claims to be that of its registrar.
type registrarOf struct {
	ballot record.ContentID
	origin ledger.Origin
}

// Record is a ballot event and its position in the ledger.
type Record struct {
	ID    count.ID
	At    election.Place
	Event *election.Event
}

// EventOf decodes an entry's election event, or returns nil if it has none. checked means that the
// event was verified before.
func EventOf(d *election.Decoder, entry *ledger.Entry, checked bool) *election.Event {
	h := &entry.Header
	if h.Kind != election.KindBallot && h.Kind != election.KindVote {
		return nil
	}
	event, err := d.Decode(h.Kind, entry.Record, checked)
	if err != nil { // a disputed entry may never have been validated
		return nil
	}
	return &event
}

// New returns an empty index. backed reports whether an entry is backed at the time of the call.
func New(rules *ledger.Rules, backed func(count.ID) bool) *Index {
	return &Index{
		rules:   rules,
		backed:  backed,
		ballots: map[record.ContentID]*Ballot{},
		amended: map[registrarOf][]Record{},
		carded:  map[registrarOf][]count.ID{},
	}
}

// Clear removes all records.
func (x *Index) Clear() {
	clear(x.ballots)
	clear(x.amended)
	clear(x.carded)
}

// Ballot returns an official ballot, or nil.
func (x *Index) Ballot(id record.ContentID) *Ballot { return x.ballots[id] }

// Add indexes a record, and reports whether it is relevant. The records in its causal past must be
// added first.
func (x *Index) Add(g *count.Graph, r Record) bool {
	switch {
	case r.Event.Malformed != "" || !g.Sound(r.ID):
		return false
	case r.Event.Registration != nil:
		return x.addRegistration(g, r)
	case r.Event.Kind != election.KindBallot:
		return false
	}

	switch r.Event.Action {
	case election.ActionDefine:
		return x.addDefinition(r)
	case election.ActionOpen, election.ActionReschedule, election.ActionClosing, election.ActionClose:
		return x.addStep(g, r)
	case election.ActionDecide:
		return x.addDecision(r)
	case election.ActionCertify:
		return x.addCertification(r)
	}
	return false
}

func (x *Index) addDefinition(r Record) bool {
	d := r.Event.Definition
	if d.Registrar != r.At.Origin || !x.rules.Names(d.Registrar) {
		return false
	}

	b := x.ballots[d.ID]
	if b == nil {
		b = &Ballot{Definition: d, backed: x.backed}
		x.ballots[d.ID] = b
	}
	b.defined = insert(b.defined, r)
	for _, id := range b.Amends {
		key := registrarOf{id, d.Registrar}
		x.amended[key] = insert(x.amended[key], r)
	}
	return true
}

func (x *Index) addStep(g *count.Graph, r Record) bool {
	b := x.ballots[r.Event.Ballot]
	if b == nil || r.At.Origin != b.Registrar || !b.DefinedBefore(g, r.ID) {
		return false
	}

	switch r.Event.Action {
	case election.ActionOpen:
		b.steps = insert(b.steps, r)
	case election.ActionReschedule:
		if b.Rules() < election.StatutesRulesVersion {
			return false
		}
		b.reschedules = insert(b.reschedules, r)
	case election.ActionClosing:
		b.steps = insert(b.steps, r)
		if b.OpenBefore(g, r.ID) {
			b.closings = insert(b.closings, r)
		}
	case election.ActionClose:
		if slices.ContainsFunc(b.closings, func(closing Record) bool { return g.Precedes(closing.ID, r.ID) }) {
			b.closes = insert(b.closes, r)
		}
	}
	return true
}

func (x *Index) addDecision(r Record) bool {
	if r.Event.Decision == nil { // a note
		return false
	}
	b := x.ballots[r.Event.Decision.Ballot]
	if b == nil || r.At.Origin != b.Registrar {
		return false
	}
	b.Decided = insert(b.Decided, r)
	return true
}

func (x *Index) addCertification(r Record) bool {
	b := x.ballots[r.Event.Certification.Ballot]
	if b == nil {
		return false
	}
	if parties, _ := election.Certifiers(x.rules, b.Registrar); !slices.Contains(parties, r.At.Origin) {
		return false
	}
	b.Certified = insert(b.Certified, r)
	return true
}

func (x *Index) addRegistration(g *count.Graph, r Record) bool {
	if r.Event.Registration.Card == (election.CardKey{}) || !x.rules.Names(r.At.Origin) {
		return false
	}

	key := registrarOf{r.Event.Registration.Ballot, r.At.Origin}
	if slices.ContainsFunc(x.carded[key], func(first count.ID) bool { return g.Precedes(first, r.ID) }) {
		return false
	}
	x.carded[key] = append(x.carded[key], r.ID)
	return true
}

// Newest returns the amendment that replaces a ballot, or the ballot itself if there is none. An
// opened ballot is never replaced, because people may have voted in it. Neither is a secret ballot
// with cards, if its amendment weakens the secrecy.
func (x *Index) Newest(g *count.Graph, id record.ContentID) record.ContentID {
	first := x.ballots[id]
	if first == nil {
		return id
	}

	newest := first
	key := registrarOf{id, first.Registrar}
	for _, r := range oneBranch(g, x.amended[key], x.backed) {
		if newest.Opened() {
			break
		}
		if by := x.ballots[r.Event.Definition.ID]; by.Replaces(first.Definition) || len(x.carded[key]) == 0 {
			newest = by
		}
	}
	return newest.ID
}
