package main

import (
	"context"
	"time"

	"pyvnode/node/health"
	"pyvnode/node/problem"
)

const (
	syncPoll = 100 * time.Millisecond
	// syncGrace is how long to wait for silent peers, which may have more than those that answered.
	syncGrace = 3 * time.Second
	// syncPatience is how long a sync may make no progress before the cause is reported.
	syncPatience = time.Minute
)

// syncWatch tracks the wait for a sync across restarts of the node.
type syncWatch struct {
	pending bool // the sync has not been reported as complete
	stop    bool // the node stops when the sync completes or stalls
}

// awaitSync shows a node's progress until it has caught up with its peers. If the sync stalls, it
// returns the cause if giveUp is set, and otherwise prints it and keeps waiting.
func (a *app) awaitSync(ctx context.Context, state func() health.SyncState, giveUp bool) error {
	bar := a.Progress("syncing", "entries", 0)
	defer bar.Stop()
	if state().Earlier {
		a.Talk("Fetching the ledgers from before the parties changed.")
	}

	var (
		start    = time.Now()
		advanced = start
		entries  uint64
		reported string
	)
	for {
		s := state()
		if s.Entries != entries || s.Earlier && s.Peers > 0 {
			entries = s.Entries
			advanced = time.Now()
		}
		stalled := time.Since(advanced) >= syncPatience

		switch {
		case s.Obstacle == "" && !s.Earlier && (s.Unheard == 0 || time.Since(start) >= syncGrace),
			stalled && s.Withheld && s.Agreeing > 0: // a false report must not block the sync for ever
			bar.Stop()
			a.Talk("Synced: this node has the same ledger as %s. To check it: pyvnode audit%s",
				problem.Plural(s.Agreeing, "peer", "peers"), a.dataFlag())
			if s.Withheld {
				a.Log.Warn("a peer reports more entries but does not send them", "detail", s.Obstacle)
			}
			return nil
		case stalled && giveUp:
			return problem.Refuse(problem.ClassUnreachable, "not-synced", "check the peer list and run the command again; it resumes",
				"the sync has stalled: %s", s.Obstacle)
		case stalled && s.Obstacle != reported:
			reported = s.Obstacle
			a.Log.Warn("the sync has stalled; still trying", "cause", s.Obstacle)
		case !stalled && s.Total > s.Entries:
			bar.Tell(s.Entries, s.Total)
		}

		select {
		case <-time.After(syncPoll):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
