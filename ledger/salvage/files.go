package salvage

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/batchrepr"
	"github.com/cockroachdb/pebble/v2/record"
	"github.com/cockroachdb/pebble/v2/vfs"

	"pyvnode/ledger/oserror"
)

// logBlockBytes is the block size of a write-ahead log. Reading can resume at the start of any block.
const logBlockBytes = 32 << 10

// row is a row of a database. Its bytes are valid until the next one is read.
type row struct {
	key, value []byte
	version    uint64 // Pebble's sequence number, which is higher for a later write to the key
}

type rows = iter.Seq[row]

// scanFiles calls found with the readable rows in the tables and write-ahead logs of a Pebble directory
// that have one of the prefixes. Rows come in any order, and may repeat. A missing directory is empty.
func scanFiles(ctx context.Context, dir string, prefixes []string, found func(row) error) error {
	files, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for _, file := range files {
		if err := scanFile(ctx, filepath.Join(dir, file.Name()), prefixes, found); err != nil {
			return fmt.Errorf("salvage %s: %w", file.Name(), err)
		}
	}
	return nil
}

func scanFile(ctx context.Context, path string, prefixes []string, found func(row) error) error {
	name, extension, _ := strings.Cut(filepath.Base(path), ".")
	number, err := strconv.ParseUint(name, 10, 64)
	if err != nil || extension != "sst" && extension != "log" {
		return nil
	}

	opened, err := vfs.Default.Open(path)
	if err != nil {
		return ifFixable(err)
	}
	defer func() { _ = opened.Close() }()

	f := &watchedFile{File: opened}
	all := tableRows(ctx, f, prefixes)
	if extension == "log" {
		all = logRows(f, number)
	}
	for r := range all {
		if !slices.ContainsFunc(prefixes, func(p string) bool { return bytes.HasPrefix(r.key, []byte(p)) }) {
			continue
		}
		if err := cmp.Or(found(r), ctx.Err()); err != nil {
			return err
		}
	}
	return cmp.Or(f.fixable, ctx.Err())
}

// ifFixable returns err if the operator can remove its cause, and nil if it means that data is lost.
// Skipping a file after a fixable error would leave intact entries behind.
func ifFixable(err error) error {
	if errors.Is(err, fs.ErrPermission) || oserror.IsDiskFull(err) || oserror.IsFileInUse(err) || oserror.IsExhausted(err) {
		return err
	}
	return nil
}

// watchedFile remembers the first fixable error, which its readers would skip like damage.
type watchedFile struct {
	vfs.File
	fixable error
}

func (f *watchedFile) ReadAt(p []byte, offset int64) (int, error) {
	n, err := f.File.ReadAt(p, offset)
	f.fixable = cmp.Or(f.fixable, ifFixable(err))
	return n, err
}

func (f *watchedFile) Stat() (vfs.FileInfo, error) {
	info, err := f.File.Stat()
	f.fixable = cmp.Or(f.fixable, ifFixable(err))
	return info, err
}

// logRows yields the rows that the batches of a write-ahead log set.
func logRows(f vfs.File, number uint64) rows {
	return func(yield func(row) bool) {
		for batch := range logBatches(f, number) {
			for changes := batchrepr.Read(batch); ; {
				kind, key, value, ok, _ := changes.Next()
				if !ok {
					break
				}
				if kind == pebble.InternalKeyKindSet && !yield(row{key, value, uint64(batchrepr.ReadSeqNum(batch))}) {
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
