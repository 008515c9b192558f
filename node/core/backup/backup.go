package backup

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"filippo.io/age"
	"github.com/klauspost/compress/zstd"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/salvage"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// Node describes the node to back up.
type Node struct {
	Store   *store.Store
	Data    string         // the data directory
	Origin  *ledger.Origin // nil without a key
	Sources []Source       // the stores that exist
	// NextOrigin belongs to the key that is to replace the node's; nil if there is none.
	NextOrigin *ledger.Origin
	// Describe returns the description of a store that may no longer exist.
	Describe Describe
	// Irreplaceable names the stores whose absence stops a purge of an old archive, which lists no contents.
	Irreplaceable []string
	// DigestKey keys the digests of stores, so that the manifest confirms no guess about a secret.
	DigestKey []byte
	// Predecessors are the IDs of the networks before the node's, and Earlier their final ledgers as far
	// as the node has them.
	Predecessors []ledger.Hash
	Earlier      []*records.Reader
	// Incomplete holds the node's own last copy of each earlier network whose final ledger it lacks.
	Incomplete []*records.Reader
	// EarlierError says why Earlier is incomplete. It is nil if the node only has yet to fetch a ledger.
	EarlierError error
	// Remains returns the node's other files that may hold entries of a ledger's network. It may be nil.
	Remains func(*store.Store) []salvage.Source
	// Unopened is set if the ledger does not open. Store is then an empty ledger of the same network.
	Unopened UnopenedLedger
	Shares   Shares
	// Omitted, Destinations, Removal, GapFrom and FormerSize are copied to the [Manifest].
	Omitted, Destinations []string
	Removal               string
	GapFrom               time.Time
	FormerSize            uint64
}

// UnopenedLedger describes a ledger that is too damaged to open.
type UnopenedLedger struct {
	Err error
	// OwnSize is the length of the node's log, as recorded outside the ledger.
	OwnSize uint64
}

// Options configures [Write].
type Options struct {
	// Passphrase, or else Recipients, is the key of the backup's owner. One of them is required.
	Passphrase string
	Recipients []age.Recipient
	WorkFactor int // scrypt cost of the passphrase, as a power of two; 0 means age's default
	// Expected means that the directory held a backup before. A missing one is then an error: its
	// disk may be unmounted.
	Expected bool
	// New allows a missing backup although one is expected, and a passphrase other than the last.
	New bool
	// AcceptLoss names failed stores whose last good copy need not be kept.
	AcceptLoss []string
	// Restored names stores that the operator has restored since the last backup, so they may be older than its copies.
	Restored []string
	// KeepAll stops generations from expiring.
	KeepAll bool
	// Purge deletes all older generations, and with them any erased data, if the new one is complete.
	Purge bool
	// Least is the free space to keep, in bytes, if the backup shares the ledger's disk.
	Least    uint64
	Now      func() time.Time         // nil means [time.Now]
	Progress func(done, total uint64) // called for each new entry; may be nil

	pieceSize int // for tests; 0 means defaultPieceSize
}

// Result describes a generation that was written or restored.
type Result struct {
	*Manifest
	Warnings []string // anything that was skipped, unchecked or repaired
	// KeyShares has the contents of the key shares that a restore has read.
	KeyShares [][]byte

	catalog *Catalog
}

// writer writes one generation.
type writer struct {
	Node
	Options
	*Catalog
	last       *Manifest        // zero if there is none
	lastCopies map[string]*Copy // the stores of last, by name
	next       *Manifest
	extends    bool // the ledger continues the segments of last
	// damage is the error from opening or reading a damaged current ledger, or nil.
	damage     error
	ownerKey   *encryption // for secrets
	nodeKey    *encryption // for everything else
	compressor *zstd.Encoder
	pieces     int // the number of pieces of entries that were begun
	// moved lists the stores of the last generation that now have another name.
	moved []string
	added []string // names of the new files
}

// Write adds a generation to the backup in dir, creating the directory if necessary. It returns once
// all files are durable and verified.
//
// If some stores failed, it returns both a result and [Manifest.Err]. Without a result, the backup is
// unchanged. If another backup is running, Write waits up to 30 seconds and then returns an error that
// wraps [durable.ErrLocked].
func Write(ctx context.Context, dir string, n Node, o Options) (r *Result, err error) {
	if o.Passphrase == "" && len(o.Recipients) == 0 {
		return nil, ErrNoRecipient
	}
	if o.Expected && !o.New && !Exists(dir) {
		return nil, problem.Refuse(problem.ClassFailure, "no-backup", "check that its disk is mounted, or begin a new backup there",
			"the backup that was in %s is not there", dir).Try(problem.BeginBackup, dir)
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
		return nil, lockError(dir, err)
	}
	defer func() { err = errors.Join(err, unlock()) }()

	w, err := newWriter(dir, n, o)
	if err != nil {
		return nil, err
	}
	if err := w.write(ctx, w.Store.Held()); err != nil {
		return nil, err
	}

	if isFirstEncrypted := w.last.Held != nil && w.last.Details == nil; isFirstEncrypted && !o.Purge {
		w.warn("an earlier release wrote the older generations, so anybody can read their ledgers until they expire or are purged")
	}

	err = w.prune()
	if err != nil && !o.Purge {
		w.warn("expired generations were not removed: %v", err)
		err = nil
	}
	return &Result{Manifest: w.next, Warnings: w.Warnings, catalog: w.Catalog}, cmp.Or(w.next.Err(), err)
}

func newWriter(dir string, n Node, o Options) (*writer, error) {
	c, err := scan(dir)
	if err != nil {
		return nil, err
	}
	w := &writer{Node: n, Options: o, Catalog: c, last: new(Manifest), damage: n.Unopened.Err}
	if len(c.Generations) > 0 {
		w.last = c.Generations[0]
	}
	if !mayShareSpace(dir, n.Data) {
		w.Least = 0
	}
	if w.Now == nil {
		w.Now = time.Now
	}
	if w.keys.node, err = ReadNodeKeys(n.Data); err != nil {
		return nil, err
	}
	for _, m := range w.Generations {
		_ = w.keys.revealDetails(m) // a copy that is kept needs its path; one with a lost key is not kept
	}
	if w.compressor, err = newCompressor(); err != nil {
		return nil, err
	}
	return w, nil
}

// write backs up a snapshot of the ledger, which may keep growing meanwhile, and then the stores.
func (w *writer) write(ctx context.Context, held *store.Held) (err error) {
	if err := w.checkExtends(ctx); isLedgerDamage(err) {
		w.damage = err
	} else if err != nil {
		return err
	}
	if w.ownerKey, err = w.newOwnerKey(); err != nil {
		return err
	}
	if err := w.chooseNodeKey(); err != nil {
		return err
	}
	if err := w.removeLeftovers(); err != nil {
		return err
	}
	w.next = &Manifest{
		Time:         w.Now().UTC().Truncate(time.Second),
		Name:         w.Store.Genesis().Name,
		Origin:       cmp.Or(w.Origin, w.last.Origin),
		Entries:      held.Entries,
		Number:       w.nextNumber(),
		Predecessors: len(w.Predecessors),
		Held:         w.Store.Watermark(held),
		Genesis:      w.Store.Genesis().Bytes(),
		Omitted:      w.Omitted,
		Destinations: w.Destinations,
		Removal:      w.Removal,
		GapFrom:      w.GapFrom,
		FormerSize:   w.FormerSize,
	}

	if err := w.writeGeneration(ctx, held); err != nil {
		return errors.Join(err, w.remove(w.added...))
	}
	if err := w.publish(); err != nil {
		return err
	}
	return w.destroySpentShares()
}

func (w *writer) writeGeneration(ctx context.Context, held *store.Held) error {
	if err := w.ledger(ctx, held); err != nil {
		return err
	}
	if err := w.saved(ctx); err != nil {
		return err
	}
	for _, network := range w.Predecessors {
		if err := w.earlier(ctx, network); err != nil {
			return err
		}
	}
	if err := w.dropped(ctx); err != nil {
		return err
	}
	if err := w.stores(ctx); err != nil {
		return err
	}
	if err := w.saveShares(ctx); err != nil {
		return err
	}
	w.listKeys()
	if err := w.sealManifest(); err != nil {
		return err
	}
	if ctx.Err() != nil {
		// A check that was interrupted would be mistaken for damage.
		return context.Cause(ctx)
	}

	for _, name := range w.unreadable { // a person may still recover something from them
		path := filepath.Join(w.dir, name)
		if err := durable.Rename(path, path+damagedSuffix); err != nil {
			return err
		}
	}
	for _, m := range append(w.unsaved, w.next) {
		if _, err := w.addFile(ctx, m.fileName(), w.compressed(m.encode)); err != nil {
			return err
		}
	}
	return nil
}

// publish writes the second copy of the manifest, which also stops older releases from pruning the
// directory.
func (w *writer) publish() error {
	var text bytes.Buffer
	if err := w.next.encode(&text); err != nil {
		return err
	}
	if err := durable.WriteFile(filepath.Join(w.dir, ManifestFile), text.Bytes(), durable.Private); err != nil {
		return err
	}
	if _, err := Read(w.dir); err != nil {
		return err
	}

	// Release 0.2.0 would go on using these, and restore stale data or delete adopted files.
	for _, sub := range w.subdirectories() {
		if err := w.remove(filepath.Join(sub, ManifestFile)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}

// subdirectories returns the names under which format 2 may have kept backups of the node's networks.
func (w *writer) subdirectories() []string {
	all := []string{w.next.Held.Network.Short()}
	for _, network := range w.Predecessors {
		all = append(all, network.Short())
	}
	return all
}

// sourceError is an error in reading a store, rather than in writing the backup.
type sourceError struct{ error }

func (e sourceError) Unwrap() error { return e.error }

// add writes a part of the new generation.
func (w *writer) add(ctx context.Context, part string, write func(io.Writer) error) (File, error) {
	return w.addFile(ctx, nameOf(w.next.Number, part), write)
}

// addFile is like writeFile, for a file that is removed if the generation fails.
func (w *writer) addFile(ctx context.Context, name string, write func(io.Writer) error) (File, error) {
	f, err := w.writeFile(ctx, name, write)
	if f.Name != "" {
		w.added = append(w.added, name)
	}
	return f, err
}

// writeFile writes a file and verifies it by reading it back. If write fails for a reason of its own,
// the error is a [sourceError].
func (w *writer) writeFile(ctx context.Context, name string, write func(io.Writer) error) (File, error) {
	f, err := durable.Create(filepath.Join(w.dir, name), durable.Private)
	if err != nil {
		return File{}, err
	}
	defer func() { _ = f.Abort() }() // no-op after Commit
	if err := durable.Give(f.Name(), w.dir); err != nil {
		return File{}, err
	}

	sum := sha256.New()
	out := bufio.NewWriterSize(&spaceGuard{w: w, to: io.MultiWriter(f, sum)}, 256<<10)
	failed := write(out)
	if err := out.Flush(); err != nil { // also returns any earlier error of the disk
		return File{}, err
	}
	if failed != nil {
		return File{}, sourceError{failed}
	}

	size, err := f.Seek(0, io.SeekCurrent)
	if err != nil {
		return File{}, err
	}
	if err := f.Commit(); err != nil {
		return File{}, err
	}
	file := File{Name: name, Time: w.next.Time, Size: size, SHA256: ledger.Hash(sum.Sum(nil))}
	return file, file.check(ctx, w.dir)
}

// mayShareSpace guesses whether two directories draw on the same free space, by comparing disk sizes.
// Unlike [DiskOf], it errs towards yes, and so covers the volumes of a storage pool.
func mayShareSpace(a, b string) bool {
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

// lockError describes a failure to lock the backup in dir.
func lockError(dir string, err error) error {
	if errors.Is(err, durable.ErrLocked) {
		return fmt.Errorf("%s: the backup is %w", dir, err)
	}
	return fmt.Errorf("cannot lock the backup: %w", err)
}
