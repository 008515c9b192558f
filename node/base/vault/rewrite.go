package vault

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/google/uuid"

	"pyvnode/ledger/durable"
)

// Forget erases entries atomically. It rewrites the file without their salts and data under a new
// data key, and overwrites the old file. Their published commitments remain but can no longer be
// linked to a person. It returns [ErrNoEntry] if any entry is missing.
//
// overwritten reports whether the old file could be overwritten. If not, its bytes, which the
// vault's key still opens, may remain on disk until the space is reused. They may also survive on
// storage that remaps writes (SSDs, snapshots), and always do in backups.
func (v *Vault) Forget(ctx context.Context, ids ...uuid.UUID) (overwritten bool, err error) {
	return v.Replace(ctx, ids, nil)
}

// Replace erases the entries in ids as [Vault.Forget] does, and adds others in the same atomic
// write. An added entry may reuse an erased ID; any other existing ID fails with [ErrOther].
func (v *Vault) Replace(ctx context.Context, ids []uuid.UUID, add []Entry) (overwritten bool, err error) {
	err = v.update(ctx, func() error {
		gone, added := map[uuid.UUID]bool{}, map[uuid.UUID]bool{}
		for _, id := range ids {
			if v.byID[id] == nil {
				return ErrNoEntry
			}
			gone[id] = true
		}
		if len(v.order)-len(gone)+len(add) > MaxEntries {
			return ErrTooMany
		}
		kept := v.storedExcept(gone)
		for i := range add {
			e := &add[i]
			if err := e.check(); err != nil {
				return err
			}
			if added[e.ID] || (v.byID[e.ID] != nil && !gone[e.ID]) {
				return ErrOther
			}
			kept, added[e.ID] = append(kept, e.stored()), true
		}
		files := slices.DeleteFunc(slices.Clone(ids), func(id uuid.UUID) bool { return v.byID[id].FileKey == Salt{} })
		if overwritten, err = v.rewrite(v.file.header, v.wrapping, kept); err != nil {
			return err
		}
		return v.removeFiles(files)
	})
	return overwritten, err
}

// storedExcept returns all entries but those in gone, ready to be written.
func (v *Vault) storedExcept(gone map[uuid.UUID]bool) []storedEntry {
	kept := make([]storedEntry, 0, len(v.order)-len(gone))
	for _, h := range v.order {
		if !gone[h.id] {
			kept = append(kept, storedEntry{h.id, h.ballot, h.salt, h.person, h.Details})
		}
	}
	return kept
}

// Rotate changes the vault's key and re-encrypts every entry. The old key opens only earlier
// copies, and so does the recovery key. overwritten is as for [Vault.Forget].
func (v *Vault) Rotate(ctx context.Context, key Key) (overwritten bool, err error) {
	how := newDerivation(key)
	wrapping, err := how.wrapping(key)
	if err != nil {
		return false, err
	}
	err = v.update(ctx, func() error {
		return outboxKey.rewrap(v, wrapping, func() error {
			return codesKey.rewrap(v, wrapping, func() error {
				next := v.file.header
				next.derivation = how
				if overwritten, err = v.rewrite(next, wrapping, v.storedExcept(nil)); err != nil {
					return err
				}
				v.key = key
				return Shred(v.path(recoveryFile))
			})
		})
	})
	return overwritten, err
}

// rewrite replaces the file with one that has the header next and only the kept entries, then
// overwrites the old file.
func (v *Vault) rewrite(next header, wrapping []byte, kept []storedEntry) (overwritten bool, err error) {
	next.Before = v.writes + 1
	raw, writes, err := next.sealAll(wrapping, kept)
	if err != nil {
		return false, err
	}
	// Keep a link to the old file until it is overwritten, so that the overwrite can be finished
	// after a crash.
	linked := os.Link(v.path(Sealed), v.path(old)) == nil && durable.SyncDir(v.dir) == nil
	if err := durable.WriteFile(v.path(Sealed), raw, 0o600); err != nil {
		return false, err // the next write cleans up
	}
	if &wrapping[0] != &v.wrapping[0] {
		clear(v.wrapping)
	}
	v.wrapping = wrapping
	if err := errors.Join(v.acknowledge(next.Vault, writes), destroyOld(v.dir, old, Sealed)); err != nil {
		return false, err
	}

	sums := readSums(v.dir)
	history := sums.history(v.file, &v.chain)
	if err := v.refresh(); err != nil {
		return linked, err
	}
	v.saveSums(history)
	return linked, nil
}

// tidy finishes a rewrite that a crash interrupted, if there was one.
func (v *Vault) tidy(ctx context.Context) (err error) {
	if _, err := os.Lstat(v.path(old)); err != nil {
		return nil // other leftovers can wait for the next write
	}
	unlock, err := v.lock(ctx)
	if errors.As(err, new(*fs.PathError)) {
		return nil // a read-only copy
	}
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, unlock()) }()
	return v.tidyLocked()
}

func (v *Vault) tidyLocked() error {
	return errors.Join(durable.RemoveUnfinished(v.dir, Sealed, Mark, sumFile, outboxKeyFile, codesKeyFile, recoveryFile), destroyOld(v.dir, old, Sealed))
}

// destroyOld overwrites and removes the old file. If that is still the current file, it removes
// only the link.
func destroyOld(dir, old, current string) (err error) {
	old = filepath.Join(dir, old)
	was, err := os.Lstat(old)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	is, err := os.Lstat(filepath.Join(dir, current))
	if err != nil {
		return err // the old file may be the only copy
	}
	if !os.SameFile(was, is) {
		if err := overwrite(old); err != nil {
			return err
		}
	}
	return errors.Join(os.Remove(old), durable.SyncDir(dir))
}
