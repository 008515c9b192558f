package treasury_test

import (
	"fmt"
	"strings"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/explain"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

const (
	february = balanceHeadings + "2025-02-10,Ann Reed,50.00,950.00\n2025-02-20,Tom Hale,50.00,1000.00\n"
	march    = balanceHeadings + "2025-03-10,Ann Reed,10.00,1010.00\n2025-03-20,Elm Hall,-30.00,980.00\n"
)

// open types in an opening balance of Bank, and returns the warnings.
func (y *importer) open(date, amount, fund string) []string {
	y.t.Helper()
	if _, ok := y.totals()[books.OpeningAccount]; !ok {
		y.act(books.BookAct{Account: &books.NewAccount{Label: books.OpeningAccount, Class: "equity", Asset: "USD/2"}})
	}
	post := &books.NewTransaction{Type: "opening", Date: date, Amount: amount, Fund: fund, To: "Bank"}
	done, err := y.Books.Act(y.t.Context(), books.BookAct{Book: "Relief", Post: post}, nil)
	nodetest.Must(y.t, err)
	return done.Warnings
}

func (y *importer) cancel(ref string) {
	y.t.Helper()
	y.act(books.BookAct{Correct: &books.NewCorrection{Ref: ref, Cancel: true}})
}

// cancelAsOlderRelease cancels an imported entry without making its line wait again.
func (y *importer) cancelAsOlderRelease(ref, date string) {
	y.t.Helper()
	y.act(books.BookAct{Batch: []books.BookAct{{Post: &books.NewTransaction{Type: "correction", Ref: "cancelled", Target: ref, Date: date}}}})
}

// start imports a statement of Bank, and confirms its opening balance.
func (y *importer) start(text string) *treasury.ImportedStatement {
	y.t.Helper()
	return y.fileAnswered(treasury.Importing{Account: "Bank", Opening: new(true)}, bank.Mapping{}, text)
}

// reconcile confirms the proposed reconciliation of Bank, if there is one. It reports false if that differs.
func (y *importer) reconcile() bool {
	y.t.Helper()
	in := treasury.Reconciling{BookQuestion: relief, Account: y.account("Bank").ID}
	c, err := y.Treasury.Compare(y.t.Context(), in)
	nodetest.Must(y.t, err)
	y.t.Logf("reconcile %d on %v: off by %d", c.Closing, c.Date, c.Difference())
	if c.Date != 0 && c.Difference() == 0 {
		in.Digest = c.Digest
		nodetest.Must(y.t, y.Treasury.Reconcile(y.t.Context(), in))
	}
	return c.Difference() == 0
}

// expectWarnings checks that the warnings for a period contain a text, or that there are none if it is empty.
func (y *importer) expectWarnings(period books.Days, want string) {
	y.t.Helper()
	if got := strings.Join(y.checked(period).Warnings, "\n"); !strings.Contains(got, want) || (want == "" && got != "") {
		y.t.Errorf("the warnings for %v are %q, want %q", period, got, want)
	}
}

func TestOpeningFollowsTheFirstStatement(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	dry := y.fileAnswered(treasury.Importing{Account: "Bank", Opening: new(true), DryRun: true}, bank.Mapping{}, march)
	if dry.Held.Off != "" || dry.Opening.Amount != "1000.00" || strings.Contains(fmt.Sprint(dry.Warnings), "overdrawn") || y.transactions() > 0 {
		t.Errorf("the dry run has %v, %+v and %q", dry.Held, dry.Opening, dry.Warnings)
	}

	y.start(march)
	y.reconcile()
	y.start(february)
	y.expectTotals(map[string]int64{"Bank": 980, books.OpeningAccount: 900})
	y.expectWarnings(books.Days{}, "")

	y.undo("Bank", february)
	y.expectTotals(map[string]int64{"Bank": 980, books.OpeningAccount: 1000})
	y.expectWarnings(books.Days{}, "")
	y.undo("Bank", march)
	y.expectTotals(map[string]int64{"Bank": 0})
}

func TestTypedOpeningMovesBackOnceConfirmed(t *testing.T) {
	t.Parallel()
	for name, file := range map[string]string{
		"balances":    march,
		"no balances": statementHeadings + "2025-03-10,Ann Reed,,10\n2025-03-20,Elm Hall,,-30\n",
		"from zero":   balanceHeadings + "2025-03-10,Ann Reed,1010.00,1010.00\n2025-03-20,Elm Hall,-30.00,980.00\n",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newCharity(t)
			y.open("2025-04-15", "$980.00", "General")
			y.importAnswered("Bank", file)
			y.expectWarnings(books.Days{}, "instead of 980.00 on 2025-04-15")

			y.decide(treasury.Decisions{Accept: []string{y.inbox().Openings[0].ID}})
			y.expectTotals(map[string]int64{"Bank": 980})
			y.expectWarnings(books.Days{}, "")
		})
	}
}

func TestOpeningKeepsRestrictedFunds(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.open("2025-04-15", "680", "General")
	y.open("2025-04-15", "300", "Zakat")
	y.start(march)
	y.expectTotals(map[string]int64{"Bank": 980, "Bank Zakat": 300, books.OpeningAccount: 1000})
	y.expectGaps("")

	y.undo("Bank", march)
	y.expectTotals(map[string]int64{"Bank Zakat": 300, books.OpeningAccount: 980})
}

func TestOpeningLeavesClosedPeriodAlone(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.start(march)
	y.act(books.BookAct{Close: "2025-03-31"})
	before := y.transactions()
	out := y.start(february)
	if out.Opening != nil || !strings.Contains(fmt.Sprint(out.Warnings), "so skip them") || y.transactions() != before {
		t.Errorf("got %+v, %q and %d new transactions", out.Opening, out.Warnings, y.transactions()-before)
	}
	y.expectGaps("")
	if got := y.checked(books.Days{}).Warnings; len(got) != 1 || !strings.Contains(got[0], "or else skip them") {
		t.Errorf("the warnings are %q, want only the advice to skip the lines", got)
	}

	y.skipAll()
	y.expectWarnings(books.Days{}, "")
	y.expectWarnings(books.Days{Until: 20250228}, "")
}

func TestOpeningMovesBackOnlyOverBookableLines(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.start(march)
	y.act(books.BookAct{Close: "2025-02-15"})
	y.start(february)
	y.skipAll()
	y.expectTotals(map[string]int64{"Bank": 980, books.OpeningAccount: 950})
	y.expectWarnings(books.Days{}, "")
}

func TestOpeningHidesNoMissingStatement(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.open("2025-01-31", "900", "General")
	y.start(march)
	y.expectGaps("2025-03-20 100.00")
}

func TestGiftIsNotTheOpeningBalance(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.open("2025-03-09", "10", "General")
	y.start(balanceHeadings + "2025-03-10,Ann Reed,10.00,20.00\n2025-03-20,Elm Hall,-3.00,17.00\n")
	y.expectTotals(map[string]int64{"Bank": 17})
}

func TestSecondOpeningIsRefused(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.open("2025-04-15", "980", "General")
	y.expectWarnings(books.Days{}, "")

	y.open("2025-04-15", "5", "Zakat")
	for name, act := range map[string]books.BookAct{
		"posted":    {Post: &books.NewTransaction{Type: "opening", Amount: "1000", Fund: "General", To: "Bank"}},
		"overdrawn": {Post: &books.NewTransaction{Type: "opening", Amount: "80", Fund: "General", From: "Bank", To: books.OpeningAccount}},
		"amended":   {Correct: &books.NewCorrection{Ref: "2", Fund: "General"}},
	} {
		act.Book = "Relief"
		if _, err := y.Books.Act(t.Context(), act, nil); err == nil || explain.Error(err).Reason != "second-opening" {
			t.Errorf("%s: got %v", name, err)
		}
	}

	// Only an item that is a dry run itself may stand in for a changed balance.
	second := &books.NewTransaction{Type: "opening", Amount: "20", Fund: "General", To: "Bank"}
	batch := books.BookAct{Book: "Relief", DryRun: true, Batch: []books.BookAct{{Post: second}, {Post: second, DryRun: true}}}
	tried, err := y.Books.Act(t.Context(), batch, nil)
	nodetest.Must(t, err)
	if tried.Batch[0].Refused == nil || tried.Batch[1].Refused != nil {
		t.Errorf("in a batch, the refusals are %v and %v", tried.Batch[0].Refused, tried.Batch[1].Refused)
	}
	batch.DryRun, batch.Batch = false, batch.Batch[1:]
	if _, err := y.Books.Act(t.Context(), batch, nil); err == nil {
		t.Error("a rehearsal was written")
	}

	treasurytest.OpenUnchecked(t, y.Books, y.writer, "Bank", "General", 1000_00, book.Transaction{Ref: "old", Date: 20250309})
	y.expectWarnings(books.Days{}, "(2025-04-15, 980.00 USD, opening; 2025-03-09, 1000.00 USD, opening)")
}

// annual returns the annual report for a year.
func (y *importer) annual(year string) *books.BookReport {
	y.t.Helper()
	q := books.ReportQuestion{BookQuestion: relief, Kind: books.AnnualReport, Year: year}
	out, err := y.checker().Report(y.t.Context(), q, nil)
	nodetest.Must(y.t, err)
	return out
}

func TestOpeningIsReversedOnItsOwnDateUnlessClosed(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.open("2025-03-09", "1000", "General")
	y.open("2025-04-15", "980", "Zakat")
	y.act(books.BookAct{Close: "2025-03-31"})
	y.act(books.BookAct{Post: &books.NewTransaction{Type: "correction", Target: "1", Ref: "closed"}})
	y.act(books.BookAct{Post: &books.NewTransaction{Type: "correction", Target: "2", Ref: "open"}})

	entries, err := books.EntriesByRef(t.Context(), y.Books, relief, []string{"closed", "open"})
	nodetest.Must(t, err)
	if entries["open"].Date != 20250415 || entries["closed"].Date <= 20250415 {
		t.Errorf("the reversals are dated %v and, for the closed period, %v", entries["open"].Date, entries["closed"].Date)
	}
}

func TestAnnualReportNamesALaterOpening(t *testing.T) {
	t.Parallel()
	const concern = "Bank has an opening balance dated"
	y := newCharity(t)
	y.start(march)
	if got := fmt.Sprint(y.annual("2024").Annual.Concerns); !strings.Contains(got, concern) {
		t.Errorf("the concerns are %s", got)
	}

	closing, err := y.Books.Act(t.Context(), books.BookAct{Book: "Relief", Close: "2024-12-31", DryRun: true}, nil)
	nodetest.Must(t, err)
	if !strings.Contains(fmt.Sprint(closing.Warnings), "before you close") {
		t.Errorf("closing the year warns of %q", closing.Warnings)
	}

	y.act(books.BookAct{Correct: &books.NewCorrection{Ref: "1", Date: "2023-12-31"}})
	if got := fmt.Sprint(y.annual("2024").Annual.Concerns); strings.Contains(got, concern) {
		t.Errorf("after following the advice, the concerns are %s", got)
	}
	y.expectWarnings(books.Days{}, "")
}

func TestImportSaysWhyItGivesNoOpening(t *testing.T) {
	t.Parallel()
	const later = "Balance as of 2025-04-30:,555.00\n\nDate,Description,Amount\n2025-03-10,Ann Reed,100.00\n2025-03-20,Elm Hall,-30.00\n"
	for name, c := range map[string]struct{ gift, opening, file, want string }{
		"later balance": {file: later, want: "from a later day"},
		"complete book": {gift: "1000", file: march},
		"typed opening": {opening: "400", file: later},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newCharity(t)
			if c.gift != "" {
				y.typeIn("donation", "2025-02-01", c.gift)
			}
			if c.opening != "" {
				y.open("2025-02-01", c.opening, "General")
			}

			got := fmt.Sprint(y.start(c.file).Warnings)
			if !strings.Contains(got, c.want) || (c.want == "" && strings.Contains(got, "no opening balance")) {
				t.Errorf("the warnings are %s, want %q", got, c.want)
			}
		})
	}
}

func TestStatementGivesTheOpeningBeforeTypedEntries(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.typeIn("donation", "2025-02-01", "25")
	if o := y.start(march).Opening; o.Amount != "975.00" || o.Date != 20250131 || !o.Derived {
		t.Errorf("got %+v", o)
	}
	y.expectTotals(map[string]int64{"Bank": 980})
	y.expectWarnings(books.Days{}, "")
}

func TestOpeningFromOneDayWhoseRowsCancel(t *testing.T) {
	t.Parallel()
	const gift, payment = "2025-03-01,Tom Hale,50.00,1050.00\n", "2025-03-01,Fen Print,-50.00,1000.00\n"
	for rows, want := range map[string]string{gift + payment: "1000.00 or 1050.00", payment + gift: "1050.00 or 1000.00"} {
		y := newCharity(t)
		y.importAnswered("Bank", balanceHeadings+rows)
		y.expectWarnings(books.Days{}, "should open with")
		if o := y.start(balanceHeadings + rows).Opening; o.Amount+" or "+o.Or != want {
			t.Errorf("got %+v, want %s", o, want)
		}

		y.start(march)
		y.expectTotals(map[string]int64{"Bank": 980, books.OpeningAccount: 1000})
		y.expectWarnings(books.Days{}, "")
	}
}

func TestShuffledStatementSaysThatItGivesNoOpening(t *testing.T) {
	t.Parallel()
	out := newCharity(t).start("Date,Description,Amount,Balance\n2025-03-05,B,5,115\n2025-03-09,C,7,122\n2025-03-01,A,10,110\n2025-03-10,D,1,123\n")
	if out.Opening == nil && !strings.Contains(fmt.Sprint(out.Warnings), "out of order") {
		t.Errorf("the warnings are %q", out.Warnings)
	}
}

func TestOpeningIsTheStatementsWhileALineMayBeAnEarlierEntry(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.enter("in transit", "2025-03-08", "10", "General")
	out := y.file(treasury.Importing{Account: "Bank", Fund: "General", Opening: new(true)}, bank.Mapping{}, march)
	if o := out.Opening; o.Amount != "1000.00" || o.Derived {
		t.Errorf("the opening balance is %+v", o)
	}

	y.answer("Ann Reed", model.Answer{Settles: "in transit"})
	y.answerLine("Elm Hall", model.AsPayment)
	y.expectTotals(map[string]int64{"Bank": 980})
}

func TestOpeningShrinksIfALineIsNotTheEarlierEntry(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.enter("earlier", "2025-03-08", "10", "General")
	y.file(treasury.Importing{Account: "Bank", Fund: "General", Opening: new(true)}, bank.Mapping{}, march)

	y.answer("Ann Reed", model.Answer{What: model.AsGift, Settles: model.None})
	y.answerLine("Elm Hall", model.AsPayment)
	y.expectTotals(map[string]int64{"Bank": 980, "Gifts": 20})
}

func TestImportTakesACertainOpeningByDefault(t *testing.T) {
	t.Parallel()
	for name, hasEarlierEntry := range map[string]bool{"stated": false, "derived": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newRoofCharity(t)
			if hasEarlierEntry {
				y.enter("G", "2024-06-01", "7", "General")
			}
			in := treasury.Importing{BookQuestion: relief, Account: "Bank"}
			out, err := y.Import(t.Context(), in, strings.NewReader(march), bank.Mapping{}, &y.deriver, nil)
			if out == nil || out.Opening == nil {
				t.Fatalf("got %+v, %v", out, err)
			}
			if hasOpening := y.totals()[books.OpeningAccount] != 0; hasOpening == hasEarlierEntry {
				t.Errorf("the book has an opening balance: %v; the import says %+v", hasOpening, out.Opening)
			}
		})
	}
}
