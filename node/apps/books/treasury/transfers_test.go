package treasury_test

import (
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
)

func TestCardBillIsSplitByFund(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.act(books.BookAct{Account: &books.NewAccount{Label: "Card", Class: "payable", Asset: "USD/2"}})
	for _, purchase := range []books.NewTransaction{
		{Date: "2025-01-20", Amount: "120", Fund: "General"},
		{Date: "2025-01-21", Amount: "300", Fund: "Zakat"},
		{Date: "2025-02-10", Amount: "500", Fund: "General"}, // on the next bill
	} {
		purchase.Type = "payment"
		purchase.From = "Card"
		y.post(purchase)
	}
	payBill := func(line string, answers map[string]treasury.Answer) *treasury.ImportedStatement {
		in := treasury.Importing{Account: "Bank", Answers: answers}
		return y.file(in, bank.Mapping{Transfers: map[string]string{"CARD BILL": "Card"}}, statementHeadings+line)
	}

	const bill = "2025-02-20,Card Services,CARD BILL,-420\n"
	asked := payBill(bill, nil).Lines[0]
	y.expectTotals(map[string]int64{"Bank": 0})

	payBill(bill, map[string]treasury.Answer{asked.BankRef(): {What: treasury.AsTransfer, Account: "Card"}})
	y.expectTotals(map[string]int64{"Card General": 500, "Card Zakat": 0, "Bank General": -120, "Bank Zakat": -300})

	// The card's own statement lists the payment as one line.
	y.review("Card", statementHeadings+"2025-02-21,,Payment from Bank,420\n")
	y.expectInbox("")

	// A bill that only the default fund owes needs no answer.
	payBill("2025-03-20,Card Services,CARD BILL,-500\n", nil)
	y.expectTotals(map[string]int64{"Card General": 0, "Card Zakat": 0})
}
