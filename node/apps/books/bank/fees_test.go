package bank

import "testing"

// TestIsFee tells what a bank takes for itself from what others are paid.
func TestIsFee(t *testing.T) {
	t.Parallel()
	m := Mapping{Fees: []string{"Savings Bank"}}
	for _, c := range []struct {
		Line
		want bool
	}{
		{Line{Units: -450, Text: "Fee"}, true},
		{Line{Units: -450, Who: "Bank", Text: "12/2026; KONTOFÜHRUNG"}, true},
		{Line{Units: -450, Text: "Kontofuehrung"}, true},
		{Line{Units: 450, Text: "Fee"}, false}, // it came back
		{Line{Units: -450, Text: "school fees"}, false},
		{Line{Units: -450, Who: "savings bank", Text: "December"}, true},
		{Line{Units: -450, Who: "Savings Banker", Text: "December"}, false},
	} {
		if m.IsFee(&c.Line) != c.want {
			t.Errorf("%+v: want %v", c.Line, c.want)
		}
	}
}
