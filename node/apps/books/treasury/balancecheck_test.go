package treasury_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/nodetest"
)

// expectGaps checks each gap's date, size and last agreeing date.
func (y *importer) expectGaps(want string) {
	y.t.Helper()
	gaps, _, err := treasury.CheckStatements(y.t.Context(), y.Treasury, relief, nil)
	nodetest.Must(y.t, err)

	var got []string
	for _, g := range gaps {
		got = append(got, strings.TrimSpace(fmt.Sprint(g.Date, " ", g.Off, " ", g.Agreed)))
	}
	if got := strings.Join(got, "; "); got != want {
		y.t.Errorf("got the gaps %q, want %q", got, want)
	}
}

// lockedWarnings returns what a command without the vault's key says about the statements.
func (y *importer) lockedWarnings() string {
	return strings.Join(y.checked(books.Days{}).Statements, "; ")
}

func (y *importer) checker() treasury.Checker {
	return treasury.Checker{Books: y.Books, Dir: y.Vault.DataDir()}
}

func (y *importer) checked(period books.Days) *treasury.Checked {
	c, err := y.checker().Review(y.t.Context(), relief, period)
	nodetest.Must(y.t, err)
	return c
}

func (y *importer) typeIn(kind, date, amount string) {
	y.t.Helper()
	post := &books.NewTransaction{Type: kind, Date: date, Amount: amount, Fund: "General", From: "Gifts", To: "Bank"}
	if kind == "payment" {
		post.From = "Bank"
		post.To = "Aid"
	}
	y.act(books.BookAct{Post: post})
}

func TestMissingStatementIsAGap(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.script("Bank", balanceHeadings+"2025-01-01,Ann,10,10\n2025-01-02,Hall,-3,7\n")
	y.script("Bank", balanceHeadings+"2025-03-01,Ann,10,517\n2025-03-02,Hall,-3,514\n")
	y.review("Bank", balanceHeadings+"2025-04-01,Ann,10,524\n2025-04-02,Hall,-3,521\n")
	if got := y.lockedWarnings(); !strings.Contains(got, "on 2025-03-02, and the book is off by 500.00") {
		t.Errorf("without the vault: %q", got)
	}
	y.expectGaps("2025-03-02 500.00 2025-01-02")

	b, err := y.Books.Balance(t.Context(), relief, nil)
	nodetest.Must(t, err)
	for _, a := range b.Accounts {
		if a.Label != "Bank" {
			continue
		}
		c, err := treasury.Compare(t.Context(), y.Treasury, treasury.Reconciling{BookQuestion: relief, Account: a.ID})
		if err != nil || c.Difference() != 0 || c.FirstGap == nil {
			t.Errorf("reconciling January does not mention March: %+v, %v", c, err)
		}
	}

	y.typeIn("donation", "2025-02-10", "500")
	if got := y.lockedWarnings(); strings.Contains(got, "off by") {
		t.Errorf("without the vault, after the gap was closed: %q", got)
	}
	y.expectGaps("") // although April still waits
}

func TestExplainedDifferencesAreNoGaps(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.script("Bank", balanceHeadings+"2025-01-01,Ann,100,100\n2025-01-05,Hall,-3,97\n")
	y.script("Bank", balanceHeadings+"2025-01-01,Ann,100,100\n2025-01-05,Hall,-3,97\n2025-01-05,Shop,-4,93\n2025-01-06,Ann,1,94\n")
	y.expectGaps("") // the first file ended at midday

	y.typeIn("payment", "2025-01-20", "40")
	held := y.review("Bank", balanceHeadings+"2025-01-30,Tom,5,99\n2025-01-31,Tom,6,105\n").Held
	if held.Why != treasury.OffByUncleared {
		t.Errorf("with a cheque that has not cleared: %+v", held)
	}
	y.expectGaps("")
}

func TestGapOmitsLaterLinesOfItsDay(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.script("Bank", balanceHeadings+"2025-03-01,Kim King,20,50\n2025-03-02,Leo Lane,5,55\n")
	y.review("Bank", statementHeadings+"2025-03-02,Ida Voss,,4\n2025-03-03,Tom Reed,,1\n")
	y.expectGaps("2025-03-02 30.00")
}

func TestClosedGapWarnsOnlyAcrossAPeriodsEnd(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.cancel(y.start(february).Lines[1].Ref)
	y.start(march)
	y.expectWarnings(books.Days{}, "off by 50.00")

	y.typeIn("donation", "2025-03-02", "50")
	y.expectWarnings(books.Days{}, "")
	y.expectWarnings(books.Days{Since: 20250101, Until: 20251231}, "")
	y.expectWarnings(books.Days{Since: 20250301, Until: 20251231}, "agree again on 2025-03-20")

	closed, err := y.checker().Act(t.Context(), books.BookAct{Book: "Relief", Close: "2025-02-28"}, nil)
	if err != nil || !strings.Contains(fmt.Sprint(closed.Warnings), "agree again") {
		t.Errorf("closing February: %+v, %v", closed, err)
	}
}

func TestDroppedPendingRowIsNamed(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	hold := y.start(february + "2025-02-20,Fuel Stop,-1.00,\n").Lines[2].Ref
	y.reconcile()
	y.expectWarnings(books.Days{}, "")

	y.start(march)
	y.expectWarnings(books.Days{}, "no longer lists entry "+hold)
	y.cancel(hold)
	y.expectWarnings(books.Days{Until: 20250228}, "")
}

func TestLaterBalanceIsNoDifference(t *testing.T) {
	t.Parallel()
	const rows = "Date,Description,Amount\n2025-03-10,Ann Reed,100.00\n2025-03-20,Elm Hall,-30.00\n"
	for file, gaps := range map[string]string{
		"Balance as of 2025-04-30:,555.00\n\n" + rows: "",
		"Balance as of 2025-03-20:,555.00\n\n" + rows: "2025-03-20 485.00",
		rows + ",Balance as of 2025-04-30,555.00\n":   "",
		"Balance as of 2025-04-30:,555.00\n\n" + balanceHeadings + "2025-03-10,Ann Reed,100.00,100.00\n2025-03-20,Elm Hall,-30.00,70.00\n": "",
	} {
		y := newCharity(t)
		y.script("Bank", file)
		y.expectTotals(map[string]int64{"Bank": 70})
		y.expectGaps(gaps)
	}
}

func TestAnnualReportOfACorrectBook(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.start(balanceHeadings + "2025-12-10,Ann Reed,10.00,110.00\n2025-12-28,fee,-3.00,107.00\n")
	y.reconcile()
	out, err := y.checker().Report(t.Context(), books.ReportQuestion{BookQuestion: relief, Kind: books.AnnualReport, Year: "2025"}, nil)
	nodetest.Must(t, err)
	if len(out.Annual.Concerns)+len(out.Warnings) > 0 || !strings.Contains(fmt.Sprint(out.Annual.Lines), "Bank charges") {
		t.Errorf("got %+v with the warnings %q", out.Annual, out.Warnings)
	}
}

func TestStatementsAreUncheckedAfterAnUpgrade(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.script("Bank", march)
	nodetest.Must(t, os.RemoveAll(filepath.Join(y.Vault.DataDir(), treasury.BacklogDir)))
	if !y.checked(books.Days{}).Unchecked {
		t.Error("the statements count as checked")
	}
	y.inbox()
	if c := y.checked(books.Days{}); c.Unchecked || len(c.Backlog.Gaps) != 1 {
		t.Errorf("after opening the inbox: %+v", c)
	}
}
