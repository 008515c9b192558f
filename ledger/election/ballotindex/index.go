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
	ballots map[record.ContentID]*Ballot
	amended map[record.ContentID][]*Ballot // the ballots that name an ID in amends, oldest first
	carded  map[registrarOf]bool           // ballots for which a card was registered
}

// registrarOf pairs a ballot with a log that claims to register voters for it.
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

// New returns an empty index.
func New(rules *ledger.Rules) *Index {
	return &Index{
		rules:   rules,
		ballots: map[record.ContentID]*Ballot{},
		amended: map[record.ContentID][]*Ballot{},
		carded:  map[registrarOf]bool{},
	}
}

// Clear removes all records. It keeps the registrations, because their cards may have been handed out.
func (x *Index) Clear() {
	clear(x.ballots)
	clear(x.amended)
}

// Ballot returns an official ballot, or nil.
func (x *Index) Ballot(id record.ContentID) *Ballot { return x.ballots[id] }

// Add indexes a record, and reports whether it is relevant. The records in its causal past must be
// added first.
func (x *Index) Add(g *count.Graph, r Record) bool {
	if r.Event.Kind != election.KindBallot || r.Event.Malformed != "" || !g.Sound(r.ID) {
		return false
	}

	switch r.Event.Action {
	case election.ActionDefine:
		return x.addDefinition(r)
	case election.ActionOpen, election.ActionClosing, election.ActionClose:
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
		b = &Ballot{Definition: d}
		x.ballots[d.ID] = b
	}
	b.defined = append(b.defined, r.ID)
	for _, id := range b.Amends {
		x.amended[id] = append(x.amended[id], b)
	}
	return true
}

func (x *Index) addStep(g *count.Graph, r Record) bool {
	b := x.ballots[r.Event.Ballot]
	if b == nil || r.At.Origin != b.Registrar || !b.DefinedBefore(g, r.ID) {
		return false
	}

	b.steps = append(b.steps, r)
	if b.Closing == nil && r.Event.Action == election.ActionClosing && b.OpenBefore(g, r.ID) {
		b.Closing = &r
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
	b.Decided = append(b.Decided, r)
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
	b.Certified = append(b.Certified, r)
	return true
}

// AddRegistration notes a registration found in the given log.
func (x *Index) AddRegistration(r *election.Registration, in ledger.Origin) {
	if r.Card != (election.CardKey{}) && x.rules.Names(in) {
		x.carded[registrarOf{r.Ballot, in}] = true
	}
}

// Newest returns the amendment that replaces a ballot, or the ballot itself if there is none. An
// opened ballot is never replaced, because people may have voted in it. Neither is a secret ballot
// with cards, if its amendment weakens the secrecy.
func (x *Index) Newest(id record.ContentID) record.ContentID {
	first := x.ballots[id]
	if first == nil {
		return id
	}

	newest := first
	carded := x.carded[registrarOf{id, first.Registrar}]
	for _, by := range x.amended[id] {
		if newest.Opened() != nil {
			break
		}
		if by.Replaces(first.Definition) || !carded && by.Registrar == first.Registrar {
			newest = by
		}
	}
	return newest.ID
}
