package core

import (
	"context"
	"sync"
	"time"

	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/p2p/netstatus"
)

// doubtCheck is the interval at which a node checks whether all parties have answered after a
// rollback.
const doubtCheck = 250 * time.Millisecond

// safeguards is a running node's access to its [health.RestoreState], which every request consults.
// A command can turn a safeguard on only while another is on, so their absence is cached.
type safeguards struct {
	data string

	mu  sync.Mutex
	off bool
	// behind caches RestoreState.Behind. While off is true, the stored state's other safeguards are
	// all zero, but Behind may not be. No command changes Behind during that time, so the cache
	// stays valid.
	behind health.Gap
}

// state returns the safeguards that are on. The result's RestoreReport is always nil.
func (g *safeguards) state() health.RestoreState {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.off {
		return health.RestoreState{Behind: g.behind}
	}

	s := health.ReadRestoreState(g.data)
	s.RestoreReport = nil
	g.behind = s.Behind
	g.off = s == health.RestoreState{Behind: s.Behind}
	return s
}

func (g *safeguards) update(change func(*health.RestoreState)) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.off = false
	return health.UpdateRestoreState(g.data, change)
}

// latePauses returns a function for [p2p.Options.LatePause]. It reports each
// [health.RestoreState.SkippedPause] once, after a command or the console has begun it.
func (g *safeguards) latePauses() func() string {
	wasSkipped := g.state().SkippedPause != ""
	return func() (cause string) {
		s := g.state()
		if wasSkipped {
			cause = s.Pause()
		}
		wasSkipped = s.SkippedPause != ""
		return cause
	}
}

// storePause saves the beginning of a pause, or its end if cause is empty, so that the change
// survives a restart.
func (n *Node) storePause(cause string) {
	var err error
	if cause == "" {
		err = datadir.EndPause(n.o.Data, n.ledger.Store(), n.own)
	} else {
		err = n.safeguards.update(func(s *health.RestoreState) { s.BeginPause(cause) })
	}
	if err != nil {
		n.log.Warn("cannot record whether signing is paused, so a restart would undo that", "cause", cause, "error", err)
	}
}

// savedRest limits the time that [Node.storeSavedEntries] uses: after each attempt, it sleeps this
// many times as long as the attempt took.
const savedRest = 20

// storeSavedEntries stores the entries that a rebuild had to set aside because their dependencies
// were lost. It retries whenever peers or imports add to the ledger. It returns when nothing is
// missing any more, or ctx is done.
func (n *Node) storeSavedEntries(ctx context.Context) {
	if n.ledger.FormerSize == 0 && !datadir.HasSaved(n.o.Data) {
		return
	}
	changed, unwatch := n.ledger.Store().Watch()
	defer unwatch()

	for failing := false; ; {
		began := time.Now()
		found, err := datadir.StoreSaved(ctx, n.o.Data, n.ledger.Reader)
		if err == nil && found.Stranded == 0 && n.safeguards.state().Signed.Entries == 0 {
			return
		}
		if err != nil && !failing && ctx.Err() == nil {
			n.log.Warn("cannot store the entries that a rebuild has saved; they are kept, and the node tries again", "error", err)
		}
		failing = err != nil

		select {
		case <-time.After(max(doubtCheck, savedRest*time.Since(began))):
		case <-ctx.Done():
			return
		}
		if failing {
			continue
		}

		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}

// markShared implements [p2p.Options.LogShared]. After a failure, the next call tries again.
func (n *Node) markShared() {
	if n.shared.Load() {
		return
	}
	if err := datadir.MarkShared(n.o.Data); err != nil {
		n.log.Warn("cannot record that another node has a copy of the ledger", "error", err)
		return
	}
	n.shared.Store(true)
}

// recordUsedKey turns the safeguards on when a new ledger receives entries of the node's own key.
func (n *Node) recordUsedKey() {
	g := n.ledger.Genesis()
	rollback := health.Rollback{Cause: netstatus.PauseRebuilt, Alone: n.o.Alone || g.OnlyWriter(n.own)}
	if err := n.safeguards.update(func(s *health.RestoreState) { s.RollBack(g, rollback) }); err != nil {
		n.log.Error("cannot record that this node's key has signed before", "error", err)
	}
}

// Safeguards returns the safeguards that are on after a rollback. If all other parties have
// confirmed that no records were lost, it first clears the state's Doubt and Behind, so that no
// caller acts on a possible loss that has been ruled out.
func (h *Host) Safeguards() health.RestoreState {
	s := h.safeguards.state()
	vouched := func(gap health.Gap) bool { return !gap.IsZero() && h.net.AllPartiesVouch(gap.From) }
	if s.Waiting || s.Signed.Entries > 0 {
		return s
	}
	settled, caughtUp := vouched(s.Doubt), vouched(s.Behind)
	if !settled && !caughtUp {
		return s
	}

	err := h.safeguards.update(func(s *health.RestoreState) {
		if settled {
			s.Doubt = health.Gap{}
		}
		if caughtUp {
			s.Behind = health.Gap{}
		}
	})
	if err != nil {
		h.Log.Debug("cannot record that all parties have answered", "error", err)
	}
	return h.safeguards.state()
}

// WatchSafeguards calls check with the current safeguards at short intervals. It returns when ctx is
// done, or when no gap is left and none can be discovered any more.
func (h *Host) WatchSafeguards(ctx context.Context, check func(health.RestoreState)) {
	for h.Genesis().MayWrite(h.Own) {
		// A running node discovers a new gap only if its log is empty and peers then return entries
		// of that log; see [Node.recordUsedKey].
		own, _ := h.Reader.Store().Row(h.Own)
		s := h.Safeguards()
		if own.Size() > 0 && s.Gap.IsZero() && s.Doubt.IsZero() {
			return
		}
		check(s)

		select {
		case <-time.After(doubtCheck):
		case <-ctx.Done():
			return
		}
	}
}

// RollbackWarning returns the reason why reads may lack records after a rollback, or nil.
func (n *Node) RollbackWarning() *health.Warning {
	if !n.ledger.Genesis().MayWrite(n.own) { // nobody waits for a reader's log, so its pause never ends
		return nil
	}
	return n.host.Safeguards().ReadWarning()
}
