package node

import (
	"sync"
	"testing"
)

// A service manager's watchdog goes on checking a node that closes its ledger in order to restart.
func TestLivenessCheckOutlastsTheLedger(t *testing.T) {
	t.Parallel()
	r, _ := running(t, RunOptions{Data: founded(t)})
	closed := make(chan struct{})
	var watchdog sync.WaitGroup
	watchdog.Go(func() {
		for {
			select {
			case <-closed:
				return
			default:
				if err := r.Answers(t.Context()); err != nil {
					t.Error(err)
					return
				}
			}
		}
	})

	must(t, r.Close())
	close(closed)
	watchdog.Wait()
	must(t, r.Answers(t.Context()))
}
