package datadir

import (
	"cmp"
	"fmt"

	"pyvnode/ledger/store"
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
