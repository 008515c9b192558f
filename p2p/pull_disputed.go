package p2p

import (
	"cmp"
	"container/heap"
	"errors"
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
)

// disputedEntry describes an entry on a disputed branch that must be fetched.
type disputedEntry struct {
	ledger.Citation
	prev   ledger.Hash
	length int
}

// fetchPast fetches an entry and all its missing disputed ancestors. If there are too many, it
// fetches the oldest and leaves the rest to the next comparison. Undisputed ancestors arrive by a
// regular pull, and the entry cannot be stored until they do.
func (b *neighbour) fetchPast(s *session, c ledger.Citation) (all store.Result, err error) {
	// Discover the entries from newest to oldest, then fetch them from oldest to newest. This keeps
	// few of them in memory.
	past, err := b.disputedPast(s, c)
	if err != nil {
		return all, err
	}
	for len(past) > 0 {
		run, bytes := 1, past[0].length
		for run < len(past) && run < store.RangeEntries && past[run].prev == past[run-1].Hash && bytes+past[run].length <= store.RangeBytes {
			bytes += past[run].length
			run++
		}
		entries, err := s.branch(past[run-1].Citation, run)
		if err != nil {
			return all, err
		}
		if len(entries) != run || entries[run-1].Hash != past[0].Hash {
			return all, fmt.Errorf("%w: the branch changed between requests", errFrame)
		}
		slices.Reverse(entries)
		result, err := b.n.store.IngestDisputed(b.ctx, entries...)
		b.n.received.sync.add(result)
		all.Joined, all.Held = all.Joined+result.Joined, all.Held+result.Held
		if _, ok := errors.AsType[*store.MissingError](err); ok {
			return all, nil
		}
		if err != nil {
			return all, err
		}
		past = past[run:]
	}
	return all, nil
}

// disputedPast lists the entries for fetchPast in canonical order, up to the first [maxPast].
// Entries in the disputed part of a log need not be signed, so a peer can invent them endlessly.
// Both memory and work are therefore bounded.
func (b *neighbour) disputedPast(s *session, c ledger.Citation) ([]disputedEntry, error) {
	var failed error
	p := ancestors{most: maxPast, known: map[ledger.Hash]bool{}, below: ledger.MaxHeight + 1, lacks: func(c ledger.Citation) bool {
		disputed, err := b.disputes(s, c)
		failed = cmp.Or(failed, err)
		return disputed && !b.n.holds(c)
	}}
	if c.Height == 0 {
		c.Height = ledger.MaxHeight // cited as a predecessor, so the height is unknown
	}
	p.cite(c)
	for looks := 0; len(p.todo) > 0; {
		c := p.next()
		entries, err := s.branch(c, store.RangeEntries)
		if err = cmp.Or(failed, err); err != nil {
			return nil, err
		}
		for i, e := range entries {
			at := e.Citation()
			if i == 0 && at.Height > c.Height {
				return nil, fmt.Errorf("%w: entry %d of %v exceeds its cited height", errFrame, at.Seq, at.Origin)
			}
			if (i > 0 && !p.lacks(at)) || !p.find(e) {
				break
			}
			looks += 1 + len(e.Header.Seen)
			for _, cited := range e.Header.Seen {
				p.cite(cited)
			}
			if before, ok := predecessor(e); ok && i == len(entries)-1 {
				before.Height = at.Height - 1 // upper bound
				p.cite(before)
			}
		}
		if looks > pastLooks {
			return nil, fmt.Errorf("entry %d of %v has more than %d disputed ancestors", c.Seq, c.Origin, pastLooks)
		}
	}
	return p.first(), failed
}

// ancestors collects the disputed ancestors of an entry. When there are too many, it keeps those
// with the lowest heights. An entry depends only on lower entries, so those can be stored first.
type ancestors struct {
	most  int
	known map[ledger.Hash]bool // true once found, false while in todo
	found []disputedEntry
	todo  pastHeap // lowest first
	below uint64   // entries at or above this height are ignored
	lacks func(ledger.Citation) bool
}

// cite queues a cited entry for discovery.
func (p *ancestors) cite(c ledger.Citation) {
	if _, known := p.known[c.Hash]; known || c.Height >= p.below || !p.lacks(c) {
		return
	}
	p.known[c.Hash] = false
	heap.Push(&p.todo, c)
	if len(p.todo) >= 2*p.most {
		slices.SortFunc(p.todo, func(a, b ledger.Citation) int { return cmp.Compare(a.Height, b.Height) })
		p.cut(p.todo[p.most].Height)
	}
}

func (p *ancestors) next() ledger.Citation { return heap.Pop(&p.todo).(ledger.Citation) }

// find records a discovered entry. It returns false if the entry is known or above the cutoff.
func (p *ancestors) find(e *ledger.Entry) bool {
	if p.known[e.Hash] || e.Header.Height >= p.below {
		return false
	}
	p.known[e.Hash] = true
	p.found = append(p.found, disputedEntry{e.Citation(), e.Header.Prev, e.Len()})
	if len(p.found) >= 2*p.most {
		p.cut(p.first()[p.most].Height)
	}
	return true
}

// cut discards all entries at or above height.
func (p *ancestors) cut(height uint64) {
	p.below = height
	high := func(c ledger.Citation) bool {
		if c.Height >= height {
			delete(p.known, c.Hash)
		}
		return c.Height >= height
	}
	p.found = slices.DeleteFunc(p.found, func(e disputedEntry) bool { return high(e.Citation) })
	p.todo = slices.DeleteFunc(p.todo, high)
	heap.Init(&p.todo)
}

// first returns the discovered entries in canonical order.
func (p *ancestors) first() []disputedEntry {
	slices.SortFunc(p.found, func(a, b disputedEntry) int {
		return cmp.Or(cmp.Compare(a.Height, b.Height), a.Origin.Compare(b.Origin), cmp.Compare(a.Seq, b.Seq), a.Hash.Compare(b.Hash))
	})
	return p.found
}

// pastHeap is a min-heap ordered by height.
type pastHeap []ledger.Citation

func (h pastHeap) Len() int           { return len(h) }
func (h pastHeap) Less(i, j int) bool { return h[i].Height < h[j].Height }
func (h pastHeap) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *pastHeap) Push(x any)        { *h = append(*h, x.(ledger.Citation)) }
func (h *pastHeap) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}

// branch requests an entry by hash, along with its disputed predecessors. It returns up to count
// entries, newest first.
func (s *session) branch(c ledger.Citation, count int) ([]*ledger.Entry, error) {
	q := branchQuery{entryRef{origin: c.Origin, seq: c.Seq, hash: c.Hash}, uint16(count)}
	kind, body, err := s.ask(frameBranch, q.append(nil))
	var entries []*ledger.Entry
	for {
		switch {
		case err != nil:
			return nil, err
		case kind == frameNone && len(entries) == 0:
			return nil, fmt.Errorf("the peer does not have entry %d of %v with hash %s, which it cites", c.Seq, c.Origin, c.Hash.Short())
		case kind == frameEnd && len(entries) > 0:
			s.patience.record(answerWorth, 0)
			return entries, nil
		case kind != frameEntry || len(entries) == count:
			return nil, unexpected(kind)
		}
		e, bad := ledger.DecodeEntry(slices.Clone(body))
		if bad != nil {
			return nil, bad
		}
		if e.Hash != c.Hash || e.Header.Origin != c.Origin || e.Header.Seq != c.Seq {
			return nil, fmt.Errorf("%w: wrong entry in response", errFrame)
		}
		entries = append(entries, e)
		if before, ok := predecessor(e); ok {
			c = before
		} else {
			c = ledger.Citation{} // first entry of the log
		}
		kind, body, err = s.answer()
	}
}
