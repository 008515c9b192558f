package backup

import (
	"bytes"
	"errors"
	"io"
	"math"
	"sync"

	"filippo.io/age"
)

// keyring decrypts files, and asks for each kind of key only once.
type keyring struct {
	catalog *Catalog
	node    NodeKeys
	// generation has the copy of the node's keys to use if node lacks one. It may be nil.
	generation             *Manifest
	passphrase, identities func() ([]age.Identity, error)
	unwrapped              map[string]age.Identity
}

// newKeyring returns a keyring without keys.
func newKeyring(c *Catalog) *keyring {
	k := &keyring{catalog: c, unwrapped: map[string]age.Identity{}}
	k.askWith(func(bool) ([]age.Identity, error) { return nil, errWrongKey })
	return k
}

// askWith sets the source of the owner's keys; see [RestoreOptions.Unlock].
func (k *keyring) askWith(unlock func(passphrase bool) ([]age.Identity, error)) {
	k.passphrase = sync.OnceValues(func() ([]age.Identity, error) { return unlock(true) })
	k.identities = sync.OnceValues(func() ([]age.Identity, error) { return unlock(false) })
}

// loadNodeKeys adds the generation's copy of the node's keys, which needs the owner's key.
func (k *keyring) loadNodeKeys() error {
	if k.generation == nil || k.generation.NodeKeys == nil {
		return nil
	}
	if isNodeKey(k.generation.NodeKeys.Key) {
		return damaged(k.catalog.dir, "its keys are encrypted with themselves")
	}
	text, err := k.unseal(k.generation.NodeKeys)
	if err != nil {
		return err
	}
	k.node = k.node.with(text)
	k.generation = nil
	return nil
}

func (k *keyring) nodeKey(id string) ([]age.Identity, error) {
	if k.node.find(id) == nil {
		if err := k.loadNodeKeys(); err != nil {
			return nil, err
		}
	}
	if key := k.node.find(id); key != nil {
		return []age.Identity{key}, nil
	}
	return nil, errNoNodeKey
}

// keysFor returns the identities for a file with the given key ID and age header.
func (k *keyring) keysFor(id string, header []byte) ([]age.Identity, error) {
	wrapped := k.catalog.wrappedKey(id)
	switch {
	case isNodeKey(id):
		return k.nodeKey(id)
	case bytes.Contains(header, []byte(passphraseStanza)):
		return k.passphrase()
	case wrapped == "":
		return k.identities()
	case k.unwrapped[id] == nil:
		passphrase, err := k.passphrase()
		if err != nil {
			return nil, err
		}
		key, err := unwrap(wrapped, passphrase)
		if err != nil {
			return nil, err
		}
		k.unwrapped[id] = key
	}
	return []age.Identity{k.unwrapped[id]}, nil
}

// decrypt returns the plain text of an age file. Errors call the file by the given name.
func (k *keyring) decrypt(f io.ReaderAt, name, id string) (io.Reader, error) {
	header, err := age.ExtractHeader(io.NewSectionReader(f, 0, maxAgeHeader))
	if err != nil {
		return nil, damaged(name, "it is not an age file")
	}
	keys, err := k.keysFor(id, header)
	if err != nil {
		return nil, err
	}

	plain, err := age.Decrypt(io.NewSectionReader(f, 0, math.MaxInt64), keys...)
	if errors.As(err, new(*age.NoIdentityMatchError)) && !isNodeKey(id) {
		return nil, errWrongKey
	}
	if err != nil {
		return nil, damaged(name, err.Error())
	}
	return plain, nil
}
