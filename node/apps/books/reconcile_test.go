package books_test

import (
	"strings"
	"testing"

	"pyvnode/ledger/book/report"
	"pyvnode/node/apps/books"
)

// Correcting the category of an uncleared cheque sets Explained, although the balance never differed.
func TestCorrectedChequeStillAgrees(t *testing.T) {
	t.Parallel()
	a := books.BookAssertion{
		Asset:     "GBP/2",
		State:     report.Agrees,
		Off:       "150.00",
		Explained: "2/corrected",
		Uncleared: &[]books.UnclearedEntry{{Amount: "-150.00"}},
	}
	if got := a.Describe(); !strings.HasSuffix(got, "agrees, allowing for 1 uncleared entry") {
		t.Errorf("got %q", got)
	}
}
