package salvage

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/batchrepr"
	"github.com/cockroachdb/pebble/v2/record"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"pyvnode/ledger/store/raw"
)

// logBlockBytes is the block size of a write-ahead log. Reading can resume at the start of any block.
const logBlockBytes = 32 << 10

// rows yields keys and values, which are valid until the next iteration.
type rows = iter.Seq2[[]byte, []byte]

// scanFiles calls found with the readable rows in the tables and write-ahead logs of a Pebble directory.
// Rows come in any order, and may repeat.
func scanFiles(ctx context.Context, dir string, found func(key, value []byte) error) error {
	files, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, file := range files {
		if err := scanFile(ctx, filepath.Join(dir, file.Name()), found); err != nil {
			return fmt.Errorf("salvage %s: %w", file.Name(), err)
		}
	}
	return nil
}

func scanFile(ctx context.Context, path string, found func(key, value []byte) error) error {
	name, extension, _ := strings.Cut(filepath.Base(path), ".")
	number, err := strconv.ParseUint(name, 10, 64)
	if err != nil || extension != "sst" && extension != "log" {
		return nil
	}

	f, err := vfs.Default.Open(path)
	if errors.Is(err, fs.ErrPermission) { // the operator can fix that, unlike a failed disk
		return err
	}
	if err != nil {
		return nil
	}
	defer func() { _ = f.Close() }()

	all := tableRows(ctx, f)
	if extension == "log" {
		all = logRows(f, number)
	}
	for key, value := range all {
		if err := cmp.Or(found(key, value), ctx.Err()); err != nil {
			return err
		}
	}
	return nil
}

// tableRows yields the entries and evidence of a table.
func tableRows(ctx context.Context, f vfs.File) rows {
	return func(yield func(key, value []byte) bool) {
		readable, err := sstable.NewSimpleReadable(f)
		if err != nil {
			return
		}
		options := new(pebble.Options)
		options.EnsureDefaults()
		table, err := sstable.NewReader(ctx, readable, options.MakeReaderOptions())
		if err != nil {
			return
		}
		defer func() { _ = table.Close() }()

		for _, prefix := range []string{raw.PrefixBranch, raw.PrefixEntry, raw.PrefixEvidence} {
			for key, value := range prefixRows(table, prefix) {
				if !yield(key, value) {
					return
				}
			}
		}
	}
}

// prefixRows yields a table's rows with a prefix. At a damaged block, it goes on from the other end.
func prefixRows(table *sstable.Reader, prefix string) rows {
	return func(yield func(key, value []byte) bool) {
		lower, upper := []byte(prefix), []byte(raw.After(prefix))
		it, err := table.NewIter(sstable.NoTransforms, lower, upper, sstable.AssertNoBlobHandles)
		if err != nil {
			return
		}
		defer func() { _ = it.Close() }()

		for row := it.SeekGE(lower, 0); row != nil; row = it.Next() {
			if value, _, err := row.Value(nil); err == nil && !yield(row.K.UserKey, value) {
				return
			}
		}
		if it.Error() == nil {
			return
		}

		for row := it.SeekLT(upper, 0); row != nil; row = it.Prev() {
			if value, _, err := row.Value(nil); err == nil && !yield(row.K.UserKey, value) {
				return
			}
		}
	}
}

// logRows yields the rows that the batches of a write-ahead log set.
func logRows(f vfs.File, number uint64) rows {
	return func(yield func(key, value []byte) bool) {
		for batch := range logBatches(f, number) {
			for changes := batchrepr.Read(batch); ; {
				kind, key, value, ok, _ := changes.Next()
				if !ok {
					break
				}
				if kind == pebble.InternalKeyKindSet && !yield(key, value) {
					return
				}
			}
		}
	}
}

// logBatches yields the batches of a write-ahead log. After damage, it goes on at the next block.
func logBatches(f vfs.File, number uint64) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		info, err := f.Stat()
		if err != nil {
			return
		}

		for start := int64(0); start < info.Size(); {
			log := newLogReader(record.NewReader, io.NewSectionReader(f, start, info.Size()-start), number)
			var intact int64 // bytes after start
			batch, err := nextBatch(log)
			for ; err == nil; batch, err = nextBatch(log) {
				if !yield(batch) {
					return
				}
				intact = log.Offset()
			}

			if errors.Is(err, io.EOF) || errors.Is(err, record.ErrUnexpectedEOF) { // no valid block follows
				return
			}
			start += (intact/logBlockBytes + 1) * logBlockBytes
		}
	}
}

// newLogReader calls [record.NewReader], whose type for the log's number is internal to Pebble.
func newLogReader[N ~uint64](open func(io.Reader, N) *record.Reader, r io.Reader, number uint64) *record.Reader {
	return open(r, N(number))
}

func nextBatch(log *record.Reader) ([]byte, error) {
	batch, err := log.Next()
	if err != nil {
		return nil, err
	}
	return io.ReadAll(batch)
}
