package disclosure

import (
	"bytes"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"io"
	"strings"
	"testing"

	"filippo.io/age"
	"filippo.io/age/agessh"

	"pyvnode/ledger"
	"pyvnode/node/base/vault"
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

func TestApproverSeesOnlyTheCommittedInvoice(t *testing.T) {
	t.Parallel()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	r, err := NewReader(t.TempDir(), ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize)))
	must(err)
	reveal := func(content string) vault.Revelation {
		e := vault.NewFile("", "invoice.pdf", []byte(content))
		return e.Reveal(ledger.Hash{1})
	}
	proposed, other := reveal("a yacht"), reveal("two pumps")
	relabelled := other
	relabelled.Commit = proposed.Commit

	for name, c := range map[string]struct {
		revelation vault.Revelation
		file       string
		want       error
	}{
		"honest":           {proposed, "a yacht", nil},
		"another file":     {proposed, "two pumps", vault.ErrMismatch},
		"another entry":    {other, "two pumps", vault.ErrMismatch},
		"false commitment": {relabelled, "two pumps", vault.ErrMismatch},
	} {
		var envelope bytes.Buffer
		w, err := age.Encrypt(&envelope, r.identity.(*agessh.Ed25519Identity).Recipient())
		must(err)
		must(json.NewEncoder(w).Encode(c.revelation))
		_, err = io.WriteString(w, c.file)
		must(errors.Join(err, w.Close()))
		must(store(pathOf(r.data, r.own, proposed.Commit), envelope.Bytes()))

		if _, _, err := r.File(proposed.Commit); !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}
}
