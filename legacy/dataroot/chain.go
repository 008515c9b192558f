package dataroot

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"maps"
	"os"
	"path"
	"runtime"
	"slices"
	"sort"
	"strings"
	"sync"

	"pyvnode/ledger/record"
	"pyvnode/legacy/chainfile"
)

// A Chain is a chain file, open for reading.
type Chain struct {
	Source
	Size int64 // size of the chain file in bytes

	indexPath, idsPath string
	effort             *chainfile.Effort

	file  *os.File
	index []chainfile.IndexRow // in stored order
	named []uint32             // the offsets in the index, sorted
	ids   []uint32
	older map[int64]bool // offsets of records superseded by a newer one with the same key
}

// Counts tallies the frames of a chain file. The categories are disjoint.
type Counts struct {
	Shown   uint64 `json:"records"` // records that the original serves
	Deleted uint64 `json:"deleted"`
	Older   uint64 `json:"older"`   // superseded by a newer record with the same header
	Damaged uint64 `json:"damaged"` // damaged regions
}

// Verdict classifies a frame of a chain file.
type Verdict int

// The classes of frame.
const (
	Shown   Verdict = iota // the newest record with its key
	Older                  // a superseded record
	Deleted                // a record marked as deleted
	Broken                 // malformed or corrupted; see the frame's Err
)

// Item is a frame of a chain file with its classification.
type Item struct {
	chainfile.Frame
	Verdict Verdict
}

// Chain opens a chain file. If the file cannot be read, it reports a finding and returns nil.
// Damage to the indexes is only a finding, since they can be rebuilt.
func (r *Root) Chain(s Source, found func(Finding)) *Chain {
	c := &Chain{Source: s, effort: r.effort, indexPath: strings.TrimSuffix(s.File, path.Ext(s.File)) + path.Ext(chainfile.IndexName)}
	if s.File == chainPath(s.Kind, chainfile.Name) {
		c.idsPath = chainPath(s.Kind, chainfile.IDsName)
	}
	var err error
	if c.file, c.Size, err = r.open(s.File); err != nil {
		if !errors.Is(err, fs.ErrNotExist) { // a kind without records has no file
			found(unreadable(s.File, err))
		}
		return nil
	}
	if c.Size > chainfile.MaxFile {
		found(Finding{File: s.File, Kind: s.Kind, Reason: TooLarge, Detail: fmt.Sprintf("the file has %d bytes; only the first %d, which the original can use, are read", c.Size, int64(chainfile.MaxFile))})
		c.Size = chainfile.MaxFile
	}
	// An index has one row per record. Allow a few more, so that surplus rows can be reported.
	limit := 8*min(c.Size/minRecordSize, maxRecords) + 64<<10
	raw, err := r.read(c.indexPath, limit)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		found(missing(c.indexPath, "the index is missing; the original rebuilds it when it opens the chain, unless a record has been deleted"))
	case err != nil:
		found(unreadable(c.indexPath, err))
	default:
		if c.index, err = chainfile.ReadIndex(raw); err != nil {
			found(Finding{File: c.indexPath, Reason: WrongHeader, Detail: err.Error()})
		}
	}
	for _, row := range c.index {
		c.named = append(c.named, row.Offset)
	}
	slices.Sort(c.named)
	if c.idsPath == "" {
		return c
	}
	raw, err = r.read(c.idsPath, limit)
	switch {
	case errors.Is(err, fs.ErrNotExist): // the original creates it at the first lookup
	case err != nil:
		found(unreadable(c.idsPath, err))
	default:
		if c.ids, err = chainfile.ReadIDs(raw); err != nil {
			found(Finding{File: c.idsPath, Reason: WrongHeader, Detail: err.Error()})
		}
	}
	return c
}

// Close closes the chain file.
func (c *Chain) Close() error { return c.file.Close() }

// scan yields the frames of the chain file starting at from, which must be the start of a frame.
func (c *Chain) scan(from int64) iter.Seq2[chainfile.Frame, error] {
	named := func(at int64) bool { return c.namedIn(at, at+1) > 0 }
	if from == 0 {
		return chainfile.Scan(c.file, c.Size, named, c.effort)
	}
	return chainfile.ScanFrom(c.file, c.Size, named, c.effort, from)
}

// prepare finds the newest record for each key. A damaged record with an intact key also supersedes
// older ones, since those are no longer the latest version.
func (c *Chain) prepare(ctx context.Context) error {
	if c.older != nil {
		return nil
	}
	k, err := c.keysOf(ctx, runtime.GOMAXPROCS(0))
	if err == nil && len(k.newest) > maxRecords {
		err = fmt.Errorf("%s: %w", c.File, ErrManyRecords)
	}
	if err == nil {
		c.older = k.older
	}
	return err
}

// ErrManyRecords indicates a chain file with too many records to deduplicate. None of them is
// yielded.
var ErrManyRecords = fmt.Errorf("the file has more than %d records, more than any original chain file can hold", maxRecords)

// keyIndex tracks the newest record for each key in a section of the chain file.
type keyIndex struct {
	newest map[string]int64 // offset by key
	older  map[int64]bool   // offsets of superseded records
	end    int64            // end of the section's last frame
}

// keysOf scans the chain file in parallel sections, split at offsets from the index. Parsing a
// frame depends only on its offset, so a section is valid if the previous one ends exactly at its
// start. Otherwise it is rescanned from that end.
func (c *Chain) keysOf(ctx context.Context, parts int) (keyIndex, error) {
	bounds := []int64{0}
	for i := 1; i < parts; i++ {
		if at := len(c.named) * i / parts; at < len(c.named) && int64(c.named[at]) > bounds[len(bounds)-1] {
			bounds = append(bounds, int64(c.named[at]))
		}
	}
	bounds = append(bounds, c.Size)
	found, errs := make([]keyIndex, len(bounds)-1), make([]error, len(bounds)-1)
	var wg sync.WaitGroup
	for i := range found {
		wg.Go(func() { found[i], errs[i] = c.keysBetween(ctx, bounds[i], bounds[i+1]) })
	}
	wg.Wait()
	all := found[0]
	for i, err := range errs {
		if err != nil {
			return all, err
		}
		if i == 0 {
			continue
		}
		if all.end != bounds[i] {
			if found[i], err = c.keysBetween(ctx, all.end, bounds[i+1]); err != nil {
				return all, err
			}
		}
		all.follow(found[i])
	}
	return all, nil
}

// keysBetween scans the frames that start in [from, to). A frame must start at from.
func (c *Chain) keysBetween(ctx context.Context, from, to int64) (keyIndex, error) {
	const few = 1 << 16 // a forged index must not cause a large allocation
	k := keyIndex{newest: make(map[string]int64, min(few, c.namedIn(from, to))), older: map[int64]bool{}, end: from}
	if from >= to {
		return k, nil
	}
	for f, err := range c.scan(from) {
		if err == nil {
			err = context.Cause(ctx)
		}
		if err != nil {
			return k, fmt.Errorf("%s: %w", c.File, err)
		}
		if !f.Deleted && f.Key != "" {
			if k.note(f.Key, f.Offset); len(k.newest)+len(k.older) > maxRecords {
				return k, fmt.Errorf("%s: %w", c.File, ErrManyRecords)
			}
		}
		if k.end = f.End; k.end >= to {
			break
		}
	}
	return k, nil
}

func (k *keyIndex) note(key string, offset int64) {
	if before, known := k.newest[key]; known {
		k.older[before] = true
	}
	k.newest[key] = offset
}

// follow merges in the next section.
func (k *keyIndex) follow(next keyIndex) {
	for key, offset := range next.newest {
		k.note(key, offset)
	}
	maps.Copy(k.older, next.older)
	k.end = next.end
}

// Items yields every frame of the chain file in order. A read or context error ends the sequence.
func (c *Chain) Items(ctx context.Context) iter.Seq2[Item, error] {
	return func(yield func(Item, error) bool) {
		if err := c.prepare(ctx); err != nil {
			yield(Item{}, err)
			return
		}
		for f, err := range c.scan(0) {
			if err == nil {
				err = context.Cause(ctx)
			}
			if err != nil {
				yield(Item{}, fmt.Errorf("%s: %w", c.File, err))
				return
			}
			item := Item{Frame: f}
			if len(f.Packed) <= 2*record.MaxRecord {
				item.Packed = bytes.Clone(f.Packed)
			} else { // drop it: many items may be in flight
				item.Packed, item.Err = nil, fmt.Errorf("%w: %d bytes exceeds the maximum record size", chainfile.ErrDamaged, len(f.Packed))
			}
			f.Err = item.Err
			switch {
			case f.Err != nil:
				item.Verdict = Broken
			case f.Deleted:
				item.Verdict = Deleted
			case c.older[f.Offset]:
				item.Verdict = Older
			}
			if !yield(item, nil) {
				return
			}
		}
	}
}

// Count adds one item to the tally.
func (n *Counts) Count(v Verdict) {
	switch v {
	case Shown:
		n.Shown++
	case Older:
		n.Older++
	case Deleted:
		n.Deleted++
	case Broken:
		n.Damaged++
	}
}

// Finding returns the finding for a broken item.
func (c *Chain) Finding(i Item) Finding {
	reason := Damaged
	if i.Offset == 0 {
		reason = WrongHeader
	}
	at := i.Offset
	detail := fmt.Sprintf("%v (bytes %d to %d)", i.Err, at, i.End)
	if n := c.namedIn(at+1, i.End); n > 0 {
		detail += fmt.Sprintf("; the index lists %d more records in this range", n)
	}
	if i.Deleted {
		detail += "; it was deleted"
	}
	return Finding{File: c.File, Kind: c.Kind, Offset: &at, Header: i.Key, Reason: reason, Detail: detail}
}

// namedIn returns the number of index rows with an offset in [from, to).
func (c *Chain) namedIn(from, to int64) int {
	first := func(at int64) int {
		return sort.Search(len(c.named), func(i int) bool { return int64(c.named[i]) >= at })
	}
	return first(to) - first(from)
}

// indexCheck compares the indexes with the chain file, frame by frame.
type indexCheck struct {
	chain *Chain
	found func(Finding)
	rows  []chainfile.IndexRow // sorted by offset
	next  int                  // index into rows
	n     int                  // records seen so far
}

func (c *Chain) checkIndex(found func(Finding)) *indexCheck {
	x := &indexCheck{chain: c, found: found, rows: c.index}
	byOffset := func(a, b chainfile.IndexRow) int { return int(int64(a.Offset) - int64(b.Offset)) }
	if !slices.IsSortedFunc(x.rows, byOffset) {
		x.report("the rows are not in record order")
		x.rows = slices.SortedFunc(slices.Values(x.rows), byOffset)
	}
	return x
}

func (x *indexCheck) report(format string, args ...any) {
	x.found(Finding{File: x.chain.indexPath, Kind: x.chain.Kind, Reason: Index, Detail: fmt.Sprintf(format, args...)})
}

// frame checks the indexes against one frame.
func (x *indexCheck) frame(i Item) {
	if x.chain.index == nil {
		x.id(i)
		return
	}
	for ; x.next < len(x.rows) && int64(x.rows[x.next].Offset) < i.Offset; x.next++ {
		x.report("the index points to byte %d, where no record begins", x.rows[x.next].Offset)
	}
	named := x.next < len(x.rows) && int64(x.rows[x.next].Offset) == i.Offset
	if named {
		if row := x.rows[x.next]; i.Key != "" && row.Hash != chainfile.Hash(i.Key) {
			x.report("the row for byte %d has hash %08x, but the record has %08x", row.Offset, row.Hash, chainfile.Hash(i.Key))
		}
		x.next++
	} else if i.Err == nil {
		x.report("the record at byte %d is missing from the index", i.Offset)
	}
	// Rows that point into a damaged region belong to lost records.
	for ; i.Err != nil && x.next < len(x.rows) && int64(x.rows[x.next].Offset) < i.End; x.next++ {
		at := int64(x.rows[x.next].Offset)
		x.found(Finding{File: x.chain.File, Kind: x.chain.Kind, Offset: &at, Reason: Damaged, Detail: "the index lists a record here, but it cannot be read"})
	}
	x.id(i)
}

// id checks the list of key hashes, which loses its alignment at the first damage.
func (x *indexCheck) id(i Item) {
	if x.n < 0 || i.Err != nil {
		x.n = -1
		return
	}
	if x.n < len(x.chain.ids) {
		id := x.chain.ids[x.n]
		if id != chainfile.Hash(i.Key) && !(i.Deleted && id == chainfile.Hash("")) {
			x.found(Finding{File: x.chain.idsPath, Kind: x.chain.Kind, Reason: Index,
				Detail: fmt.Sprintf("row %d has hash %08x, the record at byte %d has %08x", x.n, id, i.Offset, chainfile.Hash(i.Key))})
		}
	}
	x.n++
}

// end reports surplus rows.
func (x *indexCheck) end() {
	for ; x.next < len(x.rows); x.next++ {
		x.report("the index points to byte %d, where no record begins", x.rows[x.next].Offset)
	}
	if x.n >= 0 && len(x.chain.ids) > x.n {
		x.found(Finding{File: x.chain.idsPath, Kind: x.chain.Kind, Reason: Index,
			Detail: fmt.Sprintf("the list has %d rows, but the chain has %d records", len(x.chain.ids), x.n)})
	}
}
