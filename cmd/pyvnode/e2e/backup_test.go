//go:build unix

package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/node"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/records"
	"pyvnode/node/maintenance/recovery"
)

// TestBackupKilled kills a backup when the new entries are written and the manifest is not. The last good
// one is restored, and the next backup goes on.
func TestBackupKilled(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	work, bin := t.TempDir(), filepath.Join(binary(t), "pyvnode")
	data, to := filepath.Join(work, "data"), filepath.Join(work, "backup")
	_, _, err := node.FoundNetwork(t.Context(), data, ledger.GenesisDoc{Strength: 1})
	must(t, err)
	key, err := backup.NewIdentity()
	must(t, err)
	put := func() ledger.Hash {
		t.Helper()
		n, err := node.OpenForWriting(t.Context(), node.Options{Data: data}, nil)
		must(t, err)
		_, err = n.Write(t.Context(), func(yield func(records.Input, error) bool) { yield(fresh(), nil) }, false, func(o records.Outcome) error { return o.Err })
		must(t, err)
		defer func() { must(t, n.Close()) }()
		return n.Holding().Digest
	}
	restores := func(want ledger.Hash) {
		t.Helper()
		o := node.Options{Data: filepath.Join(t.TempDir(), "new")}
		_, err := recovery.Restore(t.Context(), to, recovery.RestoreOptions{Stores: node.Stores, Options: o, Unlock: backup.UnlockWith(key.String())})
		must(t, err)
		n, err := node.OpenForReading(t.Context(), o)
		must(t, err)
		defer func() { must(t, n.Close()) }()
		if n.Holding().Digest != want {
			t.Error("another ledger was restored")
		}
	}
	backUp := func() *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), bin, "--data", data, "backup", to, "--recipient", key.Recipient().String())
		cmd.Env = append(os.Environ(), "HOME="+work)
		return cmd
	}
	first := put()
	must(t, backUp().Run())

	second, pipe := put(), filepath.Join(data, settings.BootstrapFile)
	must(t, syscall.Mkfifo(pipe, 0o600)) // whoever reads it waits for ever
	hanging := backUp()
	must(t, hanging.Start())
	ended := make(chan error, 1)
	go func() { ended <- hanging.Wait() }()
	for begun := false; !begun; {
		select {
		case err := <-ended:
			t.Fatalf("it ended before it was killed: %v", err)
		case <-time.After(time.Millisecond):
			_, err := os.Stat(filepath.Join(to, "pyvnode-000002-ledger.entries.000001.zst.age"))
			begun = err == nil
		}
	}
	must(t, hanging.Process.Kill())
	<-ended
	restores(first)
	must(t, os.Remove(pipe))
	must(t, backUp().Run())
	restores(second)
}
