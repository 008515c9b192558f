package store

import (
	"context"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/store/pebbledb"
)

// SetFirstLayer makes the filter's first layer small for one test.
func SetFirstLayer(t *testing.T, n uint64) {
	before := firstLayer
	firstLayer = n
	t.Cleanup(func() { firstLayer = before })
}

// MergeBytes bounds what a [Merge] reads ahead.
const MergeBytes = mergeBytes

// Ahead returns how many bytes a [Merge] has read ahead.
func Ahead(m *Merge) int { return m.ahead }

// Changed lets a store take what it holds for changed.
func (s *Store) Changed() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.version++
}

// WatermarkOf returns what is written as the watermark of a frontier, with rows for at most so many
// logs.
func WatermarkOf(network ledger.Hash, f ledger.Frontier, most int) ([]byte, error) {
	return newWatermark(network, f, most).encode()
}

// MarkedRow is the most bytes that a row takes in a watermark.
const MarkedRow = maxWatermark / maxMarked

// TailBytes limits the entries that are cached in memory.
const TailBytes = tailBytes

// UpgradeBatch is the number of entries that a migration indexes in one batch.
const UpgradeBatch = upgradeBatch

// IndexContents runs the step of a migration that rebuilds the content index.
func IndexContents(ctx context.Context, db pebbledb.DB, progress func(done, total uint64)) error {
	return indexContents(ctx, db, progress)
}

// Reaches reports whether e is disputed, and reachable from an undisputed entry.
func (s *Store) Reaches(e *ledger.Entry) bool {
	s.mu.RLock()
	defer s.mu.RUnlock()
	z := s.frozen[e.Header.Origin]
	return z != nil && slices.Contains(z.disputed, e.Citation())
}
