package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path"
	"path/filepath"
	"slices"
	"time"

	"filippo.io/age"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/node/backup"
	"pyvnode/node/health"
	"pyvnode/node/network/founding"
	"pyvnode/node/problem"
	"pyvnode/node/records"
	"pyvnode/node/vault"
)

// restoringDir is the subdirectory in which a running node stages a restore.
const restoringDir = "restoring"

// RestoreOptions configures [Restore], [VerifyBackup] and [RestoreStore].
type RestoreOptions struct {
	Options
	LegacyDir string // see [BackupOptions]; used only by [RestoreStore]

	// See [backup.RestoreOptions].
	Unlock     func(passphrase bool) ([]age.Identity, error)
	Generation int
	Salvage    bool
	Progress   func(done, total uint64)
}

func (o *RestoreOptions) backup() backup.RestoreOptions {
	return backup.RestoreOptions{
		Unlock:     o.Unlock,
		Generation: o.Generation,
		Salvage:    o.Salvage,
		Describe:   describeStore,
		Ledger:     o.store(store.Options{}),
		Progress:   o.Progress,
	}
}

// Restore creates a data directory from a backup, with a [health.RestoreState]; see [backup.Restore].
// Unless o.Alone is set, the node signs nothing until all parties have reported the head of its log.
func Restore(ctx context.Context, from string, o RestoreOptions) (*backup.Result, error) {
	opts := o.backup()
	opts.Finish = func(dir string, r *backup.Result) error {
		if err := checkRestoredKey(dir, from, r.Origin); err != nil {
			return err
		}
		if err := restoreBackupLog(dir, from, r.Manifest); err != nil {
			return err
		}
		g, err := store.ReadGenesisFile(dir)
		if err != nil {
			return err
		}

		report := o.report(ctx, dir, r)
		return health.UpdateRestoreState(dir, func(s *health.RestoreState) {
			s.RestoreReport = report
			s.Waiting = !o.Alone
			s.Unreviewed = g.Private
			// The node may have been backed up before it had announced an earlier restore.
			s.Gap = health.Gap{From: cmp.Or(r.GapFrom, s.Gap.From, r.Time), Until: time.Now()}
		})
	}
	return backup.Restore(ctx, from, o.Data, opts)
}

// restored reports whether a data directory was restored and has not yet checked its log with peers.
func restored(data string) bool { return health.ReadRestoreState(data).Waiting }

// forgetRestored lets a restored node sign, once peers have reported the log's head or the operator
// has declared that nobody has more of it.
func forgetRestored(data string) error {
	if !restored(data) {
		return nil
	}
	return health.UpdateRestoreState(data, func(s *health.RestoreState) { s.Waiting = false })
}

// checkRestoredKey returns an error if the restored key is not that of the backed-up node. The secrets
// may be older than a key rotation: the next key is then installed, or else the retired one set aside.
func checkRestoredKey(dir, from string, want *ledger.Origin) error {
	key, err := ReadIdentity(dir)
	if errors.Is(err, ErrNoIdentity) {
		return nil
	}
	if err != nil || want == nil || ledger.OriginOf(key) == *want {
		return err
	}

	have := ledger.OriginOf(key)
	chain, err := ReadChain(dir)
	if err != nil {
		return err
	}
	if next, err := readKey(dir, NextIdentityFile); err == nil && ledger.OriginOf(next) == *want {
		return installNextKey(dir, chain)
	}
	for i := range chain.Links {
		if chain.At(i).Names(have) && !chain.Last().Names(have) {
			if err := keepDeriver(dir); err != nil {
				return err
			}
			_, err := backup.SetAside(filepath.Join(dir, IdentityFile))
			return err
		}
	}
	return &IdentityError{Path: from, Detail: fmt.Sprintf("it belongs to %v, but the backup is of %v", have, want)}
}

// restoreBackupLog records the restored backup as the last one. It also makes the node expect its
// other backups, so that it notices a missing disk.
func restoreBackupLog(dir, from string, m *backup.Manifest) error {
	from, err := filepath.Abs(from)
	if err != nil {
		return err
	}
	log := health.BackupLog{
		BackedUp: health.BackedUp{Time: m.Time, Dir: from, Secrets: m.Secrets()},
		Contents: contentsOf(m),
	}
	if log.Contents.VaultKey == "" { // releases up to 0.3.0 did not record it
		log.Contents.VaultKey = vault.KeyID(dir)
	}
	for _, d := range m.Destinations {
		log.Destinations = append(log.Destinations, health.Destination{Dir: d})
	}
	return log.Write(dir)
}

// VerifyBackup tests a backup and its key without restoring it; see [backup.Verify]. The result's
// failures are those of the backup that wrote the generation.
func VerifyBackup(ctx context.Context, from string, o RestoreOptions) (*backup.Result, error) {
	r, err := backup.Verify(ctx, from, o.backup())
	if err != nil {
		return nil, err
	}
	for _, c := range r.Stores {
		if c.Unchecked {
			r.Warnings = append(r.Warnings, c.Name+" was not fully checked when it was backed up, and may not open: unlock it, then back up again")
		}
	}
	switch {
	case r.Secrets().IsZero():
		r.Warnings = append(r.Warnings, "the backup has no secrets, not even the node's key")
	case o.Unlock == nil:
		r.Warnings = append(r.Warnings, "the secrets were not tested")
	case r.HasRetiredKey():
		return nil, backup.ErrRetiredKey
	}
	return r, nil
}

// RestoreStore replaces one store of a stopped node, or one file of it, by its copy in a backup. The
// old content is set aside.
func RestoreStore(ctx context.Context, from, name string, o RestoreOptions) (_ *backup.Result, err error) {
	name = path.Clean(filepath.ToSlash(name))
	s, root := findStore(name)
	if root == "" || s.Backup == BackupNever || s.Scope == ScopeNetwork {
		return nil, problem.Refuse(problem.ClassUsage, "usage", "name a path in the data directory, such as vault; the ledger needs a full restore",
			"%q is not a store that can be restored by itself", name)
	}
	g, err := records.OwnGenesis(o.Data)
	if err != nil {
		return nil, err
	}
	unlock, err := durable.LockDir(filepath.Join(o.Data, store.LedgerDir), false)
	if err != nil {
		return nil, fmt.Errorf("stop the node first: %s is %w", o.Data, err)
	}
	defer func() { err = errors.Join(err, unlock()) }()

	target := cmp.Or((&BackupOptions{LegacyDir: o.LegacyDir}).elsewhere(name), filepath.Join(o.Data, name))
	opts := o.backup()
	opts.Finish = func(staged string, _ *backup.Result) error { return checkKeepsKey(o.Data, staged, g) }
	r, aside, err := backup.Repair(ctx, from, name, target, opts, func(m *backup.Manifest) error {
		return checkOwnBackup(o.Data, g, m)
	})
	if err != nil {
		return nil, err
	}

	asOf := storeTime(r.Manifest, root)
	r.Warnings = append(r.Warnings, fmt.Sprintf("changes to %s after %s are lost", name, backup.FormatTime(asOf)))
	if key, err := ReadIdentity(o.Data); err == nil && name == IdentityFile && g.Predecessor != nil && !g.Names(ledger.OriginOf(key)) {
		r.Warnings = append(r.Warnings, "the current network does not name the restored key, which may be a retired one")
	}
	if aside != "" {
		r.Warnings = append(r.Warnings, fmt.Sprintf("the replaced copy is now %s: delete it once all is well", aside))
	}
	if name == vault.Dir {
		err = finishVaultRepair(o.Data, aside, r)
	}
	return r, err
}

// checkKeepsKey returns an error if a staged repair would replace a key that the network names by another.
func checkKeepsKey(data, staged string, g *ledger.Genesis) error {
	current, errCurrent := ReadIdentity(data)
	saved, errSaved := ReadIdentity(staged)
	if errCurrent == nil && errSaved == nil && g.Names(ledger.OriginOf(current)) && !current.Equal(saved) {
		return problem.Refuse(problem.ClassDisagree, "other-backup", "the node's key needs no repair; back it up with a recipient or a passphrase",
			"the backup has a retired key, so the current one was left in place").Try(problem.BackUp)
	}
	return nil
}

// checkOwnBackup returns an error if a generation belongs to another network or party.
func checkOwnBackup(data string, g *ledger.Genesis, m *backup.Manifest) error {
	ours := m.Held.Network == g.Network() || slices.Contains(predecessors(data, g), m.Held.Network)
	// A key that the network does not name may be a damaged or a retired one.
	if key, err := ReadIdentity(data); err == nil && m.Origin != nil && g.Names(ledger.OriginOf(key)) && g.Names(*m.Origin) {
		ours = ours && *m.Origin == ledger.OriginOf(key)
	}
	if !ours {
		return problem.Refuse(problem.ClassDisagree, "other-backup", "name this node's backup",
			"the backup is of another node, %v in the network %q", m.Origin, m.Name)
	}
	return nil
}

// finishVaultRepair keeps the outbox if it can, and has the node look for the names that are lost.
func finishVaultRepair(data, aside string, r *backup.Result) error {
	if aside != "" {
		left, err := vault.MoveOutbox(aside, filepath.Join(data, vault.Dir))
		if err != nil {
			return err
		}
		if left {
			r.Warnings = append(r.Warnings, "the record of sent email stays with the replaced vault, whose key may differ, and so do the codes of cards: letters may be sent twice")
		}
	}

	return health.UpdateRestoreState(data, func(s *health.RestoreState) {
		report := newRestoreReport(r)
		if s.RestoreReport != nil {
			report.Losses = append(s.Losses, report.Losses...)
		}
		s.RestoreReport = report
	})
}

// restore stages a backup and restarts the node to switch to it. The node must be unused. Unless
// alone is set, the restored node asks peers for the head of its log before it writes.
func (r *Running) restore(ctx context.Context, from string, alone bool, how backup.RestoreOptions, p problem.Progress) error {
	if !r.vacant() {
		return founding.ErrInUse
	}
	o := RestoreOptions{Options: r.o.Options, Unlock: how.Unlock, Generation: how.Generation, Salvage: how.Salvage, Progress: func(done, total uint64) {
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

// RestorePending reports whether a data directory holds a staged restore for [Settle] to put in place.
func RestorePending(dir string) bool { return exists(filepath.Join(dir, restoringDir)) }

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
