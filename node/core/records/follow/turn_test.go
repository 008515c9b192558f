package follow

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"pyvnode/ledger/ledgertest"
	"pyvnode/node/base/inflight"
	"pyvnode/node/nodetest"
)

func TestFollowerWithoutATurnMissesNothing(t *testing.T) {
	g := ledgertest.Genesis(t, ledgertest.Doc("alice"))
	entry := ledgertest.NewNetwork(t, g).Put("alice")

	synctest.Test(t, func(t *testing.T) {
		s := newSource(t, g, entry)
		queue := inflight.NewBudget().NewQueue()
		next := func(cursor string) (*Page, *inflight.Answer) {
			answer := queue.NewAnswer(nil)
			ctx, cancel := context.WithTimeout(inflight.WithAnswer(t.Context(), answer), time.Second)
			defer cancel()

			page, err := s.Next(ctx, Query{Cursor: cursor})
			nodetest.Must(t, err)
			return page, answer
		}

		// A page keeps its turn until it is sent, and an idle follower keeps none.
		full, first := next("")
		for range 10 {
			if idle, _ := next(full.Cursor); len(idle.Events) > 0 || idle.More {
				t.Fatalf("an idle follower gets %+v", idle)
			}
		}
		page := full
		for i := 0; len(page.Events) > 0; i++ {
			if i == 10 {
				t.Fatal("pages are built without a turn")
			}
			page, _ = next("")
		}
		if !page.More {
			t.Fatal("the follower without a turn is not told to ask again")
		}

		first.EndTurn()
		if again, _ := next(page.Cursor); len(again.Events) != 1 {
			t.Errorf("after asking again, it gets %+v", again)
		}
	})
}
