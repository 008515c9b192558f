package ballotindex

import (
	"slices"

	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
)

// MaxCloses is the maximum number of closes of one ballot that are examined at a time. Each takes
// time proportional to the size of the ledger.
const MaxCloses = 64

// Ballot is an official ballot.
type Ballot struct {
	*election.Definition
	Decided   []Record // the registrar's decisions on ties, whether they count or not
	Certified []Record // the certify records of the parties that can sign its summary

	backed      func(count.ID) bool
	defined     []Record // several if the registrar's log forked
	steps       []Record // the registrar's open and closing records
	closings    []Record // the closings that follow an open record
	closes      []Record // the closes that follow one of those closings
	reschedules []Record
}

// Defined returns the record that defines the ballot.
func (b *Ballot) Defined() Record { return preferring(b.defined, b.backed)[0] }

// DefinedBefore reports whether the ballot's definition is in the causal past of an entry.
func (b *Ballot) DefinedBefore(g *count.Graph, id count.ID) bool {
	return slices.ContainsFunc(b.defined, func(defined Record) bool { return g.InPast(defined.ID, id) })
}

// OpenBefore reports whether an entry of the registrar follows an open record on its branch, with no
// closing between them.
func (b *Ballot) OpenBefore(g *count.Graph, id count.ID) bool {
	for _, step := range slices.Backward(b.steps) {
		if step.ID != id && g.Precedes(step.ID, id) {
			return step.Event.Action == election.ActionOpen
		}
	}
	return false
}

// Opened reports whether the registrar has written an open record, valid or not.
func (b *Ballot) Opened() bool {
	return slices.ContainsFunc(b.steps, func(step Record) bool { return step.Event.Action == election.ActionOpen })
}

// Closing returns the record that announces the end of the ballot, or nil if there is none. It is the
// first backed closing or, if none is backed, the first closing.
func (b *Ballot) Closing() *Record {
	if len(b.closings) == 0 {
		return nil
	}
	return new(preferring(b.closings, b.backed)[0])
}

// CloseRecords returns up to [MaxCloses] close records that follow a closing, backed ones first. Only the
// count can tell which of them are valid. The caller must not modify the result.
func (b *Ballot) CloseRecords() []Record {
	return preferring(b.closes, b.backed)[:min(len(b.closes), MaxCloses)]
}

// CandidateCloses returns the positions of the records in [Ballot.CloseRecords].
func (b *Ballot) CandidateCloses() (closes []election.Place) {
	for _, r := range b.CloseRecords() {
		closes = append(closes, r.At)
	}
	return closes
}

// Reschedules returns the records that moved the ballot's planned end before its closing, oldest first.
func (b *Ballot) Reschedules(g *count.Graph) []Record {
	closing := b.Closing()
	if closing == nil {
		return oneBranch(g, b.reschedules, b.backed)
	}
	return slices.DeleteFunc(slices.Clone(b.reschedules), func(r Record) bool { return !g.Precedes(r.ID, closing.ID) })
}
