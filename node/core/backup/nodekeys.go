package backup

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"filippo.io/age"

	"pyvnode/ledger/durable"
	"pyvnode/node/base/problem"
)

// Everything in a backup except the secrets is encrypted with an age key that the node keeps, so that a
// rebuild needs no passphrase. Each manifest has a copy of the node's keys, encrypted for the backup's
// owner.

// KeysFile is the file in a data directory that holds its [NodeKeys], as "age --identity" reads them.
const KeysFile = "backup-keys.txt"

const (
	maxKeysFile = 1 << 20 // bytes; a key takes 140
	// nodeKeyPrefix begins the ID of a node's key, to tell it from those of the owner.
	nodeKeyPrefix = "node-"
	// keyComment begins the line that names the node's signing key at the time.
	keyComment = "# made for "
)

var errNoNodeKey = problem.New(problem.ClassDenied, "wrong-key", "the backup is encrypted with a key that this node lacks",
	"if it is another party's, ask them for a raw export. If it is this node's, restore the key from it first",
	problem.Do(problem.RestoreStore, "", KeysFile))

// NodeKeys are the keys with which a node has encrypted its backups, oldest first.
type NodeKeys []nodeKey

type nodeKey struct {
	identity *age.X25519Identity
	madeFor  string // the node's signing key, and any recipients, when this one was generated
}

func (k nodeKey) encryption() *encryption {
	e := encryptionFor(k.identity.Recipient())
	e.id = nodeKeyPrefix + e.id
	return e
}

func isNodeKey(id string) bool { return strings.HasPrefix(id, nodeKeyPrefix) }

// ReadNodeKeys returns the keys of a data directory, which need not have any.
func ReadNodeKeys(data string) (NodeKeys, error) {
	text, err := durable.ReadFile(filepath.Join(data, KeysFile), maxKeysFile)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read the keys of the node's backups: %w", err)
	}
	return NodeKeys{}.with(text), nil
}

// with returns the keys, followed by the others in the text of a [KeysFile]. A key has a checksum, so a
// damaged line is skipped, and costs only that key.
func (keys NodeKeys) with(text []byte) NodeKeys {
	keys = slices.Clip(keys)
	var madeFor string
	for line := range strings.Lines(string(text)) {
		line = strings.TrimSpace(line)
		if name, ok := strings.CutPrefix(line, keyComment); ok {
			madeFor = name
		}
		identity, err := age.ParseX25519Identity(line)
		if err != nil {
			continue
		}
		if key := (nodeKey{identity, madeFor}); keys.find(key.encryption().id) == nil {
			keys = append(keys, key)
		}
	}
	return keys
}

// text returns the content of a [KeysFile].
func (keys NodeKeys) text() []byte {
	var text bytes.Buffer
	for _, k := range keys {
		fmt.Fprintf(&text, "\n%s%s\n%s\n", keyComment, k.madeFor, k.identity)
	}
	return text.Bytes()
}

// find returns the key with an ID, or nil.
func (keys NodeKeys) find(id string) *age.X25519Identity {
	for _, k := range keys {
		if k.encryption().id == id {
			return k.identity
		}
	}
	return nil
}

// open reports whether all files are encrypted with one of the keys.
func (keys NodeKeys) open(files ...File) bool {
	opened := map[string]bool{}
	for _, f := range files {
		if !opened[f.Key] && keys.find(f.Key) == nil {
			return false
		}
		opened[f.Key] = true
	}
	return true
}

// chooseNodeKey selects the key for the new generation's files. A node gets a new one whenever its
// signing key or the backup's owner is replaced, because a holder of either may have the old one too.
func (w *writer) chooseNodeKey() (err error) {
	madeFor := "a node without a key"
	if w.Origin != nil {
		madeFor = w.Origin.String()
	}
	if w.Passphrase == "" {
		madeFor += " and the recipients " + w.ownerKey.id
	}
	for _, k := range slices.Backward(w.keys.node) {
		if k.madeFor == madeFor && !w.changesOwner() {
			w.nodeKey = k.encryption()
			return nil
		}
	}

	key := nodeKey{madeFor: madeFor}
	if key.identity, err = NewIdentity(); err != nil {
		return fmt.Errorf("generate a key for the backup: %w", err)
	}
	w.keys.node = append(w.keys.node, key)
	w.nodeKey = key.encryption()

	// The backup has its own copy of the key, so a read-only or full data directory can still be saved.
	if err := appendKey(w.Data, key); err != nil {
		w.warn("the backup is whole, but the node could not keep its key, so a rebuild from it needs %s restored first: %v", KeysFile, err)
	}
	return nil
}

// appendKey adds a key to the [KeysFile]. Replacing the file could lose the key of a concurrent backup.
func appendKey(data string, key nodeKey) error {
	path := filepath.Join(data, KeysFile)
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(NodeKeys{key}.text())
	return errors.Join(err, f.Sync(), f.Close(), durable.Give(path, data), durable.SyncDir(data))
}
