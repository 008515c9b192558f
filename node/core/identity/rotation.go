package identity

import (
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"io/fs"
	"path/filepath"

	"pyvnode/ledger/durable"
	"pyvnode/node/base/vault"
)

const (
	// NextFile holds the key that replaces [File] once a handover names it.
	NextFile = "identity.next.pem"
	// DeriverFile holds the secret of the node's [vault.Deriver] after a key rotation. Before the
	// first one, that secret is derived from the node's key.
	DeriverFile = "import.key"
)

// CreateNext generates the node's next key. An existing one is returned with created set to
// false.
func CreateNext(dir string) (key ed25519.PrivateKey, created bool, err error) {
	if _, err := Read(dir); err != nil {
		return nil, false, err
	}
	return createKey(dir, NextFile, rand.Reader)
}

// ReadNext is like [Read] for the node's next key.
func ReadNext(dir string) (ed25519.PrivateKey, error) { return readKey(dir, NextFile) }

// KeepDeriver stores the node's deriver, so that a statement that is imported again after a key
// rotation is still recognised.
func KeepDeriver(dir string) error {
	d, err := Deriver(dir)
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(dir, DeriverFile), d.Key(), 0o600)
}

// Deriver returns the deriver that gives re-imported data the same private IDs. It survives a
// restore and a key rotation.
func Deriver(dir string) (d vault.Deriver, err error) {
	if kept, err := durable.ReadFile(filepath.Join(dir, DeriverFile), maxIdentity); err == nil {
		return vault.DeriverWithKey(kept)
	} else if !errors.Is(err, fs.ErrNotExist) {
		return d, err
	}
	key, err := Read(dir)
	if err != nil {
		return d, err
	}
	return vault.NewDeriver(key.Seed())
}
