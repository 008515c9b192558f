package treasury_test

import (
	"crypto/rand"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"pyvnode/ledger/record"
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

func TestPickedLineTakesWhatWasTyped(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		line  string
		typed books.NewTransaction
		want  map[string]int64
	}{
		"a bill's payment": {"-100", books.NewTransaction{Debt: books.DebtRepay, Settles: "W", From: "Bank"}, map[string]int64{"Aid": 430, "Bills": 330}},
		"a transfer":       {"100", books.NewTransaction{Type: "transfer", From: "Stripe", To: "Bank", Fund: "General"}, map[string]int64{"Stripe": -100, "Gifts": 0}},
		"a loan":           {"100", books.NewTransaction{Debt: books.DebtBorrow, From: "Bills", To: "Bank", Fund: "General"}, map[string]int64{"Bills": 530, "Gifts": 0}},
		"another fund":     {"100", books.NewTransaction{Type: "donation", From: "Gifts", To: "Bank", Fund: "Roof"}, map[string]int64{"Gifts Roof": 100, "Gifts General": 0}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newDebtor(t)
			statement := statementHeadings + "2025-03-10,Elm Hall,FPI," + c.line + "\n"
			line := y.importAnswered("Bank", statement).Lines[0].Ref
			c.want["Bank"] = y.totals()["Bank"] / 100

			c.typed.Date, c.typed.Amount, c.typed.SameAs = "2025-03-09", "100", line
			header, err := record.NewHeader(time.Now(), rand.Reader)
			nodetest.Must(t, err)
			act := books.BookAct{Book: "Relief", Post: &c.typed, Header: &header}
			for range 2 { // A second click changes nothing.
				_, err := y.Write(t.Context(), act, nil)
				nodetest.Must(t, err)
				y.expectTotals(c.want)
			}

			y.importOnly("Bank", statement)
			y.expectTotals(c.want)
			if n := y.inbox().Waiting; n != 0 {
				t.Errorf("%d lines wait", n)
			}
		})
	}
}

func TestPickedLineGetsTheTypedName(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	line := y.importAnswered("Bank", statementHeadings+"2025-03-10,J SMITH,wages,-45\n").Lines[0].Ref
	y.typeWith("Caretaker", books.NewTransaction{Type: "payment", Date: "2025-03-10", Amount: "45", From: "Bank", SameAs: line})

	found, err := y.Revealer().Search(t.Context(), books.EntriesQuestion{BookQuestion: relief, Ref: books.NextVersion(line)}, nil)
	nodetest.Must(t, err)
	if who := found.Entries[0].Who; who != "Caretaker" {
		t.Errorf("the payee is %q", who)
	}
	y.expectTotals(map[string]int64{"Bank": 4955})
}

func TestAmendedEntryIsNotCancelledForADifferentLine(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	line := y.importAnswered("Bank", statementHeadings+"2025-03-10,Elm Hall,rent,-45\n").Lines[0].Ref
	y.enter("typo", "2025-03-09", "-54", "Roof")

	_, err := y.Write(t.Context(), books.BookAct{Book: "Relief", Correct: &books.NewCorrection{Ref: "typo", Amount: "45", SameAs: line}}, nil)
	treasurytest.ExpectRefusal(t, err, "other accounts or funds")
}

func TestTypedEntriesMayAddUpToALine(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	line := y.importAnswered("Bank", statementHeadings+"2025-03-10,,BACS batch,-75\n").Lines[0].Ref
	y.enter("first", "2025-03-10", "-51", "General")
	second := books.NewTransaction{Type: "payment", Ref: "second", Date: "2025-03-10", Amount: "24", From: "Bank"}
	if got := y.typeWith("Bob", second); !slices.Equal(got, []string{line}) {
		t.Fatalf("the candidates are %q", got)
	}

	second.SameAs = line
	y.typeWith("Bob", second)
	y.expectTotals(map[string]int64{"Bank": 4925})
	if plan := y.plan().String(); !strings.Contains(plan, "first, second (entries") {
		t.Errorf("the line is not offered its parts:\n%s", plan)
	}
}
