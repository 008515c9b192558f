package books_test

import (
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/apps/books"
	"pyvnode/node/nodetest"
)

// TestUpgrade: a book gets the newest rules only if all nodes that count it know them. Later it goes on by these, with everything in it.
func TestUpgrade(t *testing.T) {
	t.Parallel()
	n := nodetest.NewNode(t)
	counts, known := false, false
	b := books.NewBooks(n.Reader, n.Writer, nil, func(ledger.Origin) (bool, bool) { return counts, known })
	act := func(a books.BookAct) *books.BookActed {
		t.Helper()
		done, err := b.Act(t.Context(), a, nil)
		nodetest.Must(t, err)
		return done
	}
	loans := books.BookAct{Book: "Relief", Account: &books.NewAccount{Label: "Loans", Class: "liability", Asset: "USD/2"}}
	created := act(books.BookAct{Create: &books.NewBook{Title: "Relief", Trustees: []string{ledgertest.Origin("board").String()}}})
	if text := strings.Join(created.Warnings, ""); !strings.Contains(text, "this node has to be connected to") {
		t.Errorf("warnings: %s", text)
	}
	act(books.BookAct{Book: "Relief", Fund: &books.NewFund{Label: "General"}})
	for label, class := range map[string]string{"Cash": "holding", "Gifts": "income"} {
		act(books.BookAct{Book: "Relief", Account: &books.NewAccount{Label: label, Class: class, Asset: "USD/2"}})
	}
	act(books.BookAct{Book: "Relief", Post: &books.NewTransaction{Type: "donation", Amount: "25", Ref: "A1"}})
	refusedFor(t, b, loans, "counted by older rules")
	refusedFor(t, b, books.BookAct{Book: "Relief", Post: &books.NewTransaction{Debt: books.DebtBorrow, Amount: "1"}}, "counted by older rules")
	refusedFor(t, b, books.BookAct{Book: "Relief", Post: &books.NewTransaction{Debt: books.DebtBill, Amount: "1"}}, "no account of class payable yet")
	known = true
	refusedFor(t, b, books.BookAct{Book: "Relief", Upgrade: true}, "some nodes do not support the newest rules")
	counts = true
	done := act(books.BookAct{Book: "Relief", Upgrade: true})
	refusedFor(t, b, books.BookAct{Book: created.ID.String(), Post: &books.NewTransaction{Type: "donation", Amount: "1"}}, "goes on in another one")
	refusedFor(t, b, books.BookAct{Book: "Relief", Upgrade: true}, "by the newest rules already")
	act(loans)
	act(books.BookAct{Book: "Relief", Post: &books.NewTransaction{Debt: books.DebtBorrow, Amount: "100"}})
	refusedFor(t, b, books.BookAct{Book: "Relief", Post: &books.NewTransaction{Type: "donation", Amount: "1", Ref: "A1"}}, "already has this reference")
	has, err := b.Balance(t.Context(), books.BookQuestion{Book: "Relief"}, nil)
	nodetest.Must(t, err)
	if has.ID != done.ID || has.Rules != book.OwedRulesVersion || len(has.Before) != 1 || has.Held[0].Balance != "125.00" {
		t.Errorf("the book is %v of rules %d, continues %v and has %v", has.ID, has.Rules, has.Before, has.Held)
	}
	old, err := b.Balance(t.Context(), books.BookQuestion{Book: created.ID.String()}, nil)
	nodetest.Must(t, err)
	if len(old.After) != 1 || old.Held[0].Balance != "25.00" {
		t.Errorf("the old book goes on in %v, and has %v", old.After, old.Held)
	}
}
