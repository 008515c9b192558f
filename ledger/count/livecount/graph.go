package livecount

import (
	"context"
	"sync"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/store"
)

// Graph holds the causal graph of a store's live domain, which ballots and books need. Its first update
// reads the whole ledger, and it takes about 80 bytes per entry, so it stays empty until it is used. It
// has locks of its own, so that loading it does not delay confirmations. It is safe for concurrent use.
type Graph struct {
	l *Ledger

	updating  mutex
	soundness *store.Soundness // guarded by updating, as is reached
	reached   *store.Held      // target of an interrupted update

	mu      sync.RWMutex
	held    *store.Held  // the counted view; nil before the first update
	graph   *count.Graph // every entry ever counted; IDs survive recounts
	counter *count.Counter
}

// Graph returns the graph that all users of l share.
func (l *Ledger) Graph() *Graph { return l.graph }

func newGraph(l *Ledger) *Graph {
	g := &Graph{l: l, updating: make(mutex, 1), soundness: l.store.NewSoundness(), graph: count.NewGraph()}
	g.counter = g.newCounter()
	return g
}

func (g *Graph) newCounter() *count.Counter {
	c := count.NewCounter(g.graph, g.l.rules, nil)
	c.Follow(g.l.own)
	return c
}

// Update brings the graph up to date with the store, and returns the view that it covers. It updates the
// Ledger too if that is in use, so that the two agree, or if entries may have lapsed.
func (g *Graph) Update(ctx context.Context) (*store.Held, error) {
	inUse := g.l.Held() != nil || g.l.running.Load()
	if !inUse && !g.l.hasFrozenCosigner(g.l.store.Held()) {
		return g.advance(ctx, g.l.store.Held)
	}
	if _, err := g.l.Update(ctx, time.Now()); err != nil {
		return nil, err
	}
	return g.Follow(ctx)
}

// Follow updates the graph to the Ledger's newest view of the store, and returns the view that the
// graph then covers. That view is at least as new as every view from which the graph or the Ledger
// has answered a query. It is nil if neither of them has counted yet.
func (g *Graph) Follow(ctx context.Context) (*store.Held, error) { return g.advance(ctx, g.l.newest) }

func (g *Graph) advance(ctx context.Context, target func() *store.Held) (*store.Held, error) {
	if err := g.updating.lock(ctx); err != nil {
		return nil, err
	}
	defer g.updating.unlock()

	next := target()
	if store.Newer(g.reached, next) {
		next = g.reached
	}
	if store.Newer(next, g.held) {
		if err := g.update(ctx, next, nil); err != nil {
			return nil, err
		}
	}
	return g.held, nil
}

// Ahead is a hook that receives each batch of entries in canonical order before it is counted,
// concurrently with the counting of earlier batches. It returns a function to call once the batch
// is counted; an error from that function ends the update.
type Ahead func(next *store.Held, entries []store.HeldEntry) (counted func() error)

// First performs the graph's first update and passes every entry to ahead, so that a caller that also
// needs all entries does not read them twice. If the graph has already been updated, First does nothing
// and returns nil.
func (g *Graph) First(ctx context.Context, ahead Ahead) (*store.Held, error) {
	if err := g.updating.lock(ctx); err != nil {
		return nil, err
	}
	defer g.updating.unlock()

	if g.held != nil {
		return nil, nil
	}
	err := g.update(ctx, g.l.store.Held(), ahead)
	return g.held, err
}

// update brings the graph and its counter up to the view next. The caller holds g.updating.
func (g *Graph) update(ctx context.Context, next *store.Held, ahead Ahead) error {
	c, err := g.forget(ctx, next)
	if err != nil {
		return err
	}

	g.reached = next
	g.mu.Lock()
	g.graph.Grow(int(next.Entries))
	g.mu.Unlock()
	if err := g.add(ctx, c, next, ahead); err != nil {
		return err
	}
	g.reached = nil

	g.mu.Lock()
	defer g.mu.Unlock()
	c.Settle()
	g.held = next
	g.counter = c
	return nil
}

// forget removes the entries that next no longer covers. If a cosigner's entries are among them,
// incremental removal is impossible, so forget recounts the rest in a new counter while the old one keeps
// serving queries.
func (g *Graph) forget(ctx context.Context, next *store.Held) (*count.Counter, error) {
	if g.held == nil {
		return g.newCounter(), nil
	}

	gone := map[count.ID]bool{}
	for _, before := range []*store.Held{g.held, g.reached} {
		if before == nil {
			continue
		}
		for e, err := range g.l.store.Gone(ctx, before, next) {
			if err != nil {
				return nil, err
			}
			if id, ok := g.graph.Find(e.Header.Origin, e.Header.Seq, e.Hash); ok && g.counter.Has(id) {
				gone[id] = true
			}
		}
	}
	if g.remove(gone) {
		return g.counter, nil
	}

	c := g.newCounter()
	for id := range g.counter.Domain().All() {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if !gone[id] {
			c.Add(id)
		}
	}
	return c, nil
}

// remove removes entries from the counter, and reports whether that was possible without a recount.
func (g *Graph) remove(gone map[count.ID]bool) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	for id := range gone {
		if !g.counter.Remove(id) {
			return false
		}
	}
	return true
}

// add counts the entries that next adds to g.held. ahead may be nil.
func (g *Graph) add(ctx context.Context, c *count.Counter, next *store.Held, ahead Ahead) error {
	type batch struct {
		entries []store.HeldEntry
		counted func() error
	}
	prepare := func(entries []store.HeldEntry) batch {
		if ahead == nil {
			return batch{entries, func() error { return nil }}
		}
		return batch{entries, ahead(next, entries)}
	}

	bar := progressBar{show: g.l.progress, all: next.Since(g.held)}
	for b, err := range store.Batches(g.l.store.Added(ctx, g.held, next), bar.all, batchSize, prepare) {
		if err != nil {
			return err
		}
		if err := g.count(ctx, c, b.entries); err != nil {
			return err
		}
		if err := b.counted(); err != nil {
			return err
		}
		bar.advance(len(b.entries))
	}
	bar.finish()
	return nil
}

// count adds a batch of entries to the graph and to c.
func (g *Graph) count(ctx context.Context, c *count.Counter, entries []store.HeldEntry) error {
	valid, err := validity(ctx, g.soundness, entries)
	if err != nil {
		return err
	}

	g.mu.Lock()
	defer g.mu.Unlock()
	for i, e := range entries {
		counted := count.EntryOf(e.Entry, valid[i])
		id, err := g.graph.Add(&counted)
		if err != nil {
			return err
		}
		c.Add(id)
	}
	return nil
}

// View calls f with the graph, its counter and the counted view, which is nil before the first update. f
// must not retain or modify them, and must be quick because it blocks updates. An entry's ID never
// changes.
func (g *Graph) View(f func(*count.Graph, *count.Counter, *store.Held)) {
	g.mu.RLock()
	defer g.mu.RUnlock()
	f(g.graph, g.counter, g.held)
}

// Standing returns an entry's confirmation status in the graph.
func (g *Graph) Standing(o ledger.Origin, seq uint64, hash ledger.Hash) EntryStatus {
	s := g.standing(o, seq, hash)
	s.Lapsed = s.Counted && !s.Confirmed && g.l.Standing(o, seq, hash).Lapsed
	return s
}

func (g *Graph) standing(o ledger.Origin, seq uint64, hash ledger.Hash) EntryStatus {
	g.mu.RLock()
	defer g.mu.RUnlock()

	id, ok := g.graph.Find(o, seq, hash)
	if !ok || !g.counter.Has(id) {
		return EntryStatus{}
	}
	return g.l.statusOf(g.counter.Standing(id))
}

// First is [Graph.First], followed by an update of l.
func (l *Ledger) First(ctx context.Context, now time.Time, ahead Ahead) (*store.Held, error) {
	l.Need()
	held, err := l.graph.First(ctx, ahead)
	if held != nil {
		_, err = l.Update(ctx, now)
	}
	return held, err
}

// View is [Graph.View], after the graph has caught up with l. If it cannot, f gets an older view.
func (l *Ledger) View(f func(g *count.Graph, c *count.Counter, held *store.Held)) {
	if l.Held() != nil {
		_, _ = l.graph.Follow(context.Background())
	}
	l.graph.View(f)
}
