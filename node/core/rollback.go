package core

import (
	"context"
	"sync"
	"time"

	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/p2p"
)

// doubtCheck is the interval at which a node checks whether all parties have answered after a
// rollback.
const doubtCheck = 250 * time.Millisecond

// safeguards is a running node's access to its [health.RestoreState], which every request consults.
// Commands can turn safeguards off, but only the node turns them on, so their absence is cached.
type safeguards struct {
	data string

	mu  sync.Mutex
	off bool
}

// state returns the safeguards that are on. It omits the report.
func (g *safeguards) state() health.RestoreState {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.off {
		return health.RestoreState{}
	}

	s := health.ReadRestoreState(g.data)
	s.RestoreReport = nil
	g.off = s == health.RestoreState{}
	return s
}

func (g *safeguards) update(change func(*health.RestoreState)) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.off = false
	return health.UpdateRestoreState(g.data, change)
}

// storePause saves the beginning of a pause, or its end if cause is empty, so that the change
// survives a restart.
func (n *Node) storePause(cause string) {
	var err error
	if cause == "" {
		err = datadir.EndPause(context.Background(), n.o.Data, n.ledger.Store(), n.own)
	} else {
		err = n.safeguards.update(func(s *health.RestoreState) { s.SetPause(cause) })
	}
	if err != nil {
		n.log.Warn("cannot record whether signing is paused, so a restart would undo that", "cause", cause, "error", err)
	}
}

// recordUsedKey turns the safeguards on when a new ledger receives entries of the node's own key.
func (n *Node) recordUsedKey() {
	g := n.ledger.Genesis()
	rollback := health.Rollback{Cause: p2p.PauseRebuilt, Alone: n.o.Alone || g.OnlyWriter(n.own)}
	if err := n.safeguards.update(func(s *health.RestoreState) { s.RollBack(g, rollback) }); err != nil {
		n.log.Error("cannot record that this node's key has signed before", "error", err)
	}
}

// Safeguards returns the safeguards that are on after a rollback. It first ends the doubt about lost
// records if all other parties have answered, so that no caller acts on a question that is settled.
func (h *Host) Safeguards() health.RestoreState {
	s := h.safeguards.state()
	if s.Doubt.IsZero() || s.Waiting || !h.net.AllPartiesAnswered() {
		return s
	}

	if err := h.safeguards.update(func(s *health.RestoreState) { s.Doubt = health.Gap{} }); err != nil {
		h.Log.Debug("cannot record that all parties have answered", "error", err)
	}
	return h.safeguards.state()
}

// WatchSafeguards calls check with the current safeguards at short intervals. It returns when ctx is
// done, or when no gap is left and none can be discovered any more.
func (h *Host) WatchSafeguards(ctx context.Context, check func(health.RestoreState)) {
	for h.Genesis().MayWrite(h.Own) {
		own, _ := h.Reader.Store().Row(h.Own) // only a node with an empty log can discover a gap while it runs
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
