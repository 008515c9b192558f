package nodecmd

import (
	"context"
	"errors"
	"fmt"
	"os"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/core/backup"
)

// backupSource is a backup to read.
type backupSource struct {
	name string // as the user gave it
	dir  string
}

// withBackup calls use with the backup at a path. A file that was downloaded from the console is
// unpacked into a temporary directory first, along with its second file, if shares names that.
func withBackup(ctx context.Context, path, shares string, use func(backupSource) error) (err error) {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		if shares != "" {
			return terminal.UsageError("--key-shares is only for a backup that was downloaded", "a backup directory has its key shares")
		}
		return use(backupSource{name: path, dir: path}) // the reader explains a missing backup
	}

	dir, err := os.MkdirTemp("", "pyvnode-backup-")
	if err != nil {
		return fmt.Errorf("unpack %s: %w", path, err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()

	err = terminal.WithFile(path, func(f *os.File) error { return backup.Unpack(ctx, f, dir) })
	if err != nil {
		return fmt.Errorf("unpack %s: %w", path, err)
	}
	if shares != "" {
		err = terminal.WithFile(shares, func(f *os.File) error { return backup.UnpackShares(ctx, f, dir) })
		if err != nil {
			return fmt.Errorf("unpack %s: %w", shares, err)
		}
	}
	return use(backupSource{name: path, dir: dir})
}
