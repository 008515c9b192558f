package treasury_test

import (
	"strings"
	"testing"

	"pyvnode/node/apps/books"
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
		"2025-03-05,Ann Reed,returned cheque,-60.00\n")
	if plan := y.planWithoutGuesses(); len(plan.rows) > 0 {
		nodetest.Must(t, y.bookPlan(plan))
	}
	y.expectOwed("Ann 60.00, Ann 40.00")

	y.review("Bank", statementHeadings+"2025-03-12,Ann Reed,transfer,60.00\n")
	y.expectOwed("Ann 40.00")
	y.expectTotals(map[string]int64{"Bank": 5060, "Hire": 100})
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
