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

// Snapshot is a point-in-time reader of a database. It should be closed before the database. Once either
// is closed, reads return [ErrClosed].
type Snapshot interface {
	raw.Reader
	Close() error
}

// Snapshot implements [DB].
func (p *database) Snapshot() Snapshot {
	s := &pebbleSnapshot{database: p.usage, own: newUsage()}
	if p.usage.enter() == nil {
		defer p.usage.leave()
		s.snapshot = p.db.NewSnapshot()
	}
	return s
}

type pebbleSnapshot struct {
	snapshot      *pebble.Snapshot // nil if the database was already closed
	database, own *usage
}

func (s *pebbleSnapshot) enter() error {
	if err := s.own.enter(); err != nil {
		return err
	}
	if err := s.database.enter(); err != nil {
		s.own.leave()
		return err
	}
	return nil
}

func (s *pebbleSnapshot) leave() {
	s.database.leave()
	s.own.leave()
}

func (s *pebbleSnapshot) isClosed() bool { return s.database.isClosed() || s.own.isClosed() }

func (s *pebbleSnapshot) Get(_ context.Context, key ds.Key) ([]byte, error) {
	if err := s.enter(); err != nil {
		return nil, err
	}
	defer s.leave()

	value, closer, err := s.snapshot.Get(key.Bytes())
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, ds.ErrNotFound
	}
	if err != nil {
		return nil, readError(key.String(), err)
	}
	value = bytes.Clone(value)
	return value, closer.Close()
}

func (s *pebbleSnapshot) Scan(ctx context.Context, lower, upper string) iter.Seq2[raw.Pair, error] {
	return scanPebble(ctx, s.snapshot, s, lower, upper, false)
}

func (s *pebbleSnapshot) Close() error {
	switch err := s.own.close(); {
	case errors.Is(err, ErrClosed):
		return nil
	case err != nil:
		return err
	}

	if s.database.enter() != nil {
		return nil // the snapshot ended with its database
	}
	defer s.database.leave()
	return s.snapshot.Close()
}
