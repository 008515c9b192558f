package vault

import (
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
