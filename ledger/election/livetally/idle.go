package livetally

import (
	"context"

	"pyvnode/ledger/election"
)

// Idle reports whether the ballots have not been loaded, and are known to be finished or not to exist.
// Background tasks check it before they query e, because the first query reads the whole ledger.
func Idle(e *Elections) bool {
	if e.store.Count(election.KindBallot) == 0 {
		return true
	}

	e.mu.Lock()
	loaded := e.held != nil
	e.mu.Unlock()
	return !loaded && e.idle.Idle()
}

// noteIdle records, for the next start, whether all ballots are finished.
func (e *Elections) noteIdle(ctx context.Context) error {
	if e.store.Count(election.KindBallot) == 0 || e.idle.Idle() == e.finished() {
		return nil
	}

	inputs := e.idle.Inputs()
	if err := e.Update(ctx); err != nil { // the store may have records that the board lacks
		return err
	}
	e.idle.Set(inputs, e.finished())
	return nil
}

// finished reports whether all official ballots have ended, and this node has no shut, view or witness
// entry left to write for them.
func (e *Elections) finished() bool {
	e.mu.Lock()
	defer e.mu.Unlock()

	b := e.board
	if len(b.unshut) > 0 || len(b.unviewed) > 0 || len(b.uncitedShares(e.graph, e.held)) > 0 {
		return false
	}
	for id, of := range b.ballots {
		switch b.phase(e.graph, id) {
		case election.PhaseClosed:
		case election.PhaseDefined:
			// An amended ballot never opens, and an item opens only during its meeting.
			if of.Item == nil && b.index.Newest(e.graph, id) == id {
				return false
			}
		default:
			return false
		}
	}
	return true
}
