package nodecmd

import (
	"context"
	"time"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/node/health"
	"pyvnode/node/problem"
)

const (
	syncPoll = 100 * time.Millisecond
	// syncGrace is how long to wait for silent peers, which may have more than those that answered.
	syncGrace = 3 * time.Second
	// syncPatience is how long a sync may make no progress before the cause is reported.
	syncPatience = time.Minute
	// earlierPatience replaces it for earlier ledgers, whose transfers time out and are retried slowly.
	earlierPatience = 10 * time.Minute
)

// syncWatch tracks the wait for a sync across restarts of the node.
type syncWatch struct {
	pending bool // the sync has not been reported as complete
	stop    bool // the node stops when the sync completes or stalls
}

// awaitSync shows a node's progress until it has caught up with its peers. If the sync stalls, it
// returns the cause if giveUp is set, and otherwise prints it and keeps waiting.
func awaitSync(ctx context.Context, a *cli.App, state func() health.SyncState, giveUp bool) error {
	bar := a.ShowProgress()
	defer bar.Stop()

	var (
		start    = time.Now()
		advanced = start
		entries  uint64
		reported string
	)
	for {
		s := state()
		if all := s.Entries + s.EarlierEntries; all > entries {
			entries = all
			advanced = time.Now()
		}
		patience := syncPatience
		if s.Earlier && s.Peers > 0 {
			patience = earlierPatience
		}
		stalled := time.Since(advanced) >= patience

		switch {
		case s.Obstacle == "" && (s.Unheard == 0 || time.Since(start) >= syncGrace),
			stalled && s.Withheld && s.Agreeing > 0 && !s.Earlier: // a false report must not block the sync for ever
			bar.Stop()
			a.Talk("Synced: this node has the same ledger as %s. To check it: pyvnode audit%s",
				problem.Plural(s.Agreeing, "peer", "peers"), a.DataFlag())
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
			bar.Show(problem.Work{What: "syncing", Unit: "entries", Done: s.Entries, Total: s.Total})
		case !stalled && s.Earlier:
			bar.Show(problem.Work{What: "syncing earlier ledgers", Unit: "entries", Done: s.EarlierEntries})
		}

		select {
		case <-time.After(syncPoll):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
