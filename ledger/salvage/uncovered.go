package salvage

import (
	"cmp"
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
)

// A ledger's digest covers the entries that all nodes with that digest have. A node can have more: the
// disputed entries that nothing cites, and the entries in files that were replaced or given up. Those
// entries are uncovered. Entry files leave them out.

// Remains describes the files outside its ledgers in which a node may have entries. The zero value has none.
type Remains struct {
	// Sources returns the sources for the network of a ledger. It may be nil.
	Sources func(*store.Store) []Source
	// Warn is told of each source that could not be read in full.
	Warn func(error)
}

// EachUncovered calls visit for each valid entry that the digest of s does not cover, and that is stored
// in s or found in the remains. It skips the entries in seen, and adds the others to it.
func EachUncovered(
	ctx context.Context, s *store.Store, remains Remains, seen map[ledger.Hash]bool, visit func(*ledger.Entry) error,
) error {
	covered := coverageOf(ctx, s)
	// failed is an error of s or of visit, which must not be mistaken for damage in a source.
	var failed error
	known := func(e *ledger.Entry) (skip bool, err error) {
		if failed != nil || seen[e.Hash] {
			return true, failed
		}
		skip, failed = covered(e)
		return skip, failed
	}
	visitOnce := func(e *ledger.Entry) error {
		seen[e.Hash] = true
		failed = visit(e)
		return failed
	}

	if err := disputedIn(s).Entries(ctx, s.Genesis(), known, visitOnce); err != nil || remains.Sources == nil {
		return err
	}
	for _, source := range remains.Sources(s) {
		err := source.Entries(ctx, s.Genesis(), known, visitOnce)
		if stop := cmp.Or(failed, ctx.Err()); stop != nil {
			return stop
		}
		if err != nil {
			remains.Warn(fmt.Errorf("%s could not be read in full: %w", source.name, err))
		}
	}
	return nil
}

// coverageOf returns a function that reports whether the current digest of s covers an entry.
func coverageOf(ctx context.Context, s *store.Store) func(*ledger.Entry) (bool, error) {
	held := s.Held()
	cited := map[ledger.Hash]bool{}
	for _, ev := range s.Evidence() {
		for _, c := range held.Cited(ev.Origin()) {
			cited[c.Hash] = true
		}
	}

	return func(e *ledger.Entry) (bool, error) {
		if e.Header.Seq >= held.Undisputed(e.Header.Origin) {
			return cited[e.Hash], nil
		}
		return holds(ctx, s, e.Citation())
	}
}

// disputedIn returns the source for the disputed entries that s has stored.
func disputedIn(s *store.Store) Source {
	return Source{name: "the ledger", read: func(ctx context.Context, visit func(item) error) error {
		from := map[ledger.Origin]uint64{}
		for _, ev := range s.Evidence() {
			from[ev.Origin()] = ev.Seq()
		}
		if len(from) == 0 {
			return nil
		}
		return visitTails(ctx, s, from, visit)
	}}
}

// OwnCopy returns the source for the entries of a node's own copy of an earlier ledger that may be missing
// from the final one. data is that network's data directory.
//
// The two copies are mostly the same, so it reads only from where each log differs. If the copy is
// damaged, it reads all its files and still reports the error.
func OwnCopy(data string, final *store.Store) Source {
	dir := filepath.Join(data, store.OwnLedgerDir)
	return Source{name: dir, read: func(ctx context.Context, visit func(item) error) error {
		if !durable.Exists(dir) {
			return nil
		}

		err := store.WithOwnCopy(ctx, data, final.Genesis(), func(own *store.Store) (err error) {
			from := map[ledger.Origin]uint64{}
			for _, log := range slices.Concat(own.Held().Frontier, own.Held().Hidden) {
				if from[log.Origin], err = store.SharedPrefix(ctx, own, final, log.Origin); err != nil {
					return err
				}
			}
			return visitTails(ctx, own, from, visit)
		})
		if err != nil {
			return cmp.Or(Database(dir).read(ctx, visit), err)
		}
		return nil
	}}
}

func visitTails(ctx context.Context, s *store.Store, from map[ledger.Origin]uint64, visit func(item) error) error {
	var encoded []byte
	for e, err := range store.Tails(ctx, s, from) {
		if err != nil {
			return err
		}
		encoded = e.Append(encoded[:0])
		if err := visit(item{kind: ledger.EntryItem, encoded: encoded}); err != nil {
			return err
		}
	}
	return nil
}
