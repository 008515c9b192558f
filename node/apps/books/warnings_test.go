package books_test

import (
	"testing"

	"pyvnode/node/apps/books"
)

func TestNewerBalanceCheckSupersedes(t *testing.T) {
	t.Parallel()
	assert := func(date, amount string) books.BookAct {
		return books.BookAct{Assert: &books.NewAssertion{Account: "Bank", Date: date, Amount: amount}}
	}
	n := reliefNetwork(t)
	n.act("alice", assert("2026-01-31", "1000"), assert("2026-02-28", "90"))
	n = n.carried()
	n.act("alice", assert("2026-01-31", "100"))
	if a := n.check("alice").Assertions; !a[0].Superseded || a[0].Unexplained() || !a[1].Unexplained() || a[2].Superseded {
		t.Errorf("only February should differ: %+v", a)
	}
}

func TestOverdueDoesNotDependOnEntryOrder(t *testing.T) {
	t.Parallel()
	n := firstNetwork(t, "alice")
	n.act("alice", books.BookAct{Create: &books.NewBook{Title: "Relief"}})
	n.act("alice", reliefAccounts...)
	n.act("alice", posting("donation", "new", "", "80"), posting("donation", "old", "2020-01-01", "50"))
	for _, step := range []books.BookAct{
		posting("payment", "P", "2020-01-20", "45"),
		{Correct: &books.NewCorrection{Ref: "old", Purpose: new("Ramadan")}},
		{Post: &books.NewTransaction{Type: "refund", Target: "new", Amount: "10"}},
	} {
		n.act("alice", step)
		if o := n.check("alice").Overdue; len(o) != 1 || o[0].Amount != "5.00" {
			t.Errorf("overdue: %+v, want the unspent 5.00", o)
		}
	}
}

func TestClearingSurvivesChangeOfParties(t *testing.T) {
	t.Parallel()
	n := reliefNetwork(t)
	n.act("alice", posting("payment", "P", "2026-01-20", "30"),
		books.BookAct{Clear: &books.NewClearing{Account: "Bank", Of: "P", Date: "2026-02-03"}},
		books.BookAct{Assert: &books.NewAssertion{Account: "Bank", Date: "2026-01-31", Amount: "100"}})
	n = n.carried()
	n.act("alice", books.BookAct{Correct: &books.NewCorrection{Ref: "P", Category: new("Pumps")}})
	if got := n.check("alice").Assertions[0]; got.State != "agrees" || got.Uncleared == nil {
		t.Errorf("after a correction: %+v", got)
	}

	n.act("alice", books.BookAct{Clear: &books.NewClearing{Account: "Bank", Of: "P/2", Date: "2026-01-25"}})
	if got := n.check("alice").Assertions[0]; got.State != "changed" || got.Difference != "30.00" {
		t.Errorf("after clearing it earlier: %+v", got)
	}
}
