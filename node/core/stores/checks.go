package stores

import (
	"context"
	"encoding/json"
	"errors"
	"path/filepath"
	"unicode/utf8"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/node/base/settings"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/tlog/cosign"
)

// maxCheckedJSON exceeds the size limit of every JSON store, in bytes.
const maxCheckedJSON = 64 << 20

// CheckJSON is the check of a store that holds one JSON value.
func CheckJSON(path string) error {
	raw, err := durable.ReadFile(path, maxCheckedJSON)
	if err == nil && (!json.Valid(raw) || !utf8.Valid(raw)) {
		return &durable.DamageError{Path: path, Detail: "it is not valid JSON"}
	}
	return err
}

func checkChain(path string) error {
	_, err := datadir.ReadStoredChain(filepath.Dir(path))
	return err
}

func checkEarlierCheckpoints(path string) error {
	g, err := store.ReadGenesisFile(filepath.Dir(path))
	if err != nil { // the check of the earlier ledger reports that
		return CheckJSON(path)
	}
	return cosign.CheckSaved(g, path)
}

func checkDeriver(path string) error {
	_, err := identity.Deriver(filepath.Dir(path))
	return err
}

func checkPeerList(path string) error {
	_, err := settings.ReadPeerList(path)
	return err
}

// Unchanging returns the snapshot function of a key that is never replaced. A flipped bit would give
// another valid key, so any change counts as damage.
func Unchanging(check func(path string) error) func(context.Context, string) (*backup.Snapshot, error) {
	return func(ctx context.Context, path string) (*backup.Snapshot, error) {
		if err := check(path); err != nil {
			return nil, err
		}
		return backup.AppendOnly(ctx, path)
	}
}

func snapshotVault(ctx context.Context, dir string) (*backup.Snapshot, error) {
	v, err := vault.Inspect(ctx, dir)
	if errors.Is(err, vault.ErrNoVault) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}

	s := &backup.Snapshot{
		ID:      v.ID.String(),
		KeyID:   v.KeyID,
		Version: v.Version(),
		Extends: v.Extends,
		Files:   v.Files,
		Main:    vault.Sealed,
	}
	if !v.Checked {
		s.Unchecked = "its checksums are out of date until it is next unlocked"
	}
	return s, nil
}
