package salvage

import (
	"context"
	"errors"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/ledger/store/raw"
)

// Worth says whether the files of a replaced ledger still matter.
type Worth int

// The results of [Review].
const (
	// Unaccounted files have parts that cannot be read, and nothing shows what those held.
	Unaccounted Worth = iota
	// Needed files have an entry that the ledgers lack.
	Needed
	// Spare files have no entry that the ledgers lack, not even in their unreadable parts.
	Spare
)

// Review compares the database directory of a replaced ledger with the ledgers of a node's networks.
func Review(ctx context.Context, dir string, ledgers []*store.Store) (Worth, error) {
	main, saved := newLedgerScanner(), newSavedScanner()
	for _, s := range ledgers {
		for _, source := range []Source{databaseSource(main, dir), savedSource(saved, dir)} {
			more, err := source.HasMoreThan(ctx, s)
			if err != nil {
				return Unaccounted, err
			}
			if more {
				return Needed, nil
			}
		}
	}

	if saved.Skipped {
		return Unaccounted, nil
	}
	if main.Skipped && !headsAreHeld(ctx, dir, ledgers) {
		return Unaccounted, ctx.Err()
	}
	return Spare, nil
}

// errFoundMore ends the search of [Source.HasMoreThan].
var errFoundMore = errors.New("found an entry that the ledger lacks")

// HasMoreThan reports whether the source has a valid entry of the network of s that s lacks.
func (source Source) HasMoreThan(ctx context.Context, s *store.Store) (bool, error) {
	held := func(e *ledger.Entry) (bool, error) { return holds(ctx, s, e.Citation()) }
	err := source.Entries(ctx, s.Genesis(), held, func(*ledger.Entry) error { return errFoundMore })
	if errors.Is(err, errFoundMore) {
		return true, nil
	}
	return false, err
}

// holds reports whether s has an entry, on any branch of its log.
func holds(ctx context.Context, s *store.Store, c ledger.Citation) (bool, error) {
	_, err := s.Exact(ctx, store.Ref{Origin: c.Origin, Seq: c.Seq}, c.Hash)
	if errors.Is(err, store.ErrNotFound) {
		return false, nil
	}
	return err == nil, err
}

// headsAreHeld reports whether the ledgers provably have every entry of a database with unreadable
// parts. An entry is stored only after its predecessor, so the head of a log stands for all its entries.
// That needs the newest heads, so the database must open with all its files and logs. Side branches have
// no heads, and must be readable themselves.
func headsAreHeld(ctx context.Context, dir string, ledgers []*store.Store) bool {
	db, err := pebbledb.Open(dir, pebbledb.Options{ReadOnly: true, MustExist: true, Frugal: true})
	if err != nil {
		return false
	}
	defer func() { _ = db.Close() }() // nothing was written
	if len(db.Damage()) > 0 {
		return false
	}

	for row, err := range raw.ScanHeads(ctx, db) {
		if err != nil || row.Err != nil {
			return false
		}
		head := ledger.Citation{Origin: row.Log.Origin, Seq: row.Log.Size() - 1, Hash: row.Log.Head}
		hasHead := func(s *store.Store) bool {
			held, _ := holds(ctx, s, head) // after an error, held is false
			return held
		}
		if !slices.ContainsFunc(ledgers, hasHead) {
			return false
		}
	}

	for row, err := range raw.ScanBranches(ctx, db) {
		if err != nil || row.Err != nil {
			return false
		}
	}
	return true
}
