package books

import (
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/base/problem"
)

// The counting rules let neither a card nor a payment that was approved as new spending settle a bill. Such a
// payment has a credit note for each bill that it pays, and the book is right only while both are in force.
// The notes of an imported payment are entries of its statement line. Those of a typed one name it in their
// purpose.

const paidByPrefix = "paid by entry "

// PaidBy returns the purpose of a credit note that takes a payment off a bill.
func PaidBy(payment string) string { return paidByPrefix + payment }

// isCreditNote reports whether a transaction takes a typed or an imported payment off a bill.
func (v *bookView) isCreditNote(t *book.Transaction) bool {
	isLinked := LineOf(t.Ref) != "" || (t.Type == book.Refund && strings.HasPrefix(t.Purpose, paidByPrefix))
	return isLinked && !slices.ContainsFunc(t.Moves, v.movesMoney)
}

// typedCreditNotes returns the credit notes in force for any version of a typed payment.
func (v *bookView) typedCreditNotes(of *book.Posted) (notes []book.Posted) {
	if of.Type != book.Payment || LineOf(of.Ref) != "" {
		return nil
	}
	versions := append(v.earlierRefs(of.Transaction), of.Ref)
	for i := range v.Transactions() {
		payment, isLinked := strings.CutPrefix(v.Body(i).Purpose, paidByPrefix)
		if !isLinked || !slices.Contains(versions, payment) {
			continue
		}
		if note := v.Transaction(i); !note.Reversed && v.isCreditNote(note.Transaction) {
			notes = append(notes, note)
		}
	}
	return notes
}

// creditNoteRefs returns the references of the credit notes in force for a typed or an imported payment.
func (v *bookView) creditNoteRefs(of *book.Posted) (refs []string) {
	if of.Type != book.Payment {
		return nil
	}
	for _, note := range v.siblings(of) {
		if v.isCreditNote(note.Transaction) {
			refs = append(refs, note.Ref)
		}
	}
	return refs
}

// refuseSplitPair refuses an amendment after which a payment and its credit notes would not fit each other.
func (v *bookView) refuseSplitPair(of *book.Posted, replacement *book.Transaction) error {
	if v.isCreditNote(of.Transaction) {
		keepsLink := LineOf(of.Ref) != "" || of.Purpose == replacement.Purpose
		if keepsLink && slices.Equal(of.Moves, replacement.Moves) {
			return nil
		}
		return problem.Refuse(problem.ClassFailure, "part-of-line", "amend the payment instead, or cancel it and book it again",
			"entry %s takes a payment off its bill, so its amount, accounts and fund are the bill's", of.Ref)
	}

	keepsSpending := func(was, now book.Move) bool {
		return was.Units == now.Units && v.Account(was.To).Class == v.Account(now.To).Class
	}
	if slices.EqualFunc(of.Moves, replacement.Moves, keepsSpending) && dayOf(of.Transaction) == dayOf(replacement) {
		return nil
	}
	for _, note := range v.siblings(of) {
		if v.isCreditNote(note.Transaction) {
			return problem.Refuse(problem.ClassFailure, "part-of-line", "cancel it, which opens the bill again, and book the right payment",
				"entry %s pays a bill through the credit note %s, so its date, amount and kind cannot change alone", of.Ref, note.Ref)
		}
	}
	return nil
}

// refuseLoneReversal refuses to reverse a typed payment without its credit notes.
func (v *bookView) refuseLoneReversal(of *book.Posted) error {
	notes := v.typedCreditNotes(of)
	if notes == nil {
		return nil
	}
	return problem.Refuse(problem.ClassFailure, "part-of-line", "cancel it by itself, without a date or a reference; or cancel the credit note first",
		"entry %s pays a bill through the credit note %s, which must be cancelled with it", of.Ref, notes[0].Ref)
}

// refuseLoneRefund refuses to refund all of a payment whose credit notes would leave its bills paid.
func (v *bookView) refuseLoneRefund(of *book.Posted) error {
	for _, note := range v.siblings(of) {
		if v.isCreditNote(note.Transaction) {
			return problem.Refuse(problem.ClassFailure, "part-of-line", "cancel the credit note first, which opens the bill again",
				"entry %s pays a bill through the credit note %s, so a refund of all of it would leave the bill paid", of.Ref, note.Ref)
		}
	}
	return nil
}
