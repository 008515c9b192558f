package disclosure

import (
	"crypto/ed25519"
	"errors"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/node/vault"
)

func TestOversizedHeaderIsRejectedUnread(t *testing.T) {
	t.Parallel()
	r, err := NewReader(t.TempDir(), ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	if err != nil {
		t.Fatal(err)
	}
	envelope := strings.NewReader("age-encryption.org/v1\n" + strings.Repeat("-> a\n\n", maxHeader))

	_, _, err = r.open(envelope, ledger.Hash{})
	if read := int(envelope.Size()) - envelope.Len(); !errors.Is(err, vault.ErrMismatch) || read > maxHeader {
		t.Errorf("got %v after %d bytes, want ErrMismatch within %d", err, read, maxHeader)
	}
}
