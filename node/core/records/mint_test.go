package records_test

import (
	"context"
	"errors"
	"strconv"
	"testing"

	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/node/core/records"
)

// numbered returns n records to mint, whose payloads hold their indexes.
func numbered(n int) []records.ToMake {
	all := make([]records.ToMake, n)
	for i := range all {
		all[i] = records.ToMake{Kind: "note", Payload: ledgertest.Texts("n", strconv.Itoa(i))}
	}
	return all
}

func TestMakeAllYieldsInOrder(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("a"))
	for _, n := range []int{0, 1, 600} { // the last is more than are minted ahead
		var made []records.Input
		for in, err := range records.MakeAll(t.Context(), g, numbered(n)) {
			if err := errors.Join(err, in.Err); err != nil {
				t.Fatal(err)
			}
			made = append(made, in)
		}
		if len(made) != n {
			t.Fatalf("got %d records, want %d", len(made), n)
		}
		for i, in := range made { // checked last, to catch a draft that shares a reused buffer
			r, err := record.Parse(in.Made.Record)
			if err != nil {
				t.Fatal(err)
			}
			if got, _ := r.Payload().Get(record.Text("n")); in.Line != i+1 || got != record.Text(strconv.Itoa(i)) || !record.Equal(r.Payload(), in.Made.Payload) {
				t.Fatalf("record %d of %d has line %d and number %v", i, n, in.Line, got)
			}
		}
	}
}

func TestMakeAllStopsWhenCancelled(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	for in, err := range records.MakeAll(ctx, ledgertest.Genesis(t, ledgertest.Doc("a")), numbered(600)) {
		if errors.Is(errors.Join(err, in.Err), context.Canceled) {
			return
		}
		cancel()
	}
	t.Error("all records were minted after cancellation")
}
