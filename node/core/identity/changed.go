package identity

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
)

// IDFile holds the peer ID of the node's key. Any 32 bytes are a valid Ed25519 key, so only a
// comparison with this file reveals damage to them.
const IDFile = "identity.id"

// ChangedError reports that [File] holds another key than the one that the node has used.
type ChangedError struct {
	Was, Now ledger.Origin
}

func (e *ChangedError) Error() string {
	return fmt.Sprintf("%s is damaged or was replaced: this node was %v, but the file now holds the key of %v. "+
		"If you replaced it on purpose, stop the node and delete %s", File, e.Was, e.Now, IDFile)
}

// Explain implements [problem.Explained].
func (e *ChangedError) Explain() *problem.Problem {
	return &problem.Problem{
		Class:  problem.ClassBad,
		Reason: "bad-identity",
		Hint:   "otherwise stop the node, and restore the key from a backup",
		ToDo:   problem.Do(problem.RestoreStore, "", File),
	}
}

// Changed compares the key in a data directory with [IDFile]. It returns nil if they match, if either
// is unreadable, or if the network names the key, as it does after a key rotation.
func Changed(dir string) *ChangedError {
	raw, err := durable.ReadFile(filepath.Join(dir, File), maxIdentity)
	if err != nil {
		return nil
	}
	key, err := parseIdentity(raw)
	if err != nil {
		return nil
	}

	now := ledger.OriginOf(key)
	was, known := readID(dir)
	if !known || was == now {
		return nil
	}
	if g, err := store.ReadGenesisFile(dir); err == nil && g.Names(now) {
		return nil
	}
	return &ChangedError{Was: was, Now: now}
}

// CheckOwnFile is like [CheckFile] for the [File] of a data directory. It may also return a
// [*ChangedError].
func CheckOwnFile(path string) error {
	if changed := Changed(filepath.Dir(path)); changed != nil {
		return changed
	}
	return CheckFile(path)
}

// RememberID writes the node's peer ID to [IDFile], unless that would hide a changed key.
func RememberID(dir string, own ledger.Origin) error {
	if was, _ := readID(dir); was == own || Changed(dir) != nil {
		return nil
	}
	return writeID(dir, own)
}

// AcceptRestored records the key in [File] as the node's own, whichever key the node had before. Call it
// only for a key that comes from a verified backup. It does nothing if there is no key.
func AcceptRestored(dir string) error {
	key, err := Read(dir)
	if errors.Is(err, ErrMissing) {
		return nil
	}
	if err != nil {
		return err
	}

	if err := writeID(dir, ledger.OriginOf(key)); err != nil {
		return fmt.Errorf("record the ID of the restored key: %w", err)
	}
	return nil
}

func writeID(dir string, own ledger.Origin) error {
	return durable.WriteFile(filepath.Join(dir, IDFile), []byte(own.String()+"\n"), 0o600)
}

func readID(dir string) (id ledger.Origin, ok bool) {
	raw, err := durable.ReadFile(filepath.Join(dir, IDFile), maxIdentity)
	if err != nil {
		return id, false
	}
	id, err = ledger.ParseOrigin(strings.TrimSpace(string(raw)))
	return id, err == nil
}

// forgetID removes [IDFile], so that a new key does not count as a damaged one.
func forgetID(dir string) error {
	if err := os.Remove(filepath.Join(dir, IDFile)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("forget the former key: %w", err)
	}
	return nil
}
