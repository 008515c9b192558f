package treasury_test

import (
	"reflect"
	"strings"
	"testing"

	"pyvnode/node/apps/books/treasury/model"
)

// TestRegisterOfLargeBook checks that the register's partial index gives the same answers as the whole book.
func TestRegisterOfLargeBook(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	y := newCharity(t)
	y.enter("Q", "2025-01-02", "-7", "General")
	y.importAnswered("Bank", statementHeadings+"2025-01-01,Ida Marsh,Zakat,80\n"+strings.Repeat("2025-02-01,Ann Lee,thanks,5\n", 2010))

	for _, line := range []string{
		"2025-03-01,Ann Lee,thanks,5",
		"2025-03-01,,CHEQUE 1,-7",
		"2025-01-01,,CREDIT,80",
		"2025-03-02,Ida Marsh,refund,-30",
	} {
		y.importOnly("Bank", statementHeadings+line+"\n")
		got, want := map[string]model.ImportedLine{}, map[string]model.ImportedLine{}
		for _, row := range y.register().Waiting {
			got[row.BankRef] = *row.ImportedLine
		}
		for _, g := range y.inbox().Groups {
			for _, l := range g.Lines {
				want[l.BankRef] = l
			}
		}
		if len(want) == 0 || !reflect.DeepEqual(got, want) {
			t.Errorf("after %s: got %+v, want %+v", line, got, want)
		}
	}
}
