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
	Closing   *Record  // the first closing after an opening; nil if there is none
	Decided   []Record // the registrar's decisions on ties, whether they count or not
	Certified []Record // the certify records of the parties that can sign its summary

	defined []count.ID // defining entries; several if the registrar's log forked
	steps   []Record   // the registrar's open, closing and close records
}

// DefinedBefore reports whether the ballot's definition is in the causal past of an entry.
func (b *Ballot) DefinedBefore(g *count.Graph, id count.ID) bool {
	return slices.ContainsFunc(b.defined, func(defined count.ID) bool { return g.InPast(defined, id) })
}

// OpenBefore reports whether an entry of the registrar follows an open record on its branch, with no
// closing between them.
func (b *Ballot) OpenBefore(g *count.Graph, id count.ID) bool {
	for _, step := range slices.Backward(b.steps) {
		if step.ID != id && step.Event.Action != election.ActionClose && g.Precedes(step.ID, id) {
			return step.Event.Action == election.ActionOpen
		}
	}
	return false
}

// Opened returns the ballot's newest open record, or nil. Earlier open records are confirmed
// whenever the newest is, so the caller need not know which one was valid.
func (b *Ballot) Opened() *Record {
	for i, step := range slices.Backward(b.steps) {
		if step.Event.Action == election.ActionOpen {
			return &b.steps[i]
		}
	}
	return nil
}

// CandidateCloses returns the registrar's first close records after the closing.
func (b *Ballot) CandidateCloses(g *count.Graph) (closes []election.Place) {
	if b.Closing == nil {
		return nil
	}
	for _, step := range b.steps {
		if step.Event.Action == election.ActionClose && g.Precedes(b.Closing.ID, step.ID) && len(closes) < MaxCloses {
			closes = append(closes, step.At)
		}
	}
	return closes
}
