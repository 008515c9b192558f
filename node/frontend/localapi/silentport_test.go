package localapi

import (
	"errors"
	"net"
	"os"
	"path/filepath"
	"testing"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
)

// A port that accepts connections and stays silent belongs to a hanging node only if the ledger is open.
func TestSilentPort(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	silence := func(net.Conn) {}

	t.Run("hanging node", func(t *testing.T) {
		t.Parallel()
		dir, _ := impostor(t, silence)
		ledgerDir := filepath.Join(dir, store.LedgerDir)
		if err := os.Mkdir(ledgerDir, 0o700); err != nil {
			t.Fatal(err)
		}
		unlock, err := durable.LockDir(ledgerDir, false)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = unlock() }()

		if _, err := Dial(t.Context(), dir); !errors.As(err, new(*NotAnsweringError)) {
			t.Errorf("got %v, want a node that does not answer", err)
		}
	})

	t.Run("another program", func(t *testing.T) {
		t.Parallel()
		dir, _ := impostor(t, silence)
		if _, err := Dial(t.Context(), dir); !errors.As(err, new(*NotRunningError)) {
			t.Errorf("got %v, want no running node", err)
		}
	})
}
