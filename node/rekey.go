package node

import (
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/handover"
	"pyvnode/node/vault"
)

const (
	// NextIdentityFile holds the key that replaces [IdentityFile] once a handover names it.
	NextIdentityFile = "identity.next.pem"
	// DeriverFile holds the secret of the node's [vault.Deriver] after a key rotation. Before the
	// first one, that secret is derived from the node's key.
	DeriverFile = "import.key"
)

// CreateNextIdentity generates the node's next key. An existing one is returned with created set to
// false.
func CreateNextIdentity(dir string) (key ed25519.PrivateKey, created bool, err error) {
	if _, err := ReadIdentity(dir); err != nil {
		return nil, false, err
	}
	return createKey(dir, NextIdentityFile, rand.Reader)
}

// installNextKey replaces the node's key by its next one, if a network in c names that. The old key
// is lost, so whatever depends on it is converted first.
func installNextKey(dir string, c *handover.Chain) error {
	next, err := readKey(dir, NextIdentityFile)
	if errors.Is(err, ErrNoIdentity) {
		return nil
	}
	if err != nil {
		return err
	}
	if !slices.ContainsFunc(c.Links, func(l handover.Link) bool { return l.Genesis.Names(ledger.OriginOf(next)) }) {
		return nil
	}
	if old, err := ReadIdentity(dir); err == nil {
		if err := rekeyStores(dir, old, next); err != nil {
			return err
		}
	}
	if err := durable.Rename(filepath.Join(dir, NextIdentityFile), filepath.Join(dir, IdentityFile)); err != nil {
		return err
	}
	return durable.SyncDir(dir)
}

// keepDeriver stores the node's deriver, so that a statement that is imported again after a key
// rotation is still recognised.
func keepDeriver(dir string) error {
	d, err := DeriverOf(dir)
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(dir, DeriverFile), d.Key(), 0o600)
}

// DeriverOf returns the deriver that gives re-imported data the same private IDs. It survives a
// restore and a key rotation.
func DeriverOf(dir string) (d vault.Deriver, err error) {
	if kept, err := durable.ReadFile(filepath.Join(dir, DeriverFile), maxIdentity); err == nil {
		return vault.DeriverWithKey(kept)
	} else if !errors.Is(err, fs.ErrNotExist) {
		return d, err
	}
	key, err := ReadIdentity(dir)
	if err != nil {
		return d, err
	}
	return vault.NewDeriver(key.Seed())
}
