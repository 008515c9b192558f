package gather_test

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"pyvnode/ledger/gather"
)

const workTime = 10 * time.Millisecond

// worker records the size of each group, and 0 for a call that was alone.
type worker struct {
	gather.Gatherer[int]
	mu    sync.Mutex
	sizes []int
	items []int
}

func (w *worker) do(ctx context.Context, item int) error {
	handle := func(size int, items ...int) {
		time.Sleep(workTime)
		w.mu.Lock()
		defer w.mu.Unlock()
		w.sizes = append(w.sizes, size)
		w.items = append(w.items, items...)
	}
	return w.Do(ctx, item, func() { handle(0, item) }, func(items []int) { handle(len(items), items...) })
}

// run has each of some callers make calls one after another.
func (w *worker) run(t *testing.T, callers, calls int) {
	var all sync.WaitGroup
	for caller := range callers {
		all.Go(func() {
			for call := range calls {
				if err := w.do(t.Context(), caller*calls+call); err != nil {
					t.Error(err)
				}
			}
		})
	}
	all.Wait()
}

func TestFewCallersNeverWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := new(worker)
		w.run(t, 50, 1)
		time.Sleep(time.Second)

		began := time.Now()
		w.run(t, 3, 10)
		if took := time.Since(began); took != 10*workTime {
			t.Errorf("ten calls took %v", took)
		}
	})
}

func TestEachItemIsHandledOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const callers, calls = 600, 20
		w := new(worker)
		began := time.Now()
		w.run(t, callers, calls)

		slices.Sort(w.items)
		if len(w.items) != callers*calls || len(slices.Compact(w.items)) != callers*calls {
			t.Errorf("%d items were handled", len(w.items))
		}
		if largest := slices.Max(w.sizes); largest != gather.MaxItems || len(w.sizes) > 10*calls {
			t.Errorf("%d groups, of up to %d items", len(w.sizes), largest)
		}
		if took := time.Since(began); took > calls*(workTime+gather.MaxDelay) {
			t.Errorf("the calls took %v", took)
		}
	})
}

func TestCancelledCallLeavesItsGroupRunning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := new(worker)
		w.run(t, 8, 1)

		ctx, cancel := context.WithTimeout(t.Context(), time.Millisecond)
		defer cancel()
		if err := w.do(ctx, 100); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("the first call returns %v", err)
		}
		if err := w.do(t.Context(), 101); err != nil || !slices.Equal(w.items[8:], []int{100, 101}) {
			t.Errorf("the second call returns %v, after the items %v", err, w.items)
		}
	})
}
