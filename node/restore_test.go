package node

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"pyvnode/ledger"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/datadir"
	"pyvnode/p2p"
	"pyvnode/p2p/netstatus"
)

// TestRestoreInPlace has a backup, which went through one file, take the place of a node that was only started.
func TestRestoreInPlace(t *testing.T) {
	t.Parallel()
	home, err := os.MkdirTemp("", "r") // short enough for a socket
	must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(home) })
	run := func(dir string) (*Running, func() (RunOptions, error)) {
		options := func() (RunOptions, error) {
			o := RunOptions{Options: Options{Data: dir, Logger: quietLog}, Network: p2p.Options{Listen: []string{"/ip4/127.0.0.1/tcp/0"}}}
			return o, DataDir(dir).Settle(t.Context(), quietLog)
		}
		o, err := options()
		must(t, err)
		r, err := Run(t.Context(), o)
		must(t, err)
		return r, options
	}
	lost, fresh := filepath.Join(home, "a"), filepath.Join(home, "b")
	_, _, err = FoundNetwork(t.Context(), lost, ledger.GenesisDoc{Name: "Village"})
	must(t, err)
	putNote(t, lost)
	key, err := vault.CreateKeyFile(filepath.Join(home, "key"), lost)
	must(t, err)
	must(t, registry.CreateVault(t.Context(), lost, key))
	old, _ := run(lost)
	saved, brought := filepath.Join(home, "saved"), filepath.Join(home, "brought")
	_, err = old.backups.BackUpTo(t.Context(), saved, backup.Options{Passphrase: "four words of a friend", WorkFactor: 10})
	must(t, err)
	was := old.Status()
	must(t, old.Close())
	var file bytes.Buffer
	must(t, backup.Pack(t.Context(), saved, &file))
	must(t, os.Mkdir(brought, 0o700))
	if err := backup.Unpack(t.Context(), bytes.NewReader(file.Bytes()[:file.Len()/2]), brought); err == nil {
		t.Error("half a backup was taken for a whole one")
	}
	must(t, os.RemoveAll(brought))
	must(t, os.Mkdir(brought, 0o700))
	must(t, backup.Unpack(t.Context(), &file, brought))

	_, err = DataDir(fresh).FoundProvisional(t.Context())
	must(t, err)
	must(t, registry.CreateVault(t.Context(), fresh, key))
	r, options := run(fresh)
	open := func(passphrase string) backup.RestoreOptions {
		return backup.RestoreOptions{Unlock: backup.UnlockWith(passphrase)}
	}
	if err := r.consoleNode().Restore(t.Context(), brought, true, open("another one"), nil); err == nil {
		t.Error("it was restored with another passphrase")
	}
	must(t, r.consoleNode().Restore(t.Context(), brought, false, open("four words of a friend"), nil))
	if err := r.Wait(t.Context()); !errors.Is(err, ErrDecided) {
		t.Fatal(err)
	}
	r, err = r.Again(t.Context(), options)
	must(t, err)
	defer func() { must(t, r.Close()) }()
	if !datadir.Restored(fresh) {
		t.Error("after a restore in the console, the node would not wait for all parties")
	}
	if _, err := os.Stat(filepath.Join(fresh, vault.Dir+backup.SetAsideInfix+"1", vault.Sealed)); err != nil {
		t.Errorf("the vault from before the restore was not kept: %v", err)
	}
	must(t, r.core.ConfirmOnlyCopy(t.Context(), true))
	if is := r.Status(); is.ID != was.ID || is.Digest != was.Digest || is.Entries != 1 || is.Signing != netstatus.SigningReady {
		t.Errorf("it was %v with %v, and is %v with %v and %d entries, %s", was.ID, was.Digest, is.ID, is.Digest, is.Entries, is.SigningWhy)
	}
}
