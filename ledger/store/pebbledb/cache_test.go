package pebbledb_test

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	ds "github.com/ipfs/go-datastore"

	"pyvnode/ledger/store/pebbledb"
)

// TestCacheWhileWriting reads the same again and again from a database that has been written to: it comes from
// memory, although the tables there have grown to their full size.
func TestCacheWhileWriting(t *testing.T) {
	t.Parallel()
	fs := vfs.NewMem()
	fs.TestingSetDiskUsage(vfs.DiskUsage{TotalBytes: 16 << 20, AvailBytes: 16 << 20}) // for tables of 1 MiB
	d, err := pebbledb.Open("db", pebbledb.Options{FS: fs, CacheBytes: 1 << 20})
	must(t, err)
	for i := range 60 {
		putKeys(t, d, 100*i, 100*(i+1), 1000)
	}
	var missed uint64
	for round := range 10 {
		_, err := d.Get(t.Context(), ds.RawKey("/k/000007"))
		must(t, err)
		s := d.Stats()
		if round > 0 && (s.CacheMisses != missed || s.CacheSize == 0) {
			t.Fatalf("read %d: %d blocks were not in memory, and %d bytes are", round, s.CacheMisses-missed, s.CacheSize)
		}
		missed = s.CacheMisses
	}
	must(t, d.Close())
}
