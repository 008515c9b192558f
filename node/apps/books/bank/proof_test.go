package bank

import (
	"slices"
	"strings"
	"testing"
)

func TestProveByBalance(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		rows  string   // separated by spaces
		known []Column // the meanings that headings give the first columns
		want  string   // the meanings that are found; empty if nothing is proven
	}{
		"an amount and the balance after it":     {rows: "5,15 -2,13 4,17", want: "1=amount 2=balance"},
		"the columns can be in any order":        {rows: "15,7,5 13,7,-2 17,7,4", want: "3=amount 1=balance"},
		"an amount and the balance before it":    {rows: "5,10 -2,15 4,13", want: "1=amount 2=ignore"},
		"a balance before needs a debit":         {rows: "5,10 2,15 4,17 9,21 1,30", want: ""},
		"a heading means the balance after":      {rows: "5,10 -2,15 4,13", known: []Column{"", Balance}, want: ""},
		"a debit, a credit and a balance":        {rows: ",5,15 2,,13 ,4,17", want: "2=in 1=out 3=balance"},
		"a known column keeps its meaning":       {rows: "5,15 -2,13 4,17", known: []Column{Balance}, want: ""},
		"a known meaning keeps its column":       {rows: "1,5,15 1,-2,13 1,4,17", known: []Column{Balance}, want: ""},
		"one balance could be a coincidence":     {rows: "5,15 -2, 4,", want: ""},
		"the balances must add up":               {rows: "5,15 -2,14 4,19", want: ""},
		"every cell must be an amount":           {rows: "5,15 -2,13 4,17 1-2,17", want: ""},
		"too many columns could be coincidences": {rows: "5,15,,,,,,, -2,13,,,,,,, 4,17,,,,,,,", want: ""},
	} {
		t.Run(name, func(t *testing.T) {
			r := newParser("EUR/2", Mapping{})
			var sample []*row
			for line := range strings.FieldsSeq(c.rows) {
				sample = append(sample, &row{cells: strings.Split(line, ",")})
			}
			var columns []int
			for i := range sample[0].cells {
				columns = append(columns, i)
			}
			r.headings = make([]string, len(columns))
			r.columns = slices.Concat(c.known, make([]Column, len(columns)-len(c.known)))

			proven := r.proveByBalance(sample, columns)
			if got := strings.Join(r.Told, " "); got != c.want || proven != (c.want != "") {
				t.Errorf("got %q and %v, want %q", got, proven, c.want)
			}
		})
	}
}
