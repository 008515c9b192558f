package inflight

import (
	"context"
	"io"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

const page = 1 << 20

// sendTo builds and sends a page. built counts the pages that are in memory.
func sendTo(ctx context.Context, q *Queue, w *io.PipeWriter, built *atomic.Int32) error {
	a := q.NewAnswer(func() { _ = w.Close() })
	defer a.EndTurn()
	if !a.AwaitTurn(ctx) {
		return ctx.Err()
	}

	built.Add(1)
	defer built.Add(-1)
	return a.Send(ctx, w, make([]byte, page))
}

func TestAnswersShareTheBudget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := NewBudget()
		q := b.NewQueue()
		var built atomic.Int32
		var readers []*io.PipeReader
		for range 100 {
			r, w := io.Pipe()
			readers = append(readers, r)
			go func() { _ = w.CloseWithError(sendTo(t.Context(), q, w, &built)) }()
		}

		synctest.Wait()
		if got := built.Load(); got != answerBytes/page+answerTurns {
			t.Errorf("%d pages are in memory", got)
		}

		var reading sync.WaitGroup
		for _, r := range readers {
			reading.Go(func() {
				if n, err := io.Copy(io.Discard, r); n != page || err != nil {
					t.Errorf("a reader gets %d bytes: %v", n, err)
				}
			})
		}
		reading.Wait()
		if b.answers.used != 0 || !q.turns.TryAcquire(answerTurns) {
			t.Errorf("the budget is not free again: %d bytes are charged", b.answers.used)
		}
	})
}

func TestIdenticalRequestsShareOnlyFreshAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		q := NewBudget().NewQueue()
		ask := func(request string) *Answer {
			a := q.NewAnswer(nil)
			a.ShareAs([]byte(request))
			time.Sleep(time.Millisecond)
			return a
		}
		getsShared := func(a *Answer) bool {
			defer a.EndTurn()
			return a.AwaitTurn(t.Context()) && len(a.Shared()) == page
		}

		first, same, other := ask("a"), ask("a"), ask("b")
		first.AwaitTurn(t.Context())
		later := ask("a") // the page may lack a record that this client has just written
		if err := first.Send(t.Context(), io.Discard, make([]byte, page)); err != nil {
			t.Fatal(err)
		}

		if !getsShared(same) {
			t.Error("the same request builds its own page")
		}
		if getsShared(other) || getsShared(later) || getsShared(q.NewAnswer(nil)) {
			t.Error("another request, or a later one, gets that page")
		}
	})
}

func TestStalledReadersLockNobodyOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := NewBudget()
		q := b.NewQueue()
		var built atomic.Int32
		for range answerBytes/page + answerTurns {
			r, w := io.Pipe()
			defer func() { _ = r.Close() }()
			go func() { _ = sendTo(t.Context(), q, w, &built) }()
		}
		synctest.Wait()

		if !b.NewQueue().NewAnswer(nil).AwaitTurn(t.Context()) {
			t.Error("another listener's answer gets no turn")
		}

		r, w := io.Pipe()
		go func() { _, _ = io.Copy(io.Discard, r) }()
		defer func() { _ = w.Close() }()
		ctx, cancel := context.WithTimeout(t.Context(), slowAfter+time.Second)
		defer cancel()
		if err := sendTo(ctx, q, w, &built); err != nil {
			t.Errorf("a quick reader gets no page: %v", err)
		}
	})
}
