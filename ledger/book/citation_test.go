package book_test

import (
	"testing"

	"pyvnode/ledger/book"
)

func TestStatedAmount(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		text  string
		asset book.Asset
		want  int64
	}{
		{"Spend up to £1,500 on a greenhouse.", "GBP/2", 1500_00},
		{"Spend £1,500.50, as quoted", "GBP/2", 1500_50},
		{"In 2027 £5,000 for 12 beds", "GBP/2", 5000_00},
		{"In 2027 GBP 5000", "GBP/2", 5000_00},
		{"Of our £20,000, spend 500 pounds", "GBP/2", 500_00},
		{"Höchstens 1.500 Euro für 2027", "EUR/2", 1500_00},
		{"Jusqu'à 12\u202f500,50\u00a0€.", "EUR/2", 12500_50},
		{"CHF 2’000 für das Dach", "CHF/2", 2000_00},
		{"Rs. 1,50,000 for wells", "INR/2", 150000_00},
		{"صرف ١٥٠٠ دولار", "USD/2", 1500_00},
		{"Give 40 rice-kg", "rice-kg/0", 40},
		{"Spend £1,500", "EUR/2", 0},
		{"Invite 30 European partners in 2027", "EUR/2", 0},
		{"Spend £99999999999999999999 or £0", "GBP/2", 0},
	} {
		if got := book.StatedAmount(c.text, c.asset); got != c.want {
			t.Errorf("%q in %s: got %d, want %d", c.text, c.asset, got, c.want)
		}
	}
}
