package pebbledb_test

import (
	"errors"
	"path/filepath"
	"testing"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/store/pebbledb"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// TestDiskFormatIsPinned fails if a new database has a format that earlier releases cannot open.
func TestDiskFormatIsPinned(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	db, err := pebbledb.Open(dir, pebbledb.Options{})
	must(t, err)
	must(t, db.Close())

	markers, err := durable.Glob(dir, pebbledb.FormatMarkerPattern)
	must(t, err)
	if len(markers) != 1 || filepath.Ext(markers[0]) != ".024" {
		t.Errorf("the format markers are %q, want one for format 24", markers)
	}
}

func TestOpenRespectsTheDirectoryLock(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	unlock, err := durable.LockDir(dir, false)
	must(t, err)
	if db, err := pebbledb.Open(dir, pebbledb.Options{}); err == nil {
		t.Fatal("a locked database was opened for writing", db.Close())
	}
	must(t, unlock())

	db, err := pebbledb.Open(dir, pebbledb.Options{})
	must(t, err)
	if _, err := durable.LockDir(dir, false); !errors.Is(err, durable.ErrLocked) {
		t.Errorf("locking an open database: %v, want %v", err, durable.ErrLocked)
	}
	must(t, db.Close())
}
