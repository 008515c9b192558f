package treasury_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/balances"
	"pyvnode/node/nodetest"
)

// expectGaps checks each gap's date, size and last agreeing date.
func (y *importer) expectGaps(want string) {
	y.t.Helper()
	gaps, _, err := y.Treasury.CheckStatements(y.t.Context(), relief, nil)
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
	y.importAnswered("Bank", balanceHeadings+"2025-01-01,Ann,10,10\n2025-01-02,Hall,-3,7\n")
	y.importAnswered("Bank", balanceHeadings+"2025-03-01,Ann,10,517\n2025-03-02,Hall,-3,514\n")
	y.importOnly("Bank", balanceHeadings+"2025-04-01,Ann,10,524\n2025-04-02,Hall,-3,521\n")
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
		c, err := y.Treasury.Compare(t.Context(), treasury.Reconciling{BookQuestion: relief, Account: a.ID})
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
	y.importAnswered("Bank", balanceHeadings+"2025-01-01,Ann,100,100\n2025-01-05,Hall,-3,97\n")
	y.importAnswered("Bank", balanceHeadings+"2025-01-01,Ann,100,100\n2025-01-05,Hall,-3,97\n2025-01-05,Shop,-4,93\n2025-01-06,Ann,1,94\n")
	y.expectGaps("") // the first file ended at midday

	y.typeIn("payment", "2025-01-20", "40")
	held := y.importOnly("Bank", balanceHeadings+"2025-01-30,Tom,5,99\n2025-01-31,Tom,6,105\n").Held
	if held.Why != balances.OffByUncleared {
		t.Errorf("with a cheque that has not cleared: %+v", held)
	}
	y.expectGaps("")
}

func TestGapOmitsLaterLinesOfItsDay(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.importAnswered("Bank", balanceHeadings+"2025-03-01,Kim King,20,50\n2025-03-02,Leo Lane,5,55\n")
	y.importOnly("Bank", statementHeadings+"2025-03-02,Ida Voss,,4\n2025-03-03,Tom Reed,,1\n")
	y.expectGaps("2025-03-02 30.00")
}

func TestClosedGapWarnsOnlyAcrossAPeriodsEnd(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	// Release 0.9.0 gave a cancellation any reference, and the line then stays out.
	y.cancelAsOlderRelease(y.start(february).Lines[1].Ref, "2025-02-20")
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

func TestDroppedPendingRowsAreNamed(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	holds := y.start(february + "2025-02-21,Fuel Stop,-1.00,\n2025-02-22,Dock Inn,-80.00,\n").Lines[2:]
	y.reconcile()
	y.expectWarnings(books.Days{}, "")

	if held := y.start(march).Held; held.Why != balances.OffByDropped || !y.reconcile() {
		t.Errorf("the next statement differs: %v", held)
	}
	y.expectGaps("")
	y.expectWarnings(books.Days{Until: 20250220}, "")
	y.expectWarnings(books.Days{}, holds[0].Ref+" in Bank (2025-02-21, -1.00 USD, payment)")
	y.cancel(holds[0].Ref)
	y.expectWarnings(books.Days{}, holds[1].Ref)
	y.cancel(holds[1].Ref)
	y.expectWarnings(books.Days{}, "")
}

// A treasurer who was told to cancel each copy of a redated payment would lose the payment.
func TestGapLeavesARedatedEntryToTheInbox(t *testing.T) {
	t.Parallel()
	const rows = balanceHeadings + "2025-03-13,Ann,50,50\n2025-03-%d,Hall,-20,30\n2025-03-18,Ida,5,35\n"
	y := newCharity(t)
	y.importAnswered("Bank", fmt.Sprintf(rows, 14))
	y.importAnswered("Bank", fmt.Sprintf(rows, 16))

	y.expectWarnings(books.Days{}, "1 statement line still waits")

	y.acceptAll()
	y.expectWarnings(books.Days{}, "")
}

func TestDroppedRowThatALaterEntryMakesUpFor(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.start(february + "2025-02-21,Fuel Stop,-1.00,\n")
	y.start(march)
	y.typeIn("donation", "2025-04-01", "1")
	y.start(balanceHeadings + "2025-04-20,Ann Reed,10.00,990.00\n2025-04-21,Elm Hall,-30.00,960.00\n")
	y.expectWarnings(books.Days{}, "")
	y.expectWarnings(books.Days{Until: 20250331}, "agree again")
}

func TestLaterBalancesRevealAMissingOpening(t *testing.T) {
	t.Parallel()
	const top = "Balance as of %s:,%d.00\n\nDate,Description,Amount\n"
	y := newCharity(t)
	y.start(fmt.Sprintf(top, "2025-04-05", 1075) + "2025-03-10,Ann Reed,100.00\n2025-03-20,Elm Hall,-30.00\n")
	y.expectWarnings(books.Days{}, "")
	if got := fmt.Sprint(y.checked(books.Days{}).NotChecked); !strings.Contains(got, "lacks an opening balance") {
		t.Errorf("not checked: %s", got)
	}

	y.start(fmt.Sprintf(top, "2025-05-05", 1099) + "2025-04-02,Tom Hale,5.00\n2025-04-20,Elm Hall,-30.00\n")
	y.expectWarnings(books.Days{}, "off by 1000.00. Book what the account held before")
	y.open("2025-03-09", "1000", "General")
	y.expectWarnings(books.Days{}, "")
}

func TestLaterBalanceInTheMiddleOfABusyDay(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.importAnswered("Bank", "Balance as of 2025-04-05:,170.00\n\nDate,Description,Amount\n2025-03-10,Ann Reed,100.00\n2025-03-20,Elm Hall,-30.00\n")
	y.importAnswered("Bank", statementHeadings+strings.Repeat("2025-04-05,Tom Hale,,10\n", 20)+"2025-04-20,Elm Hall,,-30\n")
	y.expectGaps("")
	y.open("2025-03-09", "1000", "General")
	y.expectWarnings(books.Days{}, "off by")
}

func TestBacklogNamesNobody(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.start(february + "2025-02-21,Fuel Stop,-1.00,\n")
	y.importOnly("Bank", march)

	files, err := filepath.Glob(filepath.Join(y.Vault.DataDir(), treasury.BacklogDir, "*"))
	if err != nil || len(files) != 2 {
		t.Fatalf("got the files %q, %v", files, err)
	}
	for _, file := range files {
		raw, err := os.ReadFile(file)
		nodetest.Must(t, err)
		for _, name := range []string{"ann reed", "elm hall", "fuel stop"} {
			if strings.Contains(strings.ToLower(string(raw)), name) {
				t.Errorf("%s names %s", file, name)
			}
		}
	}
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
		y.importAnswered("Bank", file)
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
	y.importAnswered("Bank", march)
	nodetest.Must(t, os.RemoveAll(filepath.Join(y.Vault.DataDir(), treasury.BacklogDir)))
	if !y.checked(books.Days{}).Unchecked {
		t.Error("the statements count as checked")
	}
	y.inbox()
	if c := y.checked(books.Days{}); c.Unchecked || len(c.Backlog.Gaps) != 1 {
		t.Errorf("after opening the inbox: %+v", c)
	}
}

func TestOldGapDoesNotAskForASecondOpening(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.importAnswered("Bank", march)
	files, err := filepath.Glob(filepath.Join(y.Vault.DataDir(), treasury.BacklogDir, "*"))
	nodetest.Must(t, err)

	const fromRelease = `{"gaps":[{"account":"Bank","asset":"USD/2","date":"2025-03-20","bank":"5.00","off":"5.00","opening":true}]}`
	nodetest.Must(t, os.WriteFile(files[0], []byte(fromRelease), 0o600))
	if got := y.lockedWarnings(); !strings.Contains(got, "off by 5.00") || strings.Contains(got, "opening balance") {
		t.Errorf("the warnings are %q", got)
	}
}
