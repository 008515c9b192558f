package books_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/uuid"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

// TestBatch: each record of a batch is tried after those before it, and none is written unless all are taken.
func TestBatch(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	post := func(kind, amount string) books.BookAct {
		return books.BookAct{Post: &books.NewTransaction{Type: kind, Amount: amount}}
	}
	written := func() int {
		t.Helper()
		all, err := b.List(t.Context(), books.ListBooks{}, nil)
		nodetest.Must(t, err)
		return all[0].Transactions
	}
	batch := books.BookAct{Book: "Relief", DryRun: true, Batch: []books.BookAct{
		{Account: &books.NewAccount{Label: "Post office", Class: "spending", Asset: "USD/2"}},
		post("donation", "10"), post("payment", "11"), post("payment", "9"), post("payment", "2"),
	}}
	batch.Batch[3].Post.To = "post office" // which is there only after the first record
	for i := range batch.Batch[2:] {
		if p := batch.Batch[2+i].Post; p.To == "" {
			p.To = "Aid"
		}
	}
	tried, err := b.Act(t.Context(), batch, nil)
	nodetest.Must(t, err)
	var said []string
	for _, one := range tried.Batch {
		if one.Refused != nil {
			said = append(said, one.Refused.Reason)
		} else if one.Balances != nil {
			said = append(said, one.Ref+" "+one.Balances[0].After)
		} else {
			said = append(said, "")
		}
	}
	if want := []string{"", "1 10.00", string(book.ReasonInsufficient), "2 1.00", string(book.ReasonInsufficient)}; !slices.Equal(said, want) {
		t.Errorf("tried: %q, want %q", said, want)
	}
	batch.DryRun = false
	refused := new(problem.RefusedError)
	if _, err := b.Act(t.Context(), batch, nil); !errors.As(err, &refused) || !strings.HasPrefix(refused.Detail, "record 3 of 5: Cash has 10.00 USD available") {
		t.Errorf("the book takes it: %v", err)
	}
	if n := written(); n != 0 {
		t.Fatalf("%d transactions were written of a batch that was refused", n)
	}

	header := uuid.Must(uuid.NewUUID())
	batch.Batch = slices.Delete(batch.Batch, 2, 3)[:3]
	batch.Batch[1].Header = &header
	for range 2 { // again, and only what has a header is known
		done, err := b.Act(t.Context(), batch, nil)
		nodetest.Must(t, err)
		for i, one := range done.Batch {
			if one.Put == nil || one.Put.Header == nil || i == 1 && *one.Put.Header != header {
				t.Errorf("record %d was put as %+v", i, one.Put)
			}
		}
		batch.Batch = batch.Batch[1:2]
	}
	if n := written(); n != 2 {
		t.Errorf("%d transactions, want 2", n)
	}
	for words, wrong := range map[string]books.BookAct{
		"by itself":                {Create: &books.NewBook{Title: "Another"}},
		fmt.Sprint(books.MaxBatch): {},
	} {
		batch.Batch = []books.BookAct{wrong}
		if wrong.Create == nil {
			batch.Batch = make([]books.BookAct, books.MaxBatch+1)
		}
		if _, err := b.Act(t.Context(), batch, nil); err == nil || !strings.Contains(err.Error()+explain.Error(err).Hint, words) {
			t.Errorf("want a refusal for %q, got %v", words, err)
		}
	}
}
