package vault

import (
	"archive/tar"
	"bytes"
	"errors"
	"os"
	"strings"
	"testing"
)

func TestRefusedCopyIsRemoved(t *testing.T) {
	t.Parallel()
	v, from, _ := made(t, "Ana")
	raw, err := ReadCopy(t.Context(), from)
	must(t, err)
	to := t.TempDir()
	err = WithCopy(to, v.Network(), bytes.NewReader(raw[:len(raw)-1]), func() error { return ErrWrongKey })
	if left, _ := os.ReadDir(to); !errors.Is(err, ErrWrongKey) || len(left) > 0 {
		t.Fatalf("%v; left behind: %v", err, left)
	}
	must(t, WithCopy(to, v.Network(), bytes.NewReader(raw), func() error { return nil }))

	// A vault that was there before stays, whatever becomes of another copy.
	err = WithCopy(to, v.Network(), bytes.NewReader(raw[:len(raw)-1]), func() error { return ErrWrongKey })
	if kept, _ := ReadCopy(t.Context(), to); !errors.Is(err, ErrWrongKey) || !bytes.Equal(kept, raw) {
		t.Errorf("%v; the vault has %d bytes, want %d", err, len(kept), len(raw))
	}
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
	old, from, _ := made(t, "Ana")
	receipt := NewFile("", "pumps.pdf", []byte("two pumps"))
	must(t, old.PutFile(t.Context(), receipt, []byte("two pumps")))
	raw, err := ReadCopy(t.Context(), from)
	must(t, err)
	var archive bytes.Buffer
	must(t, WriteArchive(&archive, from, raw))

	to, succeed := t.TempDir(), func() error { return nil }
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
		err := WithCopy(to, network, bytes.NewReader(bad), succeed)
		if left, _ := os.ReadDir(to); !errors.Is(err, ErrCopy) || len(left) > 0 {
			t.Fatalf("%v; left behind: %v", err, left)
		}
	}

	// The names can arrive first, and the files later.
	now, _, _ := made(t)
	for _, c := range []struct {
		sent []byte
		want error
	}{{raw, ErrNoFile}, {archive.Bytes(), nil}} {
		must(t, WithCopy(to, network, bytes.NewReader(c.sent), succeed))
		_, err = now.Adopt(t.Context(), opened(t, to, first))
		must(t, err)
		if content, err := now.ReadFile(receipt); !errors.Is(err, c.want) || err == nil && string(content) != "two pumps" {
			t.Errorf("got %q, %v; want %v", content, err, c.want)
		}
	}
}
