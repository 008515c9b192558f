package node

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"filippo.io/age"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/settings"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/maintenance/founder"
	"pyvnode/node/maintenance/recovery"
)

// backupRig is a stopped node with a vault, and a place for its backups.
type backupRig struct {
	recovery.BackupOptions
	t        *testing.T
	network  ledger.Hash
	vaultKey vault.Key
	secret   string
}

func newBackupRig(t *testing.T) *backupRig {
	t.Helper()
	b := &backupRig{t: t, BackupOptions: recovery.BackupOptions{Stores: Stores, Data: founded(t), Dir: t.TempDir()}}
	key, err := backup.NewIdentity()
	must(t, err)
	b.Recipients = []age.Recipient{key.Recipient()}
	b.secret = key.String()

	chain, err := datadir.ReadChain(b.Data)
	must(t, err)
	b.network = chain.First.Network()
	b.vaultKey, err = vault.CreateKeyFile(filepath.Join(t.TempDir(), "key"), b.Data)
	must(t, err)
	must(t, vault.Create(t.Context(), b.Data, b.network, b.vaultKey))
	return b
}

func (b *backupRig) open(data string) *vault.Vault {
	b.t.Helper()
	v, err := vault.Open(b.t.Context(), data, b.network, b.vaultKey)
	must(b.t, err)
	b.t.Cleanup(func() { must(b.t, v.Close()) })
	return v
}

func (b *backupRig) add(v *vault.Vault) vault.Entry {
	b.t.Helper()
	e := vault.NewFile("", "receipt.pdf", []byte("receipt"))
	must(b.t, v.PutFile(b.t.Context(), e, []byte("receipt")))
	return e
}

// backUp runs a backup, which must fail for the given reason unless that is empty.
func (b *backupRig) backUp(reason string) *backup.Result {
	b.t.Helper()
	n, err := OpenForReading(b.t.Context(), Options{Data: b.Data})
	must(b.t, err)
	r, err := recovery.Backup(b.t.Context(), n.Reader, b.BackupOptions)
	must(b.t, n.Close())
	if (err == nil) != (reason == "") || (err != nil && explain.Error(err).Reason != reason) {
		b.t.Fatalf("got error %v, want reason %q", err, reason)
	}
	return r
}

func (b *backupRig) restore() string {
	b.t.Helper()
	o := recovery.RestoreOptions{Stores: Stores, Options: Options{Data: filepath.Join(shortTemp(b.t), "new")}, Unlock: backup.UnlockWith(b.secret)}
	_, err := recovery.Restore(b.t.Context(), b.Dir, o)
	must(b.t, err)
	return o.Data
}

func (b *backupRig) wantFile(data string, e vault.Entry) {
	b.t.Helper()
	v := b.open(data)
	stored, err := v.Get(e.ID)
	must(b.t, err)
	_, err = v.ReadFile(stored)
	must(b.t, err)
}

func TestBackupKeepsTheLastGoodVault(t *testing.T) {
	t.Parallel()
	for _, damage := range []string{"flipped while open", "emptied", "removed", "recreated", "rolled back and edited", "receipt flipped", "receipt removed"} {
		t.Run(damage, func(t *testing.T) {
			t.Parallel()
			b := newBackupRig(t)
			dir, v := filepath.Join(b.Data, vault.Dir), b.open(b.Data)
			empty, err := os.ReadFile(filepath.Join(dir, vault.Sealed))
			must(t, err)
			e := b.add(v)
			b.backUp("")
			flip := func(name string) {
				raw, err := os.ReadFile(filepath.Join(dir, name))
				must(t, err)
				raw[len(raw)-40] ^= 1
				plant(t, dir, name, string(raw))
			}

			switch damage {
			case "flipped while open":
				b.add(v)
				flip(vault.Sealed)
				b.add(v)
			case "emptied":
				plant(t, dir, vault.Sealed, "")
			case "removed":
				must(t, os.RemoveAll(dir))
			case "recreated":
				must(t, errors.Join(os.RemoveAll(dir), vault.Create(t.Context(), b.Data, b.network, b.vaultKey)))
			case "rolled back and edited":
				must(t, os.RemoveAll(dir))
				plant(t, dir, vault.Sealed, string(empty))
				_, err := v.Forget(t.Context(), b.add(v).ID)
				must(t, err)
			case "receipt flipped":
				flip("files/" + e.ID.String())
			case "receipt removed":
				must(t, os.RemoveAll(filepath.Join(dir, "files")))
			}

			b.backUp("backup-incomplete")
			b.backUp("backup-incomplete")
			b.wantFile(b.restore(), e)
			b.AcceptLoss = []string{vault.Dir}
			b.backUp("")
			b.AcceptLoss = nil
			b.backUp("")
		})
	}
}

func TestBackupFollowsErasureAndASetAsideVault(t *testing.T) {
	t.Parallel()
	b := newBackupRig(t)
	v := b.open(b.Data)
	kept, erased := b.add(v), b.add(v)
	b.backUp("")
	_, err := v.Forget(t.Context(), erased.ID)
	must(t, err)
	b.backUp("")

	plant(t, b.Data, "vault/sum.json", "")
	if r := b.backUp(""); !r.Store(vault.Dir).Unchecked {
		t.Error("a vault without checksums counts as checked")
	}
	b.open(b.Data)

	s, err := founder.ReadSuccession(t.Context(), Options{Data: b.Data})
	must(t, err)
	var doc ledger.GenesisDoc
	s.Inherit(&doc)
	_, _, err = FoundNetwork(t.Context(), b.Data, doc)
	must(t, err)
	b.Purge = true
	if r := b.backUp(""); len(r.Warnings) > 0 {
		t.Errorf("warnings: %q", r.Warnings)
	}
	b.wantFile(store.EarlierData(b.restore(), b.network), kept)
	if left, _ := fs.Glob(os.DirFS(b.Dir), "*"+erased.ID.String()+"*"); len(left) > 0 {
		t.Errorf("the purge left %q", left)
	}
}

func TestRestoredNodeKeepsSettingsAndMissesItsDisk(t *testing.T) {
	t.Parallel()
	b := newBackupRig(t)
	must(t, settings.Choose(b.Data, map[string]string{settings.BackupDir: b.Dir}))
	plant(t, b.Data, "cards/a/cards.csv", "")
	b.backUp("")
	b.Data = b.restore()
	report := health.ReadRestoreState(b.Data)
	if !slices.ContainsFunc(report.Losses, func(l health.Loss) bool { return l.Store == "cards" }) {
		t.Errorf("the report omits the cards: %+v", report.Losses)
	}
	if !slices.ContainsFunc(report.Losses, func(l health.Loss) bool { return strings.Contains(l.Message, "check in themselves") }) {
		t.Errorf("the report omits the meetings: %+v", report.Losses)
	}
	if !slices.ContainsFunc(report.Losses, func(l health.Loss) bool { return strings.Contains(l.Message, "tax claims") }) {
		t.Errorf("the report omits the tax claims: %+v", report.Losses)
	}
	if !durable.Exists(filepath.Join(b.Data, settings.ChosenFile)) {
		t.Error("the chosen settings are lost")
	}

	must(t, os.RemoveAll(b.Dir))
	r, _ := running(t, RunOptions{Options: Options{Data: b.Data}, Backup: b.BackupOptions})
	if _, err := r.backups.BackUp(t.Context(), backup.Options{}); err == nil || durable.Exists(b.Dir) {
		t.Errorf("a backup to the missing disk returned %v", err)
	}
	b.Dir = t.TempDir()
	b.backUp("")
	wantWarning(t, r, health.BackupFailed, true)
	wantWarning(t, r, health.Restored, true)
}
