package node

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/durable"
	"pyvnode/node/core/stores"
)

var updateDocs = flag.Bool("update-docs", false, "rewrite the table of the data directory")

func TestStoreTable(t *testing.T) {
	t.Parallel()
	table := "| path | contents | backup | notes |\n| --- | --- | --- | --- |\n"
	for _, s := range Stores {
		found, _ := Stores.Of(strings.ReplaceAll(s.Path, "*", "x"))
		if s.Scope == 0 || s.Backup == 0 || s.Contents == "" || found.Path != s.Path {
			t.Errorf("the row %s is incomplete, or hidden by %s", s.Path, found.Path)
		}
		if (s.Private && s.Backup == stores.BackupForNode) || (s.Loss != "" && s.Backup != stores.BackupNever && s.Backup != stores.BackupApart) {
			t.Errorf("the row %s contradicts its backup mode", s.Path)
		}

		var notes []string
		for note, applies := range map[string]bool{
			"private": s.Private, "cache": s.Cache, "erased": s.Erase != nil,
			"network": s.Scope == stores.ScopeNetwork, "chain": s.Scope == stores.ScopeChain, "temporary": s.Scope == stores.ScopeTemporary,
		} {
			if applies {
				notes = append(notes, note)
			}
		}
		slices.Sort(notes)
		if s.Dir {
			s.Path += "/"
		}
		mode := map[stores.BackupMode]string{
			stores.BackupNever:   "no",
			stores.BackupLedger:  "node's key",
			stores.BackupForNode: "node's key",
			stores.BackupSecret:  "secret",
			stores.BackupApart:   "secret",
		}
		table += fmt.Sprintf("| `%s` | %s | %s | %s |\n", s.Path, s.Contents, mode[s.Backup], strings.Join(notes, ", "))
	}

	const page = "../docs/reference/data-directory.md"
	have, err := os.ReadFile(page)
	must(t, err)
	inPage := regexp.MustCompile(`(?m)^\| path \|.*\n(\|.*\n)+`)
	if !inPage.Match(have) {
		t.Fatalf("%s has no table of files", page)
	}

	want := inPage.ReplaceAllLiteral(have, []byte(table))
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
		if s, ok := Stores.Of(name); s.Path != want || ok != (want != "") {
			t.Errorf("Of(%q) = %q, %v; want %q", name, s.Path, ok, want)
		}
	}
}
