package electionapp

import (
	"context"
	"fmt"
	"time"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/core/health"
)

// AnnounceGap publishes the gap that a restore left, if there is one.
func AnnounceGap(ctx context.Context, data string, e *ballots.Office) error {
	gap := health.ReadRestoreState(data).Gap
	if gap.Until.IsZero() {
		return nil
	}
	if err := e.AnnounceGap(ctx, gap.From, gap.Until); err != nil {
		return fmt.Errorf("announce the restore in unfinished ballots: %w", err)
	}
	return health.UpdateRestoreState(data, func(s *health.RestoreState) { s.Gap = health.Gap{} })
}

// announceGapWhenReady calls AnnounceGap as soon as the node may write, until it succeeds.
func (a *App) announceGapWhenReady(ctx context.Context) {
	if health.ReadRestoreState(a.host.Data).Gap.Until.IsZero() {
		return
	}
	for {
		pause := 100 * time.Millisecond
		if a.host.MayWrite() == nil {
			a.acting.Lock() // no ballot closes meanwhile
			err := AnnounceGap(ctx, a.host.Data, a.Office(nil))
			a.acting.Unlock()
			if err == nil || ctx.Err() != nil {
				return
			}
			a.host.Log.Error("voters have not been told of the restore", "error", err)
			pause = time.Minute
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return
		}
	}
}
