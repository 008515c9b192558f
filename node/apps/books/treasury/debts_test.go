package treasury_test

import (
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/model"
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

func TestPrivatePayeeChoosesTheDebt(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	repay := func(who, ref, amount, settles string) string {
		return y.withPayee(who, books.NewTransaction{Debt: books.DebtRepay, From: "Bank", Ref: ref, Date: "2025-04-01", Amount: amount, Settles: settles})
	}
	if warnings := repay("Northern Water Ltd", "P1", "300", ""); strings.Contains(warnings, "debt") {
		t.Errorf("an exact match gives %q", warnings)
	}
	if warnings := repay("Slate Roofing", "P2", "50", ""); !strings.Contains(warnings, "settles no debt") {
		t.Errorf("a deposit gives %q", warnings)
	}
	y.expectOwed("Dora 80.00, Dora 50.00, Slate -50.00")
	y.expectWarnings(books.Days{}, "entry P2 settles no debt")
	y.act(books.BookAct{Allocate: &books.NewAllocation{Ref: "P2"}})
	y.expectWarnings(books.Days{}, "")

	if warnings := repay("Slate Roofing", "P3", "80", "B1"); !strings.Contains(warnings, "somebody else") {
		t.Errorf("another payee's debt gives %q", warnings)
	}
	if n := y.checked(books.Days{}).UncomparedPayees; n != 2 {
		t.Errorf("%d payments are not compared, want 2", n)
	}
	y.inbox() // compares the names
	y.expectWarnings(books.Days{}, "entry P3 settles somebody else's debt: entry B1")
	y.expectWarnings(books.Days{Until: 20250331}, "")
	y.act(books.BookAct{Allocate: &books.NewAllocation{Ref: "P3", Debts: []string{books.NoDebt}}})
	y.expectWarnings(books.Days{}, "")
	y.expectOwed("Dora 80.00, Dora 50.00, Slate -50.00, Slate -80.00")
}

func TestPayeeIsNotAlwaysTheCreditor(t *testing.T) {
	t.Parallel()
	y := newDebtCharity(t)
	y.openFund("Bank", "General", "2024-12-31", "5000")
	y.act(books.BookAct{Account: &books.NewAccount{Label: "Card", Class: "payable", Asset: "USD/2"}})
	wages := []books.NewPart{{Amount: "800", From: "Bank", To: "Aid"}, {Amount: "200", From: "Bills", To: "Aid"}}
	y.withPayee("Ann Reed", books.NewTransaction{Date: "2025-01-31", Parts: wages})
	y.withPayee("Hill Street Shop", books.NewTransaction{Type: "payment", Date: "2025-01-31", Amount: "30", From: "Card", To: "Aid"})

	y.withPayee("Tax office", books.NewTransaction{Debt: books.DebtRepay, Date: "2025-02-20", Amount: "200", From: "Bank", To: "Bills"})
	y.withPayee("Plastic Ltd", books.NewTransaction{Debt: books.DebtRepay, Date: "2025-02-20", Amount: "30", From: "Bank", To: "Card"})
	y.inbox() // compares the names
	y.expectOwed("")
	y.expectWarnings(books.Days{}, "")
}

func TestLineSettlesWhatItPicks(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		line, edit, owed string
	}{
		"its suggestion": {"Northern Water,,-300", "accept=yes", "Dora 80.00, Dora 50.00"},
		"no name":        {",CHEQUE 104,-300", "settles=W", "Dora 80.00, Dora 50.00"},
		"a part":         {"Northern Water,,-100", "settles=W", "Dora 80.00, Northern 200.00, Dora 50.00"},
		"several":        {"Dora Finch,,-130", "settles=B1,B2", "Northern 300.00"},
		"too much":       {"Northern Water,,-310", "settles=W", "Dora 80.00, Dora 50.00, Northern -10.00"},
		"the only debt":  {"Northern Water,,-100", "what=owed", "Dora 80.00, Northern 200.00, Dora 50.00"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newDebtor(t)
			y.addCatchAlls()
			y.importOnly("Bank", statementHeadings+"2025-04-05,"+c.line+"\n")
			y.expectWaiting(y.plan(), "may be the same money")
			y.expectOwed(allOwed)

			nodetest.Must(t, y.bookPlan(y.plan().edit("2025", c.edit)))
			y.expectOwed(c.owed)
			y.expectTotals(map[string]int64{"Aid": 430})
		})
	}
}

func TestLineThatNamesAnotherDebtWaits(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.importOnly("Bank", statementHeadings+"2025-04-05,Northern Water,,-70\n")
	y.expectWaiting(y.plan().edit("Northern", "settles=B1"), "has another name")
}

func TestBouncedPaymentReopensItsInvoices(t *testing.T) {
	t.Parallel()
	for amount, stillOwed := range map[string]string{"60": "Ann 40.00", "100": "", "25": "Ann 35.00, Ann 40.00"} {
		t.Run(amount, func(t *testing.T) {
			t.Parallel()
			y := newLetter(t)
			y.importOnly("Bank", statementHeadings+"2025-03-01,Ann Reed,cheque,"+amount+"\n")
			y.answer("cheque", model.Answer{Settles: "I1,I2"})
			y.expectOwed(stillOwed)

			bounce := statementHeadings + "2025-03-05,Ann Reed,returned cheque,-" + amount + "\n"
			y.importOnly("Bank", bounce)
			nodetest.Must(t, y.bookPlan(y.plan().edit("returned", "accept=yes")))
			y.expectOwed("Ann 60.00, Ann 40.00")
			y.expectTotals(map[string]int64{"Bank": 5000, "Hire": 100, "Invoices": 100})

			y.undo("Bank", bounce)
			y.expectOwed(stillOwed)
		})
	}
}
