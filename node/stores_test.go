package node

import (
	"bytes"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/durable"
	"pyvnode/node/backup"
	"pyvnode/node/health"
	"pyvnode/node/reach"
)

var updateDocs = flag.Bool("update-docs", false, "rewrite the table of the data directory")

func TestStoreTable(t *testing.T) {
	t.Parallel()
	table := "| path | contents | backup | notes |\n| --- | --- | --- | --- |\n"
	for _, s := range Stores() {
		found, _ := StoreOf(strings.ReplaceAll(s.Path, "*", "x"))
		if s.Scope == 0 || s.Backup == 0 || s.Contents == "" || found.Path != s.Path {
			t.Errorf("the row %s is incomplete, or hidden by %s", s.Path, found.Path)
		}
		if s.Private && s.Backup == BackupPlain || s.Loss != "" && s.Backup != BackupNever {
			t.Errorf("the row %s contradicts its backup mode", s.Path)
		}

		var notes []string
		for note, applies := range map[string]bool{
			"private": s.Private, "cache": s.Cache, "erased": s.Erase != nil,
			"network": s.Scope == ScopeNetwork, "chain": s.Scope == ScopeChain, "temporary": s.Scope == ScopeTemporary,
		} {
			if applies {
				notes = append(notes, note)
			}
		}
		slices.Sort(notes)
		if s.Dir {
			s.Path += "/"
		}
		mode := map[BackupMode]string{BackupNever: "no", BackupLedger: "plain", BackupPlain: "plain", BackupSecret: "encrypted"}
		table += fmt.Sprintf("| `%s` | %s | %s | %s |\n", s.Path, s.Contents, mode[s.Backup], strings.Join(notes, ", "))
	}

	const page = "../docs/reference/data-directory.md"
	have, err := os.ReadFile(page)
	must(t, err)
	want := regexp.MustCompile(`(?m)(^\|.*\n)+`).ReplaceAllLiteral(have, []byte(table))
	if *updateDocs {
		must(t, os.WriteFile(page, want, 0o600))
	} else if !bytes.Equal(have, want) {
		t.Errorf("%s is out of date: run make docs", page)
	}
}

func TestStoreOf(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{
		"vault/files/a":                         "vault",
		"vault/outbox.key":                      "vault/outbox*",
		"earlier/a/vault/sealed":                "earlier/*/vault",
		"restart.lock":                          "*.lock",
		"peers.json" + durable.Unfinished + "1": "peers.json",
		"vault.set-aside-1/sealed":              "vault",
		"identity.pem/a":                        "",
		"vault/../restored":                     "",
		"unknown":                               "",
	} {
		if s, ok := StoreOf(name); s.Path != want || ok != (want != "") {
			t.Errorf("StoreOf(%q) = %q, %v; want %q", name, s.Path, ok, want)
		}
	}
}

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
	if !exists(filepath.Join(dir, reach.CertificatesDir+backup.SetAsideInfix+"1")) {
		t.Error("the damaged certificates were not set aside")
	}
	must(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		if _, ok := StoreOf(name); err == nil && !e.IsDir() && !ok {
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

func TestErasureCoversEveryCopyOfPersonalData(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "club [2026]")
	personal := []string{"vault/sealed", "vault.set-aside-1/sealed", "earlier/a/vault/sealed", "cards/a/cards.csv", "disclosures/a/b", "backup-to-save/a"}
	all := append([]string{IdentityFile}, personal...)
	for _, name := range all {
		plant(t, dir, name, "")
	}
	for _, s := range PersonalStores(dir) {
		must(t, os.RemoveAll(s.Path))
	}
	for _, name := range all {
		if kept := exists(filepath.Join(dir, name)); kept == slices.Contains(personal, name) {
			t.Errorf("%s: kept is %v", name, kept)
		}
	}
}
