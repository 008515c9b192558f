package recovery

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/removals"
	"pyvnode/node/base/sandbox"
	"pyvnode/node/base/settings"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/records"
	"pyvnode/node/core/stores"
)

// BackupOptions configures [Backup].
type BackupOptions struct {
	Stores    stores.Table // everything that the data directory can contain
	Dir       string       // the backup directory
	Data      string       // the data directory
	Config    string       // the configuration file; empty if there is none
	LegacyDir string       // see [settings.Config.LegacyDir]
	MinFree   uint64       // see [datadir.Options]
	// Copied, if not nil, sets [health.Destination.Copied] for the directory.
	Copied *bool
	// Safeguards, if not nil, is used instead of the stored state. The files of a stopped node can reveal
	// a rollback that it has not recorded yet.
	Safeguards *health.RestoreState
	backup.Options

	download    bool                                                    // the directory is temporary, and so is not remembered
	byNode      bool                                                    // the running node backs up to its configured directory
	checkpoints func(context.Context, string) (*backup.Snapshot, error) // see ReadAhead
	shares      backup.Shares
	removal     string
	unopened    backup.UnopenedLedger // see BackupWithoutLedger
}

// ReadAhead reads the things that must not be newer than the backup's ledger. A checkpoint is useless without
// all its entries, and a destroyed key share must leave the backup only with the count. Call it before
// taking a snapshot of the ledger. [Backup] calls it otherwise.
func (o *BackupOptions) ReadAhead() {
	o.shares = KeyShares(o.Data)
	o.removal = removals.Last(o.Data)

	raw, err := os.ReadFile(filepath.Join(o.Data, datadir.CheckpointsFile))
	o.checkpoints = func(context.Context, string) (*backup.Snapshot, error) {
		switch {
		case errors.Is(err, fs.ErrNotExist):
			return nil, nil
		case err != nil:
			return nil, err
		case !json.Valid(raw):
			return nil, errors.New("it is damaged")
		}
		content := func() ([]byte, error) { return raw, nil }
		return &backup.Snapshot{Files: map[string]func() ([]byte, error){"": content}}, nil
	}
}

// BackupOptionsOf returns the backup options for a configuration.
func BackupOptionsOf(c *settings.Config, all stores.Table) BackupOptions {
	return BackupOptions{
		Stores:    all,
		Dir:       c.Text(settings.BackupDir),
		Data:      c.Data(),
		Config:    c.File,
		LegacyDir: c.LegacyDir(),
		MinFree:   datadir.MinFree(c),
		Options:   backup.Options{Recipients: c.Recipients()},
	}
}

// elsewhere returns the path of a store that the settings can place outside the data directory, and
// "" for any other.
func (o *BackupOptions) elsewhere(name string) string {
	top, rest, _ := strings.Cut(name, "/")
	switch {
	case top == settings.LegacyDirName && o.LegacyDir != "":
		return filepath.Join(o.LegacyDir, rest)
	case name == stores.SettingsFile:
		return o.Config
	}
	return ""
}

// describer returns the description of the stores for one backup.
func (o *BackupOptions) describer(reader *records.Reader) backup.Describe {
	snapshots := map[*stores.Collection]func(context.Context, string) (*backup.Snapshot, error){}
	for _, c := range o.Stores.Collections() {
		snapshots[c] = c.Snapshots(reader)
	}

	return func(name string) (backup.Source, bool) {
		source, ok := storeTable{o.Stores}.describeStore(name)
		if s, _ := o.Stores.Find(name); ok && s.Collection != nil {
			source.Snapshot = snapshots[s.Collection]
			source.IfMissing = func(ctx context.Context) *backup.Snapshot {
				snapshot, _ := source.Snapshot(ctx, filepath.Join(o.Data, name)) // an error only confirms that it is missing
				return snapshot
			}
		}
		return source, ok
	}
}

// sources returns the stores to back up besides the ledgers.
func (o *BackupOptions) sources(ctx context.Context, reader *records.Reader, describe backup.Describe) (all []backup.Source) {
	for _, s := range o.Stores {
		found := maps.Collect(stores.Matches(o.Data, s.Path))
		if path := o.elsewhere(s.Path); path != "" {
			found[s.Path] = path
		}
		if len(found) == 0 || (s.Needed != nil && !s.Needed(ctx, reader)) {
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(found)) {
			if source, ok := describe(name); ok {
				source.Path = found[name]
				if s.Path == datadir.CheckpointsFile {
					source.Snapshot = o.checkpoints
				}
				all = append(all, source)
			}
		}
	}
	return all
}

// Backup adds a generation to a node's backup; see [backup.Write], which may return both a result and
// an error. It records the outcome in the data directory, if that is writable.
func Backup(ctx context.Context, reader *records.Reader, o BackupOptions) (*backup.Result, error) {
	if len(o.Stores) == 0 {
		return nil, errNoStores
	}
	dir, err := filepath.Abs(o.Dir)
	if err != nil {
		return nil, err
	}
	for _, name := range o.AcceptLoss {
		if !(storeTable{o.Stores}).isBackedUp(path.Clean(name)) {
			return nil, problem.Refuse(problem.ClassUsage, "usage", "name a path in the data directory, such as vault",
				"%q is not a store that is backed up", name)
		}
	}
	o.Least = 2 * o.MinFree // stay above the threshold of the low-disk warning
	restore := health.ReadRestoreState(o.Data)
	if o.Safeguards != nil {
		restore = *o.Safeguards
	}
	if restore.RestoreReport != nil {
		o.KeepAll = true // the restored generation may have been the wrong one
	}
	if restore.Signed.Entries > 0 {
		o.KeepAll = true // an old generation may have the entries that the node's log lacks
	}
	log, _ := health.ReadBackupLog(o.Data) // a damaged one is replaced
	if d := log.Destination(dir); d != nil {
		o.Expected = true
		o.Restored = d.Restored
	}
	if err := o.checkMounted(log, dir); err != nil {
		return nil, errors.Join(err, o.record(dir, nil, err))
	}

	if o.checkpoints == nil {
		o.ReadAhead()
	}
	earlier := datadir.OpenEarlierLedgers(ctx, o.Data, reader)
	defer earlier.Close()
	unsaved := saveProofs(ctx, o.Data, earlier.Final) // can create a store, so it must run before o.sources

	o.shares.IsCounted = countedIn(ctx, o.Data, reader)
	describe := o.describer(reader)
	of := backup.Node{
		Store:         reader.Store(),
		Data:          o.Data,
		Sources:       o.sources(ctx, reader, describe),
		Describe:      describe,
		Irreplaceable: []string{vault.Dir},
		DigestKey:     []byte(rand.Text()),
		Predecessors:  datadir.Predecessors(o.Data, reader.Genesis()),
		Earlier:       earlier.Final,
		Incomplete:    earlier.Incomplete,
		EarlierError:  earlier.Lost,
		Remains:       datadir.RemainsIn(o.Data),
		Unopened:      o.unopened,
		Shares:        o.shares,
		Removal:       o.removal,
		Omitted:       storeTable{o.Stores}.omittedStores(o.Data),
		Destinations:  log.Dirs(),
		GapFrom:       restore.Gap.Union(restore.Doubt).From,
		FormerSize:    restore.Signed.In(reader.Genesis()),
	}
	if own, ok := reader.Own(); ok {
		of.Origin = &own
	}
	if changed := identity.Changed(o.Data); changed != nil {
		of.Origin = &changed.Was // so that the node's backups are not taken for another node's
	}
	// Without the key, no store can share its files with the last generation.
	if d, err := identity.Deriver(o.Data); err == nil {
		of.DigestKey = d.Key()
	}
	if next, err := identity.ReadNext(o.Data); err == nil {
		of.NextOrigin = new(ledger.OriginOf(next))
	}
	if !o.download && log.Destination(dir) == nil {
		of.Destinations = append(of.Destinations, dir)
	}

	r, err := backup.Write(ctx, dir, of, o.Options)
	err = sandbox.Annotate(err) // only the text is recorded, and another process shows it
	if r == nil && ctx.Err() != nil {
		return nil, err
	}
	if failed := o.record(dir, r, err); failed != nil && r != nil {
		r.Warnings = append(r.Warnings, "the backup could not be recorded in the data directory: "+failed.Error())
	}
	if r != nil {
		r.Warnings = append(r.Warnings, storeTable{o.Stores}.adviceOn(r.Failures)...)
	}
	if unsaved != nil && r != nil {
		r.Warnings = append(r.Warnings, "a restore without secrets may lack the proof of a fork, which could not be saved: "+unsaved.Error())
	}
	return r, err
}

// checkMounted returns an error if dir is on the disk of the data directory, although the last backup there
// or beside it was on another disk. The mount point may hold a stray backup, or a script may use a new
// directory every day.
func (o *BackupOptions) checkMounted(log *health.BackupLog, dir string) error {
	last := log.Destination(dir)
	for _, d := range log.Destinations { // newest first
		if last == nil && filepath.Dir(d.Dir) == filepath.Dir(dir) {
			last = &d
		}
	}
	if last == nil || !last.OtherDisk || o.New || !o.holdsData(backup.DiskOf(dir)) {
		return nil
	}
	// The directory that is beside a mount point is not on that disk.
	if last.Dir != dir && !o.holdsData(backup.DiskOf(last.Dir)) {
		return nil
	}
	return problem.Refuse(problem.ClassFailure, "no-backup", "check that its disk is mounted, or begin a new backup there",
		"%s is on the same disk as the records, but the last backup in %s was on another", dir, last.Dir).Try(problem.BeginBackup, dir)
}

// saveProofs writes to [health.EvidenceDir] the proof of each fork between a final ledger and the
// node's own copy of it. Release 0.6.0 kept such proof only in that copy, which a restore without
// secrets omits.
func saveProofs(ctx context.Context, data string, finals []*records.Reader) (err error) {
	for _, final := range finals {
		err = cmp.Or(err, datadir.SaveDroppedForks(ctx, data, final.Genesis().Network()))
	}
	return err
}

// BackupWithoutLedger is [Backup] for a node whose ledger failed to open with the error damage. It
// backs up the other stores and the earlier ledgers, and records the ledger as failed.
func BackupWithoutLedger(ctx context.Context, node datadir.Options, o BackupOptions, damage error) (_ *backup.Result, err error) {
	l, err := datadir.OpenPlaceholder(ctx, node)
	if err != nil {
		return nil, fmt.Errorf("nothing was backed up, because the ledger does not open: %w", err)
	}
	defer func() { err = errors.Join(err, l.Close()) }()

	o.unopened = backup.UnopenedLedger{Err: damage, OwnSize: l.FormerSize}
	return Backup(ctx, l.Reader, o)
}

// record stores the outcome of a backup, so that a failure is still reported after a restart.
func (o *BackupOptions) record(dir string, r *backup.Result, err error) error {
	log, _ := health.ReadBackupLog(o.Data) // a damaged one is replaced
	holdsBackup := r != nil || o.Expected
	if holdsBackup && !o.download && log.Destination(dir) == nil {
		log.Destinations = append(log.Destinations, health.Destination{Dir: dir})
	}
	d := cmp.Or(log.Destination(dir), new(health.Destination))
	if o.Copied != nil {
		d.Copied = *o.Copied
	}

	if r != nil {
		err = r.Err() // a refused purge is no failure of the backup
		d.Time = r.Time
		d.Restored = nil
		d.Network = r.Held.Network
		d.Contents = contentsOf(r.Manifest)
		d.OtherDisk = backup.DiskOf(dir) != "" && !o.holdsData(backup.DiskOf(dir))
		if o.download { // no later backup can delete the key shares from a download
			d.Contents.Shares = nil
		}
	}
	if err != nil {
		d.Error = problem.MessageOf(err)
	} else {
		d.Error = ""
		log = &health.BackupLog{
			BackedUp:     health.BackedUp{Time: r.Time, Dir: dir, Secrets: r.Secrets()},
			Destinations: log.Destinations,
			NodeFailure:  log.NodeFailure,
			Contents:     d.Contents,
			Undownloaded: o.download,
		}
		if !o.download {
			// A download does not stay on the disk to which it was written.
			log.Disk = backup.DiskOf(dir)
			log.SameDisk = o.holdsData(log.Disk)
		}
	}
	log.Error = d.Error

	switch {
	case o.byNode && err == nil:
		log.NodeFailure = nil
	case o.byNode:
		log.NodeFailure = &health.BackupFailure{Dir: dir, Error: d.Error}
	}
	return log.Write(o.Data)
}
