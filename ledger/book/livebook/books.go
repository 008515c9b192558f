// Package livebook evaluates books incrementally as a store grows. Package book implements the
// rules.
//
// This package is internal to pyvnode, and can change with every release.
//
// [Books] follows a store's live domain, the entries covered by the frontier digest, so two nodes
// with equal digests agree on every book. It reads nothing until the first update, so it costs
// nothing on a node without books.
package livebook

import (
	"context"
	"runtime"
	"sync"
	"sync/atomic"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/book/bookshelf"
	"pyvnode/ledger/count"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
)

// Books keeps the books in a store up to date. It is safe for concurrent use.
type Books struct {
	store   *store.Store
	counted *livecount.Graph
	turn    chan struct{} // cancelable mutex held during an update
	reached *store.Held   // target of an interrupted update; guarded by turn
	read    atomic.Uint64 // entries read in the current update

	// Acting serializes writers, so that a book cannot change between checking an event and writing
	// it.
	Acting sync.Mutex

	mu     sync.Mutex
	held   *store.Held // the evaluated view; nil before the first update
	graph  *count.Graph
	books  *book.Books
	domain *book.Domain
}

// New returns the Books for a store. counted must track the same store.
func New(s *store.Store, counted *livecount.Ledger) *Books {
	g, rules := count.NewGraph(), &s.Genesis().Rules
	return &Books{
		store:   s,
		counted: counted.Graph(),
		turn:    make(chan struct{}, 1),
		graph:   g,
		books:   book.New(g, rules),
		domain:  book.NewDomain(g, rules),
	}
}

// Progress returns the number of entries read in the current update, and the total in the store.
func (b *Books) Progress() (done, total uint64) {
	total = b.store.Held().Entries
	return min(b.read.Load(), total), total
}

// View calls f with the books and the domain as of the last update. f must not retain them, because
// the next update modifies them.
func (b *Books) View(f func(*book.Books, *book.Domain)) {
	b.mu.Lock()
	defer b.mu.Unlock()
	f(b.books, b.domain)
}

// Update brings the books up to date with the store. If it is interrupted, the entries already
// processed are kept.
func (b *Books) Update(ctx context.Context) error {
	select {
	case b.turn <- struct{}{}:
		defer func() { <-b.turn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	if b.held == nil { // only Update writes it
		if err := b.first(ctx); err != nil {
			return err
		}
	}
	next, err := b.counted.Update(ctx)
	if err != nil {
		return err
	}
	if next == b.held {
		return nil
	}
	if err := b.begin(ctx, next); err != nil {
		return err
	}
	for take, err := range store.Batches(b.store.Added(ctx, b.held, next), next.Since(b.held), batchSize, b.decode) {
		if err != nil {
			return err
		}
		take()
	}
	b.end(next)
	return nil
}

// first shares the first pass over the entries with b.counted, if that has not counted yet, so that
// each entry is read only once.
func (b *Books) first(ctx context.Context) error {
	began := false
	next, err := b.counted.First(ctx, func(next *store.Held, entries []store.HeldEntry) func() error {
		take := b.decode(entries)
		return func() error {
			if !began {
				if err := b.begin(ctx, next); err != nil {
					return err
				}
				began = true
			} else {
				b.mu.Lock()
				b.takeSnapshot()
				b.mu.Unlock()
			}
			take()
			return nil
		}
	})
	if err == nil && next != nil && began {
		b.end(next)
	}
	return err
}

// begin starts an update to next.
func (b *Books) begin(ctx context.Context, next *store.Held) error {
	if err := b.forget(ctx, next); err != nil {
		return err
	}
	b.mu.Lock()
	b.books.Grow(int(b.store.Count(book.Kind) + b.store.Count(book.KindCharity)))
	b.mu.Unlock()
	b.reached = next
	b.read.Store(0)
	return nil
}

// end completes the update to next.
func (b *Books) end(next *store.Held) {
	b.reached = nil
	b.mu.Lock()
	defer b.mu.Unlock()
	b.held = next
	b.freeze()
}

// takeSnapshot copies the counter's current graph into b.graph. The caller holds mu.
func (b *Books) takeSnapshot() {
	b.counted.View(func(g *count.Graph, _ *count.Counter, _ *store.Held) { g.Snapshot(b.graph) })
}

// batchSize is the number of entries processed per batch. Queries are served between batches.
const batchSize = 4096

// forget removes the entries that next no longer covers from the domain.
func (b *Books) forget(ctx context.Context, next *store.Held) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.takeSnapshot()
	gone := map[count.ID]bool{}
	for _, before := range []*store.Held{b.held, b.reached} {
		if before == nil {
			continue
		}
		for e, err := range b.store.Gone(ctx, before, next) {
			if err != nil {
				return err
			}
			if id, ok := b.graph.Find(e.Header.Origin, e.Header.Seq, e.Hash); ok && b.domain.Has(id) {
				gone[id] = true
			}
		}
	}
	if len(gone) == 0 {
		return nil
	}
	rest := book.NewDomain(b.graph, &b.store.Genesis().Rules)
	for id := range b.domain.Domain().All() {
		if !gone[id] {
			rest.Add(id)
		}
	}
	b.domain = rest
	b.freeze()
	return nil
}

// freeze tells the domain which logs are frozen. The caller holds mu.
func (b *Books) freeze() {
	if b.held == nil {
		return
	}
	for _, rows := range [][]ledger.Row{b.held.Frontier, b.held.Hidden} {
		for i := range rows {
			if e := b.held.Evidence(rows[i].Origin); e != nil {
				b.domain.Freeze(rows[i].Origin, e.Seq())
			}
		}
	}
}

// decode decodes a batch of entries in parallel, and returns a function that applies them. The
// entries must be in causal order.
func (b *Books) decode(entries []store.HeldEntry) (take func()) {
	events := make([]*book.Event, len(entries))
	var decoding sync.WaitGroup
	parts := min(runtime.GOMAXPROCS(0), 1+len(entries)/64)
	for part := range parts {
		decoding.Go(func() {
			var c record.Checker
			for i := part; i < len(entries); i += parts {
				events[i] = bookshelf.EventOf(&c, entries[i].Entry)
			}
		})
	}
	decoding.Wait()
	return func() { b.take(entries, events) }
}

// take adds counted entries and their events to the books and the domain.
func (b *Books) take(entries []store.HeldEntry, events []*book.Event) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for i, e := range entries {
		id, ok := b.graph.Find(e.Header.Origin, e.Header.Seq, e.Hash)
		if !ok {
			continue
		}
		if events[i] != nil {
			b.books.Add(id, e.Hash, *events[i])
		}
		b.domain.Add(id)
	}
	b.read.Add(uint64(len(entries)))
}
