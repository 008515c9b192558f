package pebbledb_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pyvnode/ledger/audit"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/ledger/store/raw"
)

const sectorBytes = 4 << 10

// invertFirstSector inverts the first sector of a database's largest table, in place. That damages the
// block with the table's lowest keys. A second call repairs it.
func invertFirstSector(t *testing.T, dir string) {
	t.Helper()
	tables, err := durable.Glob(dir, pebbledb.TablePattern)
	must(t, err)

	var largest string
	var content []byte
	for _, table := range tables {
		b, err := os.ReadFile(table)
		must(t, err)
		if len(b) > len(content) {
			largest = table
			content = b
		}
	}

	sector := content[:sectorBytes]
	for i := range sector {
		sector[i] ^= 0xff
	}
	f, err := os.OpenFile(largest, os.O_WRONLY, 0)
	must(t, err)
	_, err = f.WriteAt(sector, 0)
	must(t, errors.Join(err, f.Close()))
}

// openReadOnly opens a database until the end of the test.
func openReadOnly(t *testing.T, dir string) pebbledb.DB {
	t.Helper()
	db, err := pebbledb.Open(dir, pebbledb.Options{ReadOnly: true, MustExist: true})
	must(t, err)
	t.Cleanup(func() { must(t, db.Close()) })
	return db
}

// TestAuditSearchesBadBlockOnce damages a block of the content index, which an audit then looks up once
// for each of its rows.
func TestAuditSearchesBadBlockOnce(t *testing.T) {
	t.Parallel()
	const entries = 1090
	n := ledgertest.NewNetwork(t, ledgertest.Genesis(t, ledgertest.Doc("alice", "bob")))
	n.Random(1, entries, "alice", "bob")

	data := t.TempDir()
	must(t, store.CreateDir(t.Context(), data, n.Genesis))
	d, _, err := store.OpenDir(t.Context(), data, store.DirOptions{})
	must(t, err)
	_, err = d.Ingest(t.Context(), n.Entries...)
	must(t, errors.Join(err, d.Close()))

	dir := filepath.Join(data, store.LedgerDir)
	invertFirstSector(t, dir)
	db := openReadOnly(t, dir)

	report, err := audit.Datastore(t.Context(), db, n.Genesis, audit.Options{SkipSignatures: true})
	must(t, err)

	if report.Entries != entries || report.FindingsAll < 100 {
		t.Errorf("%d findings in %d entries, want one for each row of the block", report.FindingsAll, report.Entries)
	}
	if got := pebbledb.Searches(db); got != 1 {
		t.Errorf("Pebble searched the block %d times, want once", got)
	}
}

// TestBadBlockHidesOnlyItsOwnKeys checks that remembering a bad block changes the result of no read.
func TestBadBlockHidesOnlyItsOwnKeys(t *testing.T) {
	t.Parallel()
	const first, rewritten, last, inOtherBlock = "/k/000000", "/k/000002", "/k/000004", "/k/000900"
	dir := t.TempDir()
	db, err := pebbledb.Open(dir, pebbledb.Options{})
	must(t, err)
	putKeys(t, db, 0, 1000, 1000)
	must(t, db.Flush())
	must(t, db.Put(t.Context(), raw.Key(rewritten), []byte("in a newer table")))
	must(t, db.Close())

	invertFirstSector(t, dir)
	db = openReadOnly(t, dir)

	var details []string
	for _, key := range []string{first, last} {
		_, err := db.Get(t.Context(), raw.Key(key))
		damage, ok := errors.AsType[*raw.DamageError](err)
		if !ok || damage.Key != key || db.TakeDamagedFile() == "" {
			t.Fatalf("read %s: %v, want damage at that key, and a damaged file", key, err)
		}
		details = append(details, damage.Detail)
	}
	if details[0] != details[1] || pebbledb.Searches(db) != 1 {
		t.Errorf("%d searches gave %q, want one search and the same detail twice", pebbledb.Searches(db), details)
	}

	for _, key := range []string{rewritten, inOtherBlock} {
		if _, err := db.Get(t.Context(), raw.Key(key)); err != nil {
			t.Errorf("read %s, which is not in the bad block: %v", key, err)
		}
	}

	invertFirstSector(t, dir)
	if _, err := db.Get(t.Context(), raw.Key(first)); err != nil {
		t.Errorf("read %s after the fault has passed: %v", first, err)
	}
}

// TestRepeatedErrorKeepsItsText damages the blocks at the end of a table, which Pebble reads to open it.
func TestRepeatedErrorKeepsItsText(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	db, err := pebbledb.Open(dir, pebbledb.Options{})
	must(t, err)
	putKeys(t, db, 0, 1000, 1000)
	must(t, errors.Join(db.Flush(), db.Close()))

	tables, err := durable.Glob(dir, pebbledb.TablePattern)
	must(t, err)
	content, err := os.ReadFile(tables[0])
	must(t, err)
	clear(content[len(content)-300 : len(content)-70]) // spares the footer
	must(t, os.WriteFile(tables[0], content, 0o600))

	db = openReadOnly(t, dir)
	for range 3 {
		_, err := db.Get(t.Context(), raw.Key("/k/000000"))
		damage, ok := errors.AsType[*raw.DamageError](err)
		if !ok || strings.Count(damage.Detail, "backing file") != 1 {
			t.Errorf("got %v, want damage that names the backing file once", err)
		}
	}
}
