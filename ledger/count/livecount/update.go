package livecount

import (
	"context"
	"maps"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/count/marks"
	"pyvnode/ledger/store"
)

// batchSize is the number of entries counted per batch. Queries are served between batches.
const batchSize = 1024

// mutex is a lock for which a caller can stop waiting. It must have a capacity of 1.
type mutex chan struct{}

func (m mutex) lock(ctx context.Context) error {
	select {
	case m <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (m mutex) unlock() { <-m }

// Update brings the count up to date with the store. In a network without cosigners it does nothing
// unless Need was called. anew reports whether it had to go back to a saved count or to the first entry.
// An interrupted update keeps the entries that it has counted.
func (l *Ledger) Update(ctx context.Context, now time.Time) (anew bool, err error) {
	if !l.counts() {
		return false, nil
	}
	if err := l.updating.lock(ctx); err != nil {
		return false, err
	}
	defer l.updating.unlock()

	next := l.store.Held()
	if next == l.held {
		return false, nil
	}

	continues := l.settled && maps.Equal(store.Freezes(l.held), store.Freezes(next))
	l.settled = false
	l.mu.Lock()
	l.target = next
	l.mu.Unlock()

	wider := l.wider
	if continues {
		err = l.add(ctx, l.held, next, wider)
	} else {
		wider, anew, err = l.restart(ctx, next)
	}
	if err != nil {
		return anew, err
	}

	l.settled = true
	l.publish(next, wider, now)
	if !continues {
		l.save()
	}
	return anew, nil
}

// restart rewinds the count, and then brings it up to the ledger snapshot next. It replaces the
// usual incremental update whenever the count may include entries that next lacks: in the first
// update, after an interrupted update, and after a log has been frozen.
//
// Meanwhile, queries are answered from the count that was last published.
func (l *Ledger) restart(ctx context.Context, next *store.Held) (wider *marks.Counter, anew bool, err error) {
	if anew, err = l.resume(ctx, next); err != nil {
		return nil, anew, err
	}
	if err := l.add(ctx, countedPart(l.working, next), next, nil); err != nil {
		return nil, anew, err
	}
	wider, err = l.widen(ctx, next)
	return wider, anew, err
}

// countedPart returns a part of held that c has counted. c must have no entries outside held.
func countedPart(c *marks.Counter, held *store.Held) *store.Held {
	var main ledger.Frontier
	for _, b := range c.Branches() {
		if b.Main {
			main = append(main, ledger.Row{Citation: b.Tip})
		}
	}
	main.Sort()

	return store.PartOf(held, main, func(o ledger.Origin) bool {
		return c.EntriesOf(o) == held.Undisputed(o)+uint64(len(held.Cited(o)))
	})
}

// add counts the entries that are in the view next but not in the view from. It adds them to
// l.working, and also to wider unless that is nil.
func (l *Ledger) add(ctx context.Context, from, next *store.Held, wider *marks.Counter) error {
	bar := progressBar{show: l.progress, all: next.Since(from)}
	uncounted := func(entries []store.HeldEntry) []store.HeldEntry {
		return slices.DeleteFunc(entries, func(e store.HeldEntry) bool {
			return e.Disputed && l.working.OnSide(e.Citation())
		})
	}

	for entries, err := range store.Batches(l.store.Added(ctx, from, next), bar.all, batchSize, slices.Clip) {
		if err != nil {
			return err
		}
		if err := l.count(ctx, uncounted(entries), l.working, wider); err != nil {
			return err
		}
		l.saveIfDue()
		bar.advance(len(entries))
	}
	bar.finish()
	return nil
}

// count adds a batch of entries to each counter that is not nil.
func (l *Ledger) count(ctx context.Context, entries []store.HeldEntry, counters ...*marks.Counter) error {
	valid, err := validity(ctx, l.soundness, entries)
	if err != nil {
		return err
	}
	main, err := l.onMainBranch(ctx, entries)
	if err != nil {
		return err
	}

	l.mu.Lock()
	defer l.mu.Unlock()
	for i, e := range entries {
		counted := count.EntryOf(e.Entry, valid[i])
		for _, c := range counters {
			if c == nil {
				continue
			}
			if err := c.Add(&counted, main[i], l.readCitations); err != nil {
				l.working = nil
				return err
			}
		}
		l.noteActivity(&e.Header)
	}
	return nil
}

// onMainBranch reports for each entry whether the store has it on its log's main branch.
func (l *Ledger) onMainBranch(ctx context.Context, entries []store.HeldEntry) (main []bool, err error) {
	main = make([]bool, len(entries))
	for i, e := range entries {
		if !e.Disputed {
			main[i] = true
		} else if main[i], err = store.OnMainBranch(ctx, l.store, e.Citation()); err != nil {
			return nil, err
		}
	}
	return main, nil
}

// readCitations implements [marks.Source]. The caller holds mu, which is released during the read. The
// read cannot be canceled, because a failure makes the count unusable.
func (l *Ledger) readCitations(o ledger.Origin, from, to uint64) (all [][]ledger.Citation, _ error) {
	l.mu.Unlock()
	defer l.mu.Lock()

	for e, err := range l.store.Log(context.Background(), o, from, to) {
		if err != nil {
			return nil, err
		}
		all = append(all, e.Header.Seen)
	}
	return all, nil
}

// publish makes the working count, which covers held, the one that answers queries.
func (l *Ledger) publish(held *store.Held, wider *marks.Counter, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.counter != l.working {
		l.counter = l.working
		l.counter.Follow(l.own)
		l.duties = l.duties.anew()
	}
	l.held = held
	l.wider = narrow(wider, l.counter)
	l.alarms = l.counter.Alarms()
	for _, o := range l.counter.Touched() {
		l.duties.note(o, l.owes(o), l.rules.Names(o), now)
	}

	close(l.changed)
	l.changed = make(chan struct{})
}

// progressBar reports the progress of an update; see [Ledger.ShowProgress].
type progressBar struct {
	show      func(counted, of uint64) // may be nil
	done, all uint64
}

func (b *progressBar) advance(entries int) {
	b.done = min(b.done+uint64(entries), b.all) // all excludes disputed entries
	if b.show != nil {
		b.show(b.done, b.all)
	}
}

func (b *progressBar) finish() {
	b.done = b.all
	b.advance(0)
}
