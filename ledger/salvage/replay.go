package salvage

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/raw"
)

// batchEntries is the number of entries that are stored with one write.
const batchEntries = 256

// replayer stores salvaged entries in the order of their heights.
type replayer struct {
	s        *store.Store
	sizes    map[ledger.Origin]uint64 // of each log, including the batch
	batch    []*ledger.Entry
	stranded uint64
}

// replay stores the entries of db in s, and returns the number of those that do not fit.
func replay(ctx context.Context, db *store.Pebble, s *store.Store) (stranded uint64, err error) {
	r := replayer{s: s, sizes: map[ledger.Origin]uint64{}}
	for _, log := range s.Logs() {
		r.sizes[log.Origin] = log.Seq + 1
	}

	for row, err := range db.Scan(ctx, raw.PrefixEntry, raw.After(raw.PrefixEntry)) {
		if err == nil {
			err = r.add(ctx, bytes.Clone(row.Value))
		}
		if err != nil {
			return 0, fmt.Errorf("store the salvaged entries: %w", err)
		}
	}
	err = r.flush(ctx)
	return r.stranded, err
}

func (r *replayer) add(ctx context.Context, encoded []byte) error {
	e, err := ledger.DecodeEntry(encoded)
	if err != nil {
		return err
	}

	// The store must not see a stranded entry that was signed with its own key, or it would wait for
	// ever for that entry to be stored.
	h := &e.Header
	missing := func(c ledger.Citation) bool { return c.Seq >= r.sizes[c.Origin] }
	switch {
	case h.Seq > r.sizes[h.Origin], slices.ContainsFunc(h.Seen, missing):
		r.stranded++
		return nil
	case h.Seq < r.sizes[h.Origin] && r.s.EvidenceOf(h.Origin) == nil: // it is stored already
		return nil
	}

	r.sizes[h.Origin] = max(r.sizes[h.Origin], h.Seq+1)
	if r.batch = append(r.batch, e); len(r.batch) < batchEntries {
		return nil
	}
	return r.flush(ctx)
}

// flush stores the batch. If it involves a fork, each entry is tried by itself.
func (r *replayer) flush(ctx context.Context) error {
	batch := r.batch
	r.batch = nil
	if len(batch) == 0 {
		return nil
	}
	if _, err := r.s.Ingest(ctx, batch...); err == nil {
		return nil
	}

	for _, e := range batch {
		if _, err := r.s.IngestDisputed(ctx, e); err == nil {
			continue
		}
		if err := cmp.Or(ctx.Err(), r.s.Taking()); err != nil {
			return err
		}
		r.stranded++
	}
	return nil
}
