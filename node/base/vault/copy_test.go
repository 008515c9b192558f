package vault

import (
	"archive/tar"
	"bytes"
	"errors"
	"os"
	"strings"
	"testing"

	"pyvnode/ledger"
)

// importCopy adopts a copy, and checks that nothing is left of it.
func importCopy(t *testing.T, into *Vault, raw []byte, phrase string) error {
	t.Helper()
	data := t.TempDir()
	err := WithCopy(t.Context(), data, []ledger.Hash{network}, bytes.NewReader(raw), passphrase(t, phrase), func(other *Vault) error {
		_, err := into.Adopt(t.Context(), other)
		return err
	})
	if left, _ := os.ReadDir(data); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
	return err
}

func TestExportHasOnlyTheChosenBooks(t *testing.T) {
	t.Parallel()
	v, _, _ := made(t, "Ana")
	book := ledger.Hash{7}.String()
	receipt, other := NewFile(book, "pumps.pdf", nil), NewFile(ledger.Hash{8}.String(), "rent.pdf", nil)
	must(t, errors.Join(v.PutFile(t.Context(), receipt, nil), v.PutFile(t.Context(), other, nil)))
	var archive bytes.Buffer
	_, _, err := v.Export(&archive, passphrase(t, second), []string{book})
	must(t, err)
	if strings.Contains(archive.String(), other.ID.String()) {
		t.Error("the archive has another book's receipt")
	}

	next, _, _ := made(t)
	if err := importCopy(t, next, archive.Bytes(), first); !errors.Is(err, ErrWrongKey) {
		t.Errorf("with the vault's own passphrase: %v", err)
	}
	must(t, importCopy(t, next, archive.Bytes(), second))
	holds(t, next, []Entry{receipt})
}

func TestCopyCannotAskForGigabytes(t *testing.T) {
	t.Parallel()
	d := newDerivation(passphrase(t, "correct horse battery staple"))
	if d.Memory = 1 << 20; d.check() == nil {
		t.Error("a key derivation of 1 GiB is accepted")
	}
	if _, err := decodeStored([]byte("[" + strings.Repeat("{},", MaxBatch) + "{}]")); err == nil {
		t.Error("a frame with too many entries is accepted")
	}
}

func TestArchiveCarriesFiles(t *testing.T) {
	t.Parallel()
	old, _, _ := made(t, "Ana")
	receipt := NewFile("", "pumps.pdf", []byte("two pumps"))
	must(t, old.PutFile(t.Context(), receipt, []byte("two pumps")))
	raw, err := os.ReadFile(old.path(Sealed))
	must(t, err)
	var archive bytes.Buffer
	_, _, err = old.Export(&archive, passphrase(t, first), []string{""})
	must(t, err)

	now, _, _ := made(t)
	escaping := new(bytes.Buffer)
	w := tar.NewWriter(escaping)
	for _, name := range []string{Sealed, "files/../../outside"} {
		must(t, w.WriteHeader(&tar.Header{Name: name, Size: int64(len(raw))}))
		_, err = w.Write(raw)
		must(t, err)
	}

	// Package tar cannot write sparse files, so the records get their real names afterwards.
	const endMarker = 1024
	padded := bytes.NewBuffer(bytes.Clone(archive.Bytes()[:archive.Len()-endMarker]))
	must(t, tar.NewWriter(padded).WriteHeader(&tar.Header{
		Name:       "files/6f1c0c1e-0d5c-4b67-9d0e-0c1f2a3b4c5d",
		PAXRecords: map[string]string{"NOT.sparse.size": "20000000", "NOT.sparse.numblocks": "1", "NOT.sparse.map": "0,0"},
	}))
	sparse := bytes.ReplaceAll(padded.Bytes(), []byte("NOT.sparse."), []byte("GNU.sparse."))

	for _, bad := range [][]byte{escaping.Bytes(), sparse, archive.Bytes()[:archive.Len()-2000]} {
		if err := importCopy(t, now, bad, first); !errors.Is(err, ErrCopy) {
			t.Fatalf("got %v, want %v", err, ErrCopy)
		}
	}

	// The names can arrive first, and the files later.
	for _, c := range []struct {
		sent []byte
		want error
	}{{raw, ErrNoFile}, {archive.Bytes(), nil}} {
		must(t, importCopy(t, now, c.sent, first))
		if content, err := now.ReadFile(receipt); !errors.Is(err, c.want) || (err == nil && string(content) != "two pumps") {
			t.Errorf("got %q, %v; want %v", content, err, c.want)
		}
	}
}
