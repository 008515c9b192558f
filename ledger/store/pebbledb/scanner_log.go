package pebbledb

import (
	"bytes"
	"slices"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/batchrepr"
	"github.com/cockroachdb/pebble/v2/vfs"

	"pyvnode/ledger/store/pebbledb/internal/wal"
)

// logRows yields the rows that the intact batches of a write-ahead log set, and all other parts
// as fragments.
func (s *Scanner) logRows(f vfs.File, number uint64) rows {
	return func(yield func(Row) bool) {
		var batch []byte // the payloads since the end of the last batch
		// intact reports that the payloads come from consecutive chunks, starting with the first
		// of a batch.
		intact := false
		afterGap := false

		// flush reports false if the caller has stopped.
		flush := func(complete bool) bool {
			found := slices.Values([]Row{{Value: batch, Fragment: true}})
			if complete {
				found = batchRows(batch)
			} else if !wal.AllZero(batch) {
				s.Skipped = true
			}

			for r := range found {
				if !yield(r) {
					return false
				}
			}
			batch = batch[:0]
			intact = false
			return true
		}

		for span := range wal.Spans(bytes.NewReader(s.readWhole(f)), number) { // reading memory cannot fail
			if span.StartsBatch {
				if !flush(false) {
					return
				}
				intact = true
			}

			switch {
			case span.Kind == wal.Gap:
				intact = false
				afterGap = true
			// A valid chunk follows the gap, so the gap once held data, even if it is all zeros
			// now.
			case span.Kind == wal.Chunk && afterGap:
				s.Skipped = true
			}

			batch = append(batch, span.Payload...)
			if span.EndsBatch && !flush(intact) {
				return
			}
		}
		flush(false)
	}
}

// batchRows yields the rows that an intact batch sets.
func batchRows(batch []byte) rows {
	return func(yield func(Row) bool) {
		for changes := batchrepr.Read(batch); ; {
			kind, key, value, ok, _ := changes.Next() // after an error, ok is false
			if !ok {
				return
			}
			if kind != pebble.InternalKeyKindSet {
				continue
			}
			if !yield(Row{Key: key, Value: value, Version: uint64(batchrepr.ReadSeqNum(batch))}) {
				return
			}
		}
	}
}
