package pebbledb

import (
	"bytes"
	"context"
	"errors"
	"iter"

	"github.com/cockroachdb/pebble/v2"
	ds "github.com/ipfs/go-datastore"

	"pyvnode/ledger/store/raw"
)

// Snapshot is a point-in-time reader of a database. It must be closed before the database.
type Snapshot interface {
	raw.Reader
	Close() error
}

// Snapshot implements [DB].
func (p *database) Snapshot() Snapshot { return pebbleSnapshot{p.DB.NewSnapshot()} }

type pebbleSnapshot struct{ *pebble.Snapshot }

func (s pebbleSnapshot) Get(_ context.Context, key ds.Key) ([]byte, error) {
	value, closer, err := s.Snapshot.Get(key.Bytes())
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, ds.ErrNotFound
	}
	if err != nil {
		return nil, readError(key.String(), err)
	}
	value = bytes.Clone(value)
	return value, closer.Close()
}

func (s pebbleSnapshot) Scan(ctx context.Context, lower, upper string) iter.Seq2[raw.Pair, error] {
	return scanPebble(ctx, s.Snapshot, lower, upper, false)
}
