package store

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"maps"
	"slices"
	"sort"

	"pyvnode/ledger/store/raw"
)

// Listing numbers the entries of one kind in a [Catalog] from 0, in the order of their arrival. It is
// an immutable snapshot. A later listing with the same [Listing.Revision] only has more at its end.
type Listing struct {
	catalog *Catalog
	kind    string
	indexed uint64 // number of entries in the on-disk index
	patch   *indexPatch
	anchors []uint64 // see [indexPatch]
}

// List returns the listing of a kind.
func (c *Catalog) List(ctx context.Context, kind string) (*Listing, error) {
	return c.listUpTo(ctx, kind, c.s.Count(kind))
}

func (c *Catalog) listUpTo(ctx context.Context, kind string, indexed uint64) (*Listing, error) {
	p := c.patch(kind)
	anchors, err := p.findAnchors(ctx, c.s, indexed)
	if err != nil {
		return nil, fmt.Errorf("order the disputed entries of kind %q: %w", kind, err)
	}
	return &Listing{catalog: c, kind: kind, indexed: indexed, patch: p, anchors: anchors}, nil
}

// Len returns the number of entries.
func (l *Listing) Len() uint64 { return l.patch.count(l.indexed) }

// Corrections returns the numbers of entries that frozen logs have added and removed.
func (l *Listing) Corrections() (inserted, dropped uint64) {
	return uint64(len(l.patch.side)), uint64(len(l.patch.dropped))
}

// Revision returns a text that changes whenever a frozen log causes entries to be removed, inserted or
// moved. It survives a restart, and is empty if no frozen log affects the listing.
func (l *Listing) Revision() string {
	switch last := len(l.patch.side) - 1; {
	case l.patch == &noPatch:
		return ""
	case last < 0:
		return l.patch.digest.String()
	default:
		// A side-branch entry moves when its anchor does; see [indexPatch]. If any anchor moves, so
		// does the last one, so the revision needs only that one.
		return fmt.Sprintf("%v.%d", l.patch.digest, l.anchor(last))
	}
}

// Range returns the entries with from ≤ position < to, or as many as exist.
func (l *Listing) Range(ctx context.Context, from, to uint64) ([]*Stored, error) {
	if to = min(to, l.Len()); from >= to {
		return nil, nil
	}
	first, end := l.sideBefore(from), l.sideBefore(to)

	var main []Ref
	if lower, upper := from-uint64(first), to-uint64(end); lower < upper {
		var err error
		main, err = l.catalog.s.Arrivals(ctx, l.kind, nthWithout(l.patch.dropped, lower), nthWithout(l.patch.dropped, upper-1)+1)
		if err != nil {
			return nil, err
		}
	}
	return l.read(ctx, main, l.patch.side[first:end])
}

// All yields all entries in order. An error ends the sequence.
func (l *Listing) All(ctx context.Context) iter.Seq2[*Stored, error] {
	return func(yield func(*Stored, error) bool) {
		for from := uint64(0); from < l.Len(); from += RangeEntries {
			entries, err := l.Range(ctx, from, from+RangeEntries)
			if err != nil {
				yield(nil, err)
				return
			}
			for _, e := range entries {
				if !yield(e, nil) {
					return
				}
			}
		}
	}
}

// Since returns the positions of the entries that an older listing lacks: all from tail on, and those
// inserted before it.
func (l *Listing) Since(old *Listing) (tail uint64, inserted []uint64) {
	tail = l.mainPosition(old.indexed)
	if l.Revision() == old.Revision() {
		return tail, nil
	}

	for i, d := range l.patch.side {
		_, known := old.patch.find(d.Citation)
		switch position := l.sidePosition(i); {
		case !known && position < tail:
			inserted = append(inserted, position)
		case known && position >= tail:
			// This side-branch entry was last in the old listing, because no indexed entry had a
			// greater height. New entries may since have been placed before it. Report those as
			// inserted, and move tail past the side-branch entry, which is not new.
			for ; tail < position; tail++ {
				inserted = append(inserted, tail)
			}
			tail++
		}
	}
	// An entry that the old listing dropped is listed again if a new entry has made it reachable.
	for _, index := range old.patch.dropped {
		if _, dropped := slices.BinarySearch(l.patch.dropped, index); !dropped {
			inserted = append(inserted, l.mainPosition(index))
		}
	}
	return tail, inserted
}

// at returns the entry at a position, which must exist.
func (l *Listing) at(ctx context.Context, position uint64) (*Stored, error) {
	if l.patch == &noPatch { // a point lookup is cheaper than a scan
		ref, err := l.catalog.s.At(ctx, l.kind, position)
		if err != nil {
			return nil, err
		}
		return l.catalog.s.Get(ctx, ref)
	}

	entries, err := l.Range(ctx, position, position+1)
	if err != nil {
		return nil, err
	}
	if len(entries) != 1 {
		return nil, damage(raw.PrefixPosition+l.kind, "position %d has %d entries", position, len(entries))
	}
	return entries[0], nil
}

// headers is like [Store.ByTime] for the listing. The headers that occur only on side branches come
// last, in no particular order.
func (l *Listing) headers(ctx context.Context, span TimeSpan) iter.Seq2[Timed, error] {
	return func(yield func(Timed, error) bool) {
		unseen := maps.Clone(l.patch.byHeader)
		for timed, err := range l.catalog.s.ByTime(ctx, l.kind, span) {
			delete(unseen, timed.Header)
			timed.Refs = slices.DeleteFunc(timed.Refs, l.catalog.isDropped)
			if !yield(timed, err) || err != nil {
				return
			}
		}

		for id := range unseen {
			if span.contains(raw.UUIDTime(id)) && !yield(Timed{Header: id}, nil) {
				return
			}
		}
	}
}

// firstCopy returns the position of the first entry with the same record as e, or [ErrNotFound].
func (l *Listing) firstCopy(ctx context.Context, e *Stored) (uint64, error) {
	id, err := contentOf(e)
	if err != nil {
		return 0, err
	}
	main, err := l.catalog.s.ByContent(ctx, l.kind, id)
	if err != nil {
		return 0, err
	}

	copies, err := l.read(ctx, main, l.patch.byContent[id])
	if err != nil {
		return 0, err
	}
	if len(copies) == 0 {
		return 0, fmt.Errorf("record %v of kind %q: %w", id, l.kind, ErrNotFound)
	}
	return copies[0].Position, nil
}

// read returns entries of the listing's kind, in its order and with its positions.
func (l *Listing) read(ctx context.Context, main []Ref, side []*DisputedEntry) ([]*Stored, error) {
	entries, err := l.catalog.readAll(ctx, main, side)
	if err != nil {
		return nil, err
	}

	for _, e := range entries {
		l.renumber(e)
	}
	slices.SortFunc(entries, byPosition)
	return entries, nil
}

func byPosition(a, b *Stored) int { return cmp.Compare(a.Position, b.Position) }

// renumber replaces an entry's index position by its position in the listing.
func (l *Listing) renumber(e *Stored) {
	if i, side := l.patch.find(e.Citation()); side {
		e.Position = l.sidePosition(i)
	} else {
		e.Position = l.mainPosition(e.Position)
	}
}

// anchor returns the index position that the i-th side-branch entry precedes. An entry without an
// anchor is at the end.
func (l *Listing) anchor(i int) uint64 {
	if i < len(l.anchors) {
		return min(l.anchors[i], l.indexed)
	}
	return l.indexed
}

// sidePosition returns the position of the i-th side-branch entry.
func (l *Listing) sidePosition(i int) uint64 {
	return rankWithout(l.patch.dropped, l.anchor(i)) + uint64(i)
}

// mainPosition converts a main-branch entry's position in the on-disk index to its position in the
// listing.
func (l *Listing) mainPosition(index uint64) uint64 {
	inserted := sort.Search(len(l.patch.side), func(i int) bool { return l.anchor(i) > index })
	return rankWithout(l.patch.dropped, index) + uint64(inserted)
}

// sideBefore returns the number of side-branch entries before a position.
func (l *Listing) sideBefore(position uint64) int {
	return sort.Search(len(l.patch.side), func(i int) bool { return l.sidePosition(i) >= position })
}

// rankWithout counts the numbers below n that are not in the sorted list of gaps.
func rankWithout(gaps []uint64, n uint64) uint64 {
	below, _ := slices.BinarySearch(gaps, n)
	return n - uint64(below)
}

// nthWithout is the inverse of rankWithout: it returns the n-th number, from 0, that is not a gap.
func nthWithout(gaps []uint64, n uint64) uint64 {
	// The number of non-gaps that precede the i-th gap is gaps[i]-i.
	return n + uint64(sort.Search(len(gaps), func(i int) bool { return gaps[i]-uint64(i) > n }))
}
