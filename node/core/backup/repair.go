package backup

import (
	"context"
	"errors"
	"io/fs"
	"os"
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
	if linked, err := filepath.EvalSymlinks(target); err == nil { // stay on the disk that the link chose
		target = linked
	}

	staging := target + durable.Unfinished + "1"
	if err := os.RemoveAll(staging); err != nil {
		return nil, "", err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(staging)) }()
	r.only = name
	if err := r.stage(ctx, staging); err != nil {
		return nil, "", err
	}
	staged := filepath.Join(staging, filepath.FromSlash(name))
	if _, err := os.Lstat(staged); err != nil {
		return nil, "", problem.Refuse(problem.ClassNotFound, "no-backup", "check the name, or try an older generation",
			"generation %d has no copy of %s", r.m.Number, name)
	}

	if aside, err = SetAside(target); err != nil {
		return nil, "", err
	}
	return r.result(), aside, errors.Join(durable.Rename(staged, target), durable.SyncDir(filepath.Dir(target)))
}
