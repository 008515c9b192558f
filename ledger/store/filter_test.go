package store

import (
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/ledger/store/raw"
)

func TestLargeLedgerHasFilterOnlyUnderLoad(t *testing.T) {
	db, err := pebbledb.Open(t.TempDir(), pebbledb.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = db.Close() }()
	tree, err := ledger.NewTree(1<<20, make([]ledger.Hash, 1))
	if err != nil {
		t.Fatal(err)
	}
	s := &Store{ds: db, byNum: []*raw.Head{{Log: ledger.Log{Tree: tree}}}}
	b := &builder{s: s, filled: make(chan *filter, 1)}

	now := time.Now()
	for _, perSecond := range []int{3, 100, 3} {
		for range 3600 {
			now = now.Add(time.Second)
			b.adaptFilter(t.Context(), now, perSecond)
			if b.filling {
				b.takeFilter(<-b.filled)
			}
		}
		if has := b.filter != nil; has != (perSecond == 100) {
			t.Errorf("at %d entries a second, the filter's presence is %v", perSecond, has)
		}
	}
}
