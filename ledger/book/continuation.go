package book

import (
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/record"
)

// Continuation is a party's proposal to take over the book as its writer.
type Continuation struct {
	ID    record.ContentID
	Place Place
	After Place // the last entry of the old book to carry over
	// Approvals holds each trustee's first approval. The takeover needs a majority of the trustees.
	Approvals []Agreed
}

// Agreed identifies an approval.
type Agreed struct {
	ID    record.ContentID
	Place Place
}

// Continuations returns the proposals to take over the book, in the order they were added.
func (v *Book) Continuations() (all []Continuation) {
	b := v.books
	for _, i := range b.books[v.ID].takeovers {
		e := &b.events[i]
		if !v.domain.Has(e.id) {
			continue
		}
		p := e.body.(*Proposal)
		c := Continuation{ID: e.content, Place: b.place(i), After: Place{v.def.Writer, p.Continues.Seq, p.Continues.Hash}}
		agree := map[ledger.Origin]bool{}
		for _, i := range b.approved[e.content] {
			a := &b.events[i]
			if who := b.g.Origin(a.id); a.book == e.book && v.domain.Has(a.id) && slices.Contains(v.def.Trustees, who) && !agree[who] {
				agree[who] = true
				c.Approvals = append(c.Approvals, Agreed{a.content, b.place(i)})
			}
		}
		all = append(all, c)
	}
	return all
}

// lateNotes returns the event indexes of the notes that follow cut, and that a successor book still
// keeps. cut is the last entry of the old book that the takeover proposal accepts.
//
// A proposal to keep the whole book names the book's newest event as its cut, but the writer may have
// added notes since. The successor keeps such a note if it is in the proposal's causal past. It keeps
// none if the proposal drops an event, because the proposer then distrusts everything after the cut.
func (b *Books) lateNotes(proposal *event, cut count.ID) (kept []uint32) {
	past := b.Past(proposal.id)
	isLate := func(e *event) bool {
		return e.id != cut && b.g.Precedes(cut, e.id) && past.Has(e.id)
	}

	for _, i := range proposal.book.events {
		e := &b.events[i]
		_, isApproval := e.body.(*Approval)
		p, isProposal := e.body.(*Proposal)
		proposesTakeover := isProposal && p.Continues != nil
		changesBook := !e.verdict.refused() && !isApproval && !proposesTakeover
		if changesBook && isLate(e) {
			return nil
		}
	}

	for _, i := range b.notes[proposal.book.id] {
		if isLate(&b.events[i]) {
			kept = append(kept, i)
		}
	}
	return kept
}
