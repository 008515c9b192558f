package store

import (
	"context"
	"errors"
	"fmt"

	ds "github.com/ipfs/go-datastore"
	"github.com/ipfs/go-datastore/query"

	"pyvnode/ledger/store/pebbledb"
)

// ManyReader is a [Reader] that supports batched reads, such as one backed by another process.
type ManyReader interface {
	Reader
	// GetMany returns copies of the values for keys, in the same order. A missing key has a nil
	// value.
	GetMany(ctx context.Context, keys []ds.Key) ([][]byte, error)
}

// GetMany calls [ManyReader.GetMany], or falls back to one Get per key.
func GetMany(ctx context.Context, r Reader, keys []ds.Key) ([][]byte, error) {
	if many, ok := r.(ManyReader); ok {
		return many.GetMany(ctx, keys)
	}
	values := make([][]byte, len(keys))
	for i, key := range keys {
		value, err := r.Get(ctx, key)
		switch {
		case errors.Is(err, ds.ErrNotFound):
			continue
		case err != nil:
			return nil, fmt.Errorf("read %v: %w", key, err)
		case value == nil:
			value = []byte{}
		}
		values[i] = value
	}
	return values, nil
}

// Snapshot is a point-in-time [Reader] of a datastore, unaffected by later writes. It must be
// closed after its last scan and before the datastore. It may include writes that are not quite
// durable yet.
type Snapshot interface {
	Reader
	Close() error
}

// Snapshot returns a snapshot of the store's datastore, or [errors.ErrUnsupported] if the datastore
// does not support them.
func (s *Store) Snapshot() (Snapshot, error) {
	switch d := s.ds.(type) {
	case pebbledb.DB:
		return d.Snapshot(), nil
	case interface{ Snapshot() Snapshot }:
		return d.Snapshot(), nil
	}
	return nil, fmt.Errorf("snapshot of a %T: %w", s.ds, errors.ErrUnsupported)
}

// ReadOnly adapts an unchanging reader to a Datastore, for audits and for [Open] with ReadOnly set.
// Writes return [ErrReadOnly].
func ReadOnly(r Reader) Datastore { return readOnly{r} }

type readOnly struct{ Reader }

func (r readOnly) GetMany(ctx context.Context, keys []ds.Key) ([][]byte, error) {
	return GetMany(ctx, r.Reader, keys)
}

func (r readOnly) Has(ctx context.Context, key ds.Key) (bool, error) {
	return ds.GetBackedHas(ctx, r, key)
}

func (r readOnly) GetSize(ctx context.Context, key ds.Key) (int, error) {
	return ds.GetBackedSize(ctx, r, key)
}

// Query is unsupported; the store uses Scan.
func (r readOnly) Query(context.Context, query.Query) (query.Results, error) {
	return nil, errors.ErrUnsupported
}

func (r readOnly) Put(context.Context, ds.Key, []byte) error { return ErrReadOnly }
func (r readOnly) Delete(context.Context, ds.Key) error      { return ErrReadOnly }
func (r readOnly) Batch(context.Context) (ds.Batch, error)   { return nil, ErrReadOnly }
func (r readOnly) Sync(context.Context, ds.Key) error        { return nil }
func (r readOnly) Close() error                              { return nil }

// Snapshot returns r itself, since its contents never change.
func (r readOnly) Snapshot() Snapshot { return r }
