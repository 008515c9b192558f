package node

import (
	"bytes"
	"errors"
	"iter"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/records"
)

func TestMain(m *testing.M) {
	users.CheapInTests()
	vault.CheapInTests()
	m.Run()
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func inputs(kind string, packed [][]byte) iter.Seq2[records.Input, error] {
	return records.Lines(bytes.NewReader(append(bytes.Join(packed, []byte("\n")), '\n')), kind)
}

// newNode founds a network in which only this node may write.
func newNode(t *testing.T) *Node {
	t.Helper()
	dir := t.TempDir()
	if _, _, err := FoundNetwork(t.Context(), dir, ledger.GenesisDoc{Strength: 1, PrivateKinds: []string{"voter"}}); err != nil {
		t.Fatal(err)
	}
	return openNode(t, dir)
}

func openNode(t *testing.T, dir string) *Node {
	t.Helper()
	n, err := OpenForWriting(t.Context(), Options{Data: dir}, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := n.Close(); err != nil {
			t.Error(err)
		}
	})
	return n
}

func TestOpenErrors(t *testing.T) {
	t.Parallel()
	var missing *records.NoLedgerError
	if _, err := OpenForReading(t.Context(), Options{Data: t.TempDir()}); !errors.As(err, &missing) {
		t.Errorf("an empty directory: %v", err)
	}
	n := newNode(t)
	dir := t.TempDir()
	if _, err := DataDir(dir).Join(t.Context(), n.Genesis()); err != nil {
		t.Fatal(err)
	}
	var stranger *problem.NotMemberError
	if _, err := OpenForWriting(t.Context(), Options{Data: dir}, nil); !errors.As(err, &stranger) {
		t.Errorf("a stranger: %v", err)
	}
	if _, err := DataDir(dir).Join(t.Context(), n.Genesis()); !errors.Is(err, store.ErrLedgerExists) {
		t.Errorf("joining twice: %v", err)
	}
	var genesis *records.GenesisError
	if _, _, err := FoundNetwork(t.Context(), t.TempDir(), ledger.GenesisDoc{Strength: -1}); !errors.As(err, &genesis) {
		t.Errorf("a bad genesis document: %v", err)
	}
}

func TestWritingNeedsANode(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		doc  ledger.GenesisDoc
		asks bool
	}{
		"nobody else": {ledger.GenesisDoc{}, false},
		"another":     {ledger.GenesisDoc{Members: []ledger.Origin{ledgertest.Origin("alice")}}, true},
		"everyone":    {ledger.GenesisDoc{Open: true}, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			if _, _, err := FoundNetwork(t.Context(), dir, c.doc); err != nil {
				t.Fatal(err)
			}
			for _, alone := range []bool{false, true} {
				var log bytes.Buffer
				n, err := OpenForWriting(t.Context(), Options{Data: dir, Alone: alone, Logger: slog.New(slog.NewTextHandler(&log, nil))}, nil)
				if refused := errors.As(err, new(*problem.NeedsNodeError)); refused != (c.asks && !alone) {
					t.Fatalf("alone %v: %v", alone, err)
				}
				if warned := strings.Contains(log.String(), "without checking peers"); warned != (c.asks && alone) {
					t.Errorf("alone %v: it says %q", alone, &log)
				}
				if n == nil {
					continue
				}
				if err := n.Close(); err != nil {
					t.Error(err)
				}
			}
		})
	}
}

func writeFile(t *testing.T, dir, name, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}
