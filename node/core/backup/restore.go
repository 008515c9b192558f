package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"filippo.io/age"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/records/intake"
)

// RestoreOptions configures [Restore], [Verify] and [Repair].
type RestoreOptions struct {
	// Unlock returns the identities of the backup's owner: a passphrase or recipients' keys. It is called at
	// most once for each, and only if it is needed.
	Unlock func(passphrase bool) ([]age.Identity, error)
	// NodeKeys open everything but the secrets. If they are missing, the backup's copy is used.
	NodeKeys   NodeKeys
	NoSecrets  bool // leave the secrets out
	Generation int  // 0 means the newest
	// Salvage replaces damaged parts by their newest intact copies from older generations, and skips
	// those that have none. The result's warnings name both.
	Salvage  bool
	Describe Describe
	// Harmless lists files that do not keep a data directory from counting as empty.
	Harmless []string
	Ledger   store.DirOptions
	// Finish, if not nil, is called by [Restore] and [Repair] with the staging directory before its
	// content is moved into place.
	Finish   func(dir string, r *Result) error
	Progress func(done, total uint64) // called as entries are imported; may be nil
}

// unfinished is the staging directory. It is inside the data directory, whose parent may not be
// writable.
const unfinished = "restore" + durable.Unfinished + "1"

// restorer reads one generation.
type restorer struct {
	RestoreOptions
	*Catalog
	m      *Manifest
	newest *Manifest
	shares [][]byte // see [Result.KeyShares]
	root   *os.Root // receives the stores; nil discards them
	only   string   // the only path to extract; empty means all
}

func newRestorer(ctx context.Context, from string, o RestoreOptions) (*restorer, error) {
	c, err := ListWith(from, o.NodeKeys)
	if err != nil {
		return nil, err
	}
	newest := c.Generations[0]
	if o.Generation != 0 {
		i := slices.IndexFunc(c.Generations, func(m *Manifest) bool { return m.Number == o.Generation })
		if i < 0 {
			return nil, problem.Refuse(problem.ClassNotFound, "no-backup", "list the generations",
				"the backup in %s has no generation %d", from, o.Generation).Try(problem.ListBackups, from)
		}
		c.later = c.Generations[:i]
		c.Generations = c.Generations[i:]
	} else if c.newestLost != nil && !o.Salvage { // an older generation would hide the damage
		return nil, c.newestLost
	}

	r := &restorer{RestoreOptions: o, Catalog: c, m: c.Generations[0], newest: newest}
	r.keys.generation = r.m
	if o.Unlock != nil {
		r.keys.askWith(o.Unlock)
	}
	if o.Salvage {
		r.m = r.salvage(ctx)
	}
	return r, ctx.Err()
}

// rebuildAdvice follows the warning that a salvage has skipped segments. A rebuild also reads the intact
// entries of a damaged segment.
const rebuildAdvice = "Before the node writes, rebuild the ledger with this backup, which recovers the entries " +
	"that are still readable. Peers may have the rest"

// salvage returns a manifest with the newest intact copy of each part.
func (r *restorer) salvage(ctx context.Context) *Manifest {
	m := *r.m
	m.Stores = nil

	// The ledger is a prefix of the pieces. Each is whole by itself, and peers have the rest.
	pieces := r.m.of(segment)
	m.Files = pieces
	bad := slices.IndexFunc(pieces, func(f File) bool { return !r.intact(ctx, f) })
	if hasGenesis := bad > 0 || m.Genesis != nil || m.Details != nil; bad >= 0 && hasGenesis {
		r.truncateLedger(&m, bad)
	}

	for _, part := range r.m.parts(func(f *File) bool { return f.part() != segment }) {
		files := r.m.of(part)
		intact := slices.DeleteFunc(slices.Clone(files), func(f File) bool { return !r.intact(ctx, f) })
		isWhole := len(intact) == len(files)
		if !isWhole {
			r.warn("%s is left out", part)
		}
		if isWhole || files[0].isDropped() { // those entries need no others
			m.Files = append(m.Files, intact...)
		}
	}
	for _, want := range r.m.Stores {
		c := r.lastGoodCopy(ctx, want.Name)
		if c == nil {
			r.warn("%s is left out: no generation has an intact copy", want.Name)
			continue
		}
		if !c.Time.Equal(want.Time) {
			r.warn("%s is restored only as of %s", c.Name, FormatTime(c.Time))
		}
		m.Stores = append(m.Stores, *c)
	}
	return &m
}

// truncateLedger keeps only the first n pieces of a manifest whose files are those of its ledger.
func (r *restorer) truncateLedger(m *Manifest, n int) {
	lost := m.Files[n]
	m.Files = m.Files[:n]
	m.partial = true

	for _, f := range slices.Backward(m.Files) {
		if f.generation() != lost.generation() {
			m.Time = f.Time
			r.warn("the ledger is restored only as of %s. %s", FormatTime(m.Time), rebuildAdvice)
			return
		}
	}
	m.undated = true
	if n == 0 {
		r.warn("the ledger is restored without any entries. %s", rebuildAdvice)
	} else {
		r.warn("the ledger is restored with only its first %s. %s", problem.Plural(countEntries(m.Files), "entry", "entries"), rebuildAdvice)
	}
}

func (r *restorer) result() *Result {
	return &Result{Manifest: r.m, Warnings: r.Warnings, KeyShares: r.shares, catalog: r.Catalog}
}

// unlock decrypts the parts of a whole restore that are kept in memory.
func (r *restorer) unlock() error {
	if r.only != "" {
		return nil
	}
	if err := r.keys.revealDetails(r.m); err != nil {
		return err
	}
	return r.readShares()
}

// Restore creates a data directory from a backup. The directory must be empty or missing, and is
// left empty on error.
func Restore(ctx context.Context, from, data string, o RestoreOptions) (*Result, error) {
	r, err := newRestorer(ctx, from, o)
	if err != nil {
		return nil, err
	}
	if err := durable.MkdirAll(data); err != nil {
		return nil, err
	}
	there, err := os.ReadDir(data)
	if err != nil {
		return nil, err
	}
	there = slices.DeleteFunc(there, func(e fs.DirEntry) bool {
		// A newly formatted disk has lost+found.
		return e.Name() == "lost+found" || e.Name() == unfinished || slices.Contains(o.Harmless, e.Name())
	})
	if len(there) > 0 {
		return nil, &problem.Problem{Reason: "not-empty", Message: fmt.Sprintf("%s is not empty, and was left as it is: there is %s", data, there[0].Name()),
			Hint: "restore into a new directory", ToDo: problem.Do(problem.GiveOption, "data")}
	}

	making := filepath.Join(data, unfinished)
	if err := os.RemoveAll(making); err != nil { // left by a killed restore
		return nil, err
	}
	if err := r.stage(ctx, making); err != nil {
		return nil, errors.Join(err, os.RemoveAll(making))
	}
	return r.result(), PutInPlace(making, data)
}

// HasStaging reports whether a data directory has the staging directory of a killed or running [Restore].
func HasStaging(data string) bool { return durable.Exists(filepath.Join(data, unfinished)) }

// stage fills the staging directory.
func (r *restorer) stage(ctx context.Context, dir string) error {
	if err := r.unlock(); err != nil {
		return err
	}
	if err := r.extractInto(ctx, dir); err != nil {
		return err
	}
	// The ledgers come after the secrets, because importing them is slow.
	if err := r.ledgers(ctx, dir); err != nil {
		return err
	}
	if r.Finish != nil {
		if err := r.Finish(dir, r.result()); err != nil {
			return err
		}
	}
	// The restored files must belong to the owner of the data directory.
	return durable.GiveAll(dir)
}

// Verify tests a backup and its key as [Restore] would. It imports the ledgers into a temporary
// directory, and writes no secret to disk.
func Verify(ctx context.Context, from string, o RestoreOptions) (*Result, error) {
	r, err := newRestorer(ctx, from, o)
	if err != nil {
		return nil, err
	}
	if err := r.unlock(); err != nil {
		return nil, err
	}
	if err := r.extractStores(ctx); err != nil {
		return nil, err
	}

	dir, err := os.MkdirTemp("", "pyvnode-*")
	if err != nil {
		return nil, err
	}
	if err := errors.Join(r.ledgers(ctx, dir), os.RemoveAll(dir)); err != nil {
		return nil, err
	}
	return r.result(), nil
}

// ledgers imports the ledgers of all networks into a data directory.
func (r *restorer) ledgers(ctx context.Context, data string) error {
	isWanted := func(f *File) bool {
		// A repair of one store must not put an incomplete ledger in the place of a final one.
		return (f.isEarlier() && r.wants(earlierStore(f.part()))) || (f.isIncomplete() && r.only == "")
	}
	for _, part := range r.m.parts(isWanted) {
		if err := r.earlier(ctx, r.m.of(part), data); err != nil {
			return err
		}
	}
	if r.only != "" {
		return nil
	}
	if lacking := r.m.lackingEarlier(); lacking > 0 {
		r.warn("older records are left out: generation %d has no intact final ledger of %s",
			r.m.Number, problem.Plural(lacking, "earlier network", "earlier networks"))
	}
	if incomplete := r.m.IncompleteLedgers(); incomplete > 0 {
		r.warn("records may be missing: the backup has the node's last copy of %s, but not the final ledger",
			problem.Plural(incomplete, "earlier network", "earlier networks"))
	}
	r.warnOfOlderCopies(ctx)

	for _, f := range r.m.of(savedPart) { // [RestoreOptions.Finish] reads them
		if err := f.check(ctx, r.dir); err != nil {
			return err
		}
	}
	if err := r.restoreDropped(ctx, r.m, data); err != nil {
		return err
	}
	return r.restoreLedger(ctx, data)
}

// warnOfOlderCopies names the older generations that have entries of an earlier network whose final
// ledger is not restored.
func (r *restorer) warnOfOlderCopies(ctx context.Context) {
	for _, old := range r.Generations {
		if r.m.covers(old) {
			continue
		}
		if advice := r.DescribeOlderCopy(ctx, old.Held.Network); advice != "" {
			r.warn("%s", advice)
		}
	}
}

// earlier imports an earlier network's ledger. The node checks its digest when it opens it.
func (r *restorer) earlier(ctx context.Context, pieces []File, data string) error {
	for _, f := range pieces {
		if err := f.check(ctx, r.dir); err != nil {
			return err
		}
	}
	g, err := r.genesisOf(pieces[0])
	if err != nil {
		return err
	}
	d, err := stageLedger(ctx, store.EarlierData(data, g.Network()), g, r.Ledger)
	if err != nil {
		return err
	}
	_, err = r.importSegment(ctx, d.Store, pieces, func(uint64) {})
	return errors.Join(err, d.Close())
}

// genesisOf returns the genesis document of a piece.
func (r *restorer) genesisOf(piece File) (*ledger.Genesis, error) {
	in, err := r.openPieces(piece)
	if err != nil {
		return nil, err
	}
	defer in.close()
	return in.Genesis(), nil
}

// restoreLedger imports the segments while it verifies their hashes, so that the other cores do not
// wait for that. A damaged file stops the import, and is reported instead of the import's error.
func (r *restorer) restoreLedger(ctx context.Context, to string) error {
	importing, stop := context.WithCancel(ctx)
	defer stop()
	checked := make(chan error, 1)
	go func() {
		defer close(checked)
		for _, f := range r.m.of(segment) {
			if err := f.check(ctx, r.dir); err != nil {
				checked <- err
				stop()
				return
			}
		}
	}()
	err := r.importLedger(importing, to)
	return cmp.Or(<-checked, err)
}

// importLedger imports all segments into a new ledger, validating them like entries from other
// nodes.
func (r *restorer) importLedger(ctx context.Context, to string) (err error) {
	m := r.m
	segments := segmentsOf(m.of(segment))
	var g *ledger.Genesis
	if len(segments) > 0 {
		g, err = r.genesisOf(segments[0][0])
	} else {
		g, err = ledger.ParseGenesis(m.Genesis)
	}
	if err != nil {
		return err
	}
	d, err := stageLedger(ctx, to, g, r.Ledger)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, d.Close()) }()
	var before uint64
	for _, s := range segments {
		taken, err := r.importSegment(ctx, d.Store, s, func(done uint64) {
			if r.Progress != nil {
				r.Progress(before+done, m.Entries)
			}
		})
		if err != nil {
			return err
		}
		before += taken
	}
	if m.partial {
		m.Entries = before
	} else if is := d.Watermark(d.Held()); is.Digest != m.Held.Digest {
		return damaged(filepath.Join(r.dir, ManifestFile), fmt.Sprintf("the ledger that it names has the digest %v, but its files give %v", m.Held.Digest, is.Digest))
	}
	return nil
}

// stageLedger creates an empty ledger in the staging directory. Its entries are durable once it is
// closed, which is enough because a failed or killed restore discards the directory.
func stageLedger(ctx context.Context, dir string, g *ledger.Genesis, o store.DirOptions) (*store.Dir, error) {
	if err := store.CreateDir(ctx, dir, g); err != nil {
		return nil, err
	}
	o.Staging = true
	d, _, err := store.OpenDir(ctx, dir, o)
	return d, err
}

// importSegment imports pieces as one file, because a disputed entry is stored only with one that cites it.
func (r *restorer) importSegment(ctx context.Context, s *store.Store, pieces []File, progress func(done uint64)) (added uint64, err error) {
	in, err := r.openPieces(pieces...)
	if err != nil {
		return 0, err
	}
	defer in.close()

	sum, err := intake.RestoreItems(ctx, s, in, func(p intake.ImportProgress) { progress(uint64(p.Entries)) })
	return uint64(sum.New), err
}

// movedLast lists the files that [PutInPlace] moves after all others, in order. The key and the ledger
// let a node sign, so they must not arrive before the file that pauses it. The genesis document marks a
// complete ledger.
var movedLast = []string{identity.File, store.LedgerDir, store.WatermarkFile, store.GenesisFile}

// PutInPlace moves the contents of the staging directory up into data, replacing files of the same
// name. After an interruption, data has the restored ledger only if it also has the restore's other stores.
func PutInPlace(making, data string) error {
	all, err := os.ReadDir(making)
	if err != nil {
		return err
	}
	rank := func(e fs.DirEntry) int { return slices.Index(movedLast, e.Name()) }
	slices.SortStableFunc(all, func(a, b fs.DirEntry) int { return cmp.Compare(rank(a), rank(b)) })

	for _, e := range all {
		if slices.Contains(movedLast, e.Name()) { // a power cut must not reorder the moves
			if err := durable.SyncDir(data); err != nil {
				return err
			}
		}
		target := filepath.Join(data, e.Name())
		if err := errors.Join(os.RemoveAll(target), durable.Rename(filepath.Join(making, e.Name()), target)); err != nil {
			return err
		}
	}
	return errors.Join(os.Remove(making), durable.SyncDir(data))
}
