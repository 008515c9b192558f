package treasury_test

import (
	"errors"
	"slices"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

// typeWith types an entry of the general fund, and returns the references of the candidates that refuse it.
func (y *importer) typeWith(who string, n books.NewTransaction) (candidates []string) {
	y.t.Helper()
	n.Fund = "General"
	_, err := y.Act(y.t.Context(), books.BookAct{Book: "Relief", Post: &n}, treasury.Private{Recipient: &vault.Person{Name: who}}, nil)
	refused, ok := errors.AsType[*treasury.MayRepeatError](err)
	if !ok {
		nodetest.Must(y.t, err)
		return nil
	}
	for _, c := range refused.Candidates {
		candidates = append(candidates, c.Ref)
	}
	return candidates
}

func TestTypedEntryMayRepeatALine(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	y.importAnswered("Bank", statementHeadings+"2025-03-10,Elm Hall,rent,-45.60\n")
	for name, c := range map[string]struct {
		who, date, amount, from string
		refused                 bool
	}{
		"another name":            {"Landlord", "2025-03-12", "45.60", "Bank", true},
		"a cheque of last year":   {"Landlord", "2025-01-01", "45.60", "Bank", true},
		"later, with the name":    {"Elm Hall", "2025-06-01", "45.60", "Bank", true},
		"later, by another name":  {"Landlord", "2025-03-21", "45.60", "Bank", false},
		"another amount":          {"Elm Hall", "2025-03-10", "45.00", "Bank", false},
		"from a different source": {"Elm Hall", "2025-03-10", "45.60", "Stripe", false},
	} {
		got := y.typeWith(c.who, books.NewTransaction{Type: "payment", Date: c.date, Amount: c.amount, From: c.from})
		if (got != nil) != c.refused {
			t.Errorf("%s: the candidates are %q", name, got)
		}
	}
}

func TestTypedEntryIsDroppedOrKept(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	line := y.importAnswered("Bank", statementHeadings+"2025-03-10,Elm Hall,rent,-45\n").Lines[0].Ref
	payment := books.NewTransaction{Type: "payment", Date: "2025-03-10", Amount: "45", From: "Bank", SameAs: line}
	y.typeWith("Elm Hall", payment)
	y.expectTotals(map[string]int64{"Bank": 4955})

	payment.SameAs = model.None
	y.typeWith("Elm Hall", payment)
	y.expectTotals(map[string]int64{"Bank": 4910})
}

func TestAmendedEntryMayRepeatALine(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	line := y.importAnswered("Bank", statementHeadings+"2025-03-10,Elm Hall,rent,-45\n").Lines[0].Ref
	y.enter("typo", "2025-03-09", "-54", "General")

	amend := books.BookAct{Book: "Relief", Correct: &books.NewCorrection{Ref: "typo", Amount: "45"}}
	_, err := y.Write(t.Context(), amend, nil)
	treasurytest.ExpectRefusal(t, err, line)
	amend.Correct.SameAs = line
	_, err = y.Write(t.Context(), amend, nil)
	nodetest.Must(t, err)
	y.expectTotals(map[string]int64{"Bank": 4955})
}

func TestLateBillIsSettledByItsLine(t *testing.T) {
	t.Parallel()
	for _, account := range []string{"Bank", "Card"} {
		y := newDebtor(t)
		y.act(books.BookAct{Account: &books.NewAccount{Label: "Card", Class: "payable", Asset: "USD/2"}})
		line := y.importAnswered(account, statementHeadings+"2025-03-10,Ace Print,order,-70\n").Lines[0].Ref
		bill := books.NewTransaction{Debt: books.DebtBill, From: "Bills", Date: "2025-03-01", Amount: "70"}
		if got := y.typeWith("Ace Print", bill); !slices.Equal(got, []string{line}) {
			t.Fatalf("%s: the candidates are %q", account, got)
		}

		bill.SameAs = line
		y.typeWith("Ace Print", bill)
		y.expectTotals(map[string]int64{"Aid": 500, "Bills": 430})
	}
}

func TestTypedPaymentMayPayABill(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	payment := books.NewTransaction{Type: "payment", Date: "2025-03-10", Amount: "100", From: "Bank"}
	if got := y.typeWith("Northern Water", payment); !slices.Equal(got, []string{"W"}) {
		t.Fatalf("the candidates are %q", got)
	}
	payment.SameAs = "W"
	y.typeWith("Northern Water", payment)
	y.expectOwed("Dora 80.00, Northern 200.00, Dora 50.00")
	y.expectTotals(map[string]int64{"Aid": 430})
}

func TestLockedVaultComparesAmounts(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	line := y.importAnswered("Bank", statementHeadings+"2025-03-10,Elm Hall,rent,-45\n").Lines[0].Ref
	y.Vault = nil
	for _, post := range []books.NewTransaction{{Type: "payment", From: "Bank"}, {Debt: books.DebtBill}} {
		post.Date, post.Amount, post.Fund = "2025-03-09", "45", "General"
		_, err := y.Write(t.Context(), books.BookAct{Book: "Relief", Post: &post}, nil)
		treasurytest.ExpectRefusal(t, err, line)
	}
}
