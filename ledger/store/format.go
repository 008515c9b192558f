package store

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	ds "github.com/ipfs/go-datastore"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/ledger/store/raw"
)

// OlderError reports that a ledger is in an older format than [FormatVersion]. Package upgrade
// migrates it.
type OlderError struct{ Format int }

func (e *OlderError) Error() string {
	return fmt.Sprintf("an earlier release of pyvnode wrote the ledger, in format %d; this release uses format %d", e.Format, FormatVersion)
}

// checkFormat returns nil for a current format, an [*OlderError] for an older one and a
// [*durable.NewerError] for a newer one.
func checkFormat(format int) error {
	switch {
	case format == FormatVersion, format == raw.FormatRoutes:
		return nil
	case format > raw.FormatRoutes:
		return fmt.Errorf("the ledger: %w", &durable.NewerError{Version: format, Known: raw.FormatRoutes})
	case format > 0:
		return &OlderError{format}
	}
	return damage(raw.KeyMeta, "invalid format %d", format)
}

// rejectOlderFormat returns an [*OlderError] for a ledger in an older format, without writing to it. A
// directory with a [pebbledb.AcknowledgedFile] is skipped, because only newer releases write that file.
func rejectOlderFormat(ctx context.Context, path string) error {
	if _, err := os.Lstat(filepath.Join(path, LedgerDir, pebbledb.AcknowledgedFile)); !errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	db, closeDB, err := OpenDatabase(path, pebbledb.Options{ReadOnly: true, MustExist: true})
	if err != nil {
		return nil // the next open reports the error
	}
	_, err = ReadGenesis(ctx, db)
	if !errors.As(err, new(*OlderError)) {
		err = nil
	}
	return errors.Join(err, closeDB())
}

// Format 1 differs from format 2 in one index and one rule: its content index keys lack the kind,
// and it treated the same content under two kinds as evidence of a repeated record.

// keyUpgrade stores the progress of rebuilding the content index. It sorts directly before that
// index because Pebble compacts tables with overlapping key ranges together, so a distant key would
// cause the whole database to be rewritten.
const keyUpgrade = "/c"

// upgradeBatch is the number of entries indexed per batch.
const upgradeBatch = 4096

// UpgradeDatabase migrates a database from format 1 to the current format. An interrupted migration
// resumes on the next call. It calls passed before removing evidence that is invalid under the
// current rules, and progress with the number of entries done and the total.
func UpgradeDatabase(ctx context.Context, db pebbledb.DB, passed func([]*proof.Evidence) error, progress func(done, total uint64)) error {
	text, err := db.Get(ctx, raw.Key(raw.KeyMeta))
	if err != nil {
		return fmt.Errorf("read %s: %w", raw.KeyMeta, err)
	}
	var m meta
	if err := json.Unmarshal(text, &m); err != nil {
		return damage(raw.KeyMeta, "%v", err)
	}
	if m.Format == FormatVersion {
		return writeOwnTable(db, func(b pebbledb.Batch) error { return b.Delete([]byte(keyUpgrade)) })
	}
	if err := checkFormat(m.Format); !errors.As(err, new(*OlderError)) {
		return err
	}
	if text, err = db.Get(ctx, raw.Key(raw.KeyGenesis)); err != nil {
		return damage(raw.KeyGenesis, "%v", err)
	}
	g, err := ledger.ParseGenesis(text)
	if err != nil {
		return damage(raw.KeyGenesis, "%v", err)
	}
	if err := indexContents(ctx, db, progress); err != nil {
		return err
	}
	var nothing []*proof.Evidence
	for ev, err := range raw.ScanEvidence(ctx, db) {
		if err != nil {
			return err
		}
		if ev.Err == nil && errors.Is(ev.Evidence.Verify(g), proof.ErrTwoKinds) { // other errors are left to an audit
			nothing = append(nothing, ev.Evidence)
		}
	}
	if err := passed(nothing); err != nil {
		return err
	}
	m.Format = FormatVersion
	if text, err = json.Marshal(m); err != nil {
		return err
	}
	// Write each key to its own table; see keyUpgrade.
	for _, ev := range nothing {
		for _, key := range []string{raw.FrozenKey(ev.Origin()), raw.EvidenceKey(ev.Origin())} {
			if err := writeOwnTable(db, func(b pebbledb.Batch) error { return b.Delete([]byte(key)) }); err != nil {
				return err
			}
		}
	}
	if err := writeOwnTable(db, func(b pebbledb.Batch) error { return b.Set([]byte(raw.KeyMeta), text) }); err != nil {
		return err
	}
	return writeOwnTable(db, func(b pebbledb.Batch) error { return b.Delete([]byte(keyUpgrade)) })
}

// writeOwnTable writes a batch into a table of its own.
func writeOwnTable(db pebbledb.DB, fill func(pebbledb.Batch) error) error {
	return errors.Join(db.Flush(), db.Update(fill), db.Flush())
}

// indexContents rebuilds the content index, in batches that each record where the next one starts.
// It calls progress before each batch and at the end.
//
//   - A new migration deletes the old index, and starts at the first entry.
//   - An interrupted one resumes. With logs of 3 and 2 entries, and the first 4 indexed, progress is
//     called with 4 of 5 and then with 5 of 5.
//   - A damaged head, entry or record stops it. Nothing of the current batch is written then.
func indexContents(ctx context.Context, db pebbledb.DB, progress func(done, total uint64)) error {
	next, err := upgradedTo(ctx, db)
	if err != nil {
		return err
	}
	done, total, err := countEntries(ctx, db, next)
	if err != nil {
		return err
	}

	indexer := contentIndexer{db: db, next: next}
	for more := true; more; {
		progress(done, total)
		var count int
		err := db.Update(func(b pebbledb.Batch) (err error) {
			count, err = indexer.fillBatch(ctx, b)
			return err
		})
		if err != nil {
			return err
		}
		done += uint64(count)
		more = count == upgradeBatch
	}
	progress(done, total)
	return nil
}

// countEntries returns the number of entries that are stored before a place, and the number of all.
func countEntries(ctx context.Context, db pebbledb.DB, at raw.Place) (before, total uint64, err error) {
	for h, err := range raw.ScanHeads(ctx, db) {
		if err == nil {
			err = h.Err
		}
		if err != nil {
			return 0, 0, damage(raw.PrefixLog, "%v", err)
		}

		total += h.Log.Size()
		switch {
		case h.Number < at.Log:
			before += h.Log.Size()
		case h.Number == at.Log:
			before += at.Seq
		}
	}
	return before, total, nil
}

// contentIndexer computes the content index rows of stored entries. It reuses its buffers.
type contentIndexer struct {
	db   pebbledb.DB
	next raw.Place // the next entry to index

	decoder  ledger.Decoder
	entry    ledger.Entry
	contents record.Checker
}

// fillBatch adds to b the rows of up to [upgradeBatch] entries, and the place at which to resume.
// It returns the number of entries.
func (x *contentIndexer) fillBatch(ctx context.Context, b pebbledb.Batch) (count int, err error) {
	for stored, err := range raw.ScanEntries(ctx, x.db, x.next.Log, x.next.Seq) {
		if err != nil {
			return 0, err
		}

		at := raw.Place{Log: stored.Log, Seq: stored.Seq}
		key, err := x.contentKey(stored)
		if err != nil {
			return 0, damage(raw.EntryKey(at), "%v", err)
		}
		row := raw.RowUnder(key, at)
		if err := b.Set([]byte(row.Key), row.Value); err != nil {
			return 0, err
		}

		x.next = raw.Place{Log: at.Log, Seq: at.Seq + 1}
		if count++; count == upgradeBatch {
			break
		}
	}
	return count, b.Set([]byte(keyUpgrade), x.next.Append(nil))
}

// contentKey returns the key under which an entry's content is indexed.
func (x *contentIndexer) contentKey(stored raw.Entry) (string, error) {
	if stored.Err != nil {
		return "", stored.Err
	}
	if err := x.decoder.Decode(&x.entry, stored.Bytes); err != nil {
		return "", err
	}
	id, _, err := x.contents.Content(x.entry.Record)
	if err != nil {
		return "", err
	}
	return raw.ContentKey(x.entry.Header.Kind, id), nil
}

// upgradedTo returns the next entry to index. At the start of a migration it deletes the old index.
func upgradedTo(ctx context.Context, db pebbledb.DB) (next raw.Place, err error) {
	text, err := db.Get(ctx, raw.Key(keyUpgrade))
	if err == nil {
		return raw.ParsePlace(text)
	}
	if !errors.Is(err, ds.ErrNotFound) {
		return next, err
	}
	return next, db.Update(func(b pebbledb.Batch) error {
		if err := b.DeleteRange([]byte(raw.PrefixContent), []byte(raw.After(raw.PrefixContent))); err != nil {
			return err
		}
		return b.Set([]byte(keyUpgrade), next.Append(nil))
	})
}

// UpgradeWatermark converts a format 1 watermark to the current format. It drops the freezes caused
// by passed, the evidence that the migration removed.
func UpgradeWatermark(text []byte, passed []*proof.Evidence) ([]byte, error) {
	var w Watermark
	if err := json.Unmarshal(bytes.ReplaceAll(text, []byte(`"frozen":`), []byte(`"freeze":`)), &w); err != nil {
		return nil, err
	}
	if w.Frontier.Digest(w.Network) != w.Digest {
		return nil, errors.New("its digest does not match its rows")
	}
	for i := range w.Frontier {
		for _, ev := range passed {
			if w.Frontier[i].Origin == ev.Origin() {
				w.Frontier[i].Frozen = nil
			}
		}
	}
	w.Digest = w.Frontier.Digest(w.Network)
	return w.encode()
}

// Rejoin moves side-branch entries into their logs if no evidence disputes them any more.
func (s *Store) Rejoin(ctx context.Context) error {
	type apart struct {
		key    string
		height uint64
	}
	var all []apart
	for b, err := range raw.ScanBranches(ctx, s.ds) {
		if err != nil {
			return err
		}
		if b.Err == nil && s.EvidenceOf(b.Origin) == nil { // damaged entries are left to an audit
			all = append(all, apart{b.Key, b.Entry.Header.Height})
		}
	}
	slices.SortStableFunc(all, func(a, b apart) int { return cmp.Compare(a.height, b.height) }) // dependencies first
	for _, one := range all {
		value, err := s.ds.Get(ctx, raw.Key(one.key))
		if err != nil {
			return fmt.Errorf("read %s: %w", one.key, err)
		}
		e, err := decodeStored(one.key, value)
		if err == nil {
			_, err = s.Ingest(ctx, e.Entry)
		}
		if err == nil {
			err = s.ds.Delete(ctx, raw.Key(one.key))
		}
		if err != nil {
			return fmt.Errorf("%s: %w", one.key, err)
		}
	}
	return nil
}
