package books_test

import (
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
)

func TestNewBookHasTheNewestRulesAlthoughItsTrusteeIsUnknown(t *testing.T) {
	t.Parallel()
	n := nodetest.NewNode(t)
	b := books.NewBooks(n.Reader, n.Writer, nil)
	relief := &books.NewBook{Title: "Relief", Trustees: []string{ledgertest.Origin("board").String()}}
	created, err := b.Act(t.Context(), books.BookAct{Create: relief}, nil)
	nodetest.Must(t, err)

	has, err := b.Balance(t.Context(), books.BookQuestion{Book: "Relief"}, nil)
	nodetest.Must(t, err)
	if has.Rules != book.OwedRulesVersion || len(created.Warnings) > 0 {
		t.Errorf("the book has rules %d, with the warnings %q", has.Rules, created.Warnings)
	}
}

// createWithFirstRules writes the definition of a book with rules 1, as early releases did.
func createWithFirstRules(t *testing.T, n *nodetest.Party, title string) record.ContentID {
	t.Helper()
	payload, err := book.Payload(record.ContentID{}, &book.Definition{Writer: n.Own, Title: title})
	nodetest.Must(t, err)
	out, err := n.Writer.WriteOne(t.Context(), records.Make(t.Context(), n.Genesis(), records.ToMake{Kind: book.Kind, Payload: payload}))
	nodetest.Must(t, err)
	return out.ContentID
}

// TestUpgrade checks that a book with the first rules continues under the newest, with all its contents.
func TestUpgrade(t *testing.T) {
	t.Parallel()
	n := nodetest.NewNode(t)
	b := books.NewBooks(n.Reader, n.Writer, nil)
	act := func(a books.BookAct) *books.BookActed {
		t.Helper()
		done, err := b.Act(t.Context(), a, nil)
		nodetest.Must(t, err)
		return done
	}
	loans := books.BookAct{Book: "Relief", Account: &books.NewAccount{Label: "Loans", Class: "liability", Asset: "USD/2"}}
	created := createWithFirstRules(t, n, "Relief")
	act(books.BookAct{Book: "Relief", Fund: &books.NewFund{Label: "General"}})
	for label, class := range map[string]string{"Cash": "holding", "Gifts": "income"} {
		act(books.BookAct{Book: "Relief", Account: &books.NewAccount{Label: label, Class: class, Asset: "USD/2"}})
	}
	act(books.BookAct{Book: "Relief", Post: &books.NewTransaction{Type: "donation", Amount: "25", Ref: "A1"}})
	refusedFor(t, b, loans, "counted by older rules")
	refusedFor(t, b, books.BookAct{Book: "Relief", Post: &books.NewTransaction{Debt: books.DebtBorrow, Amount: "1"}}, "counted by older rules")
	refusedFor(t, b, books.BookAct{Book: "Relief", Post: &books.NewTransaction{Debt: books.DebtBill, Amount: "1"}}, "no account of class payable yet")
	done := act(books.BookAct{Book: "Relief", Upgrade: true})
	refusedFor(t, b, books.BookAct{Book: created.String(), Post: &books.NewTransaction{Type: "donation", Amount: "1"}}, "goes on in another one")
	refusedFor(t, b, books.BookAct{Book: "Relief", Upgrade: true}, "by the newest rules already")
	act(loans)
	act(books.BookAct{Book: "Relief", Post: &books.NewTransaction{Debt: books.DebtBorrow, Amount: "100"}})
	refusedFor(t, b, books.BookAct{Book: "Relief", Post: &books.NewTransaction{Type: "donation", Amount: "1", Ref: "A1"}}, "already has this reference")
	has, err := b.Balance(t.Context(), books.BookQuestion{Book: "Relief"}, nil)
	nodetest.Must(t, err)
	if has.ID != done.ID || has.Rules != book.OwedRulesVersion || len(has.Before) != 1 || has.Held[0].Balance != "125.00" {
		t.Errorf("the book is %v of rules %d, continues %v and has %v", has.ID, has.Rules, has.Before, has.Held)
	}
	old, err := b.Balance(t.Context(), books.BookQuestion{Book: created.String()}, nil)
	nodetest.Must(t, err)
	if len(old.After) != 1 || old.Held[0].Balance != "25.00" {
		t.Errorf("the old book goes on in %v, and has %v", old.After, old.Held)
	}
}
