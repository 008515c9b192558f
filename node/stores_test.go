package node

import (
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/stores"
	"pyvnode/node/frontend/reach"
)

func plant(t *testing.T, data, name, content string) {
	t.Helper()
	must(t, os.MkdirAll(filepath.Dir(filepath.Join(data, name)), 0o700))
	must(t, os.WriteFile(filepath.Join(data, name), []byte(content), 0o600))
}

func wantWarning(t *testing.T, r *Running, reason string, want bool) {
	t.Helper()
	all := r.Status().Warnings
	if slices.ContainsFunc(all, func(w health.Warning) bool { return w.Reason == reason }) != want {
		t.Errorf("warning %s: want %v in %+v", reason, want, all)
	}
}

func TestRunningNodeChecksItsStores(t *testing.T) {
	t.Parallel()
	dir := founded(t)
	plant(t, dir, reach.CertificatesDir+"/site/site.key", "")
	r, _ := running(t, RunOptions{Options: Options{Data: dir}})
	if !durable.Exists(filepath.Join(dir, reach.CertificatesDir+backup.SetAsideInfix+"1")) {
		t.Error("the damaged certificates were not set aside")
	}
	must(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		if _, ok := Stores.Of(name); err == nil && !e.IsDir() && !ok {
			t.Errorf("%s has no row in the table of stores", name)
		}
		return err
	}))

	plant(t, dir, "statements.json", "{")
	wantWarning(t, r, "damaged-store", true)
	plant(t, dir, "statements.json", "{}")
	wantWarning(t, r, "damaged-store", false)
	wantWarning(t, r, "exposed-store", false)
	must(t, os.Chmod(filepath.Join(dir, "statements.json"), 0o644))
	wantWarning(t, r, "exposed-store", runtime.GOOS != "windows")
}

func TestStoresOfTheLastBackupMustExist(t *testing.T) {
	t.Parallel()
	dir := founded(t)
	missing := func() (messages string) {
		for _, w := range new(stores.Monitor).Warnings(Stores, dir) {
			if strings.Contains(w.Message, "at its last backup") {
				messages += w.Message
			}
		}
		return messages
	}

	log := health.BackupLog{Disk: "disk", Contents: &health.BackupContents{Keys: make([]ledger.Origin, 1), VaultKey: "key"}}
	must(t, log.Write(dir))
	if got := missing(); !strings.Contains(got, "vault") || strings.Contains(got, identity.File) {
		t.Errorf("without the vault: %q", got)
	}

	plant(t, dir, "vault/sealed", "")
	must(t, os.Remove(filepath.Join(dir, identity.File)))
	if got := missing(); strings.Contains(got, "vault") || !strings.Contains(got, identity.File) {
		t.Errorf("without the key: %q", got)
	}
}

func TestErasureCoversEveryCopyOfPersonalData(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "club [2026]")
	personal := []string{"vault/sealed", "vault.set-aside-1/sealed", "earlier/a/vault/sealed", "cards/a/cards.csv", "disclosures/a/b", "backup-to-save/a"}
	all := append([]string{identity.File}, personal...)
	for _, name := range all {
		plant(t, dir, name, "")
	}
	for _, s := range Stores.Personal(dir) {
		must(t, os.RemoveAll(s.Path))
	}
	for _, name := range all {
		if kept := durable.Exists(filepath.Join(dir, name)); kept == slices.Contains(personal, name) {
			t.Errorf("%s: kept is %v", name, kept)
		}
	}
}
