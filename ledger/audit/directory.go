//go:build !js

package audit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"iter"
	"os"
	"path/filepath"
	"sync"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/ledger/store/raw"
)

// Directory audits a data directory, which must not be open elsewhere. It changes nothing. An error
// means that the audit could not run; problems in the ledger are returned as findings.
func Directory(ctx context.Context, path string, o Options) (*Report, error) {
	start := time.Now()
	report := &Report{Source: "data directory"}
	if !durable.CanWrite(path) {
		report.Source += ", read-only"
	}
	defer func() { report.finish(start) }()
	g, err := store.ReadGenesisFile(path)
	if errors.Is(err, os.ErrNotExist) {
		return nil, err
	}
	if err != nil {
		report.where(filepath.Join(path, store.GenesisFile), ReasonFile, "%v", err)
	}
	db, closeDB, err := store.OpenDatabase(path, pebbledb.Options{ReadOnly: true})
	if errors.Is(err, durable.ErrLocked) || (errors.Is(err, os.ErrNotExist) && g == nil) {
		return nil, err
	}
	if err != nil && (errors.As(err, new(*raw.DamageError)) || errors.Is(err, pebbledb.ErrNoDatabase)) {
		report.where(filepath.Join(path, store.LedgerDir), ReasonUnreadable, "the database does not open: %v", err)
		return report, nil
	}
	if err != nil {
		return nil, err
	}
	defer func() { _ = closeDB() }() // nothing was written
	if _, err := store.ReadGenesis(ctx, db); errors.As(err, new(*store.OlderError)) || errors.As(err, new(*durable.NewerError)) {
		return nil, err
	}
	for _, err := range db.Damage() {
		report.damaged(err)
	}
	if report.Leftovers, err = db.Leftovers(); err != nil {
		report.where(store.LedgerDir, ReasonUnreadable, "%v", err)
	}
	var damaged []Finding
	var reading sync.WaitGroup
	tablesCtx, stop := context.WithCancel(ctx)
	if o.Since == nil {
		reading.Go(func() { damaged = checkTables(tablesCtx, db) })
	}
	o.Data = path
	scratch := scratchFor(o)
	defer scratch.close()
	chain, err := datastore(ctx, db, g, o, report, scratch)
	if err != nil {
		stop()
	}
	reading.Wait()
	stop()
	if err != nil {
		return nil, err
	}
	for _, f := range damaged {
		report.add(f)
	}
	checkWatermark(path, chain, report)
	if err := scratch.check(report); err != nil {
		return nil, err
	}
	return report, nil
}

// Datastore audits the ledger in a datastore. g may be nil, because the datastore has its own copy
// of the genesis document.
func Datastore(ctx context.Context, d store.Datastore, g *ledger.Genesis, o Options) (*Report, error) {
	start := time.Now()
	report := &Report{Source: "datastore"}
	scratch := scratchFor(o)
	defer scratch.close()
	if _, err := datastore(ctx, d, g, o, report, scratch); err != nil {
		return nil, err
	}
	if err := scratch.check(report); err != nil {
		return nil, err
	}
	report.finish(start)
	return report, nil
}

// scratchFor prefers the ledger's disk for the temporary file, because the system's temporary directory
// is often in memory.
func scratchFor(o Options) *scratch {
	if o.Data == "" {
		return newScratch()
	}
	return newScratch(store.CachePath(o.Data), filepath.Join(o.Data, store.LedgerDir))
}

// damaged reports damage that was skipped when the database was opened read-only.
func (r *Report) damaged(err error) {
	var log *pebbledb.LogDamageError
	var file *durable.DamageError
	switch {
	case errors.As(err, &log):
		r.where(filepath.Join(store.LedgerDir, filepath.Base(log.Path)), ReasonUnreadable, "%v", err)
	case errors.As(err, &file):
		r.where(filepath.Join(store.LedgerDir, filepath.Base(file.Path)), ReasonFile, "%v", err)
	default:
		r.where(store.LedgerDir, ReasonUnreadable, "%v", err)
	}
}

// checkTables verifies the checksum of every block in every sstable, including blocks without live keys.
func checkTables(ctx context.Context, db pebbledb.DB) (damaged []Finding) {
	for file, err := range db.CheckTables(ctx) {
		damaged = append(damaged, Finding{Where: filepath.Join(store.LedgerDir, file), Reason: ReasonUnreadable, Detail: err.Error()})
	}
	return damaged
}

func datastore(ctx context.Context, d store.Datastore, file *ledger.Genesis, o Options, report *Report, scratch *scratch) (*chain, error) {
	g := genesisOf(ctx, d, file, report)
	if g == nil {
		return nil, nil
	}
	report.setGenesis(g)
	// Load the saved counts first, before a running node saves counts that are newer than d.
	saved := savedCounts(g, o)
	heads, total := readHeads(ctx, d, report)
	a := &datastoreAudit{d: d, heads: heads, report: report, seed: maphash.MakeSeed(), o: o, g: g, positions: map[string]uint64{}}

	chain := newChain(g, report, !o.SkipSignatures, scratch)
	a.readEvidence(ctx, chain)
	for _, h := range heads {
		chain.expected[h.Log.Origin] = h.Log.Size()
	}
	a.readBranches(ctx, chain)

	read := a.readAll
	if o.Since != nil {
		read = a.readNew
	}
	if err := read(ctx, chain, progressOf(o, total)); err != nil {
		return nil, err
	}
	report.Frontier = chain.finish()
	a.checkBranches(ctx, chain)
	a.checkBranchSoundness(ctx, chain)

	recount := chain.newRecount()
	err := recount.checkSaved(ctx, saved)
	if a.resumed != nil {
		err = recount.resumeCount(a.resumed)
	}
	if err != nil {
		return nil, err
	}
	if report.Counted, err = recount.finish(ctx); err != nil {
		return nil, err
	}

	report.Forks = chain.forks()
	a.checkHeads(chain)
	a.checkCounts(ctx)
	a.checkOtherKeys(ctx)
	return chain, cmp.Or(ctx.Err(), a.keepResumePoint(chain, recount.counter))
}

// readAll checks every entry, and the indexes.
func (a *datastoreAudit) readAll(ctx context.Context, c *chain, progress func(done uint64)) error {
	// The indexes are read while the entries are checked.
	var actual, wanted indexes
	var reading sync.WaitGroup
	indexCtx, stop := context.WithCancel(ctx)
	defer reading.Wait()
	defer stop()
	reading.Go(func() { actual = a.readIndexes(indexCtx) })

	err := a.readEntries(ctx, c, a.entries(ctx), progress, func(it *item) {
		wanted.sum += it.rows
		wanted.rows += 3
	})
	if err != nil {
		return err
	}

	reading.Wait()
	if err := ctx.Err(); err != nil {
		return err
	}
	return a.checkIndexes(ctx, actual, wanted, !a.partial)
}

// readEntries checks the entries of a source, and calls indexed for each one that must have index rows.
func (a *datastoreAudit) readEntries(
	ctx context.Context, c *chain, source iter.Seq2[rawEntry, error], progress func(done uint64), indexed func(*item),
) error {
	return checkAll(ctx, source, a.o, a.g, a.fingerprint, func(it *item) {
		c.accept(it)
		if it.hasRows {
			kind := it.entry.Header.Kind
			a.positions[kind] = max(a.positions[kind], it.position+1)
			indexed(it)
		} else {
			a.partial = true
		}
		progress(a.report.Entries)
	})
}

// genesisOf returns the datastore's genesis document or, if that is unreadable, file, which may be
// nil.
func genesisOf(ctx context.Context, d store.Datastore, file *ledger.Genesis, report *Report) *ledger.Genesis {
	g, err := store.ReadGenesis(ctx, d)
	if err != nil {
		report.where("/genesis", ReasonUnreadable, "%v", err)
		return file
	}
	if file != nil && file.Network() != g.Network() {
		report.where(store.GenesisFile, ledger.ReasonNetwork, "the file belongs to network %s, the ledger to %s", file.Network().Beside(g.Network()), g.Network().Beside(file.Network()))
	}
	return g
}

// datastoreAudit is the state of a datastore audit.
type datastoreAudit struct {
	d      store.Datastore
	g      *ledger.Genesis
	heads  map[uint32]raw.HeadRow
	report *Report
	seed   maphash.Seed
	o      Options

	// positions holds, for each kind, the position after its last entry.
	positions map[string]uint64
	partial   bool // some entries are unreadable or invalid

	// These fields are set only in an incremental audit.
	resumed         *resumePoint
	unconfirmedRows []raw.Row
}

func readHeads(ctx context.Context, d store.Datastore, report *Report) (heads map[uint32]raw.HeadRow, total uint64) {
	heads = map[uint32]raw.HeadRow{}
	for h, err := range raw.ScanHeads(ctx, d) {
		if err != nil {
			report.where("/log", ReasonUnreadable, "%v", err)
			break
		}
		if h.Err != nil {
			report.where(h.Key, ReasonHead, "%v", h.Err)
			continue
		}
		if other, ok := heads[h.Number]; ok {
			report.where(h.Key, ReasonHead, "has the same number %d as %s", h.Number, other.Key)
			continue
		}
		heads[h.Number] = h
		total += h.Log.Size()
	}
	return heads, total
}

// checkHeads compares the stored heads with those computed from the entries.
func (a *datastoreAudit) checkHeads(c *chain) {
	r := a.report
	for _, h := range a.heads {
		l := c.logs[h.Log.Origin]
		if l == nil {
			if h.Log.Size() > 0 {
				r.where(h.Key, ReasonMissing, "the log should have %d entries and has none", h.Log.Size())
			}
			continue
		}
		switch tree, ok := l.tree(); {
		case l.next < h.Log.Size():
			r.at(h.Log.Origin, l.next, ReasonMissing, "the log should have %d entries and ends here", h.Log.Size())
		case l.next > h.Log.Size():
			r.at(h.Log.Origin, h.Log.Size(), ReasonSurplus, "the log should end here but continues to %d", l.next-1)
		case l.newest.Hash != h.Log.Head:
			r.where(h.Key, ReasonHead, "says the newest entry has hash %s, it has %s", h.Log.Head.Beside(l.newest.Hash), l.newest.Hash.Beside(h.Log.Head))
		case l.newest.Height != h.Log.Height:
			r.where(h.Key, ReasonHead, "says the newest entry has height %d, it has %d", h.Log.Height, l.newest.Height)
		case ok && tree.Root() != h.Log.Tree.Root():
			r.where(h.Key, ReasonHead, "says the root is %s, the entries have %s", h.Log.Tree.Root().Beside(tree.Root()), tree.Root().Beside(h.Log.Tree.Root()))
		}
	}
	for _, l := range c.order {
		// A log that is only cited, or that has only side branches, has no head.
		if _, hasHead := c.expected[l.Origin]; !hasHead && l.next > 0 {
			r.where(raw.LogKey(l.Origin), ReasonMissing, "this log has entries but no head")
		}
	}
}

// checkCounts compares each kind's stored count with the positions of its entries.
func (a *datastoreAudit) checkCounts(ctx context.Context) {
	positions := a.positions
	seen := map[string]bool{}
	for kind, count := range raw.ScanKinds(ctx, a.d) {
		n, err := count()
		switch {
		case err != nil:
			a.report.where(raw.KindKey(kind), ReasonUnreadable, "%v", err)
		case n != positions[kind] && (!a.partial || n < positions[kind]): // the last entries may be among the unreadable ones
			a.report.where(raw.KindKey(kind), ReasonIndex, "counts %d records, there are %d", n, positions[kind])
		}
		seen[kind] = true
	}
	for kind, n := range positions {
		if !seen[kind] {
			a.report.where(raw.KindKey(kind), ReasonMissing, "no count, there are %d records", n)
		}
	}
}

// checkOtherKeys checks the floor and reports unknown keys.
func (a *datastoreAudit) checkOtherKeys(ctx context.Context) {
	if f, ok, err := raw.ReadFloor(ctx, a.d); err != nil {
		a.report.where("keys", ReasonUnreadable, "%v", err)
	} else if ok && f.Err != nil {
		a.report.where(f.Key, ReasonUnreadable, "%v", f.Err)
	}
	for key, err := range raw.ScanUnknown(ctx, a.d) {
		if err != nil {
			a.report.where("keys", ReasonUnreadable, "%v", err)
			return
		}
		a.report.where(fmt.Sprintf("%q", key), ReasonSurplus, "no version of pyvnode writes such a key")
	}
}

// checkWatermark checks that the ledger still has everything that its watermark records.
func checkWatermark(path string, c *chain, report *Report) {
	mark, err := store.ReadWatermark(path)
	if err != nil {
		report.where(store.WatermarkFile, ReasonFile, "%v", err)
		return
	}
	if mark == nil || c == nil {
		return
	}
	if mark.Network != report.Network {
		report.where(store.WatermarkFile, ledger.ReasonNetwork, "belongs to network %s", mark.Network.Short())
		return
	}
	for _, row := range mark.Frontier {
		l := c.logs[row.Origin]
		switch {
		case row.Size() == 0: // The log is frozen at its first entry.
		case l == nil || row.Seq >= l.next:
			report.at(row.Origin, row.Seq, ReasonRollback, "it was held when "+store.WatermarkFile+" was written, and is not there")
		default:
			if held := l.refs.at(row.Seq); held != nil && !held.hash.IsZero() && held.hash != row.Hash {
				report.at(row.Origin, row.Seq, ReasonRollback, "it was %s when "+store.WatermarkFile+" was written, and is %s",
					row.Hash.Beside(held.hash), held.hash.Beside(row.Hash))
			}
		}
		if row.Frozen != nil {
			checkFreezeMark(&row, c, report)
		}
	}
}
