package privacy

import (
	"context"
	"errors"
	"os"
	"path/filepath"

	"pyvnode/node/base/vault"
	"pyvnode/node/core/backup"
)

// Eraser removes the selected people from the store at path, or reports that they remain there. It
// changes nothing in a dry run.
type Eraser func(ctx context.Context, e *Erasure, path string) error

// Store is a file or directory with personal data.
type Store struct {
	Path  string
	Erase Eraser
}

// FromVault is the [Eraser] of vaults that were set aside, or stayed with an earlier network. It tries
// the key of the node's own vault.
func FromVault(ctx context.Context, e *Erasure, dir string) (err error) {
	if abs, err := filepath.Abs(dir); err != nil || abs == filepath.Join(e.vault.DataDir(), vault.Dir) {
		return err // [Erase] does that one last
	}
	other, err := vault.OpenBeside(ctx, e.vault, dir)
	if errors.Is(err, vault.ErrNoVault) {
		return nil
	}
	if err != nil {
		e.Remains("The copy in %s has another passphrase or is damaged, so it is not erased. Delete it if you no longer need it.", dir)
		return nil
	}
	defer func() { err = errors.Join(err, other.Close()) }()

	entries, err := e.entriesIn(other)
	e.report.Elsewhere = e.report.Elsewhere || len(entries) > 0
	if err != nil || e.DryRun {
		return err
	}
	if err := e.forget(ctx, other, entries); err != nil {
		return err
	}
	for _, app := range e.Index.apps {
		if app.SweepCopy != nil {
			err = errors.Join(err, app.SweepCopy(ctx, other))
		}
	}
	return err
}

// ConsoleBackup is the [Eraser] of a backup that waits in the data directory.
func ConsoleBackup(_ context.Context, e *Erasure, path string) error {
	if e.DryRun {
		return nil
	}
	return backup.DiscardConsoleDir(path, backup.Erased)
}

// Entirely is the [Eraser] of temporary copies.
func Entirely(_ context.Context, e *Erasure, path string) error {
	if e.DryRun {
		return nil
	}
	return os.RemoveAll(path)
}
