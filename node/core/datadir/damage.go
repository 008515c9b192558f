package datadir

import (
	"cmp"
	"fmt"

	"pyvnode/ledger"
	"pyvnode/ledger/oserror"
	"pyvnode/ledger/store"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
)

// NoteDamage stores a marker in the data directory data if a read of the ledger, or of an earlier one,
// has met a damaged file since the last call. The marker raises a warning until the ledgers are checked.
func (l *Ledger) NoteDamage(data string) error {
	file := store.TakeDamagedFile(l.Store())
	if l.Archive != nil {
		file = cmp.Or(file, l.Archive.takeDamagedFile())
	}
	if file == "" {
		return nil
	}

	if err := health.NoteDamage(data, file); err != nil {
		return fmt.Errorf("record that %s is damaged: %w", file, err)
	}
	return nil
}

// takeDamagedFile is [store.TakeDamagedFile] for the earlier ledgers that are open.
func (a *Archive) takeDamagedFile() (file string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, l := range a.open {
		file = cmp.Or(file, store.TakeDamagedFile(l.Store()))
	}
	return file
}

// NeedsRebuild reports whether a ledger failed to open with err because its files are damaged or lost.
func NeedsRebuild(err error) bool {
	toDo := explain.Error(err).ToDo
	return (toDo != nil && toDo.Task == problem.RebuildLedger) || oserror.IsDeviceFault(err)
}

// GenesisWarnings warns if a data directory's genesis file is unreadable, or differs from the
// genesis document that is stored in its ledger.
func GenesisWarnings(data string, held *ledger.Genesis) []health.Warning {
	file, err := store.ReadGenesisFile(data)
	if err == nil && file.Network() == held.Network() {
		return nil
	}

	p := explain.Error(cmp.Or(err, changedGenesisError(data)))
	return []health.Warning{{
		Reason:  "damaged-store",
		Message: "the node cannot start: " + p.Message,
		Hint:    p.Hint,
		ToDo:    p.ToDo,
		Grave:   true,
	}}
}
