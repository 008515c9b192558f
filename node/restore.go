package node

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"filippo.io/age"

	"pyvnode/ledger/store"
	"pyvnode/node/backup"
	"pyvnode/node/health"
	"pyvnode/node/network/founding"
	"pyvnode/node/problem"
)

// restoringDir is the subdirectory in which a running node stages a restore.
const restoringDir = "restoring"

// backUp writes a one-off backup for download from the console.
func (r *Running) backUp(ctx context.Context, dir string, to []age.Recipient, p problem.Progress) (*backup.Manifest, error) {
	o := r.o.Backup
	o.Dir, o.Data, o.Recipients = dir, r.o.Data, to
	o.Progress = func(done, total uint64) {
		p.Tell(problem.Work{What: "backing up", Unit: "entries", Done: done, Total: total})
	}
	before, err := health.LastBackup(r.o.Data)
	if err != nil {
		return nil, err
	}
	m, err := Backup(ctx, r.node, o)
	if err == nil && r.o.Backup.Dir != "" && before != nil { // do not disturb the scheduled backups
		err = health.KeepBackup(r.o.Data, before)
	}
	return m, err
}

// restore stages a backup and restarts the node to switch to it. The node must be unused. Unless
// alone is set, the restored node asks peers for the head of its log before it writes.
func (r *Running) restore(ctx context.Context, from string, alone bool, unlock func(passphrase bool) ([]age.Identity, error), p problem.Progress) error {
	if !r.vacant() {
		return founding.ErrInUse
	}
	o := RestoreOptions{Options: r.o.Options, Unlock: unlock, Progress: func(done, total uint64) {
		p.Tell(problem.Work{What: "restoring", Unit: "entries", Done: done, Total: total})
	}}
	o.Data, o.Alone, o.committed = filepath.Join(r.o.Data, restoringDir), alone, nil
	if err := os.RemoveAll(o.Data); err != nil {
		return err
	}
	if _, err := Restore(ctx, from, o); err != nil {
		return errors.Join(err, os.RemoveAll(o.Data))
	}
	if err := r.founding.Restored(); err != nil {
		return err
	}
	r.restart()
	return nil
}

// settleRestored moves a staged restore into the data directory. It resumes after an interruption.
func settleRestored(ctx context.Context, dir string, log *slog.Logger) error {
	making := filepath.Join(dir, restoringDir)
	if _, err := os.Lstat(filepath.Join(making, store.GenesisFile)); errors.Is(err, fs.ErrNotExist) {
		return os.RemoveAll(making) // everything is already in place
	}
	if now, err := store.ReadGenesisFile(dir); err == nil {
		if err := checkUnused(ctx, dir, now); err != nil { // the node wrote something during the restore
			log.Warn("the node stays as it is; the backup that was restored is not put in its place", "reason", err)
			return os.RemoveAll(making)
		}
	}
	if err := discard(dir); err != nil {
		return err
	}
	return backup.PutInPlace(making, dir)
}
