package datadir

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/oserror"
	"pyvnode/ledger/salvage"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/health"
)

// A database directory may be a link or a mount point, so a rebuild replaces its files and leaves the
// directory itself in place. All steps happen inside it:
//
//  1. The new ledger is made in [RebuildingDir], which can be discarded at any time.
//  2. That directory is renamed to [store.RebuiltDir]. This is the commit point: from now on the ledger
//     does not open until the remaining steps are done, and each of them can be repeated.
//  3. The damaged files are gathered in its subdirectory replacedDir, which is then set aside.
//  4. The new files move up, and the rest is removed.
const (
	// RebuildingDir holds a new ledger while it is made. Release 0.6.0 had it in the data directory.
	RebuildingDir = "rebuilding"
	replacedDir   = "replaced"
)

// databaseOf returns the database directory of a data directory.
func databaseOf(data string) string { return filepath.Join(data, store.LedgerDir) }

// fillFunc fills the new ledger s, whose files are in the directory database.
type fillFunc func(ctx context.Context, database string, s *store.Store) error

// swapLedger replaces the ledger in o.Data by a new one, unless fill fails. It returns the directory
// that then holds the old files.
func swapLedger(ctx context.Context, o Options, g *ledger.Genesis, fill fillFunc) (aside string, err error) {
	database := databaseOf(o.Data)
	if !durable.Exists(database) {
		if err := durable.MkdirAll(database); err != nil {
			return "", err
		}
		defer func() {
			if errors.Is(err, errIncomplete) { // an empty directory would look like a damaged ledger
				err = errors.Join(err, os.RemoveAll(database))
			}
		}()
	}
	if err := durable.Give(database, o.Data); err != nil { // a new disk that is mounted there belongs to root
		return "", err
	}
	if err := checkWritable(o.Data); err != nil {
		return "", err
	}
	unlock, err := lockStopped(o.Data)
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, unlock()) }()

	work := filepath.Join(database, RebuildingDir)
	if err := stageLedger(ctx, o, work, g, fill); err != nil {
		_ = os.RemoveAll(work) // the next rebuild tries again
		return "", explainSpace(o, err)
	}
	if err := durable.Rename(work, filepath.Join(database, store.RebuiltDir)); err != nil {
		return "", err
	}
	return finishSwap(o.Data)
}

// checkWritable returns an error unless this process can replace the ledger of a data directory.
func checkWritable(data string) error {
	database := databaseOf(data)
	if info, err := os.Stat(database); errors.Is(err, fs.ErrNotExist) || (err == nil && !info.IsDir()) {
		return problem.Refuse(problem.ClassNotFound, "no-ledger",
			"if it is a link, mount the disk to which it points. If that disk is lost, put an empty directory there",
			"%s leads to no directory, so nothing was changed", database)
	}

	for _, dir := range []string{data, database, filepath.Join(database, salvage.SavedDir)} {
		if durable.Exists(dir) && !durable.CanWrite(dir) {
			return fmt.Errorf("%s is not writable, so nothing was changed: %w", dir, fs.ErrPermission)
		}
	}

	// New files get the owner of their directory. If the database directory is a link to a directory
	// of root, they would stay root's, because [durable.Give] does not follow links.
	if durable.IsLeftToRoot(database, data) {
		return problem.Refuse(problem.ClassDenied, "permission", "give that directory to the owner of the data directory",
			"%s leads to a directory of root, whose files the node could not use, so nothing was changed", database)
	}
	return nil
}

// stageLedger makes a data directory with the new ledger in work.
func stageLedger(ctx context.Context, o Options, work string, g *ledger.Genesis, fill fillFunc) error {
	if err := os.RemoveAll(work); err != nil {
		return err
	}
	if err := store.CreateDir(ctx, work, g); err != nil {
		return err
	}

	options := StoreOptions(o, store.Options{})
	options.Staging = true
	fresh, _, err := store.OpenDir(ctx, work, options)
	if err != nil {
		return err
	}
	if err := errors.Join(fill(ctx, databaseOf(work), fresh.Store), fresh.Close()); err != nil {
		return err
	}

	if err := durable.MkdirAll(filepath.Join(work, replacedDir)); err != nil {
		return err
	}
	return durable.GiveAll(work)
}

// explainSpace says how much room a rebuild needs, if err is about a full disk.
func explainSpace(o Options, err error) error {
	if !errors.As(err, new(*store.SpaceError)) && !oserror.IsDiskFull(err) {
		return err
	}
	free, _, _ := durable.Disk(databaseOf(o.Data))
	return problem.Refuse(problem.ClassFailure, "disk-full",
		"free up space, or lower the setting "+settings.MinFree+", and run the command again",
		"the disk is too full, so the ledger was left as it was. It has %d MiB free, and a rebuild needs "+
			"twice the size of the whole ledger plus the reserve of %d MiB", free>>20, o.MinFree>>20)
}

// finishSwap takes the steps after the commit point. It returns the directory with the old files, if
// this call has set them aside. The caller holds the ledger's lock.
func finishSwap(data string) (aside string, err error) {
	database := databaseOf(data)
	rebuilt := filepath.Join(database, store.RebuiltDir)
	if err := durable.SyncDir(database); err != nil {
		return "", err
	}

	replaced := filepath.Join(rebuilt, replacedDir)
	if _, err = os.Lstat(replaced); err == nil {
		aside, err = setAsideDatabase(data, replaced)
	} else if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	if err != nil {
		return "", fmt.Errorf("set the damaged files aside: %w", err)
	}

	if err := installDatabase(data, rebuilt); err != nil {
		return "", fmt.Errorf("put the rebuilt ledger in place: %w", err)
	}
	return aside, nil
}

// setAsideDatabase moves the database of the data directory data out of the way, and returns its
// new path. It first collects the database's files in the temporary directory given as "replaced".
// It then renames that directory to an unused name beside the database directory. If the rename
// fails, as it does across file systems, it uses a name inside the database directory.
func setAsideDatabase(data, replaced string) (string, error) {
	database := databaseOf(data)
	if err := setAsideDescriptions(data); err != nil {
		return "", err
	}
	if err := moveDatabase(database, replaced); err != nil {
		return "", err
	}

	aside := backup.AsideName(database)
	if durable.Rename(replaced, aside) != nil {
		aside = backup.AsideName(databaseOf(database))
		if err := durable.Rename(replaced, aside); err != nil {
			return "", err
		}
	}
	return aside, durable.SyncDir(filepath.Dir(aside))
}

// setAsideDescriptions sets aside the files that describe entries which a rebuilt ledger may lack.
func setAsideDescriptions(data string) error {
	for _, name := range []string{store.WatermarkFile, CosignedFile, health.AuditFile} {
		if _, err := backup.SetAside(filepath.Join(data, name)); err != nil {
			return err
		}
	}
	return durable.SyncDir(data)
}

// installDatabase moves the ledger of the data directory rebuilt to data, and removes rebuilt.
func installDatabase(data, rebuilt string) error {
	database := databaseOf(data)
	// First make it durable that replacedDir has been moved away. If it reappeared after a crash,
	// finishSwap would set the new files aside as damaged.
	if err := durable.SyncDir(rebuilt); err != nil {
		return err
	}
	if err := moveDatabase(databaseOf(rebuilt), database); err != nil {
		return err
	}

	mark, err := os.ReadFile(filepath.Join(rebuilt, store.WatermarkFile))
	if err != nil {
		return err
	}
	if err := durable.WriteFile(filepath.Join(data, store.WatermarkFile), mark, 0o644); err != nil {
		return err
	}

	rest := filepath.Join(database, RebuildingDir)
	if err := durable.Rename(rebuilt, rest); err != nil {
		return err
	}
	if err := durable.SyncDir(database); err != nil {
		return err
	}
	return os.RemoveAll(rest)
}

// moveDatabase moves a database's files, saved entries and caches to another directory. The lock stays,
// and so do other subdirectories, such as lost+found.
func moveDatabase(from, to string) error {
	files, err := os.ReadDir(from)
	if err != nil {
		return err
	}
	for _, f := range files {
		if !movesWithDatabase(f) {
			continue
		}
		if err := durable.Rename(filepath.Join(from, f.Name()), filepath.Join(to, f.Name())); err != nil {
			return err
		}
	}
	return errors.Join(durable.SyncDir(to), durable.SyncDir(from))
}

// movesWithDatabase reports whether an entry of a database directory belongs to the ledger in it.
func movesWithDatabase(f fs.DirEntry) bool {
	if f.IsDir() {
		return f.Name() == salvage.SavedDir || f.Name() == pebbledb.CacheDir
	}
	return f.Name() != durable.LockFile
}

// finishRebuilds completes the rebuilds that were interrupted after their commit points.
func finishRebuilds(home string) error {
	if err := finishOldRebuild(home); err != nil {
		return fmt.Errorf("finish the rebuild: %w", err)
	}

	for _, data := range allDataDirs(home) {
		if !durable.Exists(filepath.Join(databaseOf(data), store.RebuiltDir)) {
			continue
		}
		unlock, err := lockStopped(data)
		if err != nil {
			return err
		}
		_, err = finishSwap(data)
		if err := errors.Join(err, unlock()); err != nil {
			return err
		}
	}
	return nil
}

// finishOldRebuild completes a rebuild of release 0.6.0 that has set the damaged ledger aside.
func finishOldRebuild(data string) error {
	work := filepath.Join(data, RebuildingDir)
	if !durable.Exists(databaseOf(work)) || durable.Exists(databaseOf(data)) {
		return nil
	}
	if err := setAsideDescriptions(data); err != nil {
		return err
	}
	if err := durable.Rename(databaseOf(work), databaseOf(data)); err != nil {
		return err
	}
	return os.RemoveAll(work)
}

// allDataDirs returns a node's data directory, and those of its earlier networks.
func allDataDirs(home string) []string {
	earlier, _ := durable.Glob(home, store.EarlierDir+"/*") // the pattern is valid
	return append([]string{home}, earlier...)
}
