package intake_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/nodetest"
)

func TestCombinedPutsKeepTheirOwnAnswers(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		g := ledgertest.Genesis(t, ledgertest.Doc("alice"))
		s, _, err := store.Open(t.Context(), storetest.NewMemory(), g, store.Options{Key: ledgertest.Key("alice")})
		nodetest.Must(t, err)
		defer func() { nodetest.Must(t, s.Close()) }()

		var mu sync.Mutex
		var groups []int
		w := intake.NewWriter(g, func(ctx context.Context, drafts ...*ledger.Draft) (records.Waiter, error) {
			mu.Lock()
			groups = append(groups, len(drafts))
			mu.Unlock()
			time.Sleep(10 * time.Millisecond)
			if ctx.Err() != nil {
				return nil, ctx.Err()
			}
			return intake.SubmitTo(s.Submit)(ctx, drafts...)
		}, authority.Operator(), nil)

		var all sync.WaitGroup
		put := func(timeout time.Duration, req intake.PutRequest, want records.Fate) {
			all.Go(func() {
				ctx, cancel := context.WithTimeout(t.Context(), timeout)
				defer cancel()
				if out, err := w.By(authority.Operator()).PutCombined(ctx, req); out.Fate != want {
					t.Errorf("%s: %s, %v; want %s", req.JSON, out.Fate, err, want)
				}
			})
			synctest.Wait()
		}

		for i := range 8 {
			put(time.Hour, version(i, fmt.Sprint(i), ""), records.Stored)
		}
		all.Wait()

		groups = nil
		put(time.Hour, version(10, `"new"`, ""), records.Stored)
		put(time.Hour, version(0, "0", ""), records.Duplicate)
		put(time.Hour, version(1, `"other"`, ""), records.Conflict)
		all.Wait()
		if !slices.Equal(groups, []int{3}) {
			t.Errorf("the puts were submitted in groups of %v", groups)
		}

		put(time.Millisecond, version(11, `"impatient"`, ""), records.Failed)
		put(time.Hour, version(12, `"patient"`, ""), records.Stored)
		all.Wait()
		if got := s.Count("order"); got != 10 {
			t.Errorf("%d records are stored", got)
		}
	})
}
