package treasury_test

import (
	"fmt"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
)

func TestBatchCountsOnce(t *testing.T) {
	t.Parallel()
	const around = balanceHeadings + "2025-03-01,Ann Reed,100,100\n%s2025-03-09,Elm Hall,-30,105\n"
	total := fmt.Sprintf(around, "2025-03-05,Collection,35,135\n")
	parts := fmt.Sprintf(around, "2025-03-05,Tom Hale,15,115\n2025-03-05,Ida Voss,20,135\n")
	for name, c := range map[string]struct {
		first, second string
		waits         bool
	}{
		"total first":       {total, parts, false},
		"parts first":       {parts, total, false},
		"total still waits": {total, parts, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newCharity(t)
			y.fileIf(!c.waits, treasury.Importing{Account: "Bank"}, c.first)
			out := y.importAnswered("Bank", c.second)
			if out.Wrong == 0 || !out.Held.Explained() || strings.Contains(fmt.Sprint(out.Warnings), "lacks") {
				t.Errorf("got %q, %v and the warnings %q", states(out), out.Held, out.Warnings)
			}
			y.expectGaps("")

			if c.waits {
				y.bookAsGift("Collection")
			}
			y.acceptAll()
			y.importAnswered("Bank", c.second)
			y.expectTotals(map[string]int64{"Bank": 105})
			y.expectWarnings(books.Days{}, "")

			y.undo("Bank", c.first)
			y.acceptAll()
			y.expectTotals(map[string]int64{"Bank": 105})
			y.expectWarnings(books.Days{}, "")
		})
	}
}

func TestFileOfOneBatchCountsOnce(t *testing.T) {
	t.Parallel()
	const (
		parts = statementHeadings + "2025-03-05,Tom Hale,,15\n2025-03-05,Ida Voss,,20\n"
		month = statementHeadings + "2025-03-01,Ann Reed,,100\n2025-03-05,Collection,,35\n2025-03-09,Elm Hall,,-30\n"
		last  = statementHeadings + "2025-03-01,Ann Reed,,70\n2025-03-05,Collection,,35\n"
	)
	for name, files := range map[string][2]string{
		"total first":           {month, parts},
		"parts first":           {parts, month},
		"total on the last day": {last, parts},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := newCharity(t)
			y.importAnswered("Bank", files[0])
			y.importAnswered("Bank", files[1])
			y.expectWarnings(books.Days{}, "in the inbox")

			y.acceptAll()
			y.expectTotals(map[string]int64{"Bank": 105})
			y.expectWarnings(books.Days{}, "")
		})
	}
}
