package treasury_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/nodetest"
)

func (y *importer) reverse(lines string, dryRun bool) (*treasury.PastImport, error) {
	y.t.Helper()
	id, err := y.ImportOf(y.t.Context(), treasury.Importing{BookQuestion: relief, Account: "Cash"}, strings.NewReader(statementHeadings+lines), &y.deriver, nil)
	nodetest.Must(y.t, err)
	return y.ReverseImport(y.t.Context(), relief, id, dryRun, nil)
}

func (y *importer) expectBalance(want string) {
	y.t.Helper()
	s, err := y.Books.Statement(y.t.Context(), books.StatementQuestion{BookQuestion: relief, Of: "Cash"}, nil)
	nodetest.Must(y.t, err)
	if got := s.Totals[0].Closing; got != want {
		y.t.Errorf("the account has %s, want %s", got, want)
	}
}

func TestImportWithAnotherReading(t *testing.T) {
	t.Parallel()
	y := newImporter(t)
	const lines = "03/04/2026,Ann,gift,50\n03/05/2026,Shop,bread,-20\n03/06/2026,Ben,gift,5\n"
	read := func(order sheet.DateOrder) error {
		_, err := y.try(treasury.Importing{}, bank.Mapping{Dates: order}, lines)
		return err
	}
	nodetest.Must(t, read(sheet.MonthFirst))
	if refused := new(problem.RefusedError); !errors.As(read(sheet.DayFirst), &refused) || refused.Reason != "read-differently" {
		t.Errorf("another reading: %v", refused)
	}
	if done, err := y.reverse(lines, true); err != nil || done.Lines != 3 || done.Net != "35.00" {
		t.Errorf("dry run: %+v, %v", done, err)
	}
	y.expectBalance("35.00")
	for _, order := range []sheet.DateOrder{sheet.DayFirst, sheet.DayFirst, sheet.MonthFirst} {
		_, err := y.reverse(lines, false)
		nodetest.Must(t, err)
		y.expectBalance("0.00")
		if _, err := y.reverse(lines, false); err == nil {
			t.Error("an import was reversed twice")
		}
		nodetest.Must(t, read(order))
		nodetest.Must(t, read(order))
		y.expectBalance("35.00")
	}
}

func TestReverseImport(t *testing.T) {
	t.Parallel()
	y := newImporter(t)
	const first = "2026-11-01,Ann,gift,50\n2026-11-02,Ben,gift,7\n"
	const second = "2026-11-02,Ben,gift,7\n2026-11-03,Shop,bread,-20\n"
	out := y.expect(treasury.Importing{}, first, "booked gift General; booked gift General")
	y.expect(treasury.Importing{}, second, "known; booked payment General")
	if all, err := y.Imports(t.Context(), relief, nil); err != nil || len(all) != 2 || all[0].Net != "-20.00" || all[1].Lines != 2 {
		t.Errorf("imports: %+v, %v", all, err)
	}
	if _, err := y.reverse(first, false); err == nil {
		t.Error("gifts that were spent were taken out of an account that refuses overdrafts")
	}
	y.expectBalance("37.00")
	_, err := y.reverse(second, false)
	nodetest.Must(t, err)
	y.expectBalance("57.00") // the overlapping line belongs to the first import

	// A line that was cancelled by hand comes back too.
	y.act(books.BookAct{Post: &books.NewTransaction{Type: "correction", Target: out.Lines[1].Ref}})
	_, err = y.reverse(first, false)
	nodetest.Must(t, err)
	y.expect(treasury.Importing{}, first, "booked gift General; booked gift General")
}

func TestReverseOverlappingImports(t *testing.T) {
	t.Parallel()
	const both = statementHeadings + "2025-03-02,Ben,gift,50\n"
	files, own := [2]string{both + "2025-03-01,Ann,gift,100\n", both + "2025-03-03,Cy,gift,20\n"}, [2]int64{100, 20}
	y := newCharity(t)
	expect := func(dollars int64) {
		t.Helper()
		cents := y.totals()["Bank"]
		for _, g := range y.inbox().Groups {
			for _, l := range g.Lines {
				cents += l.Units
			}
		}
		if cents != 100*dollars {
			t.Fatalf("%d cents are booked or waiting, want %d dollars", cents, dollars)
		}
	}
	for _, review := range [][2]bool{{false, false}, {false, true}, {true, false}, {true, true}} {
		for first := range files {
			t.Logf("review %v, undoing file %d first", review, first)
			for _, i := range []int{0, 1, 1} {
				y.fileIf(!review[i], treasury.Importing{Account: "Bank"}, files[i])
			}
			expect(170)
			y.undo("Bank", files[first])
			expect(170 - own[first])
			y.undo("Bank", files[1-first])
			expect(0)
		}
	}
}

func TestReverseUnrecordedImport(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	const both = statementHeadings + "2025-03-02,Ben,gift,50\n"
	const old, overlapping = both + "2025-03-01,Ann,gift,100\n", both + "2025-03-03,Cy,gift,20\n"
	y.importAnswered("Bank", old)
	for e, err := range y.Vault.Named("import of a bank statement", y.rules().ID.String()) { // release 0.1.0 wrote none
		nodetest.Must(t, err)
		_, err = y.Vault.Forget(t.Context(), e.ID)
		nodetest.Must(t, err)
	}
	reverse := func(file string, succeeds bool, left int64) {
		t.Helper()
		in := treasury.Importing{BookQuestion: relief, Account: "Bank"}
		if _, err := y.Treasury.ReverseFile(t.Context(), in, strings.NewReader(file), bank.Mapping{Out: "-"}, &y.deriver, nil); (err == nil) != succeeds {
			t.Errorf("error: %v", err)
		}
		y.expectTotals(map[string]int64{"Bank": left})
	}
	reverse(overlapping, false, 150)
	y.importAnswered("Bank", overlapping)
	reverse(overlapping, true, 150)
	y.importAnswered("Bank", overlapping)
	reverse(old, true, 70)
	reverse(old, false, 70)
	reverse(overlapping, true, 0)
}

func TestRememberedSignIsAnnounced(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.addCatchAlls()
	for day, sign := range []string{"+", "", "-"} {
		file := strings.NewReader(fmt.Sprintf("Date,Description,Amount\n2025-03-1%d,Ann Reed,3%[1]d.00\n", day))
		in := treasury.Importing{BookQuestion: relief, Account: "Bank", Fund: "General"}
		out, err := y.Treasury.ImportAndRemember(t.Context(), in, file, bank.Mapping{Out: sign}, &y.deriver, nil)
		nodetest.Must(t, err)
		if warned := strings.Contains(fmt.Sprint(out.Warnings), "answer for an earlier file"); warned != (sign == "") {
			t.Errorf("with the sign %q, the warnings are %q", sign, out.Warnings)
		}
	}
}

func TestRowsWithoutAmountsAreUnreadable(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	for rows, want := range map[string]int{
		"2025:03:01,Ann Reed,gift,25.00\n2025:03:02,Elm Hall,rent,-12.80\n": 2,
		"2025:03:01,Ann Reed,gift,25.00\n2025-03-02,Tom Hale,gift,,12.80\n": 1,
		"2025-03-01,Ann Reed,gift,,\n":                                      1,
		"No transactions in this period\n":                                  0,
	} {
		if got := y.importAnswered("Bank", "Date,Name,Memo,Note,Amount\n"+rows).Unreadable(); len(got) != want {
			t.Errorf("%q has the unreadable lines %+v, want %d", rows, got, want)
		}
	}
}

func TestClosedLinesCanBeImportedAgainAfterAnUndo(t *testing.T) {
	t.Parallel()
	y := newDebtor(t)
	const file = statementHeadings + "2025-01-05,Ann,,10\n2025-02-05,Ann,,20\n"
	y.importAnswered("Bank", file)
	y.act(books.BookAct{Close: "2025-01-31"})

	y.undo("Bank", file)
	for _, l := range y.annual("2025").Annual.Lines {
		if l.Label == "Gifts" {
			t.Errorf("the year still has gifts of %s", l.Total)
		}
	}

	y.importAnswered("Bank", file)
	y.expectTotals(map[string]int64{"Bank": 5030, "Gifts General": 30})
}
