package books_test

import (
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

// write writes an act. If that needs an approval, it has it approved, and writes the act again.
func (b *builderBook) write(a books.BookAct) error {
	a.Book = "Relief"
	done, err := b.treasury.Write(b.t.Context(), a, nil)
	if err == nil && done.Action == book.ActionPropose {
		b.approve()
		_, err = b.treasury.Write(b.t.Context(), a, nil)
	}
	return err
}

// newCreditedBook returns a book whose bills are paid by the approved payment P and its credit notes.
func newCreditedBook(t *testing.T) *builderBook {
	b := newBuilderBook(t)
	b.approveSpending("Best Builders", "95")
	post := &books.NewTransaction{Ref: "P", Proposal: b.check("alice").Proposed[0].ID.String(), SameAs: "B50,B45"}
	nodetest.Must(t, b.write(books.BookAct{Post: post}))
	return b
}

func TestCancelledPaymentTakesItsCreditNotes(t *testing.T) {
	t.Parallel()
	for name, acts := range map[string][]books.BookAct{
		"a reversal":     {{Post: &books.NewTransaction{Type: "correction", Target: "P"}}},
		"a cancellation": {{Correct: &books.NewCorrection{Ref: "P", Cancel: true}}},
		"after an amendment": {
			{Correct: &books.NewCorrection{Ref: "P", Purpose: new("the gutter")}},
			{Correct: &books.NewCorrection{Ref: "P/2", Cancel: true}},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newCreditedBook(t)
			for _, a := range acts {
				nodetest.Must(t, b.write(a))
			}
			b.expectSpending("95.00")
			b.expect(2, 0)
		})
	}
}

func TestPaymentCannotLeaveItsCreditNotes(t *testing.T) {
	t.Parallel()
	b := newCreditedBook(t)
	for _, a := range []books.BookAct{
		{Correct: &books.NewCorrection{Ref: "P", Amount: "40"}},
		{Correct: &books.NewCorrection{Ref: "P", To: "Bills"}},
		{Post: &books.NewTransaction{Type: "correction", Target: "P", Ref: "undo"}},
		{Post: &books.NewTransaction{Type: "refund", Target: "P"}},
		{Batch: []books.BookAct{{Post: &books.NewTransaction{Type: "correction", Target: "P"}}}},
	} {
		treasurytest.ExpectRefusal(t, b.write(a), "credit note")
	}
	b.expectSpending("95.00")
	b.expect(0, 0)
}
