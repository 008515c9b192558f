package treasury_test

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/nodetest"
)

const december = balanceHeadings + "2024-12-02,Ann Reed,25.00,1025.00\n2024-12-30,Elm Hall,-300.00,725.00\n2024-12-31,Tom Hale,5.00,730.00\n"

// expectYearEnd checks the first reconciliation of 2024.
func (y *importer) expectYearEnd(want string) {
	y.t.Helper()
	r := y.annual("2024").Annual.Reconciliations[0]
	got := r.Statement
	for _, item := range r.Items {
		got += " " + item.Kind + " " + item.Amount
	}
	if got += fmt.Sprintf(" [%s] %s %t", r.Difference, r.Booked, r.Agrees); got != want {
		y.t.Errorf("the reconciliation is %q, want %q", got, want)
	}
}

func TestPaymentTakesTheBanksYear(t *testing.T) {
	t.Parallel()
	for _, closed := range []bool{false, true} {
		y := newRoofCharity(t)
		y.enter("P", "2025-01-02", "-300", "General")
		y.start(december)
		y.acceptAll()
		y.act(assertion("Bank", "2024-12-31", "730"))
		y.expectYearEnd("730.00 dated-later 300.00 [] 1030.00 true")
		y.expectWarnings(books.Days{}, "Amend its date to 2024-12-30")

		if closed {
			done, err := y.Books.Act(t.Context(), books.BookAct{Book: "Relief", Close: "2024-12-31"}, nil)
			nodetest.Must(t, err)
			same := reflect.DeepEqual(done.Reconciliations, y.annual("2024").Annual.Reconciliations)
			if !same || !strings.Contains(fmt.Sprint(done.Warnings), "300.00") {
				t.Errorf("closing has %+v and %q", done.Reconciliations, done.Warnings)
			}
			y.expectYearEnd("730.00 dated-later 300.00 [] 1030.00 true")
		} else {
			y.decide(treasury.Decisions{Accept: []string{y.inbox().Dates[0].ID}})
			y.expectYearEnd("730.00 [] 730.00 true")
		}
		y.expectWarnings(books.Days{}, "")
	}
}

func TestRedatedTransferStaysInTransit(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.open("2024-01-01", "10", "General")
	y.post(books.NewTransaction{Type: "donation", To: "PayPal", Fund: "General", Date: "2024-06-01", Amount: "300"})
	y.importOnly("Bank", balanceHeadings+"2025-01-02,Transfer from PayPal,300.00,310.00\n")
	y.answer("Transfer", model.Answer{What: model.AsTransfer, Account: "PayPal", Fund: "General"})
	y.importOnly("PayPal", balanceHeadings+"2024-12-30,Transfer to Bank,-300.00,0.00\n")
	y.acceptAll()
	y.act(assertion("Bank", "2024-12-31", "10"))

	y.decide(treasury.Decisions{Accept: []string{y.inbox().Dates[0].ID}})
	y.expectYearEnd("10.00 uncleared 300.00 [] 310.00 true")
	y.expectWarnings(books.Days{}, "")
}

func TestReconciliationAddsUp(t *testing.T) {
	t.Parallel()
	y := newRoofCharity(t)
	y.enter("G", "2024-12-01", "100", "General")
	y.enter("P", "2024-12-20", "-30", "General")
	y.expectYearEnd(" [] 70.00 false")
	y.act(assertion("Bank", "2024-12-19", "100"))
	y.expectYearEnd("100.00 between -30.00 [] 70.00 false")

	y.enter("H", "2025-01-05", "8", "General")
	y.act(assertion("Bank", "2025-01-31", "108"))
	y.expectYearEnd("108.00 between -8.00 [-30.00] 70.00 false")

	y.post(books.NewTransaction{Type: "correction", Target: "P", Date: "2025-02-01"})
	y.act(books.BookAct{Close: "2024-12-31"})
	y.act(books.BookAct{Correct: &books.NewCorrection{Ref: "G", Purpose: new("Harvest")}}) // the bank sees no change
	y.expectYearEnd("108.00 between -8.00 reversed-later -30.00 [] 70.00 true")
}

// A bank statement that ends before the year does can confirm the year-end balance only if no later
// lines are waiting to be booked. The report learns that from the backlog files. If those are
// missing or damaged, it must not say that the book agrees with the bank.
func TestEarlyStatementNeedsCheckedStatements(t *testing.T) {
	t.Parallel()
	y := newRoofCharity(t)
	y.start(balanceHeadings + "2024-12-02,Ann Reed,25.00,105.00\n2024-12-20,Tom Hale,-5.00,100.00\n")
	y.reconcile()
	dir := filepath.Join(y.Vault.DataDir(), treasury.BacklogDir)

	for name, lose := range map[string]func(file string) error{
		"missing": os.Remove,
		"damaged": func(file string) error { return os.Truncate(file, 1) },
	} {
		y.inbox()
		y.expectYearEnd("100.00 [] 100.00 true")

		files, err := os.ReadDir(dir)
		nodetest.Must(t, err)
		for _, f := range files {
			nodetest.Must(t, lose(filepath.Join(dir, f.Name())))
		}
		y.expectYearEnd("100.00 [] 100.00 false")
		if passed := fmt.Sprint(y.annual("2024").Annual.Passed); strings.Contains(passed, "agrees") {
			t.Errorf("with a %s check, the report passes %s", name, passed)
		}
	}
}

func TestAnnualReportPassesOnlyWhatHolds(t *testing.T) {
	t.Parallel()
	y := newRoofCharity(t)
	expect := func(text string, want bool) {
		t.Helper()
		if passed := fmt.Sprint(y.annual("2024").Annual.Passed); strings.Contains(passed, text) != want {
			t.Errorf("%q is passed: want %v, got %s", text, want, passed)
		}
	}
	y.enter("G", "2024-01-10", "100", "General")
	y.enter("R", "2024-01-10", "50", "Roof")

	for _, c := range []struct{ text, date, amount, fund string }{
		{"never borrowed", "2024-02-01", "-110", "General"},
		{"No restricted fund spent more", "2024-04-01", "-51", "Roof"},
		{"No account ended a day below zero", "2024-06-01", "-1000", "General"},
	} {
		expect(c.text, true)
		y.enter("out"+c.date, c.date, c.amount, c.fund)
		y.enter("in"+c.date, c.date[:9]+"5", c.amount[1:], c.fund)
		expect(c.text, false)
	}

	const closed = "The year is closed"
	expect(closed, false)
	y.act(books.BookAct{Close: "2024-12-30"})
	expect(closed, false)
	y.act(books.BookAct{Close: "2024-12-31"})
	expect(closed, true)
}

func TestAnnualReportOmitsLaterDeadlines(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.enter("Z", "2024-06-01", "100", "Zakat")
	for year, want := range map[string]bool{"2024": false, "2025": true} {
		r := y.annual(year)
		if got := fmt.Sprint(r.Warnings, r.Annual.Concerns); strings.Contains(got, "overdue") != want {
			t.Errorf("%s: %s", year, got)
		}
	}
}

func TestVaultBehindTheLedgerCausesNoGap(t *testing.T) {
	t.Parallel()
	y := newRoofCharity(t)
	y.start(february)
	backup := map[uuid.UUID]bool{}
	for e, err := range y.Vault.All() {
		nodetest.Must(t, err)
		backup[e.ID] = true
	}

	y.enter("outstanding", "2025-03-15", "-12", "General")
	y.enter("cleared", "2025-03-20", "-30", "General")
	y.importAnswered("Bank", march)
	y.acceptAll()
	var lost []uuid.UUID
	for e, err := range y.Vault.All() {
		nodetest.Must(t, err)
		if !backup[e.ID] {
			lost = append(lost, e.ID)
		}
	}
	_, err := y.Vault.Forget(t.Context(), lost...)
	nodetest.Must(t, err)

	y.enter("recent", "2025-04-15", "-7", "General")
	y.importAnswered("Bank", balanceHeadings+"2025-04-10,Ann Reed,1.00,981.00\n2025-04-20,Tom Hale,2.00,983.00\n")
	y.expectGaps("")
	y.enter("invented", "2025-03-01", "500", "General")
	y.expectWarnings(books.Days{}, "the book is off by")
}

func TestEarlyStatementYieldsToLaterLines(t *testing.T) {
	t.Parallel()
	for name, later := range map[string]string{
		"waiting": "2024-12-28,Elm Hall,-60.00,40.00\n2024-12-29,Ann Reed,1.00,41.00\n",
		"gap":     "2025-01-05,Elm Hall,-5.00,35.00\n2025-01-06,Ann Reed,1.00,36.00\n",
	} {
		t.Run(name, func(t *testing.T) {
			y := newRoofCharity(t)
			y.start(balanceHeadings + "2024-12-02,Ann Reed,25.00,105.00\n2024-12-20,Tom Hale,-5.00,100.00\n")
			y.reconcile()
			y.expectYearEnd("100.00 [] 100.00 true")

			y.importOnly("Bank", balanceHeadings+later)
			y.expectYearEnd("100.00 [] 100.00 false")
			if a := y.annual("2024").Annual; strings.Contains(fmt.Sprint(a.Passed), "agrees") || !strings.Contains(fmt.Sprint(a.Concerns), "last compared") {
				t.Errorf("the report passes %q, with the concerns %q", a.Passed, a.Concerns)
			}

			reasons := map[string]string{"waiting": "wrong-lines", "gap": "differs"}
			y.expectClose("2024-12-31", reasons[name])
		})
	}
}

func TestDifferenceIsListedOnceWithAdvice(t *testing.T) {
	t.Parallel()
	y := newRoofCharity(t)
	lastYear := time.Now().Year() - 1
	y.openFund("Bank", "General", fmt.Sprint(lastYear-1, "-12-31"), "100")
	y.enter("cheque", fmt.Sprint(lastYear, "-12-20"), "-30", "General")

	a := assertion("Bank", fmt.Sprint(lastYear, "-12-31"), "100")
	a.Book = "Relief"
	done, err := y.Books.Act(t.Context(), a, nil)
	nodetest.Must(t, err)
	if !strings.Contains(done.What, "reconcile the account") {
		t.Errorf("the assertion says %q", done.What)
	}
	if got := y.check().YearEnds; len(got) != 1 || got[0].Date.Time().Year() != lastYear {
		t.Errorf("the year ends are %+v", got)
	}
}
