package store

import (
	"context"
	"errors"
	"iter"
	"path/filepath"

	"pyvnode/ledger"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/ledger/store/raw"
)

// ownCopyCache is the database cache for comparing two copies, in bytes. Few entries are read.
const ownCopyCache = 1 << 20

// WithOwnCopy opens the [OwnLedgerDir] in the data directory of the earlier network g, and calls read.
func WithOwnCopy(ctx context.Context, data string, g *ledger.Genesis, read func(*Store) error) (err error) {
	options := pebbledb.Options{ReadOnly: true, MustExist: true, Frugal: true, CacheBytes: ownCopyCache}
	db, err := pebbledb.Open(filepath.Join(data, OwnLedgerDir), options)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, db.Close()) }()

	own, _, err := Open(ctx, db, g, Options{ReadOnly: true})
	if err != nil {
		return err
	}
	return errors.Join(read(own), own.Close())
}

// SharedPrefix returns the number of undisputed entries at the start of a log that are the same in two
// copies of a ledger. Entries are hash-linked, so a binary search finds it.
func SharedPrefix(ctx context.Context, a, b *Store, o ledger.Origin) (uint64, error) {
	low, high := uint64(0), min(a.Held().Undisputed(o), b.Held().Undisputed(o))
	for low < high {
		middle := Ref{Origin: o, Seq: low + (high-low)/2}
		inA, errA := a.Get(ctx, middle)
		inB, errB := b.Get(ctx, middle)
		if err := errors.Join(errA, errB); err != nil {
			return 0, err
		}

		if inA.Hash == inB.Hash {
			low = middle.Seq + 1
		} else {
			high = middle.Seq
		}
	}
	return low, nil
}

// Tails yields the stored entries of each log in from, starting at the given sequence number, in
// canonical order. It then yields all entries on side branches. An error ends the sequence.
func Tails(ctx context.Context, s *Store, from map[ledger.Origin]uint64) iter.Seq2[*ledger.Entry, error] {
	return func(yield func(*ledger.Entry, error) bool) {
		tails := s.NewMerge()
		for origin, seq := range from {
			tails.Add(origin, seq, ledger.MaxSeq)
		}
		for e, err := range tails.All(ctx) {
			if err != nil {
				yield(nil, err)
				return
			}
			if !yield(e.Entry, nil) {
				return
			}
		}

		for row, err := range raw.ScanBranches(ctx, s.ds) {
			if err == nil && row.Err != nil {
				err = damage(row.Key, "%v", row.Err)
			}
			if !yield(row.Entry, err) || err != nil {
				return
			}
		}
	}
}
