package store_test

import (
	"errors"
	"iter"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
)

// TestBatches: every entry comes, in its order and prepared, and then the error; a caller that has
// enough waits until the sequence has ended.
func TestBatches(t *testing.T) {
	t.Parallel()
	broken := errors.New("broken")
	ended := false
	entries := func(n uint64, end error) iter.Seq2[store.HeldEntry, error] {
		return func(yield func(store.HeldEntry, error) bool) {
			defer func() { ended = true }()
			for seq := range n {
				if !yield(store.HeldEntry{Entry: &ledger.Entry{Header: ledger.Header{Seq: seq}}}, nil) {
					return
				}
			}
			if end != nil {
				yield(store.HeldEntry{}, end)
			}
		}
	}
	seqs := func(batch []store.HeldEntry) (all []uint64) {
		for _, e := range batch {
			all = append(all, e.Header.Seq)
		}
		return all
	}
	for _, n := range []uint64{0, 1, 9, 10, 11, 95} {
		for _, end := range []error{nil, broken} {
			var got []uint64
			var failed error
			for batch, err := range store.Batches(entries(n, end), n, 10, seqs) {
				if len(batch) > 10 || (err != nil && len(batch) > 0) {
					t.Errorf("a batch of %d with error %v", len(batch), err)
				}
				got, failed = append(got, batch...), err
			}
			want := make([]uint64, n)
			for i := range want {
				want[i] = uint64(i)
			}
			if !slices.Equal(got, want) || failed != end {
				t.Errorf("%d entries, then %v: got %v, then %v", n, end, got, failed)
			}
		}
	}
	ended = false
	for range store.Batches(entries(1000, nil), 1000, 10, seqs) {
		break
	}
	if !ended {
		t.Error("the sequence goes on after the loop has ended")
	}
}
