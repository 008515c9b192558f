package store

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"iter"
	"math"
	"os"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/ledger/store/raw"
)

// SortingDir is the usual name of the scratch directory of [CopyArrivals] and [RestoreArrivals].
const SortingDir = "sorting"

// sorterBytes is the size of an [arrivalSorter]'s cache, and of each of its memtables.
const sorterBytes = 4 << 20

// placement says how to interpret an arrival's rank. The rank of a placed arrival is the position
// that its entry should get. Unplaced arrivals fill the remaining positions.
type placement byte

const (
	placed   placement = 'p'
	unplaced placement = 'u' // the rank only orders the entry among the unplaced ones
)

// arrivalSorter sorts arrivals by kind and rank. It keeps them in a temporary database, so that memory
// does not grow with the ledger.
type arrivalSorter struct {
	db          pebbledb.DB
	dir         string // of db
	added       uint64 // keeps arrivals of equal rank in the order in which they were added
	placedKinds map[string]bool
}

func newArrivalSorter(dir string) (*arrivalSorter, error) {
	if err := os.RemoveAll(dir); err != nil { // left by an interrupted call
		return nil, err
	}
	if err := durable.MkdirAll(dir); err != nil {
		return nil, err
	}
	db, err := pebbledb.Open(dir, pebbledb.Options{Staging: true, TableBytes: sorterBytes, CacheBytes: sorterBytes})
	if err != nil {
		return nil, fmt.Errorf("create a database for sorting: %w", err)
	}
	return &arrivalSorter{db: db, dir: dir, placedKinds: map[string]bool{}}, nil
}

// discard closes the sorter and removes its files.
func (s *arrivalSorter) discard() error {
	return errors.Join(s.db.Close(), os.RemoveAll(s.dir))
}

func sorterPrefix(kind string, p placement) string { return fmt.Sprintf("/%x/%c/", kind, p) }

func (s *arrivalSorter) add(ctx context.Context, kind string, p placement, a arrival) error {
	value, err := binary.Append(nil, binary.BigEndian, a)
	if err != nil {
		return err
	}
	if p == placed {
		s.placedKinds[kind] = true
	}

	s.added++
	key := fmt.Sprintf("%s%016x%016x", sorterPrefix(kind, p), a.Rank, s.added)
	return s.db.Put(ctx, raw.Key(key), value)
}

// sorted yields the arrivals of one kind and placement by rank.
func (s *arrivalSorter) sorted(ctx context.Context, kind string, p placement) iter.Seq2[arrival, error] {
	return func(yield func(arrival, error) bool) {
		prefix := sorterPrefix(kind, p)
		for row, err := range s.db.Scan(ctx, prefix, raw.After(prefix)) {
			var a arrival
			if err == nil {
				_, err = binary.Decode(row.Value, binary.BigEndian, &a)
			}
			if !yield(a, err) {
				return
			}
		}
	}
}

// merged yields all arrivals of a kind in their final order. It fills the gaps between the ranks of
// placed arrivals with unplaced ones, so that each placed arrival is yielded at the index that
// equals its rank, wherever possible.
func (s *arrivalSorter) merged(ctx context.Context, kind string) iter.Seq2[arrival, error] {
	return func(yield func(arrival, error) bool) {
		nextUnplaced, stop := iter.Pull2(s.sorted(ctx, kind, unplaced))
		defer stop()

		var index uint64
		fillUpTo := func(rank uint64) bool {
			for ; index < rank; index++ {
				a, err, ok := nextUnplaced()
				if !ok {
					break
				}
				if !yield(a, err) {
					return false
				}
			}
			return true
		}

		for a, err := range s.sorted(ctx, kind, placed) {
			if !fillUpTo(a.Rank) || !yield(a, err) {
				return
			}
			index++
		}
		fillUpTo(math.MaxUint64)
	}
}
