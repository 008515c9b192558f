package nodecmd

import (
	"context"
	"time"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/ledger/delay"
	"pyvnode/node"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
)

const (
	syncPoll = 100 * time.Millisecond
	// syncGrace is how long to wait for silent peers, which may have more than those that answered.
	syncGrace = 3 * time.Second
	// partyGrace is how long to wait for the other parties once a peer agrees. One of them may hold
	// another branch of a log, and the evidence takes a few exchanges.
	partyGrace = 15 * time.Second
	// refusalPatience is how long a sync keeps trying while the parties refuse this node. A refusal
	// can be temporary after a handover, or if the node has only just been admitted.
	refusalPatience = 5 * time.Second
	// syncPatience is how long a sync may make no progress before the cause is reported.
	syncPatience = time.Minute
	// earlierPatience replaces it for earlier ledgers, whose transfers time out and are retried slowly.
	earlierPatience = 10 * time.Minute
	// filePatience is how long a sync waits for files while no bytes arrive.
	filePatience = 10 * time.Second
	// maxEarlierFailures is the number of failed downloads after which earlierPatience no longer applies.
	maxEarlierFailures = 3
)

// syncWatch tracks the wait for a sync across restarts of the node.
type syncWatch struct {
	pending bool // the sync has not been reported as complete
	stop    bool // the node stops when the sync completes or stalls
}

// await waits for the sync of "run", and announces its end.
func (w *syncWatch) await(ctx context.Context, a *cli.App, state syncSource) error {
	mode := syncForever
	if w.stop {
		mode = syncAnyPeer
	}
	s, err := awaitSync(ctx, a, mode, state)
	if err != nil {
		return err
	}

	a.Talk("%s: this node has the same ledger as %s. To check it: pyvnode audit%s", syncHeadline(s.Parties),
		problem.Plural(s.Agreeing, "peer", "peers"), a.DataFlag())
	for _, w := range s.Warnings() {
		a.Log.Warn(w.Message, "hint", w.Hint)
	}
	return nil
}

// syncMode says how long [awaitSync] waits.
type syncMode int

const (
	syncForever    syncMode = iota // until a peer agrees; a stall is only logged
	syncAnyPeer                    // until a peer agrees or the sync stalls
	syncAllParties                 // the same, and then up to partyGrace for all parties to agree
)

// syncSource returns a node's current sync state.
type syncSource func() (health.SyncState, error)

// stateOf returns the sync state of a node's ledger, without its files.
func stateOf(r *node.Running) syncSource {
	began := time.Now()
	return func() (health.SyncState, error) { return r.Core().SyncStateSince(began), nil }
}

// awaitSync shows a node's progress until it has caught up with its peers, and returns its last state.
func awaitSync(ctx context.Context, a *cli.App, mode syncMode, state syncSource) (health.SyncState, error) {
	bar := a.ShowProgress()
	defer bar.Stop()

	var (
		start    = time.Now()
		advanced = start
		agreed   time.Time // when a peer first agreed
		offered  = start   // the last time at which the sync was not being declined
		entries  uint64
		reported string
	)
	for {
		s, err := state()
		if err != nil {
			return s, err
		}

		if s.Complete() && agreed.IsZero() {
			agreed = time.Now()
		}
		if all := s.Entries + s.EarlierEntries; all > entries {
			entries = all
			advanced = time.Now()
		}
		if !s.Declined() {
			offered = time.Now()
		}
		stalled := hasStalled(s, time.Since(advanced), time.Since(offered))
		slow := s.Earlier && time.Since(advanced) >= syncPatience // reported long before it counts as stalled

		heardAll := s.Unheard == 0 || time.Since(start) >= syncGrace
		if mode == syncAllParties && !s.Unanimous() {
			heardAll = time.Since(agreed) >= partyGrace
		}

		switch {
		case s.Comparing && time.Since(advanced) < earlierPatience:
		case s.Complete():
			if heardAll {
				return s, nil
			}
		case stalled && s.Withheld && s.Agreeing > 0 && !s.Earlier: // a false report must not block the sync for ever
			return s, nil
		case stalled && mode != syncForever:
			hint := "check the peer list and run the command again; it resumes"
			if s.Obstacle == health.NotAdmitted {
				hint = "run the command again once a party has admitted this node"
			} else if s.Declined() {
				hint = "ask the parties why they are not in this node's network, and run an audit"
			} else if s.Earlier && s.Peers > 0 {
				hint = "import a party's export"
			}
			return s, problem.Refuse(problem.ClassUnreachable, "not-synced", hint, "the sync has stalled: %s", s.Obstacle)
		case (stalled || slow) && s.Obstacle != reported:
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
			return s, ctx.Err()
		}
	}
}

// awaitAll waits until a node has caught up with all parties, and then while it fetches the files that were sent to it.
func awaitAll(ctx context.Context, a *cli.App, state syncSource) (health.SyncState, error) {
	s, err := awaitSync(ctx, a, syncAllParties, state)
	if err != nil {
		return s, err
	}
	bar := a.ShowProgress()
	defer bar.Stop()

	total := s.Files.Waiting
	for advanced := time.Now(); s.Files.Waiting > 0 && time.Since(advanced) < filePatience; {
		total = max(total, s.Files.Waiting)
		bar.Show(problem.Work{What: "fetching files", Unit: "files", Done: uint64(total - s.Files.Waiting), Total: uint64(total)})
		if !delay.Sleep(ctx, syncPoll) {
			return s, ctx.Err()
		}
		next, err := state()
		if err != nil {
			return s, err
		}
		if !next.Complete() { // newer entries are arriving
			continue
		}
		if next.Files.Bytes > s.Files.Bytes {
			advanced = time.Now()
		}
		s = next
	}
	return s, nil
}

// hasStalled reports whether to give up a sync, given how long it has made no progress and how long the
// parties have declined it.
func hasStalled(s health.SyncState, idle, declined time.Duration) bool {
	switch {
	case s.Obstacle == health.NotAdmitted && s.Unheard == 0:
		return declined >= refusalPatience
	case s.Declined(): // a party that has missed a change of parties follows it within this time
		return declined >= partyGrace
	case s.Earlier && s.Peers > 0 && s.EarlierFailures < maxEarlierFailures:
		return idle >= earlierPatience
	}
	return idle >= syncPatience
}
