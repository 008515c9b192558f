package store_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/ledger/store/raw"
	"pyvnode/ledger/store/storetest"
)

// TestRejoin: entries that stood beside their log, because of evidence that is gone, go on where it ends.
func TestRejoin(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob"))
	history := ledgertest.NewNetwork(t, g)
	history.Put("alice")
	history.Put("alice")
	history.Put("bob", "alice")
	history.Put("alice", "bob")
	d := storetest.NewMemory()
	s := open(t, d, g, "bob")
	_, err := s.Ingest(t.Context(), history.Entries[0])
	must(t, err)
	for _, e := range history.Entries[1:] {
		value := raw.EncodeValue(e)
		raw.SetHops(value, raw.BranchHops)
		must(t, d.Put(t.Context(), raw.Key(raw.BranchKey(e.Header.Origin, e.Header.Seq, e.Hash)), value))
	}
	must(t, s.Close())
	s = open(t, d, g, "bob")
	must(t, s.Rejoin(t.Context()))
	if got := s.Held().Entries; got != 4 {
		t.Errorf("%d entries", got)
	}
	must(t, s.Close())
	auditClean(t, d, g)
}

func TestIndexContents(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob"))
	history := ledgertest.NewNetwork(t, g)
	for range 3 {
		history.Put("alice")
	}
	history.Put("bob", "alice")
	history.Put("bob")

	const batch = store.UpgradeBatch
	at := func(log uint32, seq uint64) raw.Place { return raw.Place{Log: log, Seq: seq} }
	noRecord := *history.Entries[0]
	noRecord.Record = []byte("x")

	for _, c := range []struct {
		name    string
		key     string // is set to value beforehand
		value   []byte
		copies  uint64   // of an entry, which are added to the last log
		done    []uint64 // the progress that is reported
		rows    int
		damaged bool
	}{
		{name: "a new migration indexes every entry", done: []uint64{0, 5}, rows: 5},
		{name: "a new migration drops the old index", key: "/c/old", done: []uint64{0, 5}, rows: 5},
		{name: "it resumes in the first log", key: "/c", value: at(0, 2).Append(nil), done: []uint64{2, 5}, rows: 3},
		{name: "it resumes in a later log", key: "/c", value: at(1, 1).Append(nil), done: []uint64{4, 5}, rows: 1},
		{name: "a full batch is followed by another", copies: batch, done: []uint64{0, batch, batch + 5}, rows: batch + 5},
		{name: "a damaged head stops it", key: raw.LogKey(ledgertest.Origin("bob")), value: []byte("x"), damaged: true},
		{name: "a damaged entry discards its batch", key: raw.EntryKey(at(1, 0)), value: []byte("x"),
			done: []uint64{0}, damaged: true},
		{name: "so does a damaged record", key: raw.EntryKey(at(1, 0)), value: raw.EncodeValue(&noRecord),
			done: []uint64{0}, damaged: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			ctx := t.Context()
			db, err := pebbledb.Open("db", pebbledb.Options{FS: vfs.NewMem(), Frugal: true})
			must(t, err)
			defer func() { must(t, db.Close()) }()

			s := open(t, db, g, "bob")
			_, err = s.Ingest(ctx, history.Entries...)
			must(t, err)
			must(t, s.Close())

			must(t, db.Update(func(b pebbledb.Batch) error {
				return b.DeleteRange([]byte(raw.PrefixContent), []byte(raw.After(raw.PrefixContent)))
			}))
			if c.key != "" {
				must(t, db.Put(ctx, raw.Key(c.key), c.value))
			}
			for i := range c.copies {
				must(t, db.Put(ctx, raw.Key(raw.EntryKey(at(1, 2+i))), raw.EncodeValue(history.Entries[0])))
			}

			var done []uint64
			err = store.IndexContents(ctx, db, func(n, total uint64) {
				done = append(done, n)
				if total != 5 {
					t.Errorf("the total is %d, but the heads count 5 entries", total)
				}
			})
			if !c.damaged {
				must(t, err)
			} else if !errors.As(err, new(*raw.DamageError)) {
				t.Errorf("got error %v, want damage", err)
			}

			rows := 0
			for _, err := range raw.ScanRows(ctx, db, raw.ContentIndex) {
				must(t, err)
				rows++
			}
			if rows != c.rows || !slices.Equal(done, c.done) {
				t.Errorf("got %d rows and progress %v, want %d and %v", rows, done, c.rows, c.done)
			}
		})
	}
}
