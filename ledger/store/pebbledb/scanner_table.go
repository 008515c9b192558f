package pebbledb

import (
	"bytes"
	"context"
	"math"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"pyvnode/ledger/store/raw"
)

// tableRows yields the readable rows of a table that have one of the prefixes. If it meets damage, it
// also yields the table's blocks as fragments, which needs neither the footer nor the index.
func (s *Scanner) tableRows(ctx context.Context, f vfs.File) rows {
	return func(yield func(Row) bool) {
		damaged := true
		if table := openTable(ctx, f); table != nil {
			defer func() { _ = table.Close() }()

			damaged = false
			for _, prefix := range s.Prefixes {
				for r := range prefixRows(table, prefix, &damaged) {
					if !yield(r) {
						return
					}
				}
			}
		}
		if !damaged {
			return
		}

		s.Skipped = true
		for block := range leadingBlocks(s.readWhole(f)) {
			if !yield(Row{Value: block, Fragment: true}) {
				return
			}
		}
	}
}

// openTable returns nil if a table cannot be opened.
func openTable(ctx context.Context, f vfs.File) *sstable.Reader {
	defer func() { _ = recover() }() // a corrupt footer can make the reader panic

	readable, err := sstable.NewSimpleReadable(f)
	if err != nil {
		return nil
	}
	options := new(pebble.Options)
	options.EnsureDefaults()
	table, _ := sstable.NewReader(ctx, readable, options.MakeReaderOptions())
	return table
}

// prefixRows yields a table's rows with a prefix, skipping damaged blocks. If there are any, it sets
// *damaged.
func prefixRows(table *sstable.Reader, prefix string, damaged *bool) rows {
	return func(yield func(Row) bool) {
		lower, upper := []byte(prefix), []byte(raw.After(prefix))
		it, err := table.NewIter(sstable.NoTransforms, lower, upper, sstable.AssertNoBlobHandles)
		if err != nil {
			*damaged = true
			return
		}
		defer func() { _ = it.Close() }()

		for at := bytes.Clone(lower); at != nil; at = nextBlock(table, at, upper) {
			for kv := it.SeekGE(at, 0); kv != nil; kv = it.Next() {
				at = append(at[:0], kv.K.UserKey...)
				value, _, err := kv.Value(nil)
				if err != nil {
					*damaged = true
				} else if !yield(Row{Key: at, Value: value, Version: uint64(kv.SeqNum())}) {
					return
				}
			}
			if it.Error() == nil {
				return
			}
			*damaged = true
		}

		// A part of the index may be damaged, so read from the other end too.
		for kv := it.SeekLT(upper, 0); kv != nil; kv = it.Prev() {
			value, _, err := kv.Value(nil)
			if err == nil && !yield(Row{Key: kv.K.UserKey, Value: value, Version: uint64(kv.SeqNum())}) {
				return
			}
		}
	}
}

// maxKeyBytes exceeds the length of every key that is salvaged.
const maxKeyBytes = 160

// nextBlock returns a key that leads to the start of the block after the one that holds key, or nil if
// there is none below upper. Pebble does not expose a table's index, but its estimate of a range's size
// uses only the index, and grows at each boundary between blocks.
func nextBlock(table *sstable.Reader, key, upper []byte) []byte {
	first, err := table.EstimateDiskUsage(key, key, sstable.NoReadEnv)
	if err != nil {
		return nil
	}
	isBeyond := func(end []byte) bool {
		if bytes.Compare(end, key) <= 0 {
			return false
		}
		size, err := table.EstimateDiskUsage(key, end, sstable.NoReadEnv)
		return err != nil || size > first
	}

	// Find the smallest key for which isBeyond is true. Start with all bits set, and clear as many as
	// possible, from the most significant one.
	next := bytes.Repeat([]byte{math.MaxUint8}, maxKeyBytes)
	for i := range next {
		for bit := byte(1 << 7); bit > 0; bit >>= 1 {
			next[i] &^= bit
			if !isBeyond(next) {
				next[i] |= bit
			}
		}
	}
	if bytes.Compare(next, upper) >= 0 {
		return nil
	}
	return next
}
