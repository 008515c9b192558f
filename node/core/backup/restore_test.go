package backup

import (
	"os"
	"path/filepath"
	"testing"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/node/core/identity"
)

// TestNodeCannotSignBeforeItsPauseIsInPlace interrupts [PutInPlace] at the file that pauses the node.
func TestNodeCannotSignBeforeItsPauseIsInPlace(t *testing.T) {
	t.Parallel()
	const pause = "restore-report.json"
	signing := []string{identity.File, store.LedgerDir, store.GenesisFile}
	data := t.TempDir()
	for _, name := range append(signing, pause) {
		must(t, os.MkdirAll(filepath.Join(data, pause, name), 0o700))
	}

	// The staging directory has the name of the pause file, so moving that file destroys the rest.
	if err := PutInPlace(filepath.Join(data, pause), data); err == nil {
		t.Fatal("the move was not interrupted")
	}
	for _, name := range signing {
		if durable.Exists(filepath.Join(data, name)) {
			t.Errorf("%s was moved before the pause", name)
		}
	}
}
