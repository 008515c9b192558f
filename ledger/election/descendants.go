package election

import (
	"pyvnode/ledger"
	"pyvnode/ledger/count"
)

// descendants is the lazily computed set of descendants of some root entries.
type descendants struct {
	set   count.Set
	next  count.ID // first entry not yet examined
	known int      // number of roots already processed
	of    map[count.ID]bool
}

// has reports whether an entry descends from one of the roots in some. The list may have grown
// since the previous call.
func (f *descendants) has(g *count.Graph, id count.ID, some []count.ID) bool {
	for ; f.known < len(some); f.known++ {
		if f.of == nil {
			f.of, f.next = map[count.ID]bool{}, some[f.known]
		}
		f.of[some[f.known]], f.next = true, min(f.next, some[f.known])
	}
	for ; f.of != nil && f.next <= id; f.next++ {
		prev, ok := g.Prev(f.next)
		follows := (ok && f.set.Has(prev)) || f.of[f.next]
		for _, cited := range g.Seen(f.next) {
			follows = follows || f.set.Has(cited)
		}
		if follows {
			f.set.Add(f.next)
		}
	}
	return f.set.Has(id)
}

// descendantCache caches the descendants of definitions, by ballot number, and of closings.
type descendantCache struct {
	definitions map[uint32]*descendants
	closings    map[ledger.Hash]*descendants
}

func newDescendantCache() *descendantCache {
	return &descendantCache{definitions: map[uint32]*descendants{}, closings: map[ledger.Hash]*descendants{}}
}

// sawDefinition reports whether an official definition of a ballot is in an entry's causal past.
func (t *tally) sawDefinition(id count.ID, ballot uint32) bool {
	f := t.following.definitions[ballot]
	if f == nil {
		f = new(descendants)
		t.following.definitions[ballot] = f
	}
	return f.has(t.g, id, t.ev.ballots[ballot].official)
}

// sawClosings reports whether every hash in a shut or view is a closing in its causal past.
func (t *tally) sawClosings(e *event) bool {
	for _, h := range e.more.closings {
		c := t.ev.closing(h)
		if c.is == 0 {
			return false
		}
		f := t.following.closings[h]
		if f == nil {
			f = new(descendants)
			t.following.closings[h] = f
		}
		if !f.has(t.g, e.id, []count.ID{t.ev.list[c.is-1].id}) {
			return false
		}
	}
	return true
}
