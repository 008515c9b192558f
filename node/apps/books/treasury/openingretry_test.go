package treasury_test

import (
	"strings"
	"testing"

	"github.com/google/uuid"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

// openingRequest returns a request with a new header that states an opening balance of Bank.
func openingRequest(amount string) books.BookAct {
	return books.BookAct{
		Book:    "Relief",
		Header:  new(uuid.Must(uuid.NewUUID())),
		Opening: &books.NewOpening{Account: "Bank", Amount: amount, Fund: "General", Date: "2025-03-01"},
	}
}

func (y *importer) expectFate(a books.BookAct, want records.Fate) {
	y.t.Helper()
	done, err := y.Books.Act(y.t.Context(), a, nil)
	nodetest.Must(y.t, err)
	if done.Put == nil || done.Put.Fate != want {
		y.t.Errorf("%+v was put as %+v, want %s", *a.Opening, done.Put, want)
	}
}

func TestReplayedOpeningWritesNothing(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	withdraw := openingRequest("")
	withdraw.Opening = &books.NewOpening{Account: "Bank", Withdraw: true} // writes only a note
	requests := []books.BookAct{openingRequest("500"), openingRequest("450"), withdraw, openingRequest("400")}
	for _, a := range requests {
		y.expectFate(a, records.Stored)
		y.expectFate(a, records.Duplicate)
	}

	before := y.transactions()
	for _, a := range requests {
		y.expectFate(a, records.Duplicate)
		y.expectTotals(map[string]int64{"Bank": 400})
	}
	if added := y.transactions() - before; added != 0 {
		t.Errorf("the replays wrote %d transactions", added)
	}
	y.expectWarnings(books.Days{}, "")
}

// An interrupted request can leave its note and its new entry without the reversal of the old entry.
func TestOpeningRefusesTwoEntriesUntilOneIsCancelled(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.expectFate(openingRequest("500"), records.Stored)
	y.expectFate(openingRequest("450"), records.Stored)
	// This stands in for the entry that was not reversed.
	treasurytest.OpenUnchecked(t, y.Books, y.writer, "Bank", "General", 500_00, book.Transaction{Ref: "old", Date: 20250301})

	retry := openingRequest("400")
	if _, err := y.Books.Act(t.Context(), retry, nil); err == nil || !strings.Contains(err.Error(), "more than one opening") {
		t.Fatalf("got %v, want a refusal", err)
	}

	y.cancel("1/2")
	y.expectFate(retry, records.Stored)
	y.expectTotals(map[string]int64{"Bank": 400})
}
