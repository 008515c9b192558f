package books_test

import (
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/book/report"
	"pyvnode/node/apps/books"
)

func TestEveryFaultOfABookIsAFinding(t *testing.T) {
	t.Parallel()
	sound := books.BookCheck{
		Assertions: []books.BookAssertion{{State: report.Agrees}},
		Stated:     []books.StatedBalance{{}},
		Shortfalls: []books.Shortfall{{Verified: true}},
	}
	if found := sound.Findings(); found != nil {
		t.Fatalf("a sound book has the findings %q", found)
	}

	const usd = "USD/2"
	one := []string{"1"}
	for name, c := range map[string]books.BookCheck{
		"a frozen log":           {Frozen: make([]ledger.Origin, 1)},
		"a successor":            {Successors: one},
		"a wrong opening":        {Opening: one},
		"a repeated opening":     {RepeatedOpenings: []books.RepeatedOpening{{Refs: one}}},
		"an outdated opening":    {OpeningCorrections: make([]books.OpeningCorrection, 1)},
		"a contradicted balance": {Stated: []books.StatedBalance{{Booked: "1", Asset: usd}}},
		"an entry's wrong year":  {Misdated: make([]books.MisdatedEntry, 1)},
		"a waiting line":         {Statements: one},
		"a different balance":    {Assertions: []books.BookAssertion{{State: report.Differs, Asset: usd}}},
		"a changed balance":      {Assertions: []books.BookAssertion{{State: report.Changed, Asset: usd}}},
		"an unknown state":       {Assertions: []books.BookAssertion{{State: "from a newer release", Asset: usd}}},
		"overdue money":          {Overdue: []books.OverdueMoney{{Asset: usd}}},
		"a shortfall":            {Shortfalls: make([]books.Shortfall, 1)},
		"an uncleared entry":     {Stale: make([]books.UnclearedEntry, 1)},
		"a breach":               {Breaches: make([]books.BookBreach, 1)},
		"a doubtful payment":     {Doubtful: one},
		"a split payment":        {NearLimitGroups: []books.NearLimitGroup{{Refs: one}}},
	} {
		if found := c.Findings(); len(found) != 1 {
			t.Errorf("%s gives the findings %q, want one", name, found)
		}
	}
}
