package salvage

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"path/filepath"

	ds "github.com/ipfs/go-datastore"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/ledger/store/raw"
)

// An entry's local metadata can be found in several places, and the one with the highest rank is
// used. The row's version, which is less than rankDamaged, is added to rankCopy or rankDamaged.
const (
	rankCopy    = 0
	rankDamaged = 1 << 56
	// rankSaved is the rank of metadata that an earlier rebuild saved, before missing entries
	// shifted the positions.
	rankSaved = math.MaxUint64
)

// collector validates the items of all sources. It stores evidence in s, and saves entries in db.
type collector struct {
	Options
	s       *store.Store
	db      pebbledb.DB
	checker ledger.Checker
	found   uint64

	readingLeftovers bool
}

func (c *collector) collect(ctx context.Context) error {
	for _, head := range c.Frontier {
		if head.Size() == 0 {
			continue
		}
		if err := c.addHead(ctx, head.Citation); err != nil {
			return err
		}
	}

	for _, known := range c.Known {
		if err := c.db.Put(ctx, placeKey(prefixKnown, known.Origin, known.Seq), known.Hash[:]); err != nil {
			return err
		}
	}

	if c.Damaged != "" {
		if err := c.addDamaged(ctx); err != nil {
			return err
		}
	}
	if err := c.addCopies(ctx, c.Copies); err != nil {
		return err
	}

	c.readingLeftovers = true
	return c.addCopies(ctx, c.Leftovers)
}

func (c *collector) addCopies(ctx context.Context, sources []Source) error {
	for _, source := range sources {
		if err := c.addCopy(ctx, source); err != nil {
			return err
		}
	}
	return nil
}

// addHead saves a head that a log once had.
func (c *collector) addHead(ctx context.Context, head ledger.Citation) error {
	encoded, err := json.Marshal(head)
	if err != nil {
		return err
	}
	if err := c.db.Put(ctx, placeKey(prefixHead, head.Origin, head.Seq), encoded); err != nil {
		return err
	}
	return c.db.Put(ctx, placeKey(prefixKnown, head.Origin, head.Seq), head.Hash[:])
}

// addDamaged reads the damaged ledger, and anything that an earlier rebuild has saved in it.
func (c *collector) addDamaged(ctx context.Context) error {
	err := Database(c.Damaged).read(ctx, func(it item) error { return c.add(ctx, it, rankDamaged, nil) })
	if err != nil {
		return err
	}

	saved := pebbledb.Scanner{Prefixes: []string{prefixArrival, prefixSaved, prefixHead}}
	return saved.ScanDir(ctx, filepath.Join(c.Damaged, SavedDir), func(r pebbledb.Row) error {
		if r.Fragment { // without its key, a saved entry cannot be told from a leftover
			return nil
		}

		var head ledger.Citation
		if bytes.HasPrefix(r.Key, []byte(prefixHead)) && json.Unmarshal(r.Value, &head) == nil {
			return c.addHead(ctx, head)
		}
		if bytes.HasPrefix(r.Key, []byte(prefixSaved)) {
			return c.add(ctx, item{kind: ledger.EntryItem, encoded: r.Value}, rankSaved, nil)
		}
		if len(r.Value) != rankBytes+raw.ValuePrefix {
			return nil
		}
		return c.addArrival(ctx, raw.Key(string(r.Key)), rankSaved, r.Value[rankBytes:])
	})
}

// addCopy reads another copy of the ledger. A copy that cannot be read is only a warning.
func (c *collector) addCopy(ctx context.Context, source Source) error {
	read := func(visit func(item) error) error {
		// failed is an error of visit, which must not be mistaken for damage in the source.
		var failed error
		err := source.read(ctx, func(it item) error {
			if failed == nil {
				failed = visit(it)
			}
			return failed
		})
		if failed = cmp.Or(failed, ctx.Err()); failed == nil && err != nil {
			c.Warn(fmt.Errorf("%s could not be read in full: %w", source.name, err))
		}
		return failed
	}

	logs, err := c.compare(ctx, read, source.doubts)
	if err != nil {
		return err
	}

	limits := map[ledger.Origin]uint64{}
	for origin, log := range logs {
		switch {
		case c.s.EvidenceOf(origin) != nil: // a ledger holds all branches of a frozen log
		case log.contradicts:
			limits[origin] = log.shared
			c.Warn(fmt.Errorf("%s contradicts this ledger, so only their common history was used", source.name))
		case log.trusted < log.size:
			limits[origin] = log.trusted
			c.Warn(fmt.Errorf("the last %d entries of %s were not used, because this node went back after it wrote them, "+
				"and may have replaced them. Try every other copy first. To use them all the same, name that backup",
				log.size-log.trusted, source.name))
		}
	}
	return read(func(it item) error { return c.add(ctx, it, rankCopy, limits) })
}

// comparedLog says how a log in a copy relates to the known entries. Each number counts entries from the
// beginning of the log.
type comparedLog struct {
	size uint64
	// shared is a number of entries. It is the length of the copy's log up to the last entry that
	// has the same hash as the entry already recovered for that position.
	shared uint64
	// trusted is the number of entries that may be taken from the copy's log. That prefix ends at
	// the last entry that either matches a recovered entry, or is not in doubt. An entry is in
	// doubt if the node was rolled back after writing it, and so may have replaced it.
	trusted     uint64
	contradicts bool
}

// compare compares the logs of a copy with the known entries. A backup can hold entries that the node has
// since given up and replaced, and taking those would fork its log. doubts may be nil.
func (c *collector) compare(
	ctx context.Context, read func(func(item) error) error, doubts func(*ledger.Header) bool,
) (map[ledger.Origin]comparedLog, error) {
	logs := map[ledger.Origin]comparedLog{}
	err := read(func(it item) error {
		if it.kind == ledger.EvidenceItem {
			return c.addEvidence(ctx, it.encoded)
		}
		e, err := ledger.DecodeEntry(it.encoded)
		if err != nil {
			return nil
		}
		if c.Own != nil {
			if err := proveFork(ctx, c.s, *c.Own, e); err != nil {
				return err
			}
		}

		h := &e.Header
		known, err := c.knownHash(ctx, h.Origin, h.Seq)
		if err != nil {
			return err
		}

		log := logs[h.Origin]
		log.size = max(log.size, h.Seq+1)
		matches := bytes.Equal(known, e.Hash[:])
		if matches {
			log.shared = max(log.shared, h.Seq+1)
		}
		if matches || doubts == nil || !doubts(h) {
			log.trusted = max(log.trusted, h.Seq+1)
		}
		if known != nil && !matches && isValid(&c.checker, e) {
			log.contradicts = true
		}
		logs[h.Origin] = log
		return nil
	})
	return logs, err
}

// knownHash returns the hash that an entry must have, or nil if that is unknown.
func (c *collector) knownHash(ctx context.Context, origin ledger.Origin, seq uint64) ([]byte, error) {
	held, err := c.s.Get(ctx, store.Ref{Origin: origin, Seq: seq})
	if errors.Is(err, store.ErrNotFound) {
		return lookUp(ctx, c.db, placeKey(prefixKnown, origin, seq))
	}
	if err != nil {
		return nil, err
	}
	return held.Hash[:], nil
}

// add takes an item, unless it is invalid, is stored already, or lies beyond the size that limits has for
// its log.
func (c *collector) add(ctx context.Context, it item, rank uint64, limits map[ledger.Origin]uint64) error {
	if it.kind == ledger.EvidenceItem {
		return c.addEvidence(ctx, it.encoded)
	}
	e, err := ledger.DecodeEntry(it.encoded)
	if err != nil {
		return nil
	}

	h := &e.Header
	if limit, ok := limits[h.Origin]; ok && h.Seq >= limit {
		return nil
	}
	if row, _ := c.s.Row(h.Origin); row.Frozen == nil && h.Seq < row.Size() {
		return nil
	}
	if head, _ := c.Frontier.Row(h.Origin); c.Final && head.Frozen == nil && h.Seq >= head.Size() {
		return nil
	}

	if err := c.addEntry(ctx, e, it.encoded); err != nil || it.arrival == nil {
		return err
	}
	return c.addArrival(ctx, arrivalKey(e.Hash), rank+it.version, it.arrival)
}

func (c *collector) addEntry(ctx context.Context, e *ledger.Entry, encoded []byte) error {
	if saved, err := c.db.Has(ctx, entryKey(prefixSaved, e)); err != nil || saved || !isValid(&c.checker, e) {
		return err
	}
	if c.readingLeftovers {
		return c.db.Put(ctx, entryKey(prefixLeftover, e), encoded)
	}
	c.found++
	c.Progress(c.found)

	h := &e.Header
	if h.Seq > 0 {
		if err := c.db.Put(ctx, placeKey(prefixKnown, h.Origin, h.Seq-1), h.Prev[:]); err != nil {
			return err
		}
	}
	if err := c.db.Put(ctx, placeKey(prefixKnown, h.Origin, h.Seq), e.Hash[:]); err != nil {
		return err
	}
	return c.db.Put(ctx, entryKey(prefixSaved, e), encoded)
}

func isValid(checker *ledger.Checker, e *ledger.Entry) bool {
	_, err := checker.Check(e)
	return err == nil && e.VerifySignature()
}

func (c *collector) addArrival(ctx context.Context, key ds.Key, rank uint64, arrival []byte) error {
	old, err := lookUp(ctx, c.db, key)
	if err != nil || (len(old) >= rankBytes && binary.BigEndian.Uint64(old) >= rank) {
		return err
	}
	return c.db.Put(ctx, key, append(binary.BigEndian.AppendUint64(nil, rank), arrival...))
}

func (c *collector) addEvidence(ctx context.Context, encoded []byte) error {
	ev, err := proof.ParseEvidence(bytes.Clone(encoded))
	if err != nil || ev.Verify(c.s.Genesis()) != nil {
		return nil
	}
	if head, _ := c.Frontier.Row(ev.Origin()); c.Final && (head.Frozen == nil || head.Frozen.Evidence != ev.ID()) {
		return nil
	}
	_, err = c.s.AddEvidence(ctx, ev)
	return err
}
