package livecount

import (
	"context"
	"errors"
	"maps"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count/marks"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/cache"
)

// One rule makes a saved count safe: it is used only if the live domain contains every entry that it has
// counted. The hash of each branch's newest entry proves that, so it does not matter what has happened to
// the data directory in between. If no saved count qualifies, all entries are counted again.

// saveState tracks the files of the count.
type saveState struct {
	// generation selects the file for the next save.
	generation int
	// rotated is the number of entries that were counted when generation last changed.
	rotated uint64
	// entries is the number of entries in the newest saved count.
	entries uint64
}

// resume sets l.working to a count whose entries are all in the view held. It prefers the count in
// memory. anew reports that it had to use a saved or an empty count instead.
func (l *Ledger) resume(ctx context.Context, held *store.Held) (anew bool, err error) {
	if l.working != nil {
		c := l.working.Clone()
		ok, err := l.trim(ctx, c, held)
		if err != nil {
			return false, err
		}
		if ok {
			l.working = c
			return false, nil
		}
	}

	saved, err := l.load(ctx, held)
	if err != nil {
		return true, err
	}
	l.working = saved.Counter
	l.saves.entries = saved.Entries()
	l.saves.rotated = saved.Entries()
	l.saves.generation = (saved.Generation + 1) % marks.Generations

	l.mu.Lock()
	defer l.mu.Unlock()
	maps.Copy(l.builtIn, saved.BuiltIn)
	return true, nil
}

// load returns the largest saved count whose entries are all still in the view held, after trimming.
// If there is none, it returns an empty count.
func (l *Ledger) load(ctx context.Context, held *store.Held) (marks.Saved, error) {
	dir := store.CacheOf(l.store)
	for _, saved := range marks.Load(dir, l.rules) {
		ok, err := l.sameBranches(ctx, saved.Counter, held)
		if ok {
			ok, err = l.trim(ctx, saved.Counter, held)
		}
		if ok || err != nil {
			return saved, err
		}
		dir.Logger.Debug("ignoring a saved count, because the ledger lacks some of its entries", "file", saved.File().Name)
	}
	return marks.Saved{Counter: marks.New(l.rules)}, nil
}

// sameBranches reports whether the store has the main branches of c, and regards the other branches of c
// as side branches too. A ledger that was restored or synced again may have received a fork's branches in
// another order.
func (l *Ledger) sameBranches(ctx context.Context, c *marks.Counter, held *store.Held) (bool, error) {
	for _, b := range c.Branches() {
		probe := b.Tip
		if !b.Main {
			probe = b.First
			if !held.Disputed(refOf(probe)) {
				return false, nil
			}
		}

		if main, err := store.OnMainBranch(ctx, l.store, probe); err != nil || main != b.Main {
			return false, err
		}
	}
	return true, nil
}

// trim removes the entries that held does not cover from c, and reports whether that was possible.
func (l *Ledger) trim(ctx context.Context, c *marks.Counter, held *store.Held) (bool, error) {
	cited := map[ledger.Hash]bool{}
	for o := range store.Freezes(held) {
		for _, e := range held.Cited(o) {
			cited[e.Hash] = true
		}
	}
	covered := func(e ledger.Citation) bool { return e.Seq < held.Undisputed(e.Origin) || cited[e.Hash] }

	ok, err := c.Trim(covered, func(of ledger.Citation) (ledger.Hash, error) {
		e, err := l.store.Exact(ctx, refOf(of), of.Hash)
		if err != nil {
			return ledger.Hash{}, err
		}
		return e.Header.Prev, nil
	})
	if errors.Is(err, store.ErrNotFound) {
		return false, nil
	}
	return ok, err
}

func refOf(c ledger.Citation) store.Ref { return store.Ref{Origin: c.Origin, Seq: c.Seq} }

// flush saves the count after any update in progress.
func (l *Ledger) flush() {
	l.updating <- struct{}{}
	defer l.updating.unlock()
	l.save()
}

// saveIfDue saves the count if it has grown enough. Later saves then go to the next file, so that
// this one is kept as an older generation. The caller holds l.updating.
func (l *Ledger) saveIfDue() {
	if entries := l.working.Entries(); entries >= l.saves.rotated+cache.Interval(entries) {
		l.save()
		l.saves.rotated = entries
		l.saves.generation = (l.saves.generation + 1) % marks.Generations
	}
}

// save saves the count if [Ledger.Run] has begun. The caller holds l.updating.
func (l *Ledger) save() {
	if l.running.Load() {
		l.saveTo(store.CacheOf(l.store))
	}
}

// SaveFinal counts the final ledger of an earlier network and saves the count, so that later readers
// need not count it again. It writes nothing if a complete count is already saved. If it is
// interrupted, it saves the entries counted so far, and the next call continues from there.
//
// A final ledger is always opened read-only, but SaveFinal writes to its cache. Only the node that
// runs on the data directory may therefore call it.
func SaveFinal(ctx context.Context, l *Ledger) error {
	_, err := l.Update(ctx, time.Now())

	dir := store.CacheOf(l.store)
	dir.ReadOnly = false

	l.updating <- struct{}{}
	defer l.updating.unlock()
	l.saveTo(dir)
	return err
}

// saveTo saves the count in dir, unless the count is unchanged. The caller holds l.updating.
func (l *Ledger) saveTo(dir cache.Dir) {
	if l.working == nil || l.working.Entries() == l.saves.entries {
		return
	}

	saved := marks.Saved{Counter: l.working, Generation: l.saves.generation, BuiltIn: l.builtIn}
	saved.Save(dir)
	l.saves.entries = saved.Entries()
}
