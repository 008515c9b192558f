// Package livebook keeps books up to date with a ledger that grows. Package book has the rules.
//
// This package is internal to pyvnode, and can change with every release.
//
// [Books] follow the live domain of a store, which is what the frontier's digest covers, so two nodes
// whose digests are equal say the same of every book. They read nothing before they are asked for the
// first time: a node without books pays nothing for them.
package livebook

import (
	"context"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/count"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
)

// Books follow the books of a store. Their methods may be called concurrently.
type Books struct {
	store   *store.Store
	counted *livecount.Ledger
	turn    chan struct{} // is full while somebody follows
	reached *store.Held   // belongs to whoever does: what was being followed when it was stopped
	read    atomic.Uint64 // entries, while it begins to follow

	// Acting is for whoever writes into a book: what was checked stays so until it is written.
	Acting sync.Mutex

	mu     sync.Mutex
	held   *store.Held // what is followed; nil before the first time
	graph  *count.Graph
	books  *book.Books
	domain *book.Domain
}

// New returns the books of a store, which is counted by a ledger.
func New(s *store.Store, counted *livecount.Ledger) *Books {
	g, rules := count.NewGraph(), &s.Genesis().Rules
	return &Books{store: s, counted: counted, turn: make(chan struct{}, 1), graph: g, books: book.New(g, rules), domain: book.NewDomain(g, rules)}
}

// Progress says how many entries were read, of how many, since it began to follow the store.
func (b *Books) Progress() (done, total uint64) {
	total = b.store.Held().Entries
	return min(b.read.Load(), total), total
}

// View calls f with all books and with what the store held at the last update. F must keep neither:
// they change with the next one.
func (b *Books) View(f func(*book.Books, *book.Domain)) {
	b.mu.Lock()
	defer b.mu.Unlock()
	f(b.books, b.domain)
}

// Update follows what the store holds now. What was read stays so if it is stopped.
func (b *Books) Update(ctx context.Context) error {
	select {
	case b.turn <- struct{}{}:
		defer func() { <-b.turn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	if b.held == nil { // which nobody else changes
		if err := b.first(ctx); err != nil {
			return err
		}
	}
	b.counted.Need()
	if _, err := b.counted.Update(ctx, time.Now()); err != nil {
		return err
	}
	next := b.counted.Held()
	if next == b.held {
		return nil
	}
	if err := b.begin(ctx, next); err != nil {
		return err
	}
	for take, err := range store.Batches(b.store.Added(ctx, b.held, next), next.Since(b.held), atOnce, b.decode) {
		if err != nil {
			return err
		}
		take()
	}
	b.end(next)
	return nil
}

// first follows what is counted for the first time now, if nothing was counted before: then each entry
// is read once.
func (b *Books) first(ctx context.Context) error {
	began := false
	next, err := b.counted.First(ctx, time.Now(), func(next *store.Held, entries []store.HeldEntry) func() error {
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

// begin begins to follow a moment.
func (b *Books) begin(ctx context.Context, next *store.Held) error {
	if err := b.forget(ctx, next); err != nil {
		return err
	}
	b.books.Grow(int(b.store.Count(book.Kind) + b.store.Count(book.KindCharity)))
	b.reached = next
	b.read.Store(0)
	return nil
}

// end says that a moment is followed.
func (b *Books) end(next *store.Held) {
	b.reached = nil
	b.mu.Lock()
	defer b.mu.Unlock()
	b.held = next
	b.freeze()
}

// takeSnapshot fixes which entries the next answer is about: those that are counted now. The caller holds mu.
func (b *Books) takeSnapshot() {
	b.counted.View(func(g *count.Graph, _ *count.Counter, _ *store.Held) { g.Snapshot(b.graph) })
}

// atOnce is how many entries are taken in, in one go. Questions are answered in between.
const atOnce = 4096

// forget takes what the next moment does not cover any more out of the domain.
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

// decode decodes entries, each after what it names, by all processors, and returns what takes them in.
func (b *Books) decode(entries []store.HeldEntry) (take func()) {
	events := make([]*book.Event, len(entries))
	var decoding sync.WaitGroup
	parts := min(runtime.GOMAXPROCS(0), 1+len(entries)/64)
	for part := range parts {
		decoding.Go(func() {
			var c record.Checker
			for i := part; i < len(entries); i += parts {
				events[i] = eventOf(&c, entries[i].Entry)
			}
		})
	}
	decoding.Wait()
	return func() { b.take(entries, events) }
}

// take takes in entries that are counted, with what each is to books.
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

// eventOf says what an entry is to books; nil if it is nothing.
func eventOf(c *record.Checker, e *ledger.Entry) *book.Event {
	switch e.Header.Kind {
	case book.Kind, book.KindCharity, book.KindRejection, book.KindNote:
	default:
		return nil
	}
	event, err := book.DecodePacked(c, e.Header.Kind, e.Record)
	if err != nil { // of a disputed entry nothing may have been checked
		return nil
	}
	return &event
}
