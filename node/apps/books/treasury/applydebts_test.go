package treasury_test

import (
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
)

// newLetter returns a book in which Ann Reed owes 60 and 40 for the hall.
func newLetter(t *testing.T) *importer {
	y := newDebtCharity(t)
	y.openFund("Bank", "General", "2024-12-31", "5000")
	y.withPayee("Ann Reed", books.NewTransaction{Debt: books.DebtInvoice, From: "Hire", Ref: "I1", Date: "2025-02-01", Amount: "60"})
	y.withPayee("Ann Reed", books.NewTransaction{Debt: books.DebtInvoice, From: "Hire", Ref: "I2", Date: "2025-02-02", Amount: "40"})
	return y
}

func TestBouncedPaymentReopensItsInvoices(t *testing.T) {
	t.Parallel()
	for amount, stillOwed := range map[string]string{"60.00": "Ann 40.00", "100.00": "", "25.00": "Ann 35.00, Ann 40.00"} {
		t.Run(amount, func(t *testing.T) {
			t.Parallel()
			y := newLetter(t)
			y.review("Bank", statementHeadings+"2025-03-01,Ann Reed,cheque,"+amount+"\n")
			plan := y.planWithoutGuesses()
			if amount == "25.00" {
				plan.edit("cheque", "settles=I1")
			}
			if len(plan.rows) > 0 {
				nodetest.Must(t, y.bookPlan(plan))
			}
			y.expectOwed(stillOwed)

			bounce := statementHeadings + "2025-03-05,Ann Reed,returned cheque,-" + amount + "\n"
			y.review("Bank", bounce)
			plan = y.planWithoutGuesses()
			if len(plan.rows) > 0 {
				nodetest.Must(t, y.bookPlan(plan))
			}
			y.expectOwed("Ann 60.00, Ann 40.00")
			y.expectTotals(map[string]int64{"Bank": 5000, "Hire": 100, "Invoices": 100})
			y.expectFindings("^$")

			y.undo("Bank", bounce)
			y.expectOwed(stillOwed)
		})
	}
}

func TestPaymentBouncesWithinOneStatement(t *testing.T) {
	t.Parallel()
	y := newLetter(t)
	y.review("Bank", statementHeadings+
		"2025-03-01,Ann Reed,cheque,60.00\n"+
		"2025-03-05,Ann Reed,unpaid,-60.00\n"+
		"2025-03-12,Ann Reed,again,60.00\n")
	plan := y.planWithoutGuesses().edit("unpaid", "what=refund").edit("again", "what=owed", "settles=I1")
	nodetest.Must(t, y.bookPlan(plan))

	y.expectOwed("Ann 40.00")
	y.expectTotals(map[string]int64{"Bank": 5060, "Hire": 100})
}

func TestReturnedPaymentReopensItsBill(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.review("Bank", statementHeadings+"2025-03-05,Northern Water,bill,-300.00\n2025-03-07,Northern Water,returned,300.00\n")
	y.expectWaiting(y.planWithoutGuesses(), "call the line a refund")

	nodetest.Must(t, y.bookPlan(y.planWithoutGuesses().edit("returned", "what=refund")))
	y.expectOwed("Dora 80.00, Northern 300.00, Dora 50.00")
}

func TestOwedRowSettlesOnlyItsPayeesDebt(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.review("Bank", statementHeadings+"2025-04-01,Northern Water,deposit,-50.00\n")
	nodetest.Must(t, y.bookPlan(y.planWithoutGuesses().edit("deposit", "what=owed", "account=Bills", "settles=")))
	y.expectOwed("Dora 80.00, Northern 250.00, Dora 50.00")
}

func TestAmendedPaymentWarnsOfAnOverpayment(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.withPayee("Dora Finch", books.NewTransaction{Debt: books.DebtRepay, Ref: "P1", Settles: "B1", From: "Bank", Date: "2025-04-01", Amount: "80"})
	y.withPayee("Dora Finch", books.NewTransaction{Debt: books.DebtRepay, Ref: "P2", Settles: "B2", From: "Bank", Date: "2025-04-02", Amount: "50"})

	warnings := y.warningsOf(books.BookAct{Allocate: &books.NewAllocation{Ref: "P2", Debts: []string{"B1"}}})
	if !strings.Contains(warnings, "overpayment") {
		t.Errorf("the warnings are %q", warnings)
	}
}

func TestOwedRowWithTheDefaultFundFindsARestrictedBill(t *testing.T) {
	t.Parallel()
	for _, account := range []string{"", "Bills"} {
		y := newDebtor(t)
		y.openFund("Bank", "Roof", "2024-12-31", "500")
		bill := &books.NewTransaction{Debt: books.DebtBill, Ref: "S", Fund: "Roof", Date: "2025-03-03", Amount: "500"}
		payee := treasury.Private{Recipient: &vault.Person{Name: "Slate Ltd"}}
		_, err := y.Act(t.Context(), books.BookAct{Book: "Relief", Post: bill}, payee, nil)
		nodetest.Must(t, err)
		y.review("Bank", statementHeadings+"2025-04-01,Slate Ltd,part,-70.00\n")

		plan := y.planWithoutGuesses().edit("part", "what=owed", "account="+account)
		warnings := strings.Join(y.decide(treasury.Decisions{Plan: plan.answers(t)}).Warnings, "\n")
		if !strings.Contains(warnings, "the fund of the debt") {
			t.Errorf("the warnings are %q", warnings)
		}
		y.expectTotals(map[string]int64{"Bank Roof": 430, "Bank General": 5000})
	}
}

func TestOwedRowSaysThatNoDebtFits(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.review("Bank", statementHeadings+"2025-04-01,Slate Ltd,part,-70.00\n")
	y.expectWaiting(y.planWithoutGuesses().edit("part", "what=owed"), "no open debt fits")
}
