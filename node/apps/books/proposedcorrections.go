package books

import (
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
)

// ProposedCorrection describes a correction that needs an approval.
type ProposedCorrection struct {
	Reason string       `json:"reason,omitempty"`
	Before EntryValues  `json:"before"`
	After  *EntryValues `json:"after,omitempty"` // nil if the proposal only reverses the entry
	// ChangesPayee means that the proposal's recipient replaces RecipientBefore.
	ChangesPayee    bool   `json:"changes_payee,omitempty"`
	RecipientBefore string `json:"recipient_before,omitempty"` // as in a [BookTransaction]
	// PrivateReceipts means that the entry has receipts which the approver does not get, because they
	// may name a donor.
	PrivateReceipts bool `json:"private_receipts,omitempty"`
}

// EntryValues are the public values of an entry that a correction can change.
type EntryValues struct {
	Date     book.Date  `json:"date"` // the day on which the money moved
	Moves    []BookMove `json:"moves"`
	Category string     `json:"category,omitempty"`
	Purpose  string     `json:"purpose,omitempty"`
}

// changedBy returns the ID of the transaction that a proposal reverses or replaces, or nil.
func changedBy(p *book.Proposal) *record.ContentID {
	if p.Type == book.Correction {
		return p.Target
	}
	return p.Replaces
}

// findPosted returns the transaction with an ID, which may be nil.
func (v *bookView) findPosted(id *record.ContentID) (t book.Posted, ok bool) {
	if id == nil {
		return t, false
	}
	i, ok := v.FindID(*id)
	if !ok {
		return t, false
	}
	return v.Transaction(i), true
}

// correctedBy returns the entry whose correction a proposal belongs to. For a payment that moves with
// its debt, that is the debt.
func (v *bookView) correctedBy(p *book.Proposal) (book.Posted, bool) {
	if p.Amends != nil {
		return v.findPosted(&p.Amends.Of)
	}
	return v.findPosted(changedBy(p))
}

// mayNameDonor reports whether a transaction's private details and receipts may reveal a donor.
func mayNameDonor(t *book.Transaction) bool {
	return t.Donor != "" || t.Type == book.Donation || t.Type == book.InKind
}

// amendmentOf returns the correction that a proposal belongs to. Proposals of release 0.9.0 and earlier
// describe only their own transaction.
func amendmentOf(p *book.Proposal, of *book.Posted) *book.Amendment {
	switch {
	case p.Amends != nil:
		return p.Amends
	case p.Type == book.Correction:
		return &book.Amendment{Of: of.ID, Reason: p.Purpose}
	}
	return &book.Amendment{Of: of.ID, Date: dayOf(of.Transaction), Moves: p.Moves, Category: p.Category, Purpose: p.Purpose}
}

// replacesPayee reports whether a proposal gives the corrected entry another payee.
func replacesPayee(p *book.Proposal, of *book.Posted) bool {
	return sameID(p.Replaces, &of.ID) && p.Recipient != of.Recipient
}

// proposedCorrection describes the correction of an entry.
func (v *bookView) proposedCorrection(p *book.Proposal, of *book.Posted) *ProposedCorrection {
	a := amendmentOf(p, of)
	c := &ProposedCorrection{
		Reason:          a.Reason,
		Before:          EntryValues{Date: dayOf(of.Transaction), Moves: v.toMoves(of.Moves), Category: of.Category, Purpose: of.Purpose},
		PrivateReceipts: mayNameDonor(of.Transaction) && len(v.attachedTo(of)) > 0,
	}
	if v.areKnown(a.Moves) {
		c.After = &EntryValues{Date: a.Date, Moves: v.toMoves(a.Moves), Category: a.Category, Purpose: a.Purpose}
	}
	if replacesPayee(p, of) {
		c.ChangesPayee = true
		c.RecipientBefore = of.Recipient
	}
	return c
}

// areKnown reports whether there are moves, and the book has their accounts and funds. The rules do
// not validate the IDs in an amendment.
func (v *bookView) areKnown(moves []book.Move) bool {
	isUnknown := func(m book.Move) bool {
		return v.Account(m.From) == nil || v.Account(m.To) == nil || v.Fund(m.Fund) == nil
	}
	return len(moves) > 0 && !slices.ContainsFunc(moves, isUnknown)
}

// describeCorrection returns the clauses that tell an approver what a proposed correction changes.
func (v *bookView) describeCorrection(p *book.Proposal) (s description) {
	of, ok := v.correctedBy(p)
	if !ok {
		return nil
	}
	a := amendmentOf(p, &of)
	values := func(day book.Date, moves []book.Move, category, purpose string) string {
		text := v.describeMoves(&book.Proposal{Type: of.Type, Moves: moves}) + ", on " + v.words.Day(day)
		if category != "" {
			text += ", category " + category
		}
		if purpose != "" {
			text += ", purpose " + purpose
		}
		return text
	}

	s.add("entry %s was (%s)", of.Ref, values(dayOf(of.Transaction), of.Moves, of.Category, of.Purpose))
	if v.areKnown(a.Moves) {
		s.add("it becomes (%s)", values(a.Date, a.Moves, a.Category, a.Purpose))
	}
	if replacesPayee(p, &of) {
		s.add("its payee changes")
	}
	s.addField("reason", a.Reason)
	return s
}

// coversCorrection reports whether an existing proposal has told the approver of the same correction as
// the wanted one. The rules compare only the postings, so without this check an approval would also
// cover another payee, date or purpose.
func coversCorrection(existing, wanted *book.Proposal) bool {
	if wanted.Type != book.Correction { // the purpose of a reversal is only its reason
		sameText := existing.Category == wanted.Category && existing.Purpose == wanted.Purpose
		if !sameText || existing.Recipient != wanted.Recipient {
			return false
		}
	}
	a, b := existing.Amends, wanted.Amends
	if a == nil {
		return true
	}
	return a.Of == b.Of && a.Date == b.Date && slices.Equal(a.Moves, b.Moves) && a.Category == b.Category && a.Purpose == b.Purpose
}
