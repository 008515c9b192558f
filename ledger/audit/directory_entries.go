//go:build !js

package audit

import (
	"context"
	"errors"
	"iter"

	ds "github.com/ipfs/go-datastore"

	"pyvnode/ledger"
	"pyvnode/ledger/store/raw"
)

// entries yields all entries in the datastore, and continues past damage:
//
//   - A row with a malformed key is yielded as an error at "/e".
//   - A corrupt block ends a scan. The entries that the heads promise are then read one by one, and
//     each unreadable one is yielded with its storage error, until a readable one resumes the scan.
//   - If none is readable, the scan's error is yielded at "/e", because the block may hide more rows.
//
// For example, if a corrupt block holds entries 1 and 2 of a log, it yields entry 0 from the first
// scan, two storage errors, entry 3 from a single read, and the rest from a second scan.
//
// The sequence's own error is set only if ctx has ended.
func (a *datastoreAudit) entries(ctx context.Context) iter.Seq2[rawEntry, error] {
	return func(yield func(rawEntry, error) bool) {
		var next raw.Place
		for {
			failed := a.scanEntries(ctx, &next, yield)
			if failed == nil {
				return
			}
			if err := ctx.Err(); err != nil {
				yield(rawEntry{}, err)
				return
			}
			if !a.skipDamage(ctx, &next, failed, yield) {
				return
			}
		}
	}
}

// scanEntries yields the entries from next on, and advances next. It returns the storage error that
// ended the scan, or nil if there are no more entries or yield returned false.
func (a *datastoreAudit) scanEntries(ctx context.Context, next *raw.Place, yield func(rawEntry, error) bool) error {
	for e, err := range raw.ScanEntries(ctx, a.d, next.Log, next.Seq) {
		if err != nil {
			return err
		}

		var entry rawEntry
		if malformedKey := e.Bytes == nil && e.Err != nil && e.Log == 0 && e.Seq == 0; malformedKey {
			entry = rawEntry{err: e.Err, where: "/e"}
		} else {
			entry = a.unchecked(e)
			*next = raw.Place{Log: e.Log, Seq: e.Seq + 1}
		}
		if !yield(entry, nil) {
			return nil
		}
	}
	return nil
}

// skipDamage reads and yields single entries after a scan ended with the error failed, up to the
// first readable one. It advances next, and reports whether the scan should resume there.
func (a *datastoreAudit) skipDamage(ctx context.Context, next *raw.Place, failed error, yield func(rawEntry, error) bool) bool {
	absent := 0
	for {
		if head := a.heads[next.Log]; next.Seq >= head.Log.Size() || absent > maxAbsent {
			log, ok := a.nextLog(next.Log)
			if !ok {
				yield(rawEntry{err: storageError(failed), where: "/e"}, nil)
				return false
			}
			*next = raw.Place{Log: log}
			absent = 0
			continue
		}

		at := *next
		next.Seq++
		e, err := raw.GetEntry(ctx, a.d, at.Log, at.Seq)
		switch {
		case ctx.Err() != nil:
			yield(rawEntry{}, ctx.Err())
			return false
		case err == nil:
			return yield(a.unchecked(e), nil)
		case errors.Is(err, ds.ErrNotFound):
			absent++
		default:
			unreadable := raw.Entry{Log: at.Log, Seq: at.Seq, Err: storageError(err)}
			if !yield(a.unchecked(unreadable), nil) {
				return false
			}
		}
	}
}

// maxAbsent is the number of absent entries after a corrupt block at which the audit gives up on
// the rest of a log. A corrupt head can claim any size.
const maxAbsent = 1 << 16

// nextLog returns the number of the next log that has a head.
func (a *datastoreAudit) nextLog(log uint32) (next uint32, ok bool) {
	for number := range a.heads {
		if number > log && (!ok || number < next) {
			next, ok = number, true
		}
	}
	return next, ok
}

// unchecked converts an entry row to the input of the checks.
func (a *datastoreAudit) unchecked(e raw.Entry) rawEntry {
	r := rawEntry{
		bytes:    e.Bytes,
		err:      e.Err,
		where:    raw.EntryKey(raw.Place{Log: e.Log, Seq: e.Seq}),
		placed:   true,
		log:      e.Log,
		seq:      e.Seq,
		position: e.Position,
	}
	if h, ok := a.heads[e.Log]; ok {
		r.origin = h.Log.Origin
	} else if entry, err := ledger.DecodeEntry(e.Bytes); err == nil { // the head is damaged, so use the entry's origin
		r.origin = entry.Header.Origin
	}
	return r
}
