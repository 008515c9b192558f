// Package backup writes incremental backups of a node to a directory, and restores them.
//
// This package is internal to pyvnode, and can change with every release.
//
// Each run adds a segment: a compressed entry file with the new entries. [Write] verifies the existing files,
// writes the new ones and reads them back. It then atomically replaces the manifest, which lists
// all files with their sizes and hashes. Until then the previous backup stays intact. If a segment
// is damaged, the whole ledger is written again.
//
// Secrets go into one tar archive, encrypted with age (age-encryption.org/v1) and replaced as a
// whole. Without recipients they are not backed up.
//
// [Restore] verifies every file, validates the entries by the ledger's rules, and moves the data
// directory into place once it is complete.
//
// # Files
//
//	backup.go    writing a backup
//	manifest.go  the manifest, and verifying files against it
//	compress.go  compressing entry files, and reading them
//	archive.go   the encrypted archive of secrets
//	networks.go  backups across changes of parties
//	restore.go   restoring a data directory
//	pack.go      a backup as a single file
package backup

import (
	"bufio"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"time"

	"filippo.io/age"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/node/problem"
	"pyvnode/node/records"
)

// Part is a file or directory to back up.
type Part struct {
	Name string   // name in a data directory
	Path string   // source path; it may be missing
	Only []string // for a directory, the files to include; nil means all
	// Also, if not nil, selects further files of a directory, by their paths within it.
	Also func(path string) bool
	// During, if not nil, calls copying while it blocks changes to the part.
	During func(ctx context.Context, copying func() error) error
}

// Node describes the node to back up.
type Node struct {
	Store   *store.Store
	Data    string         // the data directory
	Origin  *ledger.Origin // nil without a key
	Open    []Part         // small files that are not secret
	Secrets []Part
	// Predecessors are the IDs of the networks before the node's, and Earlier their final ledgers as far
	// as the node has them.
	Predecessors []ledger.Hash
	Earlier      []*records.Reader
}

// Options configures [Write].
type Options struct {
	Recipients []age.Recipient // for the secrets, which are skipped if this is empty
	// Expected means that the directory held a backup before. A missing one is then an error: its
	// disk may be unmounted.
	Expected bool
	// Least is the free space to keep, in bytes, if the backup shares the ledger's disk.
	Least    uint64
	Progress func(done, total uint64) // called for each new entry; may be nil
	Logger   *slog.Logger             // may be nil
}

// writer writes one backup.
type writer struct {
	Node
	Options
	dir  string
	last *Manifest // nil if there is none
	next Manifest
}

// Write updates the backup in dir, creating the directory if necessary. It returns once all files
// are durable and verified. On error the previous backup is unchanged. If another backup is
// running, Write waits up to 30 seconds and then returns an error that wraps [durable.ErrLocked].
func Write(ctx context.Context, dir string, n Node, o Options) (m *Manifest, err error) {
	dir = dirFor(dir, &n)
	if _, err := os.Lstat(filepath.Join(dir, ManifestFile)); o.Expected && err != nil {
		return nil, &problem.Problem{Reason: "no-backup", Message: fmt.Sprintf("the backup that was in %s is not there: %v", dir, err),
			Hint: "check that its disk is mounted, or begin a new backup there", ToDo: problem.Do(problem.BackUp, dir)}
	}
	_, missing := os.Lstat(dir)
	if err := durable.MkdirAll(dir); err != nil {
		return nil, err
	}
	if missing != nil && n.Data != "" { // the data directory's owner also owns the backup
		if err := durable.Give(dir, n.Data); err != nil {
			return nil, err
		}
	}
	unlock, err := lock(ctx, dir)
	if err != nil {
		return nil, fmt.Errorf("%s: the backup is %w", dir, err)
	}
	defer func() { err = errors.Join(err, unlock()) }()
	w := &writer{Node: n, Options: o, dir: dir}
	if !sameDisk(dir, n.Data) {
		w.Least = 0
	}
	if w.Logger == nil {
		w.Logger = slog.New(slog.DiscardHandler)
	}
	if w.last, err = Read(dir); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if err := w.write(ctx, w.Store.Held()); err != nil {
		return nil, err
	}
	return &w.next, nil
}

// write backs up a snapshot of the ledger, which may keep growing meanwhile.
func (w *writer) write(ctx context.Context, held *store.Held) error {
	number := 1
	if w.last != nil {
		if err := w.checkExtends(ctx); err != nil {
			return err
		}
		if err := w.tidy(w.last); err != nil { // remove leftovers of a killed backup
			return err
		}
		number = w.last.Number + 1
	}
	w.next = Manifest{Format: manifestFormat, Time: time.Now().UTC().Truncate(time.Second), Name: w.Store.Genesis().Name, Origin: w.Origin,
		Entries: held.Entries, Number: number, Predecessors: len(w.Predecessors), Held: w.Store.Watermark(held)}
	for _, write := range []func(context.Context, *store.Held) error{w.ledger, w.earlier, w.open, w.secrets} {
		if err := write(ctx, held); err != nil {
			return errors.Join(err, w.undo())
		}
	}
	raw, err := w.next.encode()
	if err != nil {
		return err
	}
	if err := durable.WriteFile(filepath.Join(w.dir, ManifestFile), raw, 0); err != nil {
		return err
	}
	if _, err := Read(w.dir); err != nil {
		return err
	}
	if err := w.tidy(&w.next); err != nil {
		w.Logger.Warn("the backup is done; files that are no longer part of it were not removed", "error", err)
	}
	return nil
}

// checkExtends returns an error unless the ledger extends the last backup. Otherwise the new backup
// could overwrite the only copy of some entries.
func (w *writer) checkExtends(ctx context.Context) error {
	other := func(format string, args ...any) error {
		return &problem.Problem{Class: problem.ClassDisagree, Reason: "other-backup", Message: fmt.Sprintf("the backup in %s is %s", w.dir, fmt.Sprintf(format, args...)),
			Hint: "name another directory"}
	}
	last := w.last
	if last.Held.Network != w.Store.Genesis().Network() {
		return other("of the network %q (%v)", last.Name, last.Held.Network)
	}
	if last.Origin != nil && (w.Origin == nil || *last.Origin != *w.Origin) {
		return other("of another node, %v", last.Origin)
	}
	var back *store.RollbackError
	if err := last.Held.Check(ctx, w.dir, w.Store); errors.As(err, &back) {
		return &problem.Problem{Class: problem.ClassDisagree, Reason: "newer-backup",
			Message: fmt.Sprintf("the backup in %s holds more than this ledger, such as entry %d of %v: it was left as it is", w.dir, back.Held.Seq, back.Held.Origin),
			Hint:    "let the node run until it has fetched what it lacks; or name another directory"}
	} else if err != nil {
		return err
	}
	return nil
}

// ledger writes a segment with the new entries, or with all entries if a segment is damaged.
func (w *writer) ledger(ctx context.Context, held *store.Held) error {
	var before ledger.Frontier
	if w.last != nil {
		before = w.last.Held.Frontier
	}
	w.next.Files = w.last.of(segment)
	for i := range w.next.Files {
		if err := w.next.Files[i].check(ctx, w.dir); err != nil {
			if ctx.Err() != nil {
				return err
			}
			w.Logger.Warn("a file of the backup cannot be relied on; the whole ledger is written again", "error", err)
			w.next.Files, before = nil, nil
			break
		}
	}
	if len(w.next.Files) > 0 && w.next.Held.Digest == w.last.Held.Digest {
		return nil
	}
	return w.add(ctx, segment+compressedSuffix, compressed(func(out io.Writer) error { return w.segment(ctx, out, before, held) }))
}

// segment writes an entry file with the evidence and entries added since before.
func (w *writer) segment(ctx context.Context, out io.Writer, before ledger.Frontier, held *store.Held) error {
	f, err := ledger.NewEntryFileWriter(out, w.Store.Genesis())
	if err != nil {
		return err
	}
	same := map[ledger.Origin]bool{} // frozen logs whose disputed entries are unchanged
	for _, now := range w.Store.Evidence() {
		o := now.Origin()
		ev := held.Evidence(o)
		if ev == nil { // arrived after the snapshot
			continue
		}
		was, _ := before.Row(o)
		is, _ := held.Frontier.Row(o)
		if was.Frozen != nil && was.Frozen.Evidence == ev.ID() {
			same[o] = is.Frozen != nil && *is.Frozen == *was.Frozen
			continue
		}
		if err := f.WriteEvidence(ev.Bytes()); err != nil {
			return err
		}
	}
	total, done := held.Entries-min(held.Entries, before.Entries()), uint64(0)
	for e, err := range w.Store.Added(ctx, &store.Held{Frontier: before}, held) {
		if err != nil {
			return err
		}
		if e.Disputed && same[e.Header.Origin] {
			continue
		}
		if err := f.Write(e.Entry); err != nil {
			return err
		}
		if done++; w.Progress != nil {
			w.Progress(done, total)
		}
	}
	return f.Close()
}

// maxOpen is the maximum size of a non-secret file in bytes.
const maxOpen = 1 << 20

// open writes the small non-secret files that are new or changed.
func (w *writer) open(ctx context.Context, _ *store.Held) error {
	for _, p := range w.Open {
		raw, err := durable.ReadFile(p.Path, maxOpen)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return fmt.Errorf("%s: %w", p.Path, err)
		}
		if there := w.last.of(p.Name); len(there) == 1 && there[0].SHA256 == sha256.Sum256(raw) && there[0].check(ctx, w.dir) == nil {
			w.next.Files = append(w.next.Files, there[0])
			continue
		}
		if err := w.add(ctx, p.Name, func(out io.Writer) error {
			_, err := out.Write(raw)
			return err
		}); err != nil {
			return err
		}
	}
	return nil
}

// secrets writes the encrypted archive. Without recipients, it keeps the previous backup's archive.
func (w *writer) secrets(ctx context.Context, _ *store.Held) error {
	if len(w.Recipients) == 0 {
		for _, f := range w.last.of(secrets) {
			if err := f.check(ctx, w.dir); err == nil {
				w.next.Files = append(w.next.Files, f)
			} else if ctx.Err() != nil {
				return err
			} else {
				w.Logger.Warn("the secrets of an earlier backup cannot be relied on and are left out; name a recipient to back them up again", "error", err)
			}
		}
		return nil
	}
	return w.add(ctx, secrets, func(out io.Writer) error { return encrypt(ctx, out, w.Secrets, w.Recipients, w.Logger) })
}

// add writes one backup file and verifies it by reading it back.
func (w *writer) add(ctx context.Context, part string, write func(io.Writer) error) error {
	file := File{Name: nameOf(w.next.Number, part), Time: w.next.Time}
	f, err := durable.Create(filepath.Join(w.dir, file.Name))
	if err != nil {
		return err
	}
	defer func() { _ = f.Abort() }() // no-op after Commit
	if err := durable.Give(f.Name(), w.dir); err != nil {
		return err
	}
	f.Mode = 0
	sum := sha256.New()
	out := bufio.NewWriterSize(&spaceGuard{w: w, to: io.MultiWriter(f, sum)}, 256<<10)
	if err := write(out); err != nil {
		return err
	}
	if err := out.Flush(); err != nil {
		return err
	}
	if file.Size, err = f.Seek(0, io.SeekCurrent); err != nil {
		return err
	}
	if err := f.Commit(); err != nil {
		return err
	}
	file.SHA256 = ledger.Hash(sum.Sum(nil))
	w.next.Files = append(w.next.Files, file)
	return file.check(ctx, w.dir)
}

// undo removes the files of a backup that failed before writing its manifest.
func (w *writer) undo() (err error) {
	for _, f := range w.next.Files {
		if f.Time == w.next.Time && !slices.Contains(w.last.of(f.part()), f) {
			err = errors.Join(err, os.Remove(filepath.Join(w.dir, f.Name)))
		}
	}
	return err
}

// sameDisk guesses whether two directories are on the same disk, by comparing disk sizes.
func sameDisk(a, b string) bool {
	_, sizeA, errA := durable.Disk(a)
	_, sizeB, errB := durable.Disk(b)
	return errA == nil && errB == nil && sizeA == sizeB
}

// spaceGuard is a writer that fails when free disk space runs low.
type spaceGuard struct {
	w     *writer
	to    io.Writer
	until int // bytes until the next check
}

func (c *spaceGuard) Write(p []byte) (int, error) {
	if c.until -= len(p); c.until <= 0 && c.w.Least > 0 {
		c.until = 4 << 20
		if free, _, err := durable.Disk(c.w.dir); err == nil && free < c.w.Least {
			return 0, &store.SpaceError{Space: store.Space{Free: free, Least: c.w.Least}}
		}
	}
	return c.to.Write(p)
}

// tidy removes outdated and unfinished backup files, which m does not list.
func (w *writer) tidy(m *Manifest) error {
	there, err := os.ReadDir(w.dir)
	if err != nil {
		return err
	}
	for _, e := range there {
		if !e.Type().IsRegular() || !fileName.MatchString(e.Name()) || slices.ContainsFunc(m.Files, func(f File) bool { return f.Name == e.Name() }) {
			continue
		}
		if err := os.Remove(filepath.Join(w.dir, e.Name())); err != nil {
			return err
		}
	}
	return nil
}

// lockTimeout is how long a backup waits for another, such as the node's automatic one.
const lockTimeout = 30 * time.Second

func lock(ctx context.Context, dir string) (unlock func() error, err error) {
	ctx, cancel := context.WithTimeout(ctx, lockTimeout)
	defer cancel()
	for {
		unlock, err := durable.LockDir(dir, false)
		if !errors.Is(err, durable.ErrLocked) {
			return unlock, err
		}
		select {
		case <-time.After(lockTimeout / 300):
		case <-ctx.Done():
			return nil, err
		}
	}
}
