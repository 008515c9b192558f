package books_test

import (
	"errors"
	"fmt"
	"runtime"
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
			if one.Put == nil || one.Put.Header == nil || (i == 1 && *one.Put.Header != header) {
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

// refusals returns the reason for which a dry run refuses each record of a batch, or "".
func refusals(t *testing.T, b books.Books, title string, batch ...books.BookAct) (reasons []string) {
	t.Helper()
	tried, err := b.Act(t.Context(), books.BookAct{Book: title, DryRun: true, Batch: batch}, nil)
	nodetest.Must(t, err)
	for _, one := range tried.Batch {
		reason := ""
		if one.Refused != nil {
			reason = one.Refused.Reason
		}
		reasons = append(reasons, reason)
	}
	return reasons
}

func TestBatchChecksBookingsAgainstEachOther(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	rooms := books.NewResource{Title: "Rooms", Unit: "hours", Holders: []string{"North", "South"}}
	_, err := books.DefineResource(t.Context(), b, rooms, nil)
	nodetest.Must(t, err)
	reserve := func(since, until, what string) books.BookAct {
		n := &books.NewBooking{Holder: "North", Since: "2027-03-09 " + since, Until: until, What: what}
		return books.BookAct{Book: "Rooms", Booking: n}
	}
	bySouth := reserve("11:00", "13:00", "")
	bySouth.Booking.Holder = "South"
	stored, err := b.Act(t.Context(), reserve("08:00", "09:00", ""), nil)
	nodetest.Must(t, err)
	cancel := books.BookAct{Cancel: stored.ID.String()}

	for name, c := range map[string]struct {
		first, second books.BookAct
		want          string
	}{
		"overlap":          {reserve("10:00", "12:00", ""), reserve("11:00", "13:00", ""), "taken"},
		"one item and all": {reserve("10:00", "12:00", "Hall"), bySouth, "taken"},
		"the same holder":  {reserve("10:00", "12:00", "Hall"), reserve("11:00", "13:00", ""), ""},
		"two items":        {reserve("10:00", "12:00", "Hall"), reserve("11:00", "13:00", "Loft"), ""},
		"moved":            {cancel, reserve("08:30", "09:30", ""), ""},
		"cancelled twice":  {cancel, cancel, ""},
	} {
		if got := refusals(t, b, "Rooms", c.first, c.second); !slices.Equal(got, []string{"", c.want}) {
			t.Errorf("%s: refused with %q, want %q for the second record", name, got, c.want)
		}
	}

	overlapping := []books.BookAct{reserve("10:00", "12:00", ""), reserve("11:00", "13:00", "")}
	refusedFor(t, b, books.BookAct{Book: "Rooms", Batch: overlapping}, "record 2 of 2: North has it")
	moved := []books.BookAct{reserve("14:00", "15:00", ""), cancel, reserve("08:30", "09:30", ""), cancel}
	acted, err := b.Act(t.Context(), books.BookAct{Book: "Rooms", Batch: moved}, nil)
	nodetest.Must(t, err)
	if first, second := acted.Batch[1], acted.Batch[3]; len(first.Warnings) > 0 || len(second.Warnings) != 1 || second.Put == nil {
		t.Errorf("the two cancellations: %+v and %+v", first, second)
	}
	refusedFor(t, b, books.BookAct{Book: "Rooms", Batch: []books.BookAct{cancel}}, "nothing is booked")

	has, err := b.Balance(t.Context(), books.BookQuestion{Book: "Rooms"}, nil)
	nodetest.Must(t, err)
	if all := has.Bookings; len(all) != 2 || all[0].Since != "2027-03-09 08:30" || all[1].Since != "2027-03-09 14:00" {
		t.Errorf("calendar: %v", all)
	}
}

func TestBatchSeesItsOwnTemplates(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	gift := books.BookAct{Post: &books.NewTransaction{Type: "donation", Amount: "10", Ref: "first"}}
	define := books.BookAct{Template: &books.NewTemplate{Label: "Gift", Entry: "first"}}
	drop := books.BookAct{Template: &books.NewTemplate{Label: "Gift", Drop: true}}
	use := books.BookAct{Post: &books.NewTransaction{Template: "Gift"}}

	got := refusals(t, b, "Relief", gift, define, use, drop, use)
	if want := []string{"", "", "", "", "no-such-template"}; !slices.Equal(got, want) {
		t.Errorf("refused with %q, want %q", got, want)
	}

	refusals(t, b, "Relief", gift, define)
	if got := refusals(t, b, "Relief", use); got[0] != "no-such-template" {
		t.Errorf("a dry run left its template in the book: %q", got)
	}
}

func TestBatchComparesAnAssertionWithItsOwnClearings(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	batch := books.BookAct{Book: "Relief", DryRun: true, Batch: []books.BookAct{
		{Post: &books.NewTransaction{Type: "donation", Amount: "10", Ref: "cheque", Date: "2026-03-01"}},
		{Clear: &books.NewClearing{Of: "cheque", Account: "Cash"}},
		{Assert: &books.NewAssertion{Account: "Cash", Date: "2026-03-31", Amount: "0"}},
		{Close: "2026-03-31"},
	}}
	tried, err := b.Act(t.Context(), batch, nil)
	nodetest.Must(t, err)
	if closing := tried.Batch[3]; closing.Refused != nil || len(closing.Warnings) > 0 {
		t.Errorf("the uncleared cheque explains the difference, but the close gives %+v", closing)
	}
}

func TestBatchWithARepeatedHeaderWritesNothing(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	header := uuid.Must(uuid.NewUUID())
	wells := books.BookAct{Header: &header, Fund: &books.NewFund{Label: "Wells"}}
	roofs := books.BookAct{Header: &header, Fund: &books.NewFund{Label: "Roofs"}}
	refusedFor(t, b, books.BookAct{Book: "Relief", Batch: []books.BookAct{wells, roofs}}, "record 1 of the batch has the same header")

	wells.Header = nil
	if got := refusals(t, b, "Relief", wells); got[0] != "" {
		t.Errorf("the first record was written: a second fund of its name is refused with %q", got[0])
	}
}

func TestBatchSaysWhyItRefusesACorrection(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	for _, a := range []books.BookAct{{Correct: &books.NewCorrection{Ref: "1"}}, {Opening: &books.NewOpening{Account: "Cash"}}} {
		refusedFor(t, b, books.BookAct{Book: "Relief", Batch: []books.BookAct{a}}, "can write several records")
	}
}

// Undoing an import cancels all its entries in one batch. The test compares allocated bytes, because
// they do not depend on the machine's load.
func TestCancellingABatchIsLinear(t *testing.T) {
	allocated := func(entries int) uint64 {
		var gifts, cancellations []books.BookAct
		for i := range entries {
			ref := fmt.Sprint("I", i)
			gifts = append(gifts, posting("donation", ref, "2026-02-01", "1"))
			cancellations = append(cancellations, books.BookAct{Post: &books.NewTransaction{Type: "correction", Target: ref}})
		}
		n := reliefNetwork(t)
		n.act("alice", books.BookAct{Batch: gifts})
		n.balance("alice") // reads the gifts into the book

		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		tried, err := n.books["alice"].Act(t.Context(), books.BookAct{Book: "Relief", DryRun: true, Batch: cancellations}, nil)
		runtime.ReadMemStats(&after)

		nodetest.Must(t, err)
		if why := tried.Batch[entries-1].Refused; why != nil {
			t.Fatal(why)
		}
		return after.TotalAlloc - before.TotalAlloc
	}

	small, large := allocated(100), allocated(1600)
	if large > 32*small {
		t.Errorf("cancelling 100 entries allocates %d bytes, and cancelling 1,600 allocates %d", small, large)
	}
}

// batchOutcome describes what became of one record of a batch.
func batchOutcome(one books.BatchedAct) string {
	switch {
	case one.Refused != nil:
		return "refused: " + one.Refused.Reason
	case one.Put != nil:
		return fmt.Sprintf("written before, %d warnings", len(one.Warnings))
	}
	return "leaves " + one.Balances[0].After
}

func TestBatchOutcomes(t *testing.T) {
	t.Parallel()
	header := uuid.Must(uuid.NewUUID())
	gift := post("donation", "10", "")
	giftWithHeader := gift
	giftWithHeader.Header = &header

	tests := []struct {
		name    string
		batch   books.BookAct
		written int // this many of the records are written before the batch is tried
		want    []string
	}{
		{
			name:  "a record sees the records before it",
			batch: books.BookAct{DryRun: true, Batch: []books.BookAct{gift, spend("4", "", "")}},
			want:  []string{"leaves 10.00", "leaves 6.00"},
		},
		{
			name:  "a refused record has no effect on the next",
			batch: books.BookAct{DryRun: true, Batch: []books.BookAct{gift, spend("11", "", ""), spend("4", "", "")}},
			want:  []string{"leaves 10.00", "refused: " + string(book.ReasonInsufficient), "leaves 6.00"},
		},
		{
			name:  "the second record with a header is refused",
			batch: books.BookAct{DryRun: true, Batch: []books.BookAct{giftWithHeader, giftWithHeader}},
			want:  []string{"leaves 10.00", "refused: header-conflict"},
		},
		{
			name:    "a record whose own header was written is skipped silently",
			batch:   books.BookAct{Batch: []books.BookAct{giftWithHeader}},
			written: 1,
			want:    []string{"written before, 0 warnings"},
		},
		{
			name:    "a batch whose header was written is skipped with warnings",
			batch:   books.BookAct{Header: &header, Batch: []books.BookAct{gift, gift}},
			written: 2,
			want:    []string{"written before, 1 warnings", "written before, 1 warnings"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			b := treasurytest.New(t).Books
			if tt.written > 0 {
				actAll(t, b, books.BookAct{Header: tt.batch.Header, Batch: tt.batch.Batch[:tt.written]})
			}

			var got []string
			for _, one := range actAll(t, b, tt.batch).Batch {
				got = append(got, batchOutcome(one))
			}
			if !slices.Equal(got, tt.want) {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}
