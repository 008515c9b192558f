// Package disclosure gives a book's approver the payee and invoices of a proposed payment, outside
// the ledger.
//
// This package is internal to pyvnode, and can change with every release.
//
// The treasurer's node encrypts each vault entry of a proposal to the approver's key, with age. The
// plaintext is the entry's [vault.Revelation] on one line, followed by its file, if it has one. The
// approver's node fetches these envelopes, and checks them against the proposal's commitments, so
// the approver sees exactly what the ledger commits to. Both nodes keep them as
// disclosures/APPROVER/COMMITMENT in their data directories.
package disclosure

import (
	"bufio"
	"bytes"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"

	"filippo.io/age"
	"filippo.io/age/agessh"
	"golang.org/x/crypto/ssh"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/node/base/vault"
)

const (
	// Dir is the subdirectory of a data directory that holds the envelopes.
	Dir = "disclosures"
	// maxEnvelope allows for the revelation and for age's overhead.
	maxEnvelope = vault.MaxFile + 2*vault.MaxRevelation
	// maxHeader limits the header, which age parses in full however many recipients it lists. Ours
	// lists one.
	maxHeader = 16 << 10
)

func pathOf(data string, approver ledger.Origin, commit ledger.Hash) string {
	return filepath.Join(data, Dir, approver.String(), commit.String())
}

func store(path string, envelope []byte) error {
	if err := durable.MkdirAll(filepath.Dir(path)); err != nil {
		return err
	}
	return durable.WriteFile(path, envelope, 0o600)
}

// Seal encrypts a vault entry and its file for an approver, unless that has been done.
func Seal(v *vault.Vault, e vault.Entry, approver ledger.Origin) error {
	r := e.Reveal(v.Network())
	path := pathOf(v.DataDir(), approver, r.Commit)
	if durable.Exists(path) {
		return nil
	}
	plain, err := json.Marshal(r)
	if err != nil {
		return err
	}
	if plain = append(plain, '\n'); e.HasFile() {
		content, err := v.ReadFile(e)
		if err != nil {
			return err
		}
		plain = append(plain, content...)
	}
	key, err := ssh.NewPublicKey(ed25519.PublicKey(approver[:]))
	if err != nil {
		return err
	}
	//lint:ignore SA1019 The approver is known only by their Ed25519 key.
	recipient, err := agessh.NewEd25519Recipient(key)
	if err != nil {
		return err
	}
	var envelope bytes.Buffer
	w, err := age.Encrypt(&envelope, recipient)
	if err != nil {
		return err
	}
	_, err = w.Write(plain)
	if err := errors.Join(err, w.Close()); err != nil {
		return err
	}
	return store(path, envelope.Bytes())
}

// Reader reads the envelopes that were sent to a node. A nil Reader has none.
type Reader struct {
	data     string
	own      ledger.Origin
	identity age.Identity
}

// NewReader returns the Reader for a data directory and the node's key.
func NewReader(data string, key ed25519.PrivateKey) (*Reader, error) {
	identity, err := agessh.NewEd25519Identity(key)
	return &Reader{data, ledger.OriginOf(key), identity}, err
}

// Revelation returns the opening of a commitment, or nil if no valid envelope has arrived.
func (r *Reader) Revelation(commit ledger.Hash) *vault.Revelation {
	if r == nil {
		return nil
	}
	f, err := os.Open(pathOf(r.data, r.own, commit))
	if err != nil {
		return nil
	}
	defer func() { _ = f.Close() }() // opened for reading only
	revealed, _, _ := r.open(f, commit)
	return revealed
}

// File returns the opening of a commitment with its file. It returns [vault.ErrNoFile] if none has
// arrived, and [vault.ErrMismatch] if the file is not the one that was committed to.
func (r *Reader) File(commit ledger.Hash) (*vault.Revelation, []byte, error) {
	if r == nil || !durable.Exists(pathOf(r.data, r.own, commit)) {
		return nil, nil, vault.ErrNoFile
	}
	envelope, err := durable.ReadFile(pathOf(r.data, r.own, commit), maxEnvelope)
	if err != nil {
		return nil, nil, err
	}
	revealed, rest, err := r.open(bytes.NewReader(envelope), commit)
	if err != nil {
		return nil, nil, err
	}
	content, err := io.ReadAll(rest)
	if err != nil || !revealed.Person.Describes(content) {
		return nil, nil, vault.ErrMismatch
	}
	return revealed, content, nil
}

// open decrypts and verifies an envelope's revelation, and returns a reader for its file.
func (r *Reader) open(envelope io.Reader, commit ledger.Hash) (*vault.Revelation, io.Reader, error) {
	limited := &io.LimitedReader{R: envelope, N: maxHeader}
	plain, err := age.Decrypt(limited, r.identity)
	if err != nil {
		return nil, nil, vault.ErrMismatch
	}
	limited.N = maxEnvelope
	rest := bufio.NewReaderSize(plain, vault.MaxRevelation)
	line, err := rest.ReadSlice('\n')
	if err != nil {
		return nil, nil, vault.ErrMismatch
	}
	revealed, err := vault.ParseRevelation(line)
	if err != nil || revealed.Commit != commit {
		return nil, nil, vault.ErrMismatch
	}
	return revealed, rest, nil
}
