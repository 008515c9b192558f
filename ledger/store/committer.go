package store

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	ds "github.com/ipfs/go-datastore"

	"pyvnode/ledger"
	"pyvnode/ledger/store/raw"
)

// commitAll is the committer goroutine. It commits batches in order, publishes them to readers and
// answers their requests. While the store is running, nothing else writes to the datastore.
func (s *Store) commitAll() {
	defer close(s.ended)
	for b := range s.batches {
		err := s.writeFailure()
		if err == nil {
			err = s.commit(b)
		}
		answered := b.requests
		if err == nil {
			s.freezer.mu.Lock()
			err = s.publishWhole(b)
			if err == nil {
				answered = s.freezer.holdBack(answered)
			}
			s.freezer.mu.Unlock()
		}
		if err != nil {
			err = s.fail(err)
		}
		for _, r := range answered {
			if err != nil {
				r.fail(err)
			}
			close(r.done)
		}
	}
}

// publishWhole publishes a batch together with the disputed entries that it cites. A view taken
// between the two steps would have entries without their dependencies, so views wait.
func (s *Store) publishWhole(b *batch) error {
	s.heldCache.mu.Lock()
	defer s.heldCache.mu.Unlock()

	s.publish(b)
	if err := s.freeze(context.Background(), b); err != nil {
		return s.fail(err) // at once, so that the incomplete state is never saved
	}
	s.updateCaches(b)
	return nil
}

func (s *Store) writeFailure() error {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.failed
}

// fail stops all writes. It returns the first failure, which may be an earlier one.
func (s *Store) fail(err error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.failed == nil {
		s.failed = fmt.Errorf("%w: %w", ErrFailed, err)
		s.opts.Logger.Error("the ledger stopped writing; reads continue and acknowledged records are safe", "error", err)
		s.notify()
	}
	return s.failed
}

// commit writes one batch and syncs.
func (s *Store) commit(b *batch) error {
	// Write entries before the data derived from them, so that even a torn batch could be repaired
	// from its entries. Grouping adjacent keys also makes the write faster.
	puts := make([]raw.KeyValue, 0, 1+4*len(b.entries)+len(b.others)+len(b.kinds)+len(b.logs)+len(b.evidence))
	size := 0
	for i := range b.entries {
		size += b.entries[i].size()
	}
	room := make([]byte, size)
	for i := range b.entries {
		j := &b.entries[i]
		n := j.size()
		puts = append(puts, raw.KeyValue{Key: raw.EntryKey(j.place), Value: j.stored(room[:0:n])})
		room = room[n:]
	}
	if slices.ContainsFunc(puts, func(entry raw.KeyValue) bool { return raw.HasRoute(entry.Value) }) {
		puts = append(puts, raw.KeyValue{Key: raw.KeyMeta, Value: s.routesMarker()})
	}
	puts = append(puts, b.others...)
	for index := range 3 {
		for i := range b.entries {
			puts = append(puts, b.entries[i].row(index))
		}
	}
	for kind, n := range b.kinds {
		puts = append(puts, raw.KeyValue{Key: raw.PrefixKind + kind, Value: strconv.AppendUint(nil, n, 10)})
	}
	for _, h := range slices.SortedFunc(maps.Values(b.logs), byNumber) {
		puts = append(puts, raw.KeyValue{Key: raw.LogKey(h.Log.Origin), Value: h.Append(nil)})
	}
	for _, ev := range b.evidence {
		puts = append(puts, raw.FrozenRow(ev))
	}
	if len(puts) == 0 {
		return nil
	}
	start := time.Now()
	if err := s.writeWatched(puts); err != nil {
		return err
	}

	if s.worthCaching(b) {
		s.tail.add(b.entries, puts[:len(b.entries)])
	}
	if s.opts.Committed != nil {
		s.opts.Committed(Commit{Entries: b.count, Took: time.Since(start)})
	}
	return nil
}

// writeBatch writes keys in one atomic batch and waits until they are durable.
func writeBatch(d Datastore, puts []raw.KeyValue) error {
	ctx := context.Background() // a canceled caller must not abort a shared batch
	batch, err := d.Batch(ctx)
	if err != nil {
		return fmt.Errorf("start batch: %w", err)
	}
	for _, kv := range puts {
		if err := batch.Put(ctx, raw.Key(kv.Key), kv.Value); err != nil {
			return fmt.Errorf("batch %s: %w", kv.Key, err)
		}
	}
	if err := batch.Commit(ctx); err != nil {
		return fmt.Errorf("commit batch: %w", err)
	}
	if err := d.Sync(ctx, ds.RawKey("/")); err != nil {
		return fmt.Errorf("sync: %w", err)
	}
	return nil
}

// publish publishes a durable batch to readers.
func (s *Store) publish(b *batch) {
	s.mu.Lock()
	defer s.mu.Unlock()
	fresh := make([]*raw.Head, 0, 1)
	for o, h := range b.logs {
		if old, ok := s.logs[o]; ok {
			s.byNum[old.Number] = h
		} else {
			fresh = append(fresh, h)
		}
		s.logs[o] = h
	}
	slices.SortFunc(fresh, byNumber)
	s.byNum = append(s.byNum, fresh...)
	s.publishFloor(b.floor)
	maps.Copy(s.kinds, b.kinds)
	s.version++
	s.notify()
}

func byNumber(a, b *raw.Head) int { return cmp.Compare(a.Number, b.Number) }

func (s *Store) heads() []*raw.Head {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return slices.Clone(s.byNum)
}

// Row returns a log's frontier row. ok is false if the frontier has none; see
// [ledger.Rules.Covers].
func (s *Store) Row(o ledger.Origin) (row ledger.Row, ok bool) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.row(o)
}

// row is Row for callers that hold mu.
func (s *Store) row(o ledger.Origin) (row ledger.Row, ok bool) {
	h, z := s.logs[o], s.frozen[o]
	row.Origin = o
	if z != nil {
		row.Frozen = &ledger.Freeze{Seq: z.evidence.Seq(), Evidence: z.evidence.ID(), Cited: z.cited}
		if !z.before.Hash.IsZero() {
			row.Citation = z.before
			return row, true
		}
	}
	if z.undisputed(h.Size()) > 0 {
		row.Citation = ledger.Citation{Origin: o, Seq: h.Log.Size() - 1, Hash: h.Log.Head, Height: h.Log.Height}
	}
	return row, s.genesis.Covers(&row)
}
