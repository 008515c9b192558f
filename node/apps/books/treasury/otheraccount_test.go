package treasury_test

import (
	"strings"
	"testing"

	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
)

// importRemembering imports a file into Bank as the front ends do. It returns no error for waiting lines.
func (y *importer) importRemembering(m bank.Mapping, text string) error {
	in := treasury.Importing{BookQuestion: relief, Account: "Bank"}
	out, err := y.ImportAndRemember(y.t.Context(), in, strings.NewReader(text), m, &y.deriver, nil)
	if out != nil {
		return nil
	}
	return err
}

func TestStatementOfAnotherAccountIsAQuestion(t *testing.T) {
	t.Parallel()
	y := newRoofCharity(t)
	const headings = "Date,Account Number,Description,Amount,Balance\n"
	const savings = headings + "2025-01-05,33334444,GIFT,5.00,5005.00\n2025-01-16,33334444,RENT,-20.00,4985.00\n"
	for _, own := range []string{
		headings + "2025-02-05,11112222,GIFT,50.00,1050.00\n2025-02-16,11112222,RENT,-20.00,1030.00\n",
		"Date,Description,Amount,Balance\n2025-03-05,GIFT,50.00,1080.00\n2025-03-16,RENT,-20.00,1060.00\n",
	} {
		if err := y.importRemembering(bank.Mapping{}, own); err != nil {
			t.Fatal(err)
		}
	}

	if err := y.importRemembering(bank.Mapping{}, savings); err == nil || !strings.Contains(err.Error(), "4444, not 2222") {
		t.Errorf("got %v, want a question", err)
	}
	y.expectTotals(map[string]int64{"Bank": 1000})
	if err := y.importRemembering(bank.Mapping{Number: "4444"}, savings); err != nil {
		t.Errorf("after the answer: %v", err)
	}
}

func TestFileReadAgainKeepsTheOpeningBalance(t *testing.T) {
	t.Parallel()
	y := newRoofCharity(t)
	const file = "Date,Description,Amount,Balance\n2025-01-05,GIFT,5000,105000\n2025-01-16,RENT,-1250,103750\n"
	for _, decimal := range []string{bank.Cents, "."} {
		if err := y.importRemembering(bank.Mapping{Decimal: decimal}, file); err != nil {
			t.Fatal(err)
		}
		y.expectTotals(map[string]int64{"Bank": 1000})
	}
}
