package node

import (
	"context"
	"fmt"
	"time"

	"pyvnode/node/ballots"
	"pyvnode/node/health"
)

// announceGap publishes the gap that a restore left, if there is one.
func announceGap(ctx context.Context, data string, e *ballots.Office) error {
	gap := health.ReadRestoreState(data).Gap
	if gap.Until.IsZero() {
		return nil
	}
	if err := e.AnnounceGap(ctx, gap.From, gap.Until); err != nil {
		return fmt.Errorf("announce the restore in unfinished ballots: %w", err)
	}
	return health.UpdateRestoreState(data, func(s *health.RestoreState) { s.Gap = health.Gap{} })
}

// announceGapWhenReady calls announceGap as soon as the node may write, until it succeeds.
func (r *Running) announceGapWhenReady(ctx context.Context) {
	if health.ReadRestoreState(r.o.Data).Gap.Until.IsZero() {
		return
	}
	for {
		pause := 100 * time.Millisecond
		if r.mayWrite() == nil {
			r.acting.Lock() // no ballot closes meanwhile
			err := announceGap(ctx, r.o.Data, r.office(nil))
			r.acting.Unlock()
			if err == nil || ctx.Err() != nil {
				return
			}
			r.log.Error("voters have not been told of the restore", "error", err)
			pause = time.Minute
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return
		}
	}
}
