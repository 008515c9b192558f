package logindex

import (
	"context"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/raw"
)

// BatchEntries is the number of entries that are indexed at once.
const BatchEntries = 2048

// Update indexes the new entries now, so that the next lookup need not.
func (x *Index) Update(ctx context.Context) error {
	return x.withUpdated(ctx, func() error { return nil })
}

// Indexed returns the number of entries that the database covers. It is 0 until the database is open.
func (x *Index) Indexed() (entries uint64) {
	x.busy <- struct{}{}
	defer func() { <-x.busy }()
	for _, n := range x.indexed {
		entries += n
	}
	return entries
}

// update indexes the undisputed entries after the marks. On a nearly full disk, it leaves them to a scan.
func (x *Index) update(ctx context.Context) error {
	if x.db == nil {
		return nil
	}
	for _, in := range x.reader.Ledgers(ctx) {
		s := in.Store()
		for _, log := range s.Logs() {
			id := logID{s.Genesis().Network(), log.Origin}
			for x.indexed[id] < log.Undisputed {
				if !x.layout.Derives && x.reader.Store().Space().Short() {
					return nil
				}
				if err := x.extend(ctx, s, id, min(x.indexed[id]+BatchEntries, log.Undisputed)); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// extend indexes a log up to a size. It writes the rows and the mark atomically.
func (x *Index) extend(ctx context.Context, s *store.Store, id logID, size uint64) error {
	rows := newRows()
	var last ledger.Hash
	for e, err := range s.Log(ctx, id.origin, x.indexed[id], size) {
		if err == nil {
			err = x.layout.add(rows, s.Genesis(), e, false)
		}
		if err != nil {
			return err
		}
		last = e.Hash
	}

	batch, err := x.db.Batch(ctx)
	if err != nil {
		return indexError{err}
	}
	for row := range rows.all {
		if err := batch.Put(ctx, raw.Key(row), nil); err != nil {
			return indexError{err}
		}
	}

	m := mark{Origin: id.origin, Seq: size - 1, Hash: last}
	if err := batch.Put(ctx, raw.Key(markRow(id.network, id.origin)), m.encode()); err != nil {
		return indexError{err}
	}
	if err := batch.Commit(ctx); err != nil {
		return indexError{err}
	}
	x.indexed[id] = size
	return nil
}
