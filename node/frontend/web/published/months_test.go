package published

import (
	"fmt"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
)

// TestMonths adds up by hand what came in and was spent: what was given back or refunded takes from it, and what only moved
// between accounts is neither.
func TestMonths(t *testing.T) {
	t.Parallel()
	s := newMonthSums([]books.BookAccount{{Label: "Bank", Class: book.Holding}, {Label: "Till", Class: book.Holding}, {Label: "Gifts", Class: book.Income}, {Label: "Costs", Class: book.Spending}})
	post := func(date book.Date, from, to string, units int64, reversed bool) {
		s.add(&books.BookTransaction{Date: date, Reversed: reversed, Moves: []books.BookMove{{From: from, To: to, Asset: "EUR/2", Units: units}}})
	}
	post(20261130, "Gifts", "Bank", 10000, false)
	post(20261201, "Gifts", "Bank", 700, true) // corrected
	post(20270115, "Bank", "Costs", 2550, false)
	post(20270116, "Costs", "Bank", 50, false)
	post(20270117, "Bank", "Gifts", 100, false)
	post(20270118, "Bank", "Till", 999, false)
	s.add(&books.BookTransaction{Date: 20270101, Moves: []books.BookMove{{From: "Gifts", To: "Bank", Asset: "USD/2", Units: 5}}})
	if got, want := fmt.Sprint(s.months()), "[{EUR/2 [{2026-11 100.00 0.00} {2026-12 0.00 0.00} {2027-01 -1.00 25.00}]}]"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
	for month := range 60 {
		post(book.Date(20280101+(month/12)*10000+(month%12)*100), "Gifts", "Bank", 1, false)
	}
	if of := s.months()[0].Months; len(of) != publishedMonths || of[len(of)-1].Month != "2032-12" {
		t.Errorf("%d months, the last %s", len(of), of[len(of)-1].Month)
	}
}
