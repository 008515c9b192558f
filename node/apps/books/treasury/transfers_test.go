package treasury_test

import (
	"slices"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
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
	payBill := func(line string, answers map[string]model.Answer) *treasury.ImportedStatement {
		in := treasury.Importing{Account: "Bank", Answers: answers}
		return y.file(in, bank.Mapping{Transfers: map[string]string{"CARD BILL": "Card"}}, statementHeadings+line)
	}

	const bill = "2025-02-20,Card Services,CARD BILL,-420\n"
	asked := payBill(bill, nil).Lines[0]
	y.expectTotals(map[string]int64{"Bank": 0})

	payBill(bill, map[string]model.Answer{asked.BankRef: {What: model.AsTransfer, Account: "Card"}})
	y.expectTotals(map[string]int64{"Card General": 500, "Card Zakat": 0, "Bank General": -120, "Bank Zakat": -300})

	// The card's own statement lists the payment as one line.
	y.review("Card", statementHeadings+"2025-02-21,,Payment from Bank,420\n")
	y.expectInbox("")

	// A bill that only the default fund owes needs no answer.
	payBill("2025-03-20,Card Services,CARD BILL,-500\n", nil)
	y.expectTotals(map[string]int64{"Card General": 0, "Card Zakat": 0})
}

func TestCardBillIsSplitOnEveryPath(t *testing.T) {
	t.Parallel()
	const (
		cardLine = statementHeadings + "2025-02-20,Payment received,thank you,60\n"
		bankLine = statementHeadings + "2025-02-20,Plastic Ltd,bill,-60\n"
	)
	accept := func(y *importer, change model.Answer) *treasury.Decided {
		return y.decide(treasury.Decisions{Accept: []string{y.inbox().Groups[0].ID}, Change: change})
	}
	for name, pay := range map[string]func(*importer){
		"the card's line asks for the account": func(y *importer) {
			if l := y.review("Card", cardLine).Lines[0]; len(l.Parts) != 2 {
				y.t.Errorf("the suggestion is %+v, want a split", l.Answer)
			}
			accept(y, model.Answer{Account: "Bank"})
			y.review("Bank", bankLine)
			accept(y, model.Answer{}) // the line does not name the card, so its match is confirmed
		},
		"the card's line is answered with a fund": func(y *importer) {
			y.review("Card", cardLine)
			accept(y, model.Answer{What: model.AsTransfer, Account: "Bank", Fund: "Zakat"})
		},
		"the bank's line is answered with a fund": func(y *importer) {
			y.review("Bank", bankLine)
			done := accept(y, model.Answer{What: model.AsTransfer, Account: "Card", Fund: "General"})
			if !strings.Contains(strings.Join(done.Warnings, ";"), "the funds that owe it") {
				y.t.Errorf("the warnings %q do not mention the split", done.Warnings)
			}
			y.review("Card", cardLine)
		},
		"the bank's line was booked as a payment": func(y *importer) {
			y.script("Bank", bankLine)
			y.review("Card", cardLine)
			accept(y, model.Answer{})
			y.review("Bank", bankLine)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newCardUser(t)
			pay(y)
			y.expectTotals(map[string]int64{"Card General": 0, "Card Zakat": 0, "Bank General": 280, "Bank Zakat": 260})
			if waiting := y.inbox().Groups; len(waiting) > 0 {
				t.Errorf("a line waits: %s", waiting[0].Why)
			}
		})
	}
}

func TestCardBillFromOneFundWarns(t *testing.T) {
	t.Parallel()
	y := newCardUser(t)
	want := books.CardOverpaidWarning("Card", "General")

	typed := &books.NewTransaction{Type: "payment", Date: "2025-02-20", Amount: "60", From: "Bank", To: "Card", Fund: "General"}
	tried, err := y.Books.Act(t.Context(), books.BookAct{Book: relief.Book, DryRun: true, Post: typed}, nil)
	if err != nil || !slices.Contains(tried.Warnings, want) {
		t.Errorf("a typed payment gives %+v, %v", tried, err)
	}

	// The book does not show whose purchases a part payment covers, so the answer stands.
	y.review("Bank", statementHeadings+"2025-02-20,Plastic Ltd,bill,-50\n")
	done := y.decide(treasury.Decisions{
		Accept: []string{y.inbox().Groups[0].ID},
		Change: model.Answer{What: model.AsTransfer, Account: "Card", Fund: "General"},
	})
	y.expectTotals(map[string]int64{"Bank General": 250, "Bank Zakat": 300})
	if !slices.Contains(done.Warnings, want) {
		t.Errorf("an answered line gives the warnings %q", done.Warnings)
	}
}

// newCardUser returns a charity whose funds have 300 each in Bank. General owes 20 on Card, and Zakat 40.
func newCardUser(t *testing.T) *importer {
	y := newCharity(t)
	y.act(books.BookAct{Account: &books.NewAccount{Label: "Card", Class: "payable", Asset: "USD/2"}})
	for fund, owed := range map[string]string{"General": "20", "Zakat": "40"} {
		y.post(books.NewTransaction{Type: "donation", Date: "2025-01-05", Amount: "300", To: "Bank", Fund: fund})
		y.post(books.NewTransaction{Type: "payment", Date: "2025-01-20", Amount: owed, From: "Card", Fund: fund})
	}
	return y
}
