package datadir

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"pyvnode/ledger/store"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/network/founding"
)

// A node that finds no ledger creates a provisional network, so that it is usable at once. Until
// something is written there, an administrator can found or join another network instead. The
// choice is stored in [founding.File], and [Dir.Settle] applies it before the node restarts.

// Settle completes a rebuild or the switch to a certified successor, and then moves the node into the network
// chosen in the console, if it is not there yet. Unless the choice is a successor, it does nothing if
// the current network was chosen deliberately or has entries.
func (d Dir) Settle(ctx context.Context, log *slog.Logger) error {
	if err := finishRebuilds(d.Path); err != nil {
		return err
	}
	defer d.releaseWriteLogs(log)

	if err := d.followChain(ctx, log); err != nil {
		return err
	}
	state, err := founding.Read(d.Path)
	if err != nil {
		return nil // treat as undecided; founding.Start logs the error
	}
	if state.Restored {
		if err := d.settleRestored(ctx, log); err != nil {
			return err
		}
		return founding.Recover(d.Path).Write(d.Path) // the backup may have an answer
	}
	decided, err := state.Genesis()
	if err != nil || decided == nil {
		return err
	}
	now, err := store.ReadGenesisFile(d.Path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return err
	case now.Network() == decided.Network():
		return nil
	case succeeds(decided, now):
		if state.Plan != nil { // this node is the founder
			if decided, err = d.seal(ctx, state, decided); err != nil {
				return err
			}
		}
	default:
		if err := d.checkUnused(ctx, now); err != nil {
			log.Warn("the node stays in its current network; the choice made in the console is discarded", "decided", decided.Name, "reason", err)
			return (&founding.State{}).Write(d.Path)
		}
		if err := d.discard(); err != nil {
			return err
		}
	}
	_, err = d.Join(ctx, decided, state.Peers...)
	return err
}

// settleRestored moves a staged restore into the data directory. It resumes after an interruption.
func (d Dir) settleRestored(ctx context.Context, log *slog.Logger) error {
	making := filepath.Join(d.Path, RestoringDir)
	if _, err := os.Lstat(filepath.Join(making, store.GenesisFile)); errors.Is(err, fs.ErrNotExist) {
		return os.RemoveAll(making) // everything is already in place
	}
	if now, err := store.ReadGenesisFile(d.Path); err == nil {
		if err := d.checkUnused(ctx, now); err != nil { // the node wrote something during the restore
			log.Warn("the node stays as it is; the backup that was restored is not put in its place", "reason", err)
			return os.RemoveAll(making)
		}
	}
	if err := d.discard(); err != nil {
		return err
	}
	if err := os.RemoveAll(filepath.Join(d.Path, FingerprintFile)); err != nil { // it describes the discarded node
		return err
	}
	if err := d.setVaultAside(making, log); err != nil {
		return err
	}
	if err := backup.PutInPlace(making, d.Path); err != nil {
		return err
	}
	return ForgetPendingJoin(d.Path)
}

// setVaultAside renames the node's vault if the restore staged in making would overwrite it. The vault
// may hold members who were entered before the restore.
func (d Dir) setVaultAside(making string, log *slog.Logger) error {
	if !vault.Exists(making) {
		return nil
	}
	aside, err := backup.SetAside(filepath.Join(d.Path, vault.Dir))
	if err != nil {
		return fmt.Errorf("set the vault aside: %w", err)
	}
	if aside != "" {
		log.Warn("the backup's vault replaces this node's, which was set aside", "path", aside)
	}
	return nil
}
