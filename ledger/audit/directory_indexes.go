//go:build !js

package audit

import (
	"bytes"
	"context"
	"errors"
	"hash/maphash"
	"slices"

	ds "github.com/ipfs/go-datastore"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/raw"
)

// allIndexes lists the indexes in which every entry has one row.
var allIndexes = []raw.Index{raw.ContentIndex, raw.HeaderIndex, raw.PositionIndex}

// indexes is a fingerprint of a datastore's actual or expected index rows.
type indexes struct {
	sum, rows uint64      // sum of the row fingerprints, and the number of rows
	repeated  []store.Ref // records that appear twice in one log
	err       error       // set if the scan was incomplete
}

// checkIndexes compares the actual indexes with those derived from the entries. whole reports
// whether all entries were readable.
func (a *datastoreAudit) checkIndexes(ctx context.Context, actual, wanted indexes, whole bool) error {
	r := a.report
	r.IndexRows = actual.rows
	for _, ref := range actual.repeated {
		r.at(ref.Origin, ref.Seq, ledger.ReasonRepeated, "an earlier entry of this log has the same kind and content")
	}
	if actual.err == nil && actual.sum == wanted.sum && actual.rows == wanted.rows {
		return nil
	}
	if actual.err != nil {
		r.where("indexes", ReasonUnreadable, "%v", actual.err)
	}
	before := r.FindingsAll
	if err := a.compareIndexes(ctx); err != nil {
		return err
	}
	if r.FindingsAll == before && whole { // should not happen, but never hide a mismatch
		r.where("indexes", ReasonIndex, "%d rows that do not match the %d expected from the entries", actual.rows, wanted.rows)
	}
	return nil
}

// fingerprint implements [rowFingerprint].
func (a *datastoreAudit) fingerprint(w *worker, it *item) uint64 {
	var ends [3]int
	w.scratch, ends = raw.AppendRows(w.scratch[:0], it.log, it.seq, it.entry.Header.Kind, it.position, it.facts)
	var sum uint64
	from := 0
	for _, end := range ends {
		sum += maphash.Bytes(a.seed, w.scratch[from:end])
		from = end
	}
	return sum
}

// readIndexes sums the fingerprints of all index rows and finds records that appear twice in one
// log. The fingerprints use a random seed for each run, so an attacker cannot craft rows with the
// right sum.
func (a *datastoreAudit) readIndexes(ctx context.Context) (x indexes) {
	var scratch []byte
	for _, index := range allIndexes {
		var lastKey []byte
		logs := map[uint32]bool{}
		for row, err := range raw.ScanRows(ctx, a.d, index) {
			if err != nil && row.Key == nil {
				x.err = err
				return x
			}
			x.rows++
			if err != nil {
				continue // the sums will differ, which triggers a row-by-row comparison
			}
			scratch = row.Append(scratch[:0])
			x.sum += maphash.Bytes(a.seed, scratch)
			if index != raw.ContentIndex {
				continue
			}
			prefix := row.Key[:bytes.LastIndexByte(row.Key[:len(row.Key)-13], '/')] // the key without the place
			if !bytes.Equal(lastKey, prefix) {
				lastKey = append(lastKey[:0], prefix...)
				clear(logs)
			}
			if logs[row.Log] {
				x.repeated = append(x.repeated, store.Ref{Origin: a.heads[row.Log].Log.Origin, Seq: row.Seq})
			}
			logs[row.Log] = true
		}
	}
	return x
}

// compareIndexes compares the index rows one by one, after their sums differed. It reports:
//
//   - each row that a valid entry should have, but that is absent, different or unreadable;
//   - each stored row that is malformed, points to no entry, or does not match its entry.
//
// For example, a row that should point to entry 0 but points to entry 2 gives two findings: entry 0
// lacks a row, and entry 2 has one too many. The rows of an unreadable or invalid entry are skipped,
// because the entry itself is reported.
func (a *datastoreAudit) compareIndexes(ctx context.Context) error {
	c := rowComparison{
		report:  a.report,
		reader:  a.d,
		checker: ledger.Checker{Genesis: a.g},
	}

	for e, err := range a.entries(ctx) {
		if err != nil {
			return err
		}
		c.checkEntry(ctx, e)
	}

	for _, index := range allIndexes {
		for row, err := range raw.ScanRows(ctx, a.d, index) {
			switch {
			case err == nil:
				c.checkRow(ctx, row)
			case ctx.Err() != nil:
				return ctx.Err()
			default:
				a.report.where(string(row.Key), ReasonUnreadable, "%v", err)
			}
		}
	}
	return nil
}

// rowComparison compares single index rows with single entries.
type rowComparison struct {
	report  *Report
	reader  raw.Reader
	checker ledger.Checker
}

// expectedRows returns a stored entry's origin and the index rows that it should have. It returns no
// rows if the entry is unreadable or invalid.
func (c *rowComparison) expectedRows(e raw.Entry) (origin ledger.Origin, rows []raw.Row) {
	if e.Err != nil {
		return origin, nil
	}
	entry, err := ledger.DecodeEntry(e.Bytes)
	if err != nil {
		return origin, nil
	}
	facts, err := c.checker.Check(entry)
	if err != nil {
		return origin, nil
	}
	all := raw.RowsOf(e.Log, e.Seq, entry.Header.Kind, e.Position, facts)
	return entry.Header.Origin, all[:]
}

// checkEntry reports the rows that an entry lacks.
func (c *rowComparison) checkEntry(ctx context.Context, e rawEntry) {
	_, rows := c.expectedRows(raw.Entry{Log: e.log, Seq: e.seq, Position: e.position, Bytes: e.bytes, Err: e.err})
	for _, row := range rows {
		found, err := raw.HasRow(ctx, c.reader, string(row.Key), row.Value)
		switch {
		case err != nil:
			c.reportRow(e.origin, e.seq, row, ReasonUnreadable, err.Error())
		case !found:
			c.reportRow(e.origin, e.seq, row, ReasonIndex, "the index has no row for this entry")
		}
	}
}

// checkRow reports a stored row that no entry accounts for.
func (c *rowComparison) checkRow(ctx context.Context, row raw.Row) {
	e, err := raw.GetEntry(ctx, c.reader, row.Log, row.Seq)
	if errors.Is(err, ds.ErrNotFound) {
		c.report.where(string(row.Key), ReasonSurplus, "refers to entry %d of log %d, which does not exist", row.Seq, row.Log)
		return
	}
	if err != nil {
		return // The scan of the entries reports this.
	}

	origin, expected := c.expectedRows(e)
	isRow := func(r raw.Row) bool { return bytes.Equal(r.Key, row.Key) && bytes.Equal(r.Value, row.Value) }
	if len(expected) > 0 && !slices.ContainsFunc(expected, isRow) {
		c.reportRow(origin, e.Seq, row, ReasonSurplus, "the index has a row for this entry that does not match it")
	}
}

// reportRow adds a finding about one row of an entry.
func (c *rowComparison) reportRow(origin ledger.Origin, seq uint64, row raw.Row, reason ledger.Reason, detail string) {
	c.report.add(Finding{Origin: &origin, Seq: seq, Where: string(row.Key), Reason: reason, Detail: detail})
}
