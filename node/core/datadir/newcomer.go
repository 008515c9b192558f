package datadir

import (
	"context"

	"pyvnode/ledger/store"
	"pyvnode/node/core/health"
	"pyvnode/node/core/network/founding"
)

// Vacant reports whether any network can still replace that of a ledger.
func Vacant(s *store.Store) bool { return Provisional(s.Genesis()) && len(s.Frontier()) == 0 }

// FoundingState returns the founding state of a data directory, or what can be recovered of a damaged one.
func FoundingState(data string) *founding.State {
	state, err := founding.Read(data)
	if err != nil { // a running node logs the error
		return founding.Recover(data)
	}
	return state
}

// AnswerWarnings says that a node with the ledger s waits to join the network that invited it, or cannot.
func AnswerWarnings(state *founding.State, s *store.Store) []health.Warning {
	j := state.Newcomer(s.Genesis())
	if j == nil {
		return nil
	}
	return []health.Warning{j.Warning(Vacant(s))}
}

// holdIfWaiting closes the ledger's gate if the node has answered an invitation, and waits to join.
func (l *Ledger) holdIfWaiting(data string) {
	if j := FoundingState(data).Newcomer(l.Genesis()); j != nil && Vacant(l.Store()) {
		l.Gate.Hold(j.WriteRefusal())
	}
}

// awaitedAnswer returns the answer for which the directory's node waits, or nil.
func (d Dir) awaitedAnswer(ctx context.Context) *founding.Joining {
	g, err := store.ReadGenesisFile(d.Path)
	if err != nil {
		return nil // no network, or an error that creating the ledger will report
	}
	if j := FoundingState(d.Path).Newcomer(g); j != nil && d.checkUnused(ctx, g) == nil {
		return j
	}
	return nil
}
