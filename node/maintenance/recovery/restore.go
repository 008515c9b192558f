package recovery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"filippo.io/age"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/removals"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/records"
	"pyvnode/node/core/stores"
	"pyvnode/p2p/netstatus"
)

// RestoreOptions configures [Restore], [VerifyBackup] and [RestoreStore].
type RestoreOptions struct {
	datadir.Options
	Stores    stores.Table // see [BackupOptions]
	LegacyDir string       // see [BackupOptions]; used only by [RestoreStore]

	// See [backup.RestoreOptions].
	Unlock     func(passphrase bool) ([]age.Identity, error)
	NoSecrets  bool
	Generation int
	Salvage    bool
	Progress   func(done, total uint64)
}

func (o *RestoreOptions) backup() backup.RestoreOptions {
	return backup.RestoreOptions{
		Unlock:     o.Unlock,
		NoSecrets:  o.NoSecrets,
		Generation: o.Generation,
		Salvage:    o.Salvage,
		Describe:   storeTable{o.Stores}.describeStore,
		Harmless:   []string{datadir.PendingJoinFile, datadir.SyncLockFile},
		Ledger:     datadir.StoreOptions(o.Options, store.Options{}),
		Progress:   o.Progress,
	}
}

// Restore creates a data directory from a backup, with a [health.RestoreState]; see [backup.Restore].
// Unless o.Alone is set, the node signs nothing until all parties have reported the head of its log.
// A log that was known to lack entries when it was backed up still counts as short.
func Restore(ctx context.Context, from string, o RestoreOptions) (*backup.Result, error) {
	if len(o.Stores) == 0 {
		return nil, errNoStores
	}
	opts := o.backup()
	opts.Finish = func(dir string, r *backup.Result) error {
		if err := o.checkRestoredKey(dir, from, r.Origin); err != nil {
			return err
		}
		if err := identity.AcceptRestored(dir); err != nil {
			return err
		}
		if err := restoreBackupLog(dir, from, r.Manifest); err != nil {
			return err
		}
		if r.IncompleteLedgers() > 0 { // so that commands read the last copy, and audits do not call it damaged
			if err := durable.WriteFile(filepath.Join(dir, health.FetchingFile), nil, 0o600); err != nil {
				return fmt.Errorf("record that a final ledger is missing: %w", err)
			}
		}
		g, err := store.ReadGenesisFile(dir)
		if err != nil {
			return err
		}

		staged := o.Options
		staged.Data = dir
		if err := datadir.RestoreSaved(ctx, staged, r); err != nil {
			return fmt.Errorf("restore the entries that a rebuild had saved: %w", err)
		}

		if _, err := installShares(ctx, dir, r); err != nil {
			return err
		}

		former := health.LogSize{Network: g.Network(), Entries: r.FormerSize}
		if r.Origin != nil {
			former.Origin = *r.Origin
		}

		report := o.report(ctx, dir, r)
		return health.UpdateRestoreState(dir, func(s *health.RestoreState) {
			s.RestoreReport = report
			s.NeverRun = isParty(dir, g)
			s.RollBack(g, health.Rollback{
				Cause:  netstatus.PauseRestored,
				Since:  r.CompleteUntil(),
				Signed: former,
				Alone:  o.Alone,
			})
		})
	}

	r, err := backup.Restore(ctx, from, o.Data, opts)
	if err != nil {
		return r, err
	}
	if err := datadir.ForgetPendingJoin(o.Data); err != nil { // the restore itself is complete
		r.Warnings = append(r.Warnings, err.Error())
	}
	return r, nil
}

// isParty reports whether a data directory has a key that signs in a network.
func isParty(data string, g *ledger.Genesis) bool {
	key, err := identity.Read(data)
	return err == nil && (g.Names(ledger.OriginOf(key)) || g.MayWrite(ledger.OriginOf(key)))
}

// Stage restores a backup beside the unused node that runs in o.Data. [datadir.Dir.Settle] puts it in
// place.
func Stage(ctx context.Context, from string, o RestoreOptions) error {
	o.Data = filepath.Join(o.Data, datadir.RestoringDir)
	if err := os.RemoveAll(o.Data); err != nil {
		return err
	}
	if _, err := Restore(ctx, from, o); err != nil {
		return errors.Join(err, os.RemoveAll(o.Data))
	}
	return nil
}

// checkRestoredKey returns an error if the restored key is not that of the backed-up node. The secrets
// may be older than a key rotation: the next key is then installed, or else the retired one set aside.
func (o *RestoreOptions) checkRestoredKey(dir, from string, want *ledger.Origin) error {
	key, err := identity.Read(dir)
	if errors.Is(err, identity.ErrMissing) {
		return nil
	}
	if err != nil || want == nil || ledger.OriginOf(key) == *want {
		return err
	}

	have := ledger.OriginOf(key)
	chain, err := datadir.ReadChain(dir)
	if err != nil {
		return err
	}
	if next, err := identity.ReadNext(dir); err == nil && ledger.OriginOf(next) == *want {
		return o.Stores.Dir(dir).InstallNextKey(chain)
	}
	for i := range chain.Links {
		if chain.At(i).Names(have) && !chain.Last().Names(have) {
			if err := identity.KeepDeriver(dir); err != nil {
				return err
			}
			_, err := backup.SetAside(filepath.Join(dir, identity.File))
			return err
		}
	}
	return &identity.Error{Path: from, Detail: fmt.Sprintf("it belongs to %v, but the backup is of %v", have, want)}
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

	// Record only the secrets that were really restored, so that the node does not later warn that
	// the others are missing. The vault's key ID is read from disk, because backups of releases up
	// to 0.3.0 do not have it.
	log.Contents.VaultKey = vault.KeyID(dir)
	if !durable.Exists(filepath.Join(dir, identity.File)) {
		log.Contents.Keys = nil
	}

	for _, d := range m.Destinations {
		log.Destinations = append(log.Destinations, health.Destination{Dir: d})
	}
	if d := log.Destination(from); d != nil {
		d.Contents = log.Contents
	} else { // a download, or a copy of a directory, to which no later backup will go
		log.Contents.Shares = nil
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
	case o.NoSecrets:
		r.Warnings = append(r.Warnings, "the secrets were not tested")
	case r.HasRetiredKey():
		return nil, backup.ErrRetiredKey
	}
	return r, nil
}

// RestoreStore replaces one store of a stopped node, or one file of it, by its copy in a backup. The
// old content is set aside. For a [stores.Collection], it restores only the files that are missing.
// If the collection has a Merger, it merges the copies into the files instead.
func RestoreStore(ctx context.Context, from, name string, o RestoreOptions) (_ *backup.Result, err error) {
	g, err := records.OwnGenesis(o.Data)
	if err != nil {
		return nil, err
	}

	name = path.Clean(filepath.ToSlash(name))
	s, root := o.Stores.Find(name)
	collection, isCollection := maps.Collect(o.Stores.Collections())[name]
	isRestorable := root != "" && s.Backup != stores.BackupNever && s.Scope != stores.ScopeNetwork
	if !isRestorable && !isCollection && name != trustee.Dir {
		return nil, problem.Refuse(problem.ClassUsage, "usage", "name a path in the data directory, such as vault; a damaged ledger needs a rebuild",
			"%q is not a store that can be restored by itself", name)
	}
	accept := func(m *backup.Manifest) error { return checkOwnBackup(o.Data, g, m) }
	if c := cmp.Or(collection, s.Collection); c != nil && c.Merger != nil {
		return restoreByMerging(ctx, from, name, c, o, accept)
	}

	unlock, err := durable.LockDir(filepath.Join(o.Data, store.LedgerDir), false)
	if err != nil {
		return nil, fmt.Errorf("stop the node first: %s is %w", o.Data, err)
	}
	defer func() { err = errors.Join(err, unlock()) }()

	switch {
	case isCollection:
		return restoreMissingFiles(ctx, from, name, o, accept)
	case name == trustee.Dir:
		return restoreShares(ctx, from, o, accept)
	}

	target := cmp.Or((&BackupOptions{LegacyDir: o.LegacyDir}).elsewhere(name), filepath.Join(o.Data, name))
	if s.Collection != nil {
		if err := s.Collection.CheckReplace(target); err != nil {
			return nil, err
		}
	}
	opts := o.backup()
	if opts.NodeKeys, err = backup.ReadNodeKeys(o.Data); err != nil {
		return nil, err
	}
	isAgenda := path.Dir(name) == ballots.AgendaDir
	opts.Finish = func(staged string, _ *backup.Result) error {
		if isAgenda && durable.Exists(filepath.Join(staged, name)) {
			return ballots.SetStaffOnly(staged, name)
		}
		return checkKeepsKey(o.Data, staged, g)
	}
	r, aside, err := backup.Repair(ctx, from, name, target, opts, accept)
	if err != nil {
		return nil, err
	}

	asOf := o.storeTime(r.Manifest, root)
	if name != backup.KeysFile { // those are merged
		r.Warnings = append(r.Warnings, fmt.Sprintf("changes to %s after %s are lost", name, backup.FormatTime(asOf)))
	}
	if key, err := identity.Read(o.Data); err == nil && name == identity.File && g.Predecessor != nil && !g.Names(ledger.OriginOf(key)) {
		r.Warnings = append(r.Warnings, "the current network does not name the restored key, which may be a retired one")
	}
	if isAgenda {
		r.Warnings = append(r.Warnings, "only staff can now check members in, until the chair lets members check in themselves again")
	}
	if aside != "" {
		r.Warnings = append(r.Warnings, fmt.Sprintf("the replaced copy is now %s: delete it once all is well", aside))
	}
	if s.Backup == stores.BackupSecret && s.Collection == nil && o.undoesRemoval(r, root) {
		r.Warnings = append(r.Warnings, undoneRemovals)
	}
	if err := health.NoteStoreRestored(o.Data, root); err != nil {
		return r, err
	}
	switch name {
	case identity.File:
		err = identity.AcceptRestored(o.Data)
	case vault.Dir:
		err = o.finishVaultRepair(aside, r)
	case path.Join(vault.Dir, vault.Sealed):
		err = o.finishVaultRepair("", r) // the outbox stayed in place
	}
	return r, err
}

// restoreMissingFiles leaves existing files alone, so that no marker of an erasure is replaced.
func restoreMissingFiles(ctx context.Context, from, dir string, o RestoreOptions, accept func(*backup.Manifest) error) (*backup.Result, error) {
	r, restored, err := backup.RepairMissing(ctx, from, o.Data, dir, o.backup(), accept)
	if err == nil && restored == 0 {
		return nil, problem.Refuse(problem.ClassNotFound, "no-backup", "try an older generation. To replace a damaged file, add its full ID to the path",
			"generation %d has no file that this node lacks", r.Number)
	}
	return r, err
}

// restoreByMerging repairs one file of a collection, or all of them. The ledger says which objects are erased.
func restoreByMerging(ctx context.Context, from, name string, c *stores.Collection, o RestoreOptions, accept func(*backup.Manifest) error) (_ *backup.Result, err error) {
	l, err := datadir.OpenForReading(ctx, o.Options) // its lock keeps the node from starting
	if errors.Is(err, durable.ErrLocked) {
		return nil, fmt.Errorf("stop the node first: %w", err)
	}
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, l.Close()) }()

	merge, err := c.Merger(ctx, o.Data, l.Reader)
	if err != nil {
		return nil, err
	}
	r, changed, err := backup.RepairByMerging(ctx, from, o.Data, name, merge, o.backup(), accept)
	for _, file := range changed {
		err = errors.Join(err, health.NoteStoreRestored(o.Data, file))
	}
	if err == nil && changed == nil {
		return nil, problem.Refuse(problem.ClassNotFound, "no-backup",
			"check the name, or try an older generation. If no backup has a damaged document, erase its record",
			"generation %d has nothing in %s that this node lacks and has not erased", r.Number, name)
	}
	return r, err
}

// checkKeepsKey returns an error if a staged repair would replace a key that the network names by another.
func checkKeepsKey(data, staged string, g *ledger.Genesis) error {
	current, errCurrent := identity.Read(data)
	saved, errSaved := identity.Read(staged)
	if errCurrent == nil && errSaved == nil && g.Names(ledger.OriginOf(current)) && !current.Equal(saved) {
		return problem.Refuse(problem.ClassDisagree, "other-backup", "the node's key needs no repair; back it up",
			"the backup has a retired key, so the current one was left in place").Try(problem.BackUp)
	}
	return nil
}

// checkOwnBackup returns an error if a generation belongs to another network or party.
func checkOwnBackup(data string, g *ledger.Genesis, m *backup.Manifest) error {
	ours := m.Held.Network == g.Network() || slices.Contains(datadir.Predecessors(data, g), m.Held.Network)
	// A key that the network does not name may be a damaged or a retired one.
	if key, err := identity.Read(data); err == nil && m.Origin != nil && g.Names(ledger.OriginOf(key)) && g.Names(*m.Origin) {
		ours = ours && *m.Origin == ledger.OriginOf(key)
	}
	if !ours {
		return problem.Refuse(problem.ClassDisagree, "other-backup", "name this node's backup",
			"the backup is of another node, %v in the network %s", m.Origin, m.Held.Network.Short())
	}
	return nil
}

const undoneRemovals = "this copy may be from before an erasure, a change of password or the removal of a user or token. " +
	"If that concerned this store, it is undone now, so repeat it"

// undoesRemoval reports whether the node has erased or revoked something since a restored copy was made. After a failed
// backup, that copy is older than its generation.
func (o *RestoreOptions) undoesRemoval(r *backup.Result, name string) bool {
	last := removals.Last(o.Data)
	isCarried := slices.ContainsFunc(r.Failures, func(f backup.Failure) bool { return strings.HasPrefix(f.Store, name) })
	return last != "" && (last != r.Removal || isCarried)
}

// finishVaultRepair keeps the outbox if it can, and has the node look for the names that are lost.
func (o *RestoreOptions) finishVaultRepair(aside string, r *backup.Result) error {
	data := o.Data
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
		report := o.newRestoreReport(r)
		report.Add(vault.Dir, outdatedClaims)
		if o.undoesRemoval(r, vault.Dir) {
			report.Add(vault.Dir, undoneRemovals)
		}
		if s.RestoreReport != nil {
			report.Losses = append(s.Losses, report.Losses...)
		}
		s.RestoreReport = report
	})
}
