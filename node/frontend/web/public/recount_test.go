package public

import (
	"context"
	"crypto/sha256"
	"testing"
	"testing/synctest"
	"time"

	"pyvnode/node/core/records"
	"pyvnode/node/frontend/web/published"
)

// busyNode has a ledger that changes all the time.
type busyNode struct{ Node }

func (busyNode) Ledger() Ledger { return busyLedger{} }

type busyLedger struct{ Ledger }

func (busyLedger) Holding() records.Holding {
	return records.Holding{Digest: sha256.Sum256([]byte(time.Now().String()))}
}

func TestRecountsTakeATwentiethOfTheTime(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newServer(busyNode{}, nil)
		s.Server = listen(t)
		defer func() { must(t, s.Shutdown()) }()
		counts := 0
		s.ballots.count = func(context.Context, string) (*published.Published, error) {
			counts++
			time.Sleep(time.Second)
			return new(published.Published), nil
		}

		for start := time.Now(); time.Since(start) < 100*time.Second; time.Sleep(100 * time.Millisecond) {
			_, err := s.ballots.get(t.Context(), "ballot")
			must(t, err)
		}

		if counts != 5 {
			t.Errorf("%d counts of one second in 100 seconds, want 5", counts)
		}
	})
}
