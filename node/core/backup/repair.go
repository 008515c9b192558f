package backup

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strconv"

	"pyvnode/ledger/durable"
	"pyvnode/node/base/problem"
)

// SetAsideInfix separates the name of a damaged or replaced store from a number.
const SetAsideInfix = ".set-aside-"

// SetAside renames a file or directory, and returns its new path. That is empty if it did not exist.
func SetAside(path string) (string, error) {
	aside := AsideName(path)
	err := durable.Rename(path, aside)
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	return aside, err
}

// AsideName returns the first unused path to which [SetAside] would rename path.
func AsideName(path string) string {
	for n := 1; ; n++ {
		if aside := path + SetAsideInfix + strconv.Itoa(n); !durable.Exists(aside) {
			return aside
		}
	}
}

// Repair replaces the file or directory at target by the backup's copy of the store with the given
// name, if accept allows the generation. It returns the path to which the old content was set aside.
func Repair(ctx context.Context, from, name, target string, o RestoreOptions, accept func(*Manifest) error) (_ *Result, aside string, err error) {
	r, err := newRestorer(ctx, from, o)
	if err != nil {
		return nil, "", err
	}
	if err := accept(r.m); err != nil {
		return nil, "", err
	}

	if aside, err = r.repair(ctx, name, target); err != nil {
		return nil, aside, err
	}
	return r.result(), aside, nil
}

// RepairMissing restores those stores in a directory of a data directory that it lacks, if accept allows the
// generation. It returns their number.
func RepairMissing(ctx context.Context, from, data, dir string, o RestoreOptions, accept func(*Manifest) error) (_ *Result, restored int, err error) {
	r, err := newRestorer(ctx, from, o)
	if err != nil {
		return nil, 0, err
	}
	if err := accept(r.m); err != nil {
		return nil, 0, err
	}

	for _, c := range r.m.Stores {
		target := filepath.Join(data, filepath.FromSlash(c.Name))
		if path.Dir(c.Name) != dir || !filepath.IsLocal(c.Name) || durable.Exists(target) {
			continue
		}
		if _, err := r.repair(ctx, c.Name, target); err != nil {
			return nil, restored, err
		}
		restored++
	}
	return r.result(), restored, nil
}

// MergeFunc returns the content of a file after a repair from its copy in a backup. If the file is missing,
// current is empty.
type MergeFunc func(current, saved []byte) ([]byte, error)

// RepairByMerging merges the backup's copies into the files at or below a path of a data directory, if accept
// allows the generation. It returns the names of the files that it has changed, also with an error.
func RepairByMerging(ctx context.Context, from, data, name string, merge MergeFunc, o RestoreOptions, accept func(*Manifest) error) (_ *Result, changed []string, err error) {
	r, err := newRestorer(ctx, from, o)
	if err != nil {
		return nil, nil, err
	}
	if err := accept(r.m); err != nil {
		return nil, nil, err
	}

	for _, c := range r.m.Stores {
		if !within(c.Name, name) || !filepath.IsLocal(c.Name) {
			continue
		}
		err := r.withCopy(ctx, c.Name, filepath.Join(data, filepath.FromSlash(c.Name)), func(staged, target string) error {
			isChanged, err := mergeInto(target, staged, merge)
			if isChanged {
				changed = append(changed, c.Name)
			}
			return err
		})
		if err != nil {
			return nil, changed, err
		}
	}
	return r.result(), changed, nil
}

// mergeInto merges a staged file into target, atomically, and reports whether that has changed target.
func mergeInto(target, staged string, merge MergeFunc) (bool, error) {
	saved, err := os.ReadFile(staged)
	if err != nil {
		return false, err
	}
	current, err := os.ReadFile(target)
	isMissing := errors.Is(err, fs.ErrNotExist)
	if err != nil && !isMissing {
		return false, err
	}
	merged, err := merge(current, saved)
	if err != nil || (!isMissing && bytes.Equal(merged, current)) {
		return false, err
	}

	// A second restore may be staging the same file, and must not overwrite this result.
	result := staged + "." + rand.Text()
	if err := durable.WriteFile(result, merged, durable.Private); err != nil {
		return false, err
	}
	if err := durable.Give(result, staged); err != nil {
		return false, err
	}
	if err := durable.Rename(result, target); err != nil {
		return false, err
	}
	return true, durable.SyncDir(filepath.Dir(target))
}

// repair replaces target by the copy of one store.
func (r *restorer) repair(ctx context.Context, name, target string) (aside string, err error) {
	err = r.withCopy(ctx, name, target, func(staged, target string) (err error) {
		if aside, err = SetAside(target); err != nil {
			aside = ""
			return err
		}
		return errors.Join(durable.Rename(staged, target), durable.SyncDir(filepath.Dir(target)))
	})
	return aside, err
}

// withCopy stages the copy of one store beside target, and calls install with both paths.
func (r *restorer) withCopy(ctx context.Context, name, target string, install func(staged, target string) error) (err error) {
	if linked, err := filepath.EvalSymlinks(target); err == nil { // stay on the disk that the link chose
		target = linked
	}

	staging := target + durable.Unfinished + "1"
	if err := os.RemoveAll(staging); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(staging)) }()
	r.only = name
	if err := r.stage(ctx, staging); err != nil {
		return err
	}
	staged := filepath.Join(staging, filepath.FromSlash(name))
	if _, err := os.Lstat(staged); err != nil {
		return problem.Refuse(problem.ClassNotFound, "no-backup", "check the name, or try an older generation",
			"generation %d has no copy of %s", r.m.Number, name)
	}
	return install(staged, target)
}

// ErrNeedsOwner is the error of [Catalog.RestoreFile] for a store that only the backup's owner can decrypt.
var ErrNeedsOwner = errors.New("only the backup's passphrase or key opens it")

// RestoreFile writes the newest intact copy of a store that is one file to path, with the node's keys
// alone. If the backup has none, the error wraps [fs.ErrNotExist].
func (c *Catalog) RestoreFile(ctx context.Context, name, path string) error {
	saved := c.lastGoodCopy(ctx, name)
	switch {
	case saved == nil || len(saved.Items) != 1:
		return fs.ErrNotExist
	case !c.canRead(saved.Items[0].Key):
		return ErrNeedsOwner
	}

	f, err := durable.Create(path, durable.Private)
	if err != nil {
		return err
	}
	defer func() { _ = f.Abort() }() // no-op after Commit
	in := &itemReader{ctx: ctx, catalog: c, key: saved.Items[0].Key, pieces: saved.Items[0].Pieces}
	defer in.close()
	if _, err := io.Copy(f, in); err != nil {
		return err
	}
	if err := durable.Give(f.Name(), filepath.Dir(path)); err != nil {
		return err
	}
	return f.Commit()
}
