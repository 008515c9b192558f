//go:build !js

package audit

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"

	ds "github.com/ipfs/go-datastore"

	"pyvnode/ledger"
	"pyvnode/ledger/count/marks"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/cache"
	"pyvnode/ledger/store/raw"
)

// resumeFile holds a ledger's [resumePoint]. It lies in the ledger's cache, which no backup includes,
// so a ledger that is rebuilt, restored or fetched anew has none, and neither has a successor network.
var resumeFile = cache.File{Name: "audited", Version: 1}

func cacheOf(data string, network ledger.Hash) cache.Dir {
	return cache.Dir{Path: store.CachePath(data), Network: network}
}

// ReadBaseline returns the full audit that an audit of a data directory can continue, if there is one.
func ReadBaseline(data string, network ledger.Hash) (b Baseline, ok bool) {
	var p resumePoint
	ok = cacheOf(data, network).Load(resumeFile, &p)
	return p.Baseline, ok
}

// SaveBaseline saves how far each ledger of a data directory was audited, for [Options.Since]. b is the
// audit's own Since or, after a full audit, a new baseline. Nothing is saved unless the audit is clean
// and has checked the signatures. A failure only causes a full audit, so it is logged.
func (r *Report) SaveBaseline(b Baseline, log *slog.Logger) {
	if !r.Clean() {
		return
	}

	for _, p := range r.resumePoints {
		p.Baseline = b
		dir := cacheOf(p.data, p.network)
		dir.Logger = log
		dir.Save(resumeFile, p)
	}
}

// ForgetBaseline deletes the baseline in a ledger's cache directory, so that the next audit is a full one.
func ForgetBaseline(cachePath string) error {
	if cachePath == "" {
		return nil
	}
	if err := os.Remove(filepath.Join(cachePath, resumeFile.Name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("forget the last full audit: %w", err)
	}
	return nil
}

// keepResumePoint adds the state of a finished audit to its report.
func (a *datastoreAudit) keepResumePoint(c *chain, counter *marks.Counter) (err error) {
	r := a.report
	if a.o.Data == "" || a.o.SkipSignatures || !r.Clean() {
		return nil
	}

	p := &resumePoint{
		Evidence:  slices.Clone(r.Evidence),
		Logs:      c.undisputedPrefixes(),
		Citations: c.citedDisputed,
		Positions: a.positions,
		data:      a.o.Data,
		network:   r.Network,
	}
	for _, h := range r.handovers {
		if !h.Disputed {
			p.Handovers = append(p.Handovers, h.Citation)
		}
	}
	if a.g.Quorum > 0 {
		p.Counter, err = counter.Encode()
	}
	r.resumePoints = append(r.resumePoints, p)
	return err
}

// readNew checks the entries that the last audit did not, and their index rows.
func (a *datastoreAudit) readNew(ctx context.Context, c *chain, progress func(done uint64)) error {
	if err := a.resume(ctx, c); err != nil {
		return err
	}
	if err := a.readEntries(ctx, c, a.newEntries(ctx, c), progress, func(it *item) { a.lookUpRows(ctx, it) }); err != nil {
		return err
	}
	a.confirmRows(ctx)
	return nil
}

// resume restores the state in which the audit a.o.Since, or a continuation of it, left this ledger. The
// evidence must have been read.
//
// The saved state is not compared with the ledger here. The usual checks do that: each log's stored head
// must have the Merkle root of the saved prefix and the entries after it.
func (a *datastoreAudit) resume(ctx context.Context, c *chain) error {
	p, since := new(resumePoint), a.o.Since
	if a.o.Data == "" || !cacheOf(a.o.Data, a.g.Network()).Load(resumeFile, p) {
		return ErrFullAuditNeeded
	}
	// New evidence can dispute a part of a prefix.
	if !p.Baseline.Time.Equal(since.Time) || p.Baseline.Auditor != since.Auditor || !slices.Equal(p.Evidence, c.evidence()) {
		return ErrFullAuditNeeded
	}

	r := a.report
	r.Incremental = &Incremental{FullAudit: since.Time.UTC()}
	numbers := map[ledger.Origin]uint32{}
	for number, h := range a.heads {
		numbers[h.Log.Origin] = number
	}
	for _, prefix := range p.Logs {
		number, ok := numbers[prefix.Tip.Origin]
		skipped := a.skippedPrefix(ctx, number, prefix.Tip.Seq+1)
		if !ok || c.log(prefix.Tip.Origin).skip(prefix, skipped) != nil {
			return ErrFullAuditNeeded
		}
		r.Incremental.Skipped += skipped.size
	}
	r.Entries += r.Incremental.Skipped
	r.Records += r.Incremental.Skipped

	// Check these citations again, in case a disputed entry has been lost.
	for _, made := range p.Citations {
		c.cites(made.By, []ledger.Citation{made.Cited})
		c.deferCitation(madeCitation{made.By, made.Cited})
	}
	for _, h := range p.Handovers {
		found := a.readSkipped(ctx, numbers[h.Origin], h.Seq, h.Seq+1)
		if len(found) == 0 || found[0].Hash != h.Hash || ledger.RecordHash(found[0].Record) != found[0].Header.RecordHash {
			return ErrFullAuditNeeded
		}
		r.noteHandover(found[0], false)
	}

	maps.Copy(a.positions, p.Positions)
	a.resumed = p
	return nil
}

// resumeCount continues the saved count of confirmations. The logs must have been read.
func (r *recount) resumeCount(p *resumePoint) error {
	if r.chain.genesis.Quorum == 0 {
		return nil
	}

	counter, err := marks.Decode(&r.chain.genesis.Rules, p.Counter)
	if err != nil || !r.coversAll(counter) {
		return ErrFullAuditNeeded
	}
	r.counter = counter
	return nil
}

func (a *datastoreAudit) skippedPrefix(ctx context.Context, log uint32, size uint64) skippedPrefix {
	return skippedPrefix{
		size: size,
		read: func(from, to uint64) []*ledger.Entry { return a.readSkipped(ctx, log, from, to) },
		find: func(kind string, content record.ContentID) ([]uint64, error) {
			return raw.FindRecord(ctx, a.d, log, kind, content)
		},
	}
}

// readSkipped decodes the entries of a log with from ≤ seq < to, without validating them.
func (a *datastoreAudit) readSkipped(ctx context.Context, log uint32, from, to uint64) (all []*ledger.Entry) {
	for stored, err := range raw.ScanEntries(ctx, a.d, log, from) {
		if err != nil || stored.Err != nil || stored.Log != log || stored.Seq != from+uint64(len(all)) {
			break
		}
		e, err := ledger.DecodeEntry(slices.Clone(stored.Bytes))
		if err != nil {
			break
		}
		if all = append(all, e); stored.Seq+1 == to {
			return all
		}
	}

	a.report.at(a.heads[log].Log.Origin, from+uint64(len(all)), ReasonUnreadable, "an earlier audit read this entry")
	return all
}

// newEntries yields the entries that follow each log's skipped prefix.
func (a *datastoreAudit) newEntries(ctx context.Context, c *chain) iter.Seq2[rawEntry, error] {
	var starts []raw.Place
	for _, number := range slices.Sorted(maps.Keys(a.heads)) {
		head, start := a.heads[number].Log, raw.Place{Log: number}
		if l := c.logs[head.Origin]; l != nil {
			start.Seq = l.refs.skipped.size
		}
		if start.Seq < head.Size() {
			starts = append(starts, start)
		}
	}

	return func(yield func(rawEntry, error) bool) {
		for _, start := range starts {
			for e, err := range raw.ScanEntries(ctx, a.d, start.Log, start.Seq) {
				if err := cmp.Or(err, e.Err); err != nil {
					yield(rawEntry{err: storageError(err), where: "/e"}, nil)
					return
				}
				if e.Log != start.Log {
					break
				}
				if !yield(a.unchecked(e), nil) {
					return
				}
			}
		}
	}
}

// lookUpRows checks that a new entry has its index rows, and that its record does not appear twice in its
// log. A full audit scans the indexes instead.
func (a *datastoreAudit) lookUpRows(ctx context.Context, it *item) {
	r, kind := a.report, it.entry.Header.Kind
	switch seqs, err := raw.FindRecord(ctx, a.d, it.log, kind, it.facts.ContentID); {
	case err != nil:
		r.at(it.origin, it.seq, ReasonUnreadable, "%v", err)
	case !slices.Equal(seqs, []uint64{it.seq}):
		r.at(it.origin, it.seq, ReasonIndex, "the index lists this record at the entries %v of its log", seqs)
	}

	rows := raw.RowsOf(it.log, it.seq, kind, it.position, it.facts)
	r.IndexRows += uint64(len(rows))
	if a.unconfirmedRows = append(a.unconfirmedRows, rows[:]...); len(a.unconfirmedRows) >= rowBatch {
		a.confirmRows(ctx)
	}
}

// rowBatch is the number of index rows that are read at once, which saves requests to a running node.
const rowBatch = 4096

// confirmRows checks that the index rows which lookUpRows has collected exist.
func (a *datastoreAudit) confirmRows(ctx context.Context) {
	rows := a.unconfirmedRows
	a.unconfirmedRows = rows[:0]

	keys := make([]ds.Key, len(rows))
	for i, row := range rows {
		keys[i] = raw.Key(string(row.Key))
	}
	values, err := store.GetMany(ctx, a.d, keys)
	if err != nil {
		a.report.where("indexes", ReasonUnreadable, "%v", err)
		return
	}

	for i, row := range rows {
		if values[i] == nil || !bytes.Equal(values[i], row.Value) {
			a.report.where(string(row.Key), ReasonIndex, "the index lacks this row")
		}
	}
}
