package books_test

import (
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
)

// Releases up to 0.5.0 wrote transactions without an asset, and a script may repeat one after an upgrade.
func TestRepeatIsADuplicateWithOrWithoutAnAsset(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	n := nodetest.NewNode(t)
	b := books.NewBooks(n.Reader, n.Writer, nil)
	gift := func(ref, amount string) books.BookAct {
		return books.BookAct{Book: "Relief", Post: &books.NewTransaction{Type: "donation", Ref: ref, Amount: amount, Date: "2025-03-01"}}
	}

	var last *books.BookActed
	var err error
	for _, a := range []books.BookAct{
		{Create: &books.NewBook{Title: "Relief"}},
		{Book: "Relief", Fund: &books.NewFund{Label: "General"}},
		{Book: "Relief", Account: &books.NewAccount{Label: "Cash", Class: "holding", Asset: "USD/2"}},
		{Book: "Relief", Account: &books.NewAccount{Label: "Gifts", Class: "income", Asset: "USD/2"}},
		gift("new", "5"),
	} {
		last, err = b.Act(ctx, a, nil)
		nodetest.Must(t, err)
	}

	parsed, err := record.ParseJSONValue(last.Payload)
	nodetest.Must(t, err)
	old := parsed.(*record.Dict).Set(record.Text("ref"), record.Text("old"))
	old.Delete(record.Text("asset"))
	_, err = n.Writer.WriteOne(ctx, records.Make(ctx, n.Reader.Genesis(), records.ToMake{Kind: book.Kind, Payload: old}))
	nodetest.Must(t, err)

	for _, ref := range []string{"old", "new"} {
		for amount, want := range map[string]string{"5": "duplicate", "6": "ref-conflict"} {
			if _, err := b.Act(ctx, gift(ref, amount), nil); nodetest.Reason(err) != want {
				t.Errorf("%s with the amount %s: got %v, want %s", ref, amount, err, want)
			}
		}
	}
}
