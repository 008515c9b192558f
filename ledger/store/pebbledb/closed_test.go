package pebbledb_test

import (
	"errors"
	"fmt"
	"iter"
	"sync"
	"testing"

	ds "github.com/ipfs/go-datastore"
	"github.com/ipfs/go-datastore/query"

	"pyvnode/ledger/store/pebbledb"
	"pyvnode/ledger/store/raw"
)

func rowKey(i int) ds.Key { return ds.RawKey(fmt.Sprintf("/row/%04d", i)) }

// openWithRows returns a database with flushed rows. The caller must close it.
func openWithRows(t testing.TB, rows int) pebbledb.DB {
	t.Helper()
	db, err := pebbledb.Open(t.TempDir(), pebbledb.Options{Staging: true})
	if err != nil {
		t.Fatal(err)
	}
	for i := range rows {
		err = errors.Join(err, db.Put(t.Context(), rowKey(i), []byte("value")))
	}
	if err := errors.Join(err, db.Flush()); err != nil {
		t.Fatal(err)
	}
	return db
}

func scanError(scan iter.Seq2[raw.Pair, error]) error {
	for _, err := range scan {
		if err != nil {
			return err
		}
	}
	return nil
}

func errorOf[T any](_ T, err error) error { return err }

func TestClosedDatabaseReturnsErrors(t *testing.T) {
	t.Parallel()
	ctx, key := t.Context(), rowKey(0)
	db := openWithRows(t, 3)
	batch, err := db.Batch(ctx)
	must(t, err)
	must(t, batch.Put(ctx, key, nil))
	released := db.Snapshot()
	must(t, released.Close())
	if _, err := released.Get(ctx, key); !errors.Is(err, pebbledb.ErrClosed) {
		t.Errorf("a closed snapshot: %v", err)
	}
	leaked := db.Snapshot()
	_ = db.Close() // reports the leaked snapshot

	for name, err := range map[string]error{
		"Get":           errorOf(db.Get(ctx, key)),
		"Has":           errorOf(db.Has(ctx, key)),
		"GetSize":       errorOf(db.GetSize(ctx, key)),
		"Query":         errorOf(db.Query(ctx, query.Query{})),
		"Batch":         errorOf(db.Batch(ctx)),
		"Leftovers":     errorOf(db.Leftovers()),
		"Scan":          scanError(db.Scan(ctx, "/", "0")),
		"ScanBackward":  scanError(db.ScanBackward(ctx, "/", "0")),
		"Put":           db.Put(ctx, key, nil),
		"Delete":        db.Delete(ctx, key),
		"Commit":        batch.Commit(ctx),
		"Update":        db.Update(func(pebbledb.Batch) error { return nil }),
		"Flush":         db.Flush(),
		"snapshot Get":  errorOf(leaked.Get(ctx, key)),
		"snapshot Scan": scanError(leaked.Scan(ctx, "/", "0")),
		"new snapshot":  errorOf(db.Snapshot().Get(ctx, key)),
	} {
		if !errors.Is(err, pebbledb.ErrClosed) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if stats := db.Stats(); stats != (pebbledb.Stats{}) {
		t.Errorf("Stats: %+v", stats)
	}
	must(t, errors.Join(leaked.Close(), db.Close()))
}

func TestCloseEndsARunningScan(t *testing.T) {
	t.Parallel()
	db := openWithRows(t, 3)
	next, stop := iter.Pull2(db.Scan(t.Context(), "/", "0"))
	pair, err, _ := next()
	must(t, err)

	var closing sync.WaitGroup
	closing.Go(func() {
		if err := db.Close(); err != nil {
			t.Error(err)
		}
	})
	for err == nil { // a read inside a scan must not deadlock with Close
		_, err = db.Get(t.Context(), rowKey(1))
	}
	if string(pair.Value) != "value" {
		t.Errorf("the scan's row changed to %q", pair.Value)
	}
	if _, err, _ := next(); !errors.Is(err, pebbledb.ErrClosed) {
		t.Errorf("the scan continued: %v", err)
	}
	stop()
	closing.Wait()
}

func BenchmarkGet(b *testing.B) {
	db, key := openWithRows(b, 1000), rowKey(500)
	defer func() { _ = db.Close() }()
	b.ResetTimer()
	b.RunParallel(func(pb *testing.PB) {
		for pb.Next() {
			if _, err := db.Get(b.Context(), key); err != nil {
				b.Error(err)
			}
		}
	})
}
