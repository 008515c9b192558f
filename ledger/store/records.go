package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sort"
	"strconv"

	"github.com/google/uuid"
	ds "github.com/ipfs/go-datastore"

	"pyvnode/ledger/record"
	"pyvnode/ledger/store/raw"
)

// A record is identified by its kind and content. It may appear in several entries if a client
// submitted it to several nodes. The functions in this file count it once, at the entry that
// arrived here first. Records that share only a header are distinct; otherwise the first party to
// use a header could hide what others publish under it. A record that an earlier network holds is
// counted there; see [SetEarlier].
//
// Besides the on-disk indexes they use an in-memory index per queried kind. It takes 8 bytes per
// record and is built on first use, in about half a second per million records.

// recordIndex is the in-memory index of one kind's distinct records.
type recordIndex struct {
	busy    chan struct{} // a cancelable mutex for the fields below
	seen    uint64        // number of entries indexed
	skipped []uint64      // sorted positions of entries that repeat an earlier record
	times   sortedTimes   // of the records' headers
}

// rescan reports whether rebuilding the index is cheaper than looking up the given number of new
// entries one by one.
func (x *recordIndex) rescan(behind uint64) bool { return behind > 16+x.seen/100 }

// records locks a kind's index and brings it up to date. The caller must call release.
func (s *Store) records(ctx context.Context, kind string) (x *recordIndex, release func(), err error) {
	s.mu.Lock()
	if s.indexes == nil {
		s.indexes = map[string]*recordIndex{}
	}
	if x = s.indexes[kind]; x == nil {
		if s.kinds[kind] == 0 {
			s.mu.Unlock() // do not allocate indexes for unknown kinds
			return &recordIndex{}, func() {}, nil
		}
		x = &recordIndex{busy: make(chan struct{}, 1)}
		s.indexes[kind] = x
	}
	s.mu.Unlock()
	select {
	case x.busy <- struct{}{}:
	case <-ctx.Done():
		return nil, nil, ctx.Err()
	}
	release = func() { <-x.busy }
	if count := s.Count(kind); count > x.seen {
		if x.rescan(count - x.seen) {
			err = x.scan(ctx, s, kind)
		}
		for err == nil && x.seen < count {
			err = x.next(ctx, s, kind)
		}
	}
	if err != nil {
		release()
		return nil, nil, err
	}
	return x, release, nil
}

// scan rebuilds the index from the keys of the header index. On error the index is unchanged.
func (x *recordIndex) scan(ctx context.Context, s *Store, kind string) error {
	snapshot, err := s.Snapshot()
	if err != nil {
		return err
	}
	defer func() { _ = snapshot.Close() }()
	fresh := recordIndex{}
	earlier := s.earlierWith(ctx, kind)
	value, err := snapshot.Get(ctx, raw.Key(raw.PrefixKind+kind))
	if errors.Is(err, ds.ErrNotFound) {
		return nil
	}
	if err == nil {
		fresh.seen, err = strconv.ParseUint(string(value), 10, 64)
	}
	if err != nil {
		return damage(raw.PrefixKind+kind, "%v", err)
	}
	var id uuid.UUID
	var places []raw.Place // of all records with this header
	prefix := raw.PrefixHeader + kind + "/"
	for pair, err := range snapshot.Scan(ctx, prefix, raw.After(prefix)) {
		if err != nil {
			return err
		}
		next, p, err := parseHeaderRow(pair.Key[len(prefix):])
		if err != nil {
			return damage(string(pair.Key), "%v", err)
		}
		if next != id || len(places) == 0 {
			if err := fresh.take(ctx, snapshot, earlier, kind, id, places); err != nil {
				return err
			}
			id, places = next, places[:0]
		}
		places = append(places, p)
	}
	if err := fresh.take(ctx, snapshot, earlier, kind, id, places); err != nil {
		return err
	}
	slices.Sort(fresh.skipped)
	x.seen, x.skipped, x.times = fresh.seen, fresh.skipped, fresh.times
	return nil
}

// take adds the records that share one header.
func (x *recordIndex) take(ctx context.Context, snapshot Snapshot, earlier []Earlier, kind string, id uuid.UUID, places []raw.Place) error {
	mayRepeat, err := mayHold(ctx, earlier, kind, id)
	if err != nil {
		return err
	}
	if len(places) <= 1 && !mayRepeat {
		for range places {
			x.times.add(raw.UUIDTime(id))
		}
		return nil
	}
	entries := make([]*Stored, len(places))
	for i, p := range places {
		key := raw.EntryKey(p)
		value, err := snapshot.Get(ctx, raw.Key(key))
		if err != nil {
			return damage(key, "%v", err)
		}
		if entries[i], err = decodeStored(key, slices.Clone(value)); err != nil {
			return err
		}
	}
	firsts, later, err := splitDuplicates(ctx, entries, earlier)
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
func (x *recordIndex) next(ctx context.Context, s *Store, kind string) error {
	ref, err := s.At(ctx, kind, x.seen)
	if err != nil {
		return err
	}
	e, err := s.Get(ctx, ref)
	if err != nil {
		return err
	}
	known, err := s.arrivedBefore(ctx, e)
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
func (s *Store) arrivedBefore(ctx context.Context, e *Stored) (bool, error) {
	kind := e.Header.Kind
	if held, err := holdsRecord(ctx, s.earlierWith(ctx, kind), e); held || err != nil {
		return held, err
	}
	if named, err := s.ByHeader(ctx, kind, e.Header.RecordUUID); err != nil || len(named) == 1 { // fast path for the common case
		return false, err
	}
	id, err := contentOf(e)
	if err != nil {
		return false, err
	}
	copies, err := s.ByContent(ctx, kind, id)
	for _, ref := range copies {
		if err != nil {
			break
		}
		var other *Stored
		if other, err = s.Get(ctx, ref); err == nil && other.Position < e.Position {
			return true, nil
		}
	}
	return false, err
}

func contentOf(e *Stored) (record.ContentID, error) {
	r, err := record.Parse(e.Record)
	if err != nil {
		return record.ContentID{}, fmt.Errorf("entry %v: %w", e.Ref(), err)
	}
	return r.ContentID()
}

// splitDuplicates splits entries of one kind into the first copy of each record and the later duplicates,
// both in arrival order. A record that one of the earlier ledgers holds has no first copy here.
func splitDuplicates(ctx context.Context, entries []*Stored, earlier []Earlier) (firsts, later []*Stored, err error) {
	slices.SortFunc(entries, func(a, b *Stored) int { return cmp.Compare(a.Position, b.Position) })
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

// firsts returns the first copy of each record among refs, in arrival order. The entries must all
// have the same kind.
func (s *Store) firsts(ctx context.Context, refs []Ref, earlier []Earlier) ([]*Stored, error) {
	entries, err := s.GetAll(ctx, refs)
	if err != nil || len(entries) <= 1 && len(earlier) == 0 {
		return entries, err
	}
	firsts, _, err := splitDuplicates(ctx, entries, earlier)
	return firsts, err
}

// Named returns the entry for the record with the given header, or [ErrNotFound]. If several
// records share the header, it prefers the one in this node's log, so that clients read back what
// they wrote, and otherwise the one that arrived first.
func (s *Store) Named(ctx context.Context, kind string, id uuid.UUID) (*Stored, error) {
	refs, err := s.ByHeader(ctx, kind, id)
	if err == nil && len(refs) == 0 {
		err = fmt.Errorf("record %v of kind %q: %w", id, kind, ErrNotFound)
	}
	if err != nil {
		return nil, err
	}
	if own := slices.IndexFunc(refs, func(r Ref) bool { return r.Origin == s.origin }); own >= 0 {
		return s.Get(ctx, refs[own])
	}
	firsts, err := s.firsts(ctx, refs, nil)
	if err != nil {
		return nil, err
	}
	return firsts[0], nil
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

// RecordAt returns the ref of a kind's n-th distinct record in arrival order, counting from 0, or
// [ErrNotFound]. A record's number never changes.
func (s *Store) RecordAt(ctx context.Context, kind string, n uint64) (Ref, error) {
	x, release, err := s.records(ctx, kind)
	if err != nil {
		return Ref{}, err
	}
	defer release()
	if n >= x.seen-uint64(len(x.skipped)) {
		return Ref{}, fmt.Errorf("record %d of kind %q: %w", n, kind, ErrNotFound)
	}
	// skipped[i]-i distinct records precede the i-th skipped position.
	before := sort.Search(len(x.skipped), func(i int) bool { return x.skipped[i]-uint64(i) > n })
	return s.At(ctx, kind, n+uint64(before))
}

// RecordNumber returns the number by which [Store.RecordAt] finds a record, or [ErrNotFound].
func (s *Store) RecordNumber(ctx context.Context, kind string, id uuid.UUID) (uint64, error) {
	named, err := s.Named(ctx, kind, id)
	if err != nil {
		return 0, err
	}
	return NumberOf(ctx, s, named)
}

// NumberOf is like [Store.RecordNumber] for the record of an entry, which may be from another ledger.
func NumberOf(ctx context.Context, s *Store, of *Stored) (uint64, error) {
	kind := of.Header.Kind
	content, err := contentOf(of)
	if err != nil {
		return 0, err
	}
	refs, err := s.ByContent(ctx, kind, content)
	if err != nil {
		return 0, err
	}
	copies, err := s.GetAll(ctx, refs)
	if err != nil {
		return 0, err
	}
	if len(copies) == 0 {
		return 0, fmt.Errorf("record %v of kind %q: %w", content, kind, ErrNotFound)
	}
	first := slices.MinFunc(copies, func(a, b *Stored) int { return cmp.Compare(a.Position, b.Position) })
	x, release, err := s.records(ctx, kind)
	if err != nil {
		return 0, err
	}
	defer release()
	before, _ := slices.BinarySearch(x.skipped, first.Position)
	return first.Position - uint64(before), nil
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
	type arrived struct {
		id       uuid.UUID
		position uint64
	}
	var all []arrived
	earlier := s.earlierWith(ctx, kind)
	for timed, err := range s.ByTime(ctx, kind, span) {
		if err != nil {
			return nil, false, err
		}
		firsts, err := s.firsts(ctx, timed.Refs, earlier)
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
	if last < 0 || len(t.blocks[last]) == timesBlock && time >= t.blocks[last][timesBlock-1] {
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
