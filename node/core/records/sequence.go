package records

import (
	"context"
	"iter"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
)

// sequence is a snapshot of the entries of one kind in arrival order. It has a listing for each
// network, oldest first, and positions continue from each to the next.
type sequence []*store.Listing

func (r *Reader) sequenceOf(ctx context.Context, kind string) (sequence, error) {
	var all sequence
	for _, in := range r.Ledgers(ctx) {
		l, err := store.List(ctx, in.s, kind)
		if err != nil {
			return nil, err
		}
		all = append(all, l)
	}
	return all, nil
}

func (s sequence) len() (n uint64) {
	for _, l := range s {
		n += l.Len()
	}
	return n
}

// current returns the listing of the newest network, the only one that can change.
func (s sequence) current() *store.Listing { return s[len(s)-1] }

// offset returns the position at which the newest network begins.
func (s sequence) offset() uint64 { return s[:len(s)-1].len() }

// between returns the entries with from ≤ position < to.
func (s sequence) between(ctx context.Context, from, to uint64) (all []*store.Stored, err error) {
	for _, l := range s {
		entries, err := l.Range(ctx, from, to)
		if err != nil {
			return nil, err
		}
		all = append(all, entries...)

		from -= min(from, l.Len())
		to -= min(to, l.Len())
	}
	return all, ctx.Err()
}

// all yields the entries, oldest first unless reverse is set. An error ends the sequence.
func (s sequence) all(ctx context.Context, reverse bool) iter.Seq2[*ledger.Entry, error] {
	return func(yield func(*ledger.Entry, error) bool) {
		count := s.len()
		for done, size := uint64(0), uint64(firstBlock); done < count; done, size = done+size, min(2*size, maxBlock) {
			size = min(size, count-done)
			from := done
			if reverse {
				from = count - done - size
			}

			entries, err := s.between(ctx, from, from+size)
			if err != nil {
				yield(nil, err)
				return
			}
			if reverse {
				slices.Reverse(entries)
			}

			for _, e := range entries {
				if !yield(e.Entry, nil) {
					return
				}
			}
		}
	}
}
