package keyindex

import (
	"context"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/raw"
)

const (
	// batchEntries is the number of entries that are indexed at once. It is also the backlog that
	// [Index.Run] leaves to the next lookup, so a small ledger has no index until it needs one.
	batchEntries = 2048
	// checkInterval limits how often [Index.Run] looks at a busy ledger.
	checkInterval = time.Second
	// burstEntries is the growth in one interval at which [Index.Run] pauses, so that it does not slow
	// down a node that is catching up.
	burstEntries = 4096
	// unusedBurstEntries is used instead of burstEntries until the index has had its first lookup.
	// Indexing costs a busy node a tenth of its throughput, and many nodes never look up a key.
	unusedBurstEntries = 1024
)

// Run indexes new entries in the background until ctx is done, so that lookups need not wait for that.
func (x *Index) Run(ctx context.Context) {
	changed, stop := x.reader.Store().Watch()
	defer stop()

	var seen uint64
	for {
		before := x.countEntries(ctx)
		select {
		case <-time.After(checkInterval):
		case <-ctx.Done():
			return
		}
		entries := x.countEntries(ctx)
		if entries >= before+x.burst() {
			continue
		}

		if entries >= seen+batchEntries {
			seen = entries
			if err := x.withUpdated(ctx, func() error { return nil }); err != nil && ctx.Err() == nil {
				x.log.Warn("cannot update the index of keys", "error", err)
			}
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}

// burst returns the growth in one interval at which [Index.Run] pauses.
func (x *Index) burst() uint64 {
	if x.used.Load() {
		return burstEntries
	}
	return unusedBurstEntries
}

func (x *Index) countEntries(ctx context.Context) (n uint64) {
	for _, in := range x.reader.Ledgers(ctx) {
		n += in.Store().Held().Entries
	}
	return n
}

// update indexes the undisputed entries after the marks, unless the disk is nearly full.
func (x *Index) update(ctx context.Context) error {
	if x.db == nil {
		return nil
	}
	for _, in := range x.reader.Ledgers(ctx) {
		s := in.Store()
		for _, log := range s.Logs() {
			id := logID{s.Genesis().Network(), log.Origin}
			for x.indexed[id] < log.Undisputed {
				if x.reader.Store().Space().Short() {
					return nil
				}
				if err := x.extend(ctx, s, id, min(x.indexed[id]+batchEntries, log.Undisputed)); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// extend indexes a log up to a size. It writes the rows and the mark atomically.
func (x *Index) extend(ctx context.Context, s *store.Store, id logID, size uint64) error {
	rows := rowSet{}
	var last ledger.Hash
	for e, err := range s.Log(ctx, id.origin, x.indexed[id], size) {
		if err == nil {
			err = rows.add(s.Genesis(), e, false)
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
	for row := range rows {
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
