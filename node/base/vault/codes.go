package vault

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/record"
)

// The codes of voting cards are kept in one encrypted file per ballot, so that they can be deleted
// without the key. The files' content is opaque to this package.
const (
	codesDir     = "codes"
	codesKeyFile = "codes.key"
	maxCodes     = 1 << 30
)

func codesFile(ballot record.ContentID) string { return filepath.Join(codesDir, ballot.String()) }

// BallotsWithCodes lists the ballots whose codes a data directory's vault holds.
func BallotsWithCodes(data string) (all []record.ContentID) {
	files, _ := os.ReadDir(filepath.Join(data, Dir, codesDir)) // usually missing
	for _, f := range files {
		if id, err := record.ParseContentID(f.Name()); err == nil {
			all = append(all, id)
		}
	}
	return all
}

// ReadCodes returns a ballot's codes, or nil if there are none.
func (v *Vault) ReadCodes(ballot record.ContentID) (plain []byte, err error) {
	err = v.read(func() error { plain, err = v.readCodes(ballot); return err })
	return plain, err
}

func (v *Vault) readCodes(ballot record.ContentID) ([]byte, error) {
	raw, err := durable.ReadFile(v.path(codesFile(ballot)), maxCodes)
	if err != nil {
		return nil, replaced(err, os.ErrNotExist, nil)
	}
	aead, err := codesKey.cipher(v, true)
	if err != nil {
		return nil, err
	}
	plain, err := openSealed(aead, raw, ballot[:])
	if err != nil {
		return nil, v.damaged(codesDir, errBadFrame)
	}
	return plain, nil
}

// UpdateCodes atomically and durably replaces a ballot's codes with the result of change. An empty
// result deletes them.
func (v *Vault) UpdateCodes(ctx context.Context, ballot record.ContentID, change func([]byte) ([]byte, error)) error {
	return v.update(ctx, func() error {
		before, err := v.readCodes(ballot)
		if err != nil {
			return err
		}
		after, err := change(before)
		switch {
		case err != nil || bytes.Equal(before, after):
			return err
		case len(after) == 0:
			return deleteCodes(v.dir, ballot)
		}

		if err := durable.MkdirAll(v.path(codesDir)); err != nil {
			return err
		}
		aead, err := codesKey.cipher(v, before != nil)
		if err := errors.Join(err, durable.RemoveUnfinished(v.path(codesDir), ballot.String())); err != nil {
			return err
		}
		return durable.WriteFile(v.path(codesFile(ballot)), appendSealed(nil, aead, after, ballot[:]), 0o600)
	})
}

// DeleteCodes overwrites and removes a ballot's codes. It needs no key.
func DeleteCodes(ctx context.Context, data string, ballot record.ContentID) error {
	return WithWriteLock(ctx, data, func() error { return deleteCodes(filepath.Join(data, Dir), ballot) })
}

func deleteCodes(dir string, ballot record.ContentID) error {
	files, err := durable.Glob(filepath.Join(dir, codesDir), ballot.String()+"*") // with the remains of a crash
	for _, file := range files {
		err = errors.Join(err, Shred(file))
	}
	return err
}
