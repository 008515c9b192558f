package treasury_test

import (
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

func TestTypedCardPaymentPaysItsBill(t *testing.T) {
	t.Parallel()
	y := newDebtCharity(t)
	y.act(books.BookAct{Account: &books.NewAccount{Label: "Card", Class: "payable", Asset: "USD/2"}})
	y.withPayee("Dora Finch", books.NewTransaction{Debt: books.DebtBill, Ref: "B1", From: "Bills", Date: "2025-02-01", Amount: "80"})
	write := func(n books.NewTransaction) error {
		n.From = "Card"
		n.Date = "2025-02-05"
		n.Amount = "80"
		_, err := y.Write(t.Context(), books.BookAct{Book: "Relief", Post: &n}, nil)
		return err
	}

	treasurytest.ExpectRefusal(t, write(books.NewTransaction{Type: "payment", Fund: "General"}), "same money as B1")
	treasurytest.ExpectRefusal(t, write(books.NewTransaction{Debt: books.DebtRepay, Settles: "B1"}), "is a card")
	nodetest.Must(t, write(books.NewTransaction{Type: "payment", Ref: "P", SameAs: "B1"}))
	y.expectTotals(map[string]int64{"Bills": 0, "Card": 80})

	y.act(books.BookAct{Correct: &books.NewCorrection{Ref: "P", Cancel: true}})
	y.expectTotals(map[string]int64{"Bills": 80, "Card": 0})
}
