package vault_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/node/base/vault"
)

func TestFiles(t *testing.T) {
	t.Parallel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	data, content := t.TempDir(), []byte("%PDF-1.4 two pumps")
	key, err := vault.CreateKeyFile(filepath.Join(t.TempDir(), "key"), data)
	must(err)
	must(vault.Create(t.Context(), data, ledger.Hash{1}, key))
	v, err := vault.Open(t.Context(), data, ledger.Hash{1}, key)
	must(err)
	defer func() { must(v.Close()) }()
	e := vault.NewFile("", "bill.pdf", content)
	must(v.PutFile(t.Context(), e, content))

	next, err := vault.CreateKeyFile(filepath.Join(t.TempDir(), "key"), data)
	must(err)
	_, err = v.Rotate(t.Context(), next)
	must(err)
	e, err = v.Get(e.ID)
	must(err)
	if got, err := v.ReadFile(e); err != nil || !bytes.Equal(got, content) {
		t.Errorf("after a rotation: %q, %v", got, err)
	}

	path := filepath.Join(data, vault.Dir, "files", e.ID.String())
	stored, err := os.ReadFile(path)
	if must(err); bytes.Contains(stored, []byte("pumps")) {
		t.Error("the file is stored in clear, or not backed up")
	}
	stored[len(stored)/2] ^= 1
	must(os.WriteFile(path, stored, 0o600))
	if _, err := v.ReadFile(e); !errors.As(err, new(*durable.DamageError)) {
		t.Errorf("a changed file: %v", err)
	}

	_, err = v.Forget(t.Context(), e.ID)
	must(err)
	if _, err := v.ReadFile(e); !errors.Is(err, vault.ErrNoFile) {
		t.Errorf("a forgotten file: %v", err)
	}
}
