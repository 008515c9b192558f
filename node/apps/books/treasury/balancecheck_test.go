package treasury_test

import (
	"fmt"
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
	b, err := y.Books.Balance(y.t.Context(), relief, nil)
	nodetest.Must(y.t, err)
	return strings.Join(treasury.BacklogWarnings(y.Vault.DataDir(), b, ""), "; ")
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
