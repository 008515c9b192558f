// Package upgrade migrates a ledger written by an earlier release to the current storage format.
//
// This package is internal to pyvnode, and can change with every release.
//
// The migration works on a copy, in the directory "upgrade" next to the ledger. Pebble's sstables
// are immutable, so the copy hard-links them and needs little space. If the migrated copy passes an
// audit, it replaces the ledger and the old one is removed. Until then the old ledger is untouched
// and still usable by the release that wrote it. An interrupted migration resumes at the next
// start.
package upgrade

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"pyvnode/ledger/audit"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
)

// Dir is the migration's work directory inside a data directory.
const Dir = "upgrade"

// Files in the work directory, next to the copy.
const (
	sourceFile  = "source"  // listing of the ledger's files when it was copied
	auditedFile = "audited" // marks that the copy passed its audit
	oldDir      = "old"     // the old ledger, until it is removed
	doneSuffix  = ".done"   // marks a work directory that is being removed
)

// progressPause is how often progress is logged.
const progressPause = 5 * time.Second

// Options configure an upgrade.
type Options struct {
	Logger *slog.Logger
	// Free returns the free bytes on dir's disk; nil asks the operating system.
	Free func(dir string) (uint64, error)

	step func(string) error // test hook, called after each step to simulate an interruption
}

// SpaceError reports that a migration was not started for lack of disk space.
type SpaceError struct{ Free, Needed uint64 }

func (e *SpaceError) Error() string {
	return fmt.Sprintf("upgrading the ledger to this release takes %d MiB of disk space, and %d MiB are free; nothing was changed", e.Needed>>20, e.Free>>20)
}

// AuditError reports that the migrated copy failed its audit. The old ledger is unchanged.
type AuditError struct{ Report *audit.Report }

func (e *AuditError) Error() string {
	return fmt.Sprintf("the ledger of an earlier release was left as it was, because an audit found %d faults; the first: %v", e.Report.FindingsAll, e.Report.Findings[0])
}

// Ledger calls open to open the ledger in the data directory path. If open returns a
// [*store.OlderError], Ledger migrates the ledger and calls open again.
func Ledger(ctx context.Context, path string, o Options, open func() error) error {
	if _, err := os.Lstat(filepath.Join(path, Dir)); err == nil { // resume an interrupted migration; the ledger may be mid-swap
		if err := migrate(ctx, path, o); err != nil {
			return err
		}
	}
	err := open()
	if !errors.As(err, new(*store.OlderError)) {
		return err
	}
	if err := migrate(ctx, path, o); err != nil {
		return err
	}
	return open()
}

func migrate(ctx context.Context, path string, o Options) (err error) {
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.Free == nil {
		o.Free = func(dir string) (uint64, error) { free, _, err := durable.Disk(dir); return free, err }
	}
	unlock, err := durable.LockDir(path, false) // excludes a concurrent migration
	if err != nil {
		return fmt.Errorf("%s: an earlier release wrote the ledger, and upgrading it needs write access to the directory: %w", path, err)
	}
	defer func() {
		_ = os.Remove(filepath.Join(path, durable.LockFile))
		err = errors.Join(err, unlock())
	}()
	if o.step == nil {
		o.step = func(string) error { return nil }
	}
	u := &upgrade{Options: o, path: path, work: filepath.Join(path, Dir), ledger: filepath.Join(path, store.LedgerDir), begin: time.Now()}
	if err := os.RemoveAll(u.work + doneSuffix); err != nil {
		return err
	}
	if durable.Exists(filepath.Join(u.work, oldDir)) { // interrupted during the swap
		return u.swap()
	}
	release, err := durable.LockDir(u.ledger, false)
	if err != nil {
		return fmt.Errorf("%s: the data directory is %w", path, err)
	}
	err = u.make(ctx)
	if runtime.GOOS == "windows" { // Windows cannot rename a directory that has an open file
		err, release = errors.Join(err, release()), func() error { return nil }
	}
	if err == nil {
		err = u.swap()
	}
	return errors.Join(err, release())
}

// upgrade is the state of a migration.
type upgrade struct {
	Options
	path, work, ledger string
	begin, lastLogged  time.Time
}

// make copies the ledger, migrates the copy and audits it.
func (u *upgrade) make(ctx context.Context) error {
	source, size, err := describe(u.ledger)
	if err != nil {
		return err
	}
	if text, err := os.ReadFile(filepath.Join(u.work, sourceFile)); err != nil || string(text) != source {
		if err := u.copy(ctx, source, size); err != nil {
			return err
		}
	}
	if durable.Exists(filepath.Join(u.work, auditedFile)) {
		return nil
	}
	if err := u.step("copied"); err != nil {
		return err
	}
	if err := u.convert(ctx); err != nil {
		return err
	}
	if err := u.step("converted"); err != nil {
		return err
	}
	if err := u.rejoin(ctx); err != nil {
		return err
	}
	u.Logger.Info("auditing the upgraded ledger")
	report, err := audit.Directory(ctx, u.work, audit.Options{Progress: func(p audit.Progress) { u.logProgress("auditing the upgraded ledger", p.Done, p.Total) }})
	if err != nil {
		return err
	}
	if !report.Clean() {
		return errors.Join(&AuditError{report}, os.RemoveAll(u.work))
	}
	if err := u.step("found sound"); err != nil {
		return err
	}
	return errors.Join(durable.WriteFile(filepath.Join(u.work, auditedFile), nil, 0o600), u.step("audited"))
}

// describe lists a ledger's files with their sizes and times, to detect later changes.
func describe(dir string) (text string, size int64, err error) {
	files, err := os.ReadDir(dir)
	if err != nil {
		return "", 0, err
	}
	var b strings.Builder
	for _, f := range files {
		info, err := f.Info()
		if err != nil {
			return "", 0, err
		}
		if f.Name() != durable.LockFile {
			fmt.Fprintf(&b, "%s %d %d\n", f.Name(), info.Size(), info.ModTime().UnixNano())
			size += info.Size()
		}
	}
	return b.String(), size, nil
}

// copy copies the ledger, hard-linking the sstables if the file system allows it.
func (u *upgrade) copy(ctx context.Context, source string, size int64) error {
	if err := u.checkSpace(size); err != nil {
		return err
	}
	u.Logger.Info("an earlier release wrote the ledger; upgrading a copy and keeping the original until the copy passes an audit", "path", u.path)
	dir := filepath.Join(u.work, store.LedgerDir)
	if err := os.RemoveAll(u.work); err != nil {
		return err
	}
	if err := durable.MkdirAll(dir); err != nil {
		return err
	}
	files, err := os.ReadDir(u.ledger)
	if err != nil {
		return err
	}
	for _, f := range files {
		from, to := filepath.Join(u.ledger, f.Name()), filepath.Join(dir, f.Name())
		switch {
		case f.Name() == durable.LockFile || !f.Type().IsRegular():
			continue
		case pebbledb.IsTable(f.Name()) && os.Link(from, to) == nil:
			continue
		}
		if err := copyFile(ctx, from, to); err != nil {
			return err
		}
	}
	if err := copyFile(ctx, filepath.Join(u.path, store.GenesisFile), filepath.Join(u.work, store.GenesisFile)); err != nil {
		return err
	}
	if err := durable.SyncDir(dir); err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(u.work, sourceFile), []byte(source), 0o600) // written last, to mark the copy complete
}

// checkSpace checks that the disk has space for the migration: one index, about a sixth of the ledger,
// compacted once; the preallocated write-ahead logs; and the sstables, if they cannot be
// hard-linked.
func (u *upgrade) checkSpace(size int64) error {
	const logs = 128 << 20
	needed := uint64(size)/3 + logs
	probe := filepath.Join(u.path, Dir+doneSuffix)
	if os.Link(filepath.Join(u.path, store.GenesisFile), probe) != nil {
		needed += uint64(size)
	}
	if err := os.RemoveAll(probe); err != nil {
		return err
	}
	if free, err := u.Free(u.path); err == nil && free < needed {
		return &SpaceError{free, needed}
	}
	return nil
}

func copyFile(ctx context.Context, from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer func() { _ = in.Close() }()
	out, err := os.OpenFile(to, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	return errors.Join(err, out.Sync(), out.Close(), durable.Give(to, filepath.Dir(to)), ctx.Err())
}

// convert migrates the copy to the current format.
func (u *upgrade) convert(ctx context.Context) error {
	db, closeDB, err := store.OpenDatabase(u.work, pebbledb.Options{MustExist: true, Frugal: true, Logger: u.Logger})
	if err != nil {
		return err
	}
	err = store.UpgradeDatabase(ctx, db, u.watermark, func(done, total uint64) { u.logProgress("rebuilding the ledger's index", done, total) })
	return errors.Join(err, closeDB())
}

// watermark migrates the watermark to the current format.
func (u *upgrade) watermark(passed []*proof.Evidence) error {
	if durable.Exists(filepath.Join(u.work, store.WatermarkFile)) {
		// An interrupted run has already migrated the watermark. It may have removed the evidence
		// since, so the migration cannot be repeated.
		return nil
	}
	for _, ev := range passed {
		u.Logger.Warn("evidence from an earlier release proves nothing under the current rules; its log is no longer frozen", "origin", ev.Origin(), "evidence", ev.String())
	}
	file := filepath.Join(u.path, store.WatermarkFile)
	text, err := durable.ReadFile(file, 1<<30)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err == nil {
		text, err = store.UpgradeWatermark(text, passed)
	}
	if err != nil {
		return &durable.DamageError{Path: file, Detail: err.Error()}
	}
	return durable.WriteFile(filepath.Join(u.work, store.WatermarkFile), text, 0o644)
}

// rejoin opens the migrated ledger as a node would, which checks it against its watermark. It then
// restores to their logs the entries that were disputed only by the removed evidence.
func (u *upgrade) rejoin(ctx context.Context) error {
	d, _, err := store.OpenDir(ctx, u.work, store.DirOptions{Options: store.Options{Logger: u.Logger}, Frugal: true})
	if err != nil {
		return err
	}
	return errors.Join(d.Rejoin(ctx), d.Close())
}

// swap replaces the ledger with the copy. It can resume after an interruption at any step.
func (u *upgrade) swap() error {
	fresh, old := filepath.Join(u.work, store.LedgerDir), filepath.Join(u.work, oldDir)
	if !durable.Exists(old) {
		if err := errors.Join(durable.Rename(u.ledger, old), u.step("the old one away")); err != nil {
			return err
		}
	}
	if durable.Exists(fresh) {
		if err := errors.Join(durable.SyncDir(u.work), durable.Rename(fresh, u.ledger), durable.SyncDir(u.path), u.step("the new one there")); err != nil {
			return err
		}
	}
	if mark := filepath.Join(u.work, store.WatermarkFile); durable.Exists(mark) {
		if err := errors.Join(durable.Rename(mark, filepath.Join(u.path, store.WatermarkFile)), u.step("watermark")); err != nil {
			return err
		}
	}
	if err := errors.Join(durable.Rename(u.work, u.work+doneSuffix), durable.SyncDir(u.path), os.RemoveAll(u.work+doneSuffix)); err != nil {
		return err
	}
	u.Logger.Info("the ledger has been upgraded", "took", time.Since(u.begin).Round(time.Millisecond))
	return nil
}

// logProgress logs progress at most once per progressPause.
func (u *upgrade) logProgress(what string, done, total uint64) {
	quietSince := u.lastLogged
	if quietSince.IsZero() {
		quietSince = u.begin
	}
	if time.Since(quietSince) >= progressPause {
		u.lastLogged = time.Now()
		u.Logger.Info(what, "entries", done, "of", total)
	}
}
