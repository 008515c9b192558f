package books_test

import (
	"fmt"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

func TestPayout(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	q := books.BookQuestion{Book: "Relief"}
	entry := func(kind, fund, ref, amount, date string) books.BookAct {
		return books.BookAct{Post: &books.NewTransaction{Type: kind, Fund: fund, Ref: ref, Amount: amount, Date: date}}
	}
	move := func(from, to, amount, date string) books.BookAct {
		return books.BookAct{Post: &books.NewTransaction{Type: "fund-change", Fund: from, ToFund: to, Amount: amount, Date: date}}
	}
	overdue := func(want string) {
		t.Helper()
		c, err := b.Check(t.Context(), q, nil)
		nodetest.Must(t, err)
		if got := fmt.Sprint(c.Overdue); got != want {
			t.Errorf("overdue: got %s, want %s", got, want)
		}
	}
	status := func(ref, want string) {
		t.Helper()
		trace, err := b.Trace(t.Context(), books.TraceQuestion{BookQuestion: q, Ref: ref}, nil)
		nodetest.Must(t, err)
		if got := fmt.Sprint(trace.Payout); got != want {
			t.Errorf("%s: got %s, want %s", ref, got, want)
		}
	}
	refusedFor(t, b, books.BookAct{Book: "Relief", Payout: &books.NewPayout{Fund: "General"}}, "not a number of days")
	actAll(t, b, books.BookAct{Fund: &books.NewFund{Label: "Zakat"}}, account("Before", "equity", "USD/2"),
		entry("donation", "General", "g", "40", "2019-01-01"),
		entry("donation", "Zakat", "a", "100", "2021-01-01"), entry("donation", "Zakat", "b", "50", "2021-02-01"), entry("donation", "Zakat", "c", "7", "2999-01-01"),
		entry("payment", "Zakat", "", "60", "2021-01-11"), entry("payment", "Zakat", "", "60", "2021-03-02"))
	status("a", "&{2021-12-21 false 2021-03-02 60}")
	status("b", "&{2022-01-21 true  0}")
	status("c", "&{2999-12-21 false  0}")
	status("g", "<nil>")
	overdue("[{Zakat USD/2 30.00 3000 2022-01-21}]")

	// Neither a weaker promise nor a move to another fund lifts a deadline.
	actAll(t, b, books.BookAct{Payout: &books.NewPayout{Fund: "Zakat", Days: "0"}}, entry("donation", "Zakat", "d", "1", "2021-06-01"), move("Zakat", "General", "10", "2022-06-01"))
	status("d", "<nil>")
	overdue("[{General USD/2 10.00 1000 2022-01-21} {Zakat USD/2 20.00 2000 2022-01-21}]")

	// A new promise covers the money that is there. For money that is moved in, it runs from the move.
	actAll(t, b, books.BookAct{Payout: &books.NewPayout{Fund: "Zakat", Days: "10"}}, move("General", "Zakat", "40", "2023-01-01"))
	status("d", "&{2021-06-11 true  0}")
	status("g", "&{2023-01-11 true  0}")
	status("a", "&{2021-12-21 false 2021-03-02 60}")
}
