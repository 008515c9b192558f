package records_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
)

func TestReadsSayThatTheNodeIsCounting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx := t.Context()
		n := ledgertest.Vouching(t, 60)
		s, _, err := store.Open(ctx, storetest.NewMemory(), n.Genesis, store.Options{})
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = s.Close() }()
		if _, err := s.Ingest(ctx, n.Entries...); err != nil {
			t.Fatal(err)
		}

		own := ledgertest.Origin("alice")
		live := livecount.New(s, own)
		read := func() (_ records.Standing, warned bool) {
			all, err := records.Counting(live).Standings(ctx, []records.Place{records.PlaceOf(n.Entries[0])})
			if err != nil {
				t.Fatal(err)
			}
			status := health.Status{Vouched: health.VouchedIn(live, time.Now(), time.Second)}
			w := health.OutOfTouch(&status, n.Genesis, own, time.Now())
			return all[0], w != nil && w.Reason == health.Counting
		}

		if got, warned := read(); !got.Counting || !warned || !strings.Contains(got.String(), "not yet known") {
			t.Errorf("before the count, the record is %q, and warned is %v", got, warned)
		}
		if _, err := live.Update(ctx, time.Now()); err != nil {
			t.Fatal(err)
		}
		if got, warned := read(); got.Counting || warned || got.State != records.Confirmed {
			t.Errorf("after the count, the record is %q, and warned is %v", got, warned)
		}
	})
}
