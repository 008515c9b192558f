package public

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"pyvnode/ledger"
	"pyvnode/node/apps/books"
	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/published"
)

// countCache caches counted ballots or books for the public pages. Visitors wait only for the first
// count, or for a fast one. Slower counts are refreshed in the background and use a bounded share
// of the time.
type countCache[T any] struct {
	s       *server
	count   func(ctx context.Context, id string) (*T, error)
	making  chan struct{} // allows one count at a time across all caches
	redacts bool          // the result depends on audiences
	mu      sync.Mutex
	all     map[string]*cachedCount[T] // by content ID
}

// cachedCount is a counted ballot or book.
type cachedCount[T any] struct {
	now   *T // nil until the first count finishes
	at    time.Time
	took  time.Duration
	basis countBasis // when the count began
	used  time.Time
	done  chan struct{} // closed when the running count ends; nil if none runs
	err   error         // of the last count
}

// countBasis is everything that a count depends on.
type countBasis struct {
	digest     ledger.Hash
	outOfTouch bool // ballots may have notices that are not in the ledger
}

// openCaches makes the caches of ballots and books.
func (s *server) openCaches() {
	making := make(chan struct{}, 1)
	s.ballots = &countCache[published.Published]{s: s, making: making, all: map[string]*cachedCount[published.Published]{}, count: func(ctx context.Context, id string) (*published.Published, error) {
		return published.Publish(ctx, s.node.Elections(), id)
	}}
	s.books = &countCache[published.PublishedBook]{s: s, making: making, all: map[string]*cachedCount[published.PublishedBook]{}, count: func(ctx context.Context, id string) (*published.PublishedBook, error) {
		return published.PublishBook(ctx, s.node.Books(), id)
	}}
	s.redacted = &countCache[published.PublishedBook]{s: s, making: making, all: map[string]*cachedCount[published.PublishedBook]{}, count: s.publishRedacted}
	s.redacted.redacts = true
}

// publishRedacted returns a book without the motions that are for members.
func (s *server) publishRedacted(ctx context.Context, id string) (*published.PublishedBook, error) {
	b, err := published.PublishBook(ctx, s.node.RedactedBooks(s.gate), id)
	if err != nil {
		return nil, err
	}
	b.Found.Motions = slices.DeleteFunc(b.Found.Motions, func(m books.CitedMotion) bool { return m.Title == "" })
	return b, nil
}

// errCounting tells the browser to retry because the first count is still running.
var errCounting = &web.Refusal{Status: http.StatusServiceUnavailable, Reason: "counting", Text: "error.counting"}

// get returns a ballot or a book by its content ID.
func (b *countCache[T]) get(ctx context.Context, id string) (*T, error) {
	site := b.s
	if b.redacts { // audiences change in the current network, also for earlier ones
		site = cmp.Or(site.after, site)
	}
	basis := countBasis{digest: site.node.Ledger().Holding().Digest, outOfTouch: site.OutOfTouch()}
	b.mu.Lock()
	p := b.all[id]
	if p == nil {
		p = new(cachedCount[T])
		b.evict()
		b.all[id] = p
	}
	p.used = time.Now()
	changed := p.basis != basis || p.at.YearDay() != p.used.YearDay() // money becomes overdue without an entry
	old := p.now == nil || (changed && time.Since(p.at) > countShare*p.took)
	if old && p.done == nil && b.s.Stopping().Err() == nil {
		p.done = make(chan struct{})
		b.s.Go(func() { b.recount(id, p, basis) })
	}
	now, done, took := p.now, p.done, p.took
	b.mu.Unlock()
	if done != nil && (now == nil || took < countPatience) {
		patience := time.NewTimer(countPatience)
		defer patience.Stop()
		select {
		case <-done:
		case <-patience.C:
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		}
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	switch {
	case p.now != nil:
		return p.now, nil
	case p.err != nil:
		return nil, p.err
	}
	return nil, errCounting
}

// recount waits for its turn and then counts a ballot or book.
func (b *countCache[T]) recount(id string, p *cachedCount[T], basis countBasis) {
	var now *T
	var err error
	var begun time.Time
	select {
	case b.making <- struct{}{}:
		begun = time.Now()
		now, err = b.count(b.s.Stopping(), id)
		<-b.making
	case <-b.s.Stopping().Done():
		err = context.Cause(b.s.Stopping())
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	if p.err = err; err == nil {
		p.now, p.basis, p.at, p.took = now, basis, begun, time.Since(begun)
	} else if p.now == nil {
		delete(b.all, id) // it may not exist
	}
	close(p.done)
	p.done = nil
}

// evict removes the least recently used entries to make room for one more. The caller holds mu.
func (b *countCache[T]) evict() {
	for len(b.all) >= maxKept {
		oldest := ""
		for id, p := range b.all {
			if oldest == "" || p.used.Before(b.all[oldest].used) {
				oldest = id
			}
		}
		delete(b.all, oldest)
	}
}
