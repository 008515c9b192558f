package storetest

import (
	"context"
	"iter"
	"slices"
	"sync"

	ds "github.com/ipfs/go-datastore"
	"github.com/ipfs/go-datastore/query"

	"pyvnode/ledger/store"
)

// Memory is an in-memory [store.Datastore] for tests and simulations, backed by go-datastore's map.
type Memory struct {
	mu   sync.RWMutex
	m    *ds.MapDatastore
	keys []string // in ascending order; nil when stale
}

// NewMemory returns an empty datastore in memory.
func NewMemory() *Memory { return &Memory{m: ds.NewMapDatastore()} }

// Get implements [ds.Datastore].
func (m *Memory) Get(ctx context.Context, key ds.Key) ([]byte, error) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	value, err := m.m.Get(ctx, key)
	return slices.Clone(value), err
}

// Has implements [ds.Datastore].
func (m *Memory) Has(ctx context.Context, key ds.Key) (bool, error) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.m.Has(ctx, key)
}

// GetSize implements [ds.Datastore].
func (m *Memory) GetSize(ctx context.Context, key ds.Key) (int, error) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.m.GetSize(ctx, key)
}

// Query implements [ds.Datastore].
func (m *Memory) Query(ctx context.Context, q query.Query) (query.Results, error) {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.m.Query(ctx, q)
}

// Put implements [ds.Datastore].
func (m *Memory) Put(ctx context.Context, key ds.Key, value []byte) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.keys = nil
	return m.m.Put(ctx, key, slices.Clone(value))
}

// Delete implements [ds.Datastore].
func (m *Memory) Delete(ctx context.Context, key ds.Key) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.keys = nil
	return m.m.Delete(ctx, key)
}

// Sync implements [ds.Datastore].
func (m *Memory) Sync(context.Context, ds.Key) error { return nil }

// Close implements [ds.Datastore].
func (m *Memory) Close() error { return nil }

// Batch implements [ds.Batching]; its Commit is atomic.
func (m *Memory) Batch(context.Context) (ds.Batch, error) { return &memoryBatch{m: m}, nil }

// Scan implements [store.Datastore].
func (m *Memory) Scan(ctx context.Context, lower, upper string) iter.Seq2[store.Pair, error] {
	return func(yield func(store.Pair, error) bool) {
		for _, pair := range m.snapshot(ctx, lower, upper) {
			if err := ctx.Err(); err != nil {
				yield(store.Pair{}, err)
				return
			}
			if !yield(pair, nil) {
				return
			}
		}
	}
}

func (m *Memory) snapshot(ctx context.Context, lower, upper string) []store.Pair {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.keys == nil {
		all, _ := m.m.Query(ctx, query.Query{KeysOnly: true}) // the map's Query cannot fail
		for r := range all.Next() {
			m.keys = append(m.keys, r.Key)
		}
		slices.Sort(m.keys)
	}
	from, _ := slices.BinarySearch(m.keys, lower)
	var pairs []store.Pair
	for _, key := range m.keys[from:] {
		if key >= upper {
			break
		}
		value, _ := m.m.Get(ctx, ds.RawKey(key))
		pairs = append(pairs, store.Pair{Key: []byte(key), Value: slices.Clone(value)})
	}
	return pairs
}

type memoryBatch struct {
	m   *Memory
	ops []memoryOp
}

type memoryOp struct {
	key    ds.Key
	value  []byte
	delete bool
}

func (b *memoryBatch) Put(_ context.Context, key ds.Key, value []byte) error {
	b.ops = append(b.ops, memoryOp{key: key, value: slices.Clone(value)})
	return nil
}

func (b *memoryBatch) Delete(_ context.Context, key ds.Key) error {
	b.ops = append(b.ops, memoryOp{key: key, delete: true})
	return nil
}

func (b *memoryBatch) Commit(ctx context.Context) error {
	b.m.mu.Lock()
	defer b.m.mu.Unlock()
	b.m.keys = nil
	for _, op := range b.ops {
		var err error
		if op.delete {
			err = b.m.m.Delete(ctx, op.key)
		} else {
			err = b.m.m.Put(ctx, op.key, op.value)
		}
		if err != nil {
			return err
		}
	}
	b.ops = nil
	return nil
}

// Snapshot returns a full copy, which is good enough for tests.
func (m *Memory) Snapshot() store.Snapshot {
	frozen := NewMemory()
	m.mu.RLock()
	defer m.mu.RUnlock()
	all, _ := m.m.Query(context.Background(), query.Query{}) // the map's Query cannot fail
	for r := range all.Next() {
		_ = frozen.m.Put(context.Background(), ds.RawKey(r.Key), slices.Clone(r.Value))
	}
	return frozen
}
