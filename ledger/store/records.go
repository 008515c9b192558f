package store

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"sort"

	"github.com/google/uuid"

	"pyvnode/ledger/record"
	"pyvnode/ledger/store/raw"
)

// A record is identified by its kind and content. It may appear in several entries if a client
// submitted it to several nodes. The functions in this file count it once, at the entry that
// arrived here first. Records that share only a header are distinct; otherwise the first party to
// use a header could hide what others publish under it. A record that an earlier network holds is
// counted there; see [SetEarlier]. Entries and positions are those of the [Catalog].
//
// Besides the on-disk indexes they use an in-memory index per queried kind. It takes 8 bytes per
// record and is built on first use, in about half a second per million records.

// recordIndex is the in-memory index of one kind's distinct records.
type recordIndex struct {
	busy    chan struct{} // a cancelable mutex for the fields below
	listing *Listing      // the entries to index
	seen    uint64        // number of entries indexed
	skipped []uint64      // sorted positions of entries that repeat an earlier record
	times   sortedTimes   // of the records' headers
}

// rescan reports whether rebuilding the index is cheaper than looking up the given number of new
// entries one by one.
func (x *recordIndex) rescan(behind uint64) bool { return behind > 16+x.seen/100 }

// records locks a kind's index and brings it up to date. The caller must call release.
func (s *Store) records(ctx context.Context, kind string) (x *recordIndex, release func(), err error) {
	l, err := List(ctx, s, kind)
	if err != nil {
		return nil, nil, err
	}
	if l.Len() == 0 { // do not keep indexes for unknown kinds
		return &recordIndex{listing: l}, func() {}, nil
	}

	s.mu.Lock()
	if s.indexes == nil {
		s.indexes = map[string]*recordIndex{}
	}
	if x = s.indexes[kind]; x == nil {
		x = &recordIndex{busy: make(chan struct{}, 1), listing: l}
		s.indexes[kind] = x
	}
	s.mu.Unlock()

	select {
	case x.busy <- struct{}{}:
	case <-ctx.Done():
		return nil, nil, ctx.Err()
	}
	release = func() { <-x.busy }

	if err := x.update(ctx, s, kind); err != nil {
		release()
		return nil, nil, err
	}
	return x, release, nil
}

// update brings a locked index up to date.
func (x *recordIndex) update(ctx context.Context, s *Store, kind string) error {
	l, err := List(ctx, s, kind)
	if err != nil {
		return err
	}
	if l.Revision() != x.listing.Revision() || x.rescan(l.Len()-x.seen) {
		return x.scan(ctx, l.catalog, kind)
	}

	x.listing = l
	for x.seen < l.Len() {
		if err := x.next(ctx, s); err != nil {
			return err
		}
	}
	return nil
}

// scan rebuilds the index from the keys of the header index. On error the index is unchanged.
func (x *recordIndex) scan(ctx context.Context, c *Catalog, kind string) error {
	c.s.mu.RLock()
	indexed := c.s.kinds[kind]
	heads := maps.Clone(c.s.logs)
	c.s.mu.RUnlock()
	arrivedSince := func(ref Ref) bool { return ref.Seq >= heads[ref.Origin].Size() }

	l, err := c.listUpTo(ctx, kind, indexed)
	if err != nil {
		return err
	}
	earlier, err := c.s.earlierWith(ctx, kind)
	if err != nil {
		return err
	}

	fresh := recordIndex{listing: l}
	for timed, err := range l.headers(ctx, TimeSpan{}) {
		if err != nil {
			return err
		}
		if err := fresh.take(ctx, earlier, timed.Header, slices.DeleteFunc(timed.Refs, arrivedSince)); err != nil {
			return err
		}
	}
	slices.Sort(fresh.skipped)

	x.listing = l
	x.seen = l.Len()
	x.skipped = fresh.skipped
	x.times = fresh.times
	return nil
}

// take adds the records that share one header. main has their entries on main branches.
func (x *recordIndex) take(ctx context.Context, earlier []Earlier, id uuid.UUID, main []Ref) error {
	mayRepeat, err := mayHold(ctx, earlier, x.listing.kind, id)
	if err != nil {
		return err
	}
	if len(main)+len(x.listing.patch.byHeader[id]) == 1 && !mayRepeat {
		x.times.add(raw.UUIDTime(id))
		return nil
	}

	firsts, later, err := splitDuplicates(ctx, x.listing, Timed{id, main}, earlier)
	if err != nil {
		return err
	}
	for range firsts {
		x.times.add(raw.UUIDTime(id))
	}
	for _, e := range later {
		x.skipped = append(x.skipped, e.Position)
	}
	return nil
}

// next indexes the next entry.
func (x *recordIndex) next(ctx context.Context, s *Store) error {
	e, err := x.listing.at(ctx, x.seen)
	if err != nil {
		return err
	}
	known, err := s.arrivedBefore(ctx, x.listing, e)
	if err != nil {
		return err
	}
	if known {
		x.skipped = append(x.skipped, x.seen)
	} else {
		x.times.add(raw.UUIDTime(e.Header.RecordUUID))
	}
	x.seen++
	return nil
}

// arrivedBefore reports whether an earlier entry has the same record.
func (s *Store) arrivedBefore(ctx context.Context, l *Listing, e *Stored) (bool, error) {
	earlier, err := s.earlierWith(ctx, l.kind)
	if err != nil {
		return false, err
	}
	if held, err := holdsRecord(ctx, earlier, e); held || err != nil {
		return held, err
	}

	id := e.Header.RecordUUID
	if named, err := s.ByHeader(ctx, l.kind, id); err != nil || len(named)+len(l.patch.byHeader[id]) == 1 { // the common case
		return false, err
	}
	first, err := l.firstCopy(ctx, e)
	return first < e.Position, err
}

func contentOf(e *Stored) (record.ContentID, error) {
	r, err := record.Parse(e.Record)
	if err != nil {
		return record.ContentID{}, fmt.Errorf("entry %v: %w", e.Ref(), err)
	}
	return r.ContentID()
}

// splitDuplicates splits the entries with one header into the first copy of each record and the later
// duplicates, both in arrival order. A record that one of the earlier ledgers holds has no first copy here.
func splitDuplicates(ctx context.Context, l *Listing, named Timed, earlier []Earlier) (firsts, later []*Stored, err error) {
	entries, err := l.read(ctx, named.Refs, l.patch.byHeader[named.Header])
	if err != nil || (len(entries) <= 1 && len(earlier) == 0) {
		return entries, nil, err
	}

	known := map[record.ContentID]bool{}
	for _, e := range entries {
		id, err := contentOf(e)
		if err != nil {
			return nil, nil, err
		}
		held, err := holdsRecord(ctx, earlier, e)
		if err != nil {
			return nil, nil, err
		}
		if held || known[id] {
			later = append(later, e)
		} else {
			firsts = append(firsts, e)
		}
		known[id] = true
	}
	return firsts, later, nil
}

// Named returns the entry for the record with the given header, or [ErrNotFound]. If several
// records share the header, it prefers the one in this node's log, so that clients read back what
// they wrote, and otherwise the one that arrived first.
func (s *Store) Named(ctx context.Context, kind string, id uuid.UUID) (*Stored, error) {
	c, err := CatalogOf(ctx, s)
	if err != nil {
		return nil, err
	}
	entries, err := c.ByHeader(ctx, kind, id)
	if err != nil {
		return nil, err
	}
	if len(entries) == 0 {
		return nil, fmt.Errorf("record %v of kind %q: %w", id, kind, ErrNotFound)
	}

	if own := slices.IndexFunc(entries, func(e *Stored) bool { return e.Header.Origin == s.origin }); own >= 0 {
		return entries[own], nil
	}
	return slices.MinFunc(entries, byPosition), nil
}

// RecordCount returns the number of distinct records of a kind.
func (s *Store) RecordCount(ctx context.Context, kind string) (uint64, error) {
	x, release, err := s.records(ctx, kind)
	if err != nil {
		return 0, err
	}
	defer release()
	return x.seen - uint64(len(x.skipped)), nil
}

// Numbered returns the entry of a kind's n-th distinct record in arrival order, counting from 0, or
// [ErrNotFound]. A record's number changes only if a log is frozen.
func Numbered(ctx context.Context, s *Store, kind string, n uint64) (*Stored, error) {
	x, release, err := s.records(ctx, kind)
	if err != nil {
		return nil, err
	}
	l := x.listing
	count := x.seen - uint64(len(x.skipped))
	position := nthWithout(x.skipped, n)
	release()

	if n >= count {
		return nil, fmt.Errorf("record %d of kind %q: %w", n, kind, ErrNotFound)
	}
	return l.at(ctx, position)
}

// NumberOf returns the number by which [Numbered] finds an entry's record. The entry may be from
// another ledger.
func NumberOf(ctx context.Context, s *Store, of *Stored) (uint64, error) {
	x, release, err := s.records(ctx, of.Header.Kind)
	if err != nil {
		return 0, err
	}
	defer release()

	position, err := x.listing.firstCopy(ctx, of)
	return rankWithout(x.skipped, position), err
}

// RecordsIn returns how many records of a kind have headers with a time in a span.
func (s *Store) RecordsIn(ctx context.Context, kind string, span TimeSpan) (uint64, error) {
	x, release, err := s.records(ctx, kind)
	if err != nil {
		return 0, err
	}
	defer release()
	return x.times.in(span), nil
}

// Latest returns the headers of a kind's records in a time span, latest arrival first. A header
// that two records share appears twice. If there are more than limit, it returns no headers and
// more is true.
func (s *Store) Latest(ctx context.Context, kind string, span TimeSpan, limit int) (headers []uuid.UUID, more bool, err error) {
	n, err := s.RecordsIn(ctx, kind, span)
	if err != nil || n > uint64(limit) {
		return nil, err == nil, err
	}
	l, err := List(ctx, s, kind)
	if err != nil {
		return nil, false, err
	}
	earlier, err := s.earlierWith(ctx, kind)
	if err != nil {
		return nil, false, err
	}

	type arrived struct {
		id       uuid.UUID
		position uint64
	}
	var all []arrived
	for timed, err := range l.headers(ctx, span) {
		if err != nil {
			return nil, false, err
		}
		firsts, _, err := splitDuplicates(ctx, l, timed, earlier)
		if err != nil {
			return nil, false, err
		}
		if len(all)+len(firsts) > limit {
			return nil, true, nil // more arrived in the meantime
		}
		for _, e := range firsts {
			all = append(all, arrived{timed.Header, e.Position})
		}
	}
	slices.SortFunc(all, func(a, b arrived) int { return cmp.Compare(b.position, a.position) })
	for _, a := range all {
		headers = append(headers, a.id)
	}
	return headers, false, nil
}

// sortedTimes is a multiset of times that supports fast range counts. It is stored as an ordered
// list of sorted blocks.
type sortedTimes struct{ blocks [][]uint64 }

const timesBlock = 1024

// add adds a time. It is fastest in the common case of a new maximum.
func (t *sortedTimes) add(time uint64) {
	last := len(t.blocks) - 1
	if last < 0 || (len(t.blocks[last]) == timesBlock && time >= t.blocks[last][timesBlock-1]) {
		t.blocks = append(t.blocks, append(make([]uint64, 0, timesBlock), time))
		return
	}
	b, _ := slices.BinarySearchFunc(t.blocks[:last], time, func(block []uint64, time uint64) int {
		return cmp.Compare(block[len(block)-1], time)
	})
	block := t.blocks[b]
	if len(block) == timesBlock {
		upper := append(make([]uint64, 0, timesBlock), block[timesBlock/2:]...)
		t.blocks[b] = block[:timesBlock/2]
		t.blocks = slices.Insert(t.blocks, b+1, upper)
		if time > t.blocks[b][timesBlock/2-1] {
			b++
		}
		block = t.blocks[b]
	}
	i, _ := slices.BinarySearch(block, time)
	t.blocks[b] = slices.Insert(block, i, time)
}

// has reports whether time is an element.
func (t *sortedTimes) has(time uint64) bool {
	b := sort.Search(len(t.blocks), func(i int) bool { return t.blocks[i][len(t.blocks[i])-1] >= time })
	if b == len(t.blocks) {
		return false
	}
	_, found := slices.BinarySearch(t.blocks[b], time)
	return found
}

// before returns the number of elements less than time.
func (t *sortedTimes) before(time uint64) (n uint64) {
	for _, block := range t.blocks {
		if block[len(block)-1] < time {
			n += uint64(len(block))
			continue
		}
		i, _ := slices.BinarySearch(block, time)
		return n + uint64(i)
	}
	return n
}

// in returns how many times are in a span.
func (t *sortedTimes) in(span TimeSpan) uint64 {
	var all uint64
	if span.To > 0 {
		all = t.before(span.To)
	} else {
		for _, block := range t.blocks {
			all += uint64(len(block))
		}
	}
	return all - min(all, t.before(span.From))
}
