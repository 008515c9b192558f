package records

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
)

// Paged requests a page of records. Without time bounds the newest come first, in arrival order for
// one kind and in canonical order for all kinds. With time bounds the earliest come first, by
// header timestamp. Witness entries are excluded unless Kind selects them.
type Paged struct {
	Kind     string    // empty for all
	From, To time.Time // From is inclusive, To exclusive; zero means no bound
	After    string    // the cursor returned with the previous page; empty for the first
	Rows     int       // maximum page size
}

// maxScanned is the maximum number of entries examined for one page. A page that reaches it may be
// short and still have a successor.
const maxScanned = 2000

// Page returns a page of records and the cursor for the next page, which is empty at the end. Its
// cost does not depend on the page's position. An invalid After yields a [*problem.Problem].
func (r *Reader) Page(ctx context.Context, p Paged) (entries []Listed, next string, err error) {
	switch {
	case !p.From.IsZero() || !p.To.IsZero():
		return r.pageByTime(ctx, p)
	case p.Kind != "":
		return r.pageOfKind(ctx, p)
	}
	return r.pageOfAll(ctx, p)
}

var errAfter = &problem.Problem{Class: problem.ClassUsage, Reason: "usage", Message: "after is not a valid position in this list", Hint: "use the value of next from the previous page, or leave it out"}

// pageOfKind pages backwards by arrival. The cursor is a position, followed by the listing's corrections
// if it has any. Each disputed entry that appears between two pages may move older entries up by one,
// so the next page starts that much higher, and repeats entries rather than skipping them.
func (r *Reader) pageOfKind(ctx context.Context, p Paged) (entries []Listed, next string, err error) {
	all, err := r.sequenceOf(ctx, p.Kind)
	if err != nil {
		return nil, "", err
	}
	inserted, dropped := all.current().Corrections()

	var before uint64
	if p.After != "" {
		var cursor [3]uint64 // position, inserted, dropped
		for i, part := range strings.SplitN(p.After, ".", len(cursor)) {
			if cursor[i], err = strconv.ParseUint(part, 10, 64); err != nil || cursor[0] == 0 {
				return nil, "", errAfter
			}
		}
		appeared := inserted - min(inserted, cursor[1]) + cursor[2] - min(cursor[2], dropped)
		before = min(cursor[0], all.len()) + appeared
	}

	entries, before, err = r.listBefore(ctx, all, before, p.Rows)
	switch {
	case before == 0:
	case inserted+dropped == 0:
		next = strconv.FormatUint(before, 10)
	default:
		next = fmt.Sprintf("%d.%d.%d", before, inserted, dropped)
	}
	return entries, next, err
}

// pageByTime pages by header timestamp. Copies of a record are adjacent, so the cursor is a header
// and the number of its entries already shown.
func (r *Reader) pageByTime(ctx context.Context, p Paged) (entries []Listed, next string, err error) {
	var last uuid.UUID
	var same int // entries with that header already shown
	l := Listing{Kind: p.Kind, From: p.From, To: p.To, Order: ByTime}
	if p.After != "" {
		header, number, _ := strings.Cut(p.After, ".")
		if last, err = uuid.Parse(header); err == nil {
			same, err = strconv.Atoi(number)
		}
		if err != nil || same < 1 {
			return nil, "", errAfter
		}
		if at := record.HeaderTime(last); at.After(l.From) {
			l.From = at
		}
	}
	skip := same
	for e, err := range r.List(ctx, l) {
		if err != nil {
			return nil, "", err
		}
		if p.After != "" && len(entries) == 0 {
			c := compareHeaders(e.Header, last)
			if c < 0 {
				continue
			}
			if c == 0 && skip > 0 {
				skip--
				continue
			}
		}
		if len(entries) == p.Rows {
			return entries, fmt.Sprintf("%v.%d", last, same), nil
		}
		if e.Header != last {
			last, same = e.Header, 0
		}
		same++
		entries = append(entries, e)
	}
	return entries, "", nil
}

// reverseCursor reads a log backwards from a given entry.
type reverseCursor struct {
	origin ledger.Origin
	left   uint64          // entries not yet fetched
	height uint64          // height of the next entry
	read   []*store.Stored // buffered entries, with the next one last
}

// compare orders cursors by the canonical order of their next entries.
func (b *reverseCursor) compare(o *reverseCursor) int {
	return cmp.Or(cmp.Compare(b.height, o.height), b.origin.Compare(o.origin))
}

// next returns the next entry. There must be one.
func (b *reverseCursor) next(ctx context.Context, s *store.Store) (*ledger.Entry, error) {
	if err := b.fill(ctx, s); err != nil {
		return nil, err
	}
	e := b.read[len(b.read)-1]
	b.read = b.read[:len(b.read)-1]
	if b.left == 0 && len(b.read) == 0 {
		return e.Entry, nil
	}
	if err := b.fill(ctx, s); err != nil {
		return nil, err
	}
	b.height = b.read[len(b.read)-1].Header.Height
	return e.Entry, nil
}

func (b *reverseCursor) fill(ctx context.Context, s *store.Store) (err error) {
	if len(b.read) > 0 {
		return nil
	}
	from := b.left - min(b.left, firstBlock)
	refs := make([]store.Ref, 0, firstBlock)
	for seq := from; seq < b.left; seq++ {
		refs = append(refs, store.Ref{Origin: b.origin, Seq: seq})
	}
	b.left = from
	b.read, err = s.GetAll(ctx, refs)
	return err
}

// pageOfAll lists each network in reverse canonical order, newest network first. The cursor identifies
// the first entry of the following page, as NETWORK-HEIGHT.ORIGIN. For a disputed entry, .SEQ.HASH
// follows, since branches can have entries of equal height. A cursor without a network means the newest.
func (r *Reader) pageOfAll(ctx context.Context, p Paged) (entries []Listed, next string, err error) {
	newest := r
	if network, rest, ok := strings.Cut(p.After, "-"); ok {
		if newest, err = r.FindNetwork(ctx, network); err != nil {
			return nil, "", errAfter
		}
		p.After = rest
	}

	looked := 0
	for _, in := range slices.Backward(newest.Ledgers(ctx)) {
		older, err := in.backward(ctx, p.After)
		if err != nil {
			return nil, "", err
		}
		p.After = ""

		for e, err := range older {
			if err != nil {
				return nil, "", err
			}
			if len(entries) == p.Rows || looked == maxScanned {
				return entries, in.cursorAt(e), r.addDetails(ctx, entries)
			}
			if e.Header.Kind != ledger.KindWitness {
				entries = append(entries, in.listed(ctx, e))
			}
			looked++
		}
	}
	return entries, "", r.addDetails(ctx, entries)
}

func (r *Reader) cursorAt(e *ledger.Entry) string {
	h := &e.Header
	cursor := fmt.Sprintf("%s-%d.%v", h.Network.Short(), h.Height, h.Origin)
	if r.s.Disputed(store.Ref{Origin: h.Origin, Seq: h.Seq}) {
		cursor += fmt.Sprintf(".%d.%v", h.Seq, e.Hash)
	}
	return cursor
}

// parseCursor parses a cursor without its network. Absent parts get values that exclude no entry.
func parseCursor(text string) (ledger.Citation, error) {
	at := ledger.Citation{Height: math.MaxUint64, Seq: math.MaxUint64}
	if text == "" {
		return at, nil
	}
	parts := strings.SplitN(text, ".", 4)
	if len(parts) != 2 && len(parts) != 4 {
		return at, errAfter
	}

	var errs [4]error
	at.Height, errs[0] = strconv.ParseUint(parts[0], 10, 64)
	at.Origin, errs[1] = ledger.ParseOrigin(parts[1])
	if len(parts) == 4 {
		at.Seq, errs[2] = strconv.ParseUint(parts[2], 10, 64)
		at.Hash, errs[3] = ledger.ParseHash(parts[3])
	}
	if errors.Join(errs[:]...) != nil {
		return at, errAfter
	}
	return at, nil
}

// backward yields the entries of one network in reverse canonical order, starting at a page cursor.
func (r *Reader) backward(ctx context.Context, cursor string) (iter.Seq2[*ledger.Entry, error], error) {
	from, err := parseCursor(cursor)
	if err != nil {
		return nil, err
	}
	c, err := store.CatalogOf(ctx, r.s)
	if err != nil {
		return nil, err
	}
	logs, err := r.reverseCursors(ctx, c, &reverseCursor{origin: from.Origin, height: from.Height})
	if err != nil {
		return nil, err
	}

	undisputed := func(yield func(*ledger.Entry, error) bool) {
		for len(logs) > 0 {
			at := slices.MaxFunc(logs, (*reverseCursor).compare)
			if e, err := at.next(ctx, r.s); !yield(e, err) || err != nil {
				return
			}
			if at.left == 0 && len(at.read) == 0 {
				logs = slices.DeleteFunc(logs, func(b *reverseCursor) bool { return b == at })
			}
		}
	}

	bound := &store.DisputedEntry{Citation: from}
	disputed := slices.DeleteFunc(c.Disputed(), func(d *store.DisputedEntry) bool { return d.Compare(bound) > 0 })
	slices.Reverse(disputed)

	both := []iter.Seq2[*ledger.Entry, error]{undisputed, c.Read(ctx, disputed)}
	return merge(both, func(a, b *ledger.Entry) int { return ledger.CompareCanonical(b, a) }), nil
}

// reverseCursors returns a cursor for each log, at its last undisputed entry that is not after bound.
func (r *Reader) reverseCursors(ctx context.Context, c *store.Catalog, bound *reverseCursor) ([]*reverseCursor, error) {
	var logs []*reverseCursor
	for _, l := range r.s.Logs() {
		b := &reverseCursor{origin: l.Origin, left: min(l.Seq+1, c.Undisputed(l.Origin)), height: l.Height}
		if b.left <= l.Seq || b.compare(bound) > 0 {
			if err := r.seek(ctx, b, bound); err != nil {
				return nil, err
			}
		}
		if b.left > 0 {
			logs = append(logs, b)
		}
	}
	return logs, nil
}

// seek positions b at the log's last entry that is not after bound. It uses binary search, since
// heights increase within a log.
func (r *Reader) seek(ctx context.Context, b, bound *reverseCursor) error {
	low, high := uint64(0), b.left // entries below low are not after bound; those from high on are excluded
	for low < high {
		mid := low + (high-low)/2
		e, err := r.s.Get(ctx, store.Ref{Origin: b.origin, Seq: mid})
		if err != nil {
			return err
		}
		if at := (&reverseCursor{origin: b.origin, height: e.Header.Height}); at.compare(bound) > 0 {
			high = mid
		} else {
			low, b.height = mid+1, e.Header.Height
		}
	}
	b.left = low
	return nil
}
