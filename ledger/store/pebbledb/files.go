package pebbledb

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"

	"pyvnode/ledger/durable"
)

// CacheDir is the subdirectory of a database that holds the files of package cache. It lies inside the
// database's directory so that it shares the database's lock, and moves with the ledger.
const CacheDir = "cache"

const tableSuffix = ".sst"

// These patterns match the files of a database that never change once they are complete.
const (
	TablePattern        = "*" + tableSuffix         // the sstables, which compactions delete
	FormatMarkerPattern = "marker.format-version.*" // the file whose name records the disk format
)

// IsTable reports whether a file of a database is an sstable, and so never changes.
func IsTable(name string) bool { return strings.HasSuffix(name, tableSuffix) }

// CheckTables implements [DB].
func (p *database) CheckTables(ctx context.Context) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		live, err := p.tables()
		if err != nil {
			yield(p.path, err)
			return
		}
		opts := pebbleOptions()
		opts.EnsureDefaults()
		for _, file := range slices.Sorted(maps.Keys(live)) {
			if ctx.Err() != nil {
				return
			}
			if err := checkTable(ctx, filepath.Join(p.path, file), opts.MakeReaderOptions()); err != nil && !yield(file, err) {
				return
			}
		}
	}
}

// Leftovers implements [DB].
func (p *database) Leftovers() ([]string, error) {
	live, err := p.tables()
	if err != nil {
		return nil, err
	}
	names, err := p.guard.FS.List(p.path)
	slices.Sort(names)
	return slices.DeleteFunc(names, func(name string) bool {
		isTemporary := strings.HasSuffix(name, ".dbtmp") || strings.Contains(name, durable.Unfinished)
		isLeftover := (IsTable(name) || isTemporary) && !live[name]
		return !isLeftover
	}), err
}

// tables returns the file names of the live sstables.
func (p *database) tables() (map[string]bool, error) {
	if err := p.usage.enter(); err != nil {
		return nil, err
	}
	defer p.usage.leave()

	levels, err := p.db.SSTables()
	if err != nil {
		return nil, err
	}
	live := map[string]bool{}
	for _, level := range levels {
		for _, table := range level {
			live[fmt.Sprintf("%06d%s", uint64(table.BackingSSTNum), tableSuffix)] = true
		}
	}
	return live, nil
}

func checkTable(ctx context.Context, path string, opts sstable.ReaderOptions) (err error) {
	defer func() { // a corrupt footer or index can make the reader panic
		if p := recover(); p != nil {
			err = fmt.Errorf("cannot parse the table: %v", p)
		}
	}()
	f, err := vfs.Default.Open(path)
	if err != nil {
		return err
	}
	readable, err := sstable.NewSimpleReadable(f)
	if err != nil {
		return errors.Join(err, f.Close())
	}
	r, err := sstable.NewReader(ctx, readable, opts)
	if err != nil {
		return errors.Join(err, readable.Close())
	}
	return errors.Join(r.ValidateBlockChecksums(), r.Close())
}
