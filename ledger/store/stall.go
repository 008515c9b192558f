package store

import (
	"fmt"
	"time"

	"pyvnode/ledger/store/raw"
)

// StallAfter is how long a commit may take before the store counts as stalled. It leaves room for a
// very slow disk. With the service's watchdog of two minutes and its restart delay of ten seconds, a
// hung node is still restarted within three minutes.
const StallAfter = 35 * time.Second

// Stalled returns an error while the current commit has been waiting for [StallAfter] or longer. The
// store still queues writes meanwhile, and recovers by itself if the commit ends.
//
// The wait is measured on the monotonic clock, so setting the time does not prolong it. An idle store
// is never stalled.
func (s *Store) Stalled() error {
	began := s.commitBegan.Load()
	if began == nil {
		return nil
	}

	waited := time.Since(*began)
	if waited < StallAfter {
		return nil
	}
	return fmt.Errorf("a write has been waiting for the disk for %v", waited.Round(time.Second))
}

// writeWatched writes a batch, and lets [Store.Stalled] see how long that takes. Only the committer
// calls it.
func (s *Store) writeWatched(puts []raw.KeyValue) error {
	s.commitBegan.Store(new(time.Now()))
	defer s.commitBegan.Store(nil)

	return writeBatch(s.ds, puts)
}
