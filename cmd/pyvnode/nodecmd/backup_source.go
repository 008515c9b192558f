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
// unpacked into a temporary directory first.
func withBackup(ctx context.Context, path string, use func(backupSource) error) (err error) {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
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
	return use(backupSource{name: path, dir: dir})
}
