package health

import (
	"context"
	"sync"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
)

const (
	// settleTime is how long a record may be on its way before a party that lacks it is overdue.
	settleTime = 10 * time.Second
	// sampleInterval is the minimum time between two samples of a growing ledger.
	sampleInterval = time.Second
)

// SettledFrontier tracks the part of a ledger that the node has had for at least ten seconds. It goes by
// the time of arrival, because an entry's own timestamp depends on its writer's clock. It is safe for
// concurrent use.
type SettledFrontier struct {
	store *store.Store

	mu      sync.Mutex
	samples []frontierSample // oldest first; the first is always settled
}

type frontierSample struct {
	at       time.Time
	frontier ledger.Frontier
}

// NewSettledFrontier returns a tracker for which the store's present entries count as settled.
func NewSettledFrontier(s *store.Store) *SettledFrontier {
	return &SettledFrontier{store: s, samples: []frontierSample{{frontier: s.Frontier()}}}
}

// Run samples the store's frontier whenever it changes, until ctx is done.
func (f *SettledFrontier) Run(ctx context.Context) {
	changed, stop := f.store.Watch()
	defer stop()

	for {
		f.sample()

		select {
		case <-time.After(sampleInterval):
		case <-ctx.Done():
			return
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}

func (f *SettledFrontier) sample() {
	frontier := f.store.Frontier()

	f.mu.Lock()
	defer f.mu.Unlock()
	f.dropOutdated()
	f.samples = append(f.samples, frontierSample{at: time.Now(), frontier: frontier})
}

// Frontier returns the settled part of the ledger.
func (f *SettledFrontier) Frontier() ledger.Frontier {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.dropOutdated()
	return f.samples[0].frontier
}

// dropOutdated removes the samples before the newest settled one. The caller holds mu.
func (f *SettledFrontier) dropOutdated() {
	for len(f.samples) > 1 && time.Since(f.samples[1].at) >= settleTime {
		f.samples = f.samples[1:]
	}
}
