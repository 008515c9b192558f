package localapi_test

import (
	"errors"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/nodetest"
)

// TestBooks: what the running node says of books is what is said in its process, and a refusal
// arrives as what it was.
func TestBooks(t *testing.T) {
	t.Parallel()
	dir, here := localapi.ServeBooks(t, ledgertest.Genesis(t, ledgertest.Doc("alice")))
	c, err := localapi.Dial(t.Context(), dir)
	nodetest.Must(t, err)
	defer c.Close()
	there := remote.Books(c)
	for _, a := range []books.BookAct{
		{Create: &books.NewBook{Title: "Relief"}},
		{Book: "relief", Fund: &books.NewFund{Label: "General"}},
		{Book: "relief", Account: &books.NewAccount{Label: "Cash", Class: "holding", Asset: "USD/2", Refuse: true}},
		{Book: "relief", Account: &books.NewAccount{Label: "Gifts", Class: "income", Asset: "USD/2"}},
		{Book: "relief", Post: &books.NewTransaction{Type: "donation", Amount: "12.50"}},
	} {
		done, err := there.Act(t.Context(), a, nil)
		nodetest.Must(t, err)
		if done.Put == nil {
			t.Errorf("nothing was written for %+v", a)
		}
	}
	var refused *problem.RefusedError
	if _, err := there.Act(t.Context(), books.BookAct{Book: "relief", Post: &books.NewTransaction{Type: "refund", Target: "1", Amount: "12.51"}}, nil); !errors.As(err, &refused) || refused.Reason != string(book.ReasonExceedsGift) {
		t.Errorf("a refund of too much: %v", err)
	}
	batch := books.BookAct{Book: "relief", Batch: []books.BookAct{
		{Post: &books.NewTransaction{Type: "donation", Amount: "3"}}, {Post: &books.NewTransaction{Type: "refund", Target: "2", Amount: "4"}},
	}}
	if _, err := there.Act(t.Context(), batch, nil); !errors.As(err, &refused) || refused.Reason != string(book.ReasonExceedsGift) {
		t.Errorf("a batch with a refund of too much: %v", err)
	}
	batch.Batch[1].Post.Amount = ""
	done, err := there.Act(t.Context(), batch, nil)
	nodetest.Must(t, err)
	if len(done.Batch) != 2 || done.Batch[1].Put == nil || done.Batch[1].Ref != "3" {
		t.Errorf("a batch: %+v", done)
	}
	q := books.BookQuestion{Book: "Relief"}
	for name, ask := range map[string]func(books.Books) (any, error){
		"list":    func(b books.Books) (any, error) { return b.List(t.Context(), books.ListBooks{}, nil) },
		"balance": func(b books.Books) (any, error) { return b.Balance(t.Context(), q, nil) },
		"statement": func(b books.Books) (any, error) {
			return b.Statement(t.Context(), books.StatementQuestion{BookQuestion: q, Of: "Cash"}, nil)
		},
		"trace": func(b books.Books) (any, error) {
			return b.Trace(t.Context(), books.TraceQuestion{BookQuestion: q, Ref: "1"}, nil)
		},
	} {
		want, err := ask(here)
		nodetest.Must(t, err)
		got, err := ask(there)
		nodetest.Must(t, err)
		if asJSON(t, got) != asJSON(t, want) {
			t.Errorf("%s: %s, want %s", name, asJSON(t, got), asJSON(t, want))
		}
	}
}
