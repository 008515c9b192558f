package store_test

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	ds "github.com/ipfs/go-datastore"

	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
)

// slowDisk delays every sync, and counts them.
type slowDisk struct {
	store.Datastore
	delay atomic.Int64 // a time.Duration
	syncs atomic.Int64
}

func (d *slowDisk) Sync(ctx context.Context, key ds.Key) error {
	d.syncs.Add(1)
	time.Sleep(time.Duration(d.delay.Load()))
	return d.Datastore.Sync(ctx, key)
}

func TestOnlyAHungCommitStallsTheStore(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := ledgertest.Genesis(t, ledgertest.Doc("alice"))
		disk := &slowDisk{Datastore: storetest.NewMemory()}
		s := open(t, disk, g, "alice")

		written := 0
		submit := func(takes time.Duration) store.Pending {
			written++
			disk.delay.Store(int64(takes))
			pending, err := s.Submit(t.Context(), ledgertest.Draft(t, g, "note", written))
			must(t, err)
			synctest.Wait()
			return pending
		}
		expect := func(when string, stalled bool) {
			t.Helper()
			if (s.Stalled() != nil) != stalled || (s.Answers(t.Context()) != nil) != stalled {
				t.Errorf("%s: Stalled is %v and Answers is %v", when, s.Stalled(), s.Answers(t.Context()))
			}
		}

		for range 10 {
			pending := submit(30 * time.Second)
			time.Sleep(29 * time.Second)
			expect("in a series of slow commits", false)
			_, err := pending.Wait(t.Context())
			must(t, err)
		}

		before := disk.syncs.Load()
		time.Sleep(24 * time.Hour)
		expect("after an idle day", false)
		if disk.syncs.Load() != before {
			t.Error("the idle store wrote to its disk")
		}

		hung := submit(time.Hour)
		time.Sleep(store.StallAfter)
		expect("while a commit hangs", true)

		queued := submit(0)
		for _, pending := range []store.Pending{hung, queued} {
			_, err := pending.Wait(t.Context())
			must(t, err)
		}
		expect("once the disk answers again", false)
	})
}
