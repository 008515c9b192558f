package audit

import (
	"cmp"
	"container/heap"
	"context"
	"errors"
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/count/marks"
)

// recount counts the confirmations of the entries that an audit has read. It skips unreadable entries,
// which are already findings, and the entries that depend on them.
type recount struct {
	chain   *chain
	reached map[ledger.Hash]*reachableEntry
	counter *marks.Counter
}

func (c *chain) newRecount() *recount {
	return &recount{chain: c, reached: c.reached(), counter: marks.New(&c.genesis.Rules)}
}

// finish counts all remaining entries that the frontier covers. It returns nil without cosigners.
func (r *recount) finish(ctx context.Context) (*Counted, error) {
	if r.chain.genesis.Quorum == 0 {
		return nil, nil
	}
	if err := r.add(ctx, r.covers); err != nil {
		return nil, err
	}
	return r.chain.counted(r.counter), nil
}

func (r *recount) covers(e ledger.Citation) bool {
	return !r.chain.disputed(e.Origin, e.Seq) || r.reached[e.Hash] != nil
}

func (r *recount) countedIn(counter *marks.Counter, e ledger.Citation) bool {
	return counter.OnSide(e) || (e.Seq < counter.MainSize(e.Origin) && r.chain.onMain(e))
}

// add counts the entries of a causally closed set, in order of height.
func (r *recount) add(ctx context.Context, inside func(ledger.Citation) bool) error {
	for all := r.cursors(); len(all) > 0; {
		if err := ctx.Err(); err != nil {
			return err
		}

		lane := all[0]
		main := lane.log != nil
		wanted := inside(lane.next.Citation)
		if wanted && r.hasDependencies(&lane.next, main) {
			err := r.counter.Add(&lane.next, main, r.chain.citations)
			if err != nil && !errors.As(err, new(*count.MissingError)) {
				return cmp.Or(r.chain.scratch.readErr, fmt.Errorf("count the confirmations: %w", err))
			}
		}

		if (wanted || !main) && lane.advance(r.chain, lane.next.Seq+1) {
			heap.Fix(&all, 0)
		} else {
			heap.Pop(&all)
		}
	}
	return nil
}

// hasDependencies reports whether the entries that e depends on have been counted. main says
// whether e is on its log's main branch.
//
// It checks only dependencies for which a fork may have put several entries at one position, and
// tells those apart by hash. These are the citations of disputed positions and, if e is on a side
// branch, all of its dependencies. [marks.Counter.Add] checks the rest.
func (r *recount) hasDependencies(e *count.Entry, main bool) bool {
	prev := ledger.Citation{Origin: e.Origin, Seq: e.Seq - 1, Hash: e.Prev}
	if !main && e.Seq > 0 && !r.countedIn(r.counter, prev) {
		return false
	}

	return !slices.ContainsFunc(e.Seen, func(cited ledger.Citation) bool {
		ambiguous := !main || r.chain.disputed(cited.Origin, cited.Seq)
		return ambiguous && !r.countedIn(r.counter, cited)
	})
}

// cursors returns a cursor for the uncounted part of each main branch, and one for all side branches.
func (r *recount) cursors() (all cursorHeap) {
	c := r.chain
	side := slices.DeleteFunc(slices.Clone(c.branchList), func(b *branch) bool { return c.onMain(b.Citation) })
	slices.SortFunc(side, func(a, b *branch) int { return cmp.Compare(a.Height, b.Height) })
	if lane := (&cursor{left: side}); lane.advance(c, 0) {
		all = append(all, lane)
	}

	for _, l := range c.order {
		if lane := (&cursor{log: l}); lane.advance(c, r.counter.MainSize(l.Origin)) {
			all = append(all, lane)
		}
	}
	heap.Init(&all)
	return all
}

// cursor iterates over the entries of one log, or over all side-branch entries.
type cursor struct {
	next count.Entry
	log  *logState // nil for side-branch entries
	left []*branch
}

func (l *cursor) advance(c *chain, seq uint64) (ok bool) {
	if l.log != nil {
		l.next, ok = c.entry(l.log, seq)
		return ok
	}
	if len(l.left) == 0 {
		return false
	}
	b := l.left[0]
	l.left = l.left[1:]
	l.next = count.Entry{Citation: b.Citation, Prev: b.prev, Seen: b.seen, Valid: b.valid, Event: b.event}
	return true
}

type cursorHeap []*cursor

func (l cursorHeap) Len() int           { return len(l) }
func (l cursorHeap) Less(i, j int) bool { return l[i].next.Height < l[j].next.Height }
func (l cursorHeap) Swap(i, j int)      { l[i], l[j] = l[j], l[i] }
func (l *cursorHeap) Push(x any)        { *l = append(*l, x.(*cursor)) }
func (l *cursorHeap) Pop() any {
	last := (*l)[len(*l)-1]
	*l = (*l)[:len(*l)-1]
	return last
}
