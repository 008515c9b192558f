package pebbledb

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"pyvnode/ledger/oserror"
)

// Row is a row that a [Scanner] has found. Its bytes are valid until the next one is read.
type Row struct {
	Key, Value []byte
	Version    uint64 // Pebble's sequence number, which is higher for a later write to the key
	// Fragment means that Value is a damaged part of a file, decompressed if possible, which may
	// contain the values of any rows. A fragment has no key and no version.
	Fragment bool
}

type rows = iter.Seq[Row]

// Scanner reads the tables and write-ahead logs of a database one by one, without opening it. It also
// finds rows that were later deleted or overwritten.
type Scanner struct {
	Prefixes []string // Only keys with one of these prefixes are read.
	Skipped  bool     // some bytes could not be read as rows, and so may have held anything
}

// ScanDir calls found with the readable rows of a directory that have one of the prefixes, and with
// all fragments. Rows come in any order, and may repeat. A missing directory is empty.
func (s *Scanner) ScanDir(ctx context.Context, dir string, found func(Row) error) error {
	files, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for _, file := range files {
		if err := s.scanFile(ctx, filepath.Join(dir, file.Name()), found); err != nil {
			return fmt.Errorf("salvage %s: %w", file.Name(), err)
		}
	}
	return nil
}

func (s *Scanner) scanFile(ctx context.Context, path string, found func(Row) error) error {
	name, extension, _ := strings.Cut(filepath.Base(path), ".")
	number, err := strconv.ParseUint(name, 10, 64)
	holdsRows := extension == "sst" || extension == "log"
	if err != nil || !holdsRows {
		return nil
	}

	opened, err := vfs.Default.Open(path)
	if err != nil {
		s.Skipped = true
		return ifFixable(err)
	}
	defer func() { _ = opened.Close() }()

	f := &watchedFile{File: opened}
	all := s.tableRows(ctx, f)
	if extension == "log" {
		all = s.logRows(f, number)
	}
	for r := range all {
		if !s.wants(r) {
			continue
		}
		if err := cmp.Or(found(r), ctx.Err()); err != nil {
			return err
		}
	}
	return cmp.Or(f.fixable, ctx.Err())
}

func (s *Scanner) wants(r Row) bool {
	hasPrefix := func(prefix string) bool { return bytes.HasPrefix(r.Key, []byte(prefix)) }
	return r.Fragment || slices.ContainsFunc(s.Prefixes, hasPrefix)
}

const (
	// sectorBytes is the unit in which a disk fails to read.
	sectorBytes = 4 << 10
	// maxFileBytes is well above the size of any table or log that Pebble writes with our options.
	maxFileBytes = 1 << 30
)

// readWhole returns the content of a file, with zeros in place of the sectors that the disk cannot read.
func (s *Scanner) readWhole(f vfs.File) []byte {
	info, err := f.Stat()
	if err != nil || info.Size() > maxFileBytes {
		s.Skipped = true
		return nil
	}

	content := make([]byte, info.Size())
	if n, _ := f.ReadAt(content, 0); n == len(content) {
		return content
	}

	s.Skipped = true
	for at := 0; at < len(content); at += sectorBytes {
		sector := content[at:min(at+sectorBytes, len(content))]
		n, _ := f.ReadAt(sector, int64(at)) // the file remembers an error that the operator can fix
		clear(sector[n:])
	}
	return content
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
