package records

import (
	"cmp"
	"context"
	"iter"
	"slices"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
)

// Order is the sort order of a listing.
type Order string

// The orders of [Reader.List].
const (
	ByChain   Order = "chain"   // canonical: causes before effects, the same on every node
	ByTime    Order = "time"    // by the timestamp in record headers, which comes from the author's clock
	ByArrival Order = "arrival" // by arrival at this node, one kind after another
)

// Listing selects and orders records. The zero value lists all records in canonical order.
type Listing struct {
	Kind    string    // empty means all
	From    time.Time // lower bound on the header timestamp, inclusive; zero means none
	To      time.Time // upper bound, exclusive; zero means none
	Order   Order
	Reverse bool // newest first; only with ByArrival
	// Witness includes witness entries, which only attest that a node has seen other entries. See
	// docs/design/confirmed.md.
	Witness bool
	// SkipRoutes leaves each entry's arrival and hop count unknown, which saves reading the entry twice.
	SkipRoutes bool
}

// Listed is the summary of an entry in a list.
type Listed struct {
	Kind       string         `json:"kind"`
	Header     uuid.UUID      `json:"header"`
	RecordTime problem.Moment `json:"record_time,omitzero"` // the timestamp in the record's header
	Origin     ledger.Origin  `json:"origin"`
	Seq        uint64         `json:"seq"`
	Hash       ledger.Hash    `json:"hash"`
	Height     uint64         `json:"height"`
	Time       problem.Moment `json:"time,omitzero"` // the entry's timestamp
	Hops       uint32         `json:"hops"`          // 0 unless HopsKnown
	HopsKnown  bool           `json:"hops_known"`
	Arrival    string         `json:"arrival"` // local, link, original-server, gossip, sync, import or unknown
	Disputed   bool           `json:"disputed,omitempty"`
	Dropped    string         `json:"dropped,omitempty"`  // the mark of a dropped record; see [DroppedByFork]
	Standing   *Standing      `json:"standing,omitempty"` // omitted if the network has no cosigners
	Says       string         `json:"says,omitempty"`     // content preview, set only by [Arrivals]
	Ended      ledger.Hash    `json:"ended,omitzero"`     // its network, if that is an earlier one
}

// List yields entries in constant memory, apart from 8 bytes per entry when it lists one kind
// [ByChain].
func (r *Reader) List(ctx context.Context, l Listing) iter.Seq2[Listed, error] {
	return func(yield func(Listed, error) bool) {
		complete := r.addDetails
		if l.SkipRoutes {
			complete = r.addStandings
		}

		size := firstBlock
		block := make([]Listed, 0, firstBlock)
		flush := func() bool {
			if err := complete(ctx, block); err != nil {
				yield(Listed{}, err)
				return false
			}
			for i := range block {
				if !yield(block[i], nil) {
					return false
				}
			}
			block = block[:0]
			size = min(2*size, maxBlock)
			return true
		}
		for e, err := range r.list(ctx, l) {
			if err != nil {
				if flush() {
					yield(Listed{}, err)
				}
				return
			}
			block = append(block, r.listed(ctx, e))
			if len(block) == size && !flush() {
				return
			}
		}
		flush()
	}
}

func (r *Reader) listed(ctx context.Context, e *ledger.Entry) Listed {
	in := r.holder(ctx, e)
	h := &e.Header
	return Listed{
		Kind: h.Kind, Header: h.RecordUUID, RecordTime: problem.Moment{Time: record.HeaderTime(h.RecordUUID)},
		Origin: h.Origin, Seq: h.Seq, Hash: e.Hash, Height: h.Height, Time: problem.Moment{Time: ledger.EntryTime(h)},
		Disputed: in.s.Disputed(store.Ref{Origin: h.Origin, Seq: h.Seq}), Ended: in.ended,
		Arrival: arrivedUnknown,
	}
}

// listedStored is like [Reader.listed], and includes the entry's route.
func (r *Reader) listedStored(ctx context.Context, e *store.Stored) Listed {
	l := r.listed(ctx, e.Entry)
	l.setRoute(r.holder(ctx, e.Entry).routeOf(e))
	return l
}

func (r *Reader) list(ctx context.Context, l Listing) iter.Seq2[*ledger.Entry, error] {
	switch l.Order {
	case ByTime:
		return r.byTime(ctx, l)
	case ByArrival:
		return l.filter(r.byArrival(ctx, l))
	}
	if l.Kind != "" {
		return l.filter(canonicalOfKind(ctx, r.Ledgers(ctx), l.Kind))
	}
	return l.filter(canonical(ctx, r.Ledgers(ctx)))
}

// canonical yields the entries of one ledger after another, each in canonical order.
func canonical(ctx context.Context, ledgers []*Reader) iter.Seq2[*ledger.Entry, error] {
	return func(yield func(*ledger.Entry, error) bool) {
		for _, l := range ledgers {
			c, err := store.CatalogOf(ctx, l.s)
			if err != nil {
				yield(nil, err)
				return
			}
			for e, err := range c.Chain(ctx) {
				if !yield(e, err) || err != nil {
					return
				}
			}
		}
	}
}

// kinds returns the selected kinds of all networks, sorted.
func (l Listing) kinds(ctx context.Context, r *Reader) (kinds []string, err error) {
	if l.Kind != "" {
		return []string{l.Kind}, nil
	}
	for _, in := range r.Ledgers(ctx) {
		c, err := store.CatalogOf(ctx, in.s)
		if err != nil {
			return nil, err
		}
		kinds = append(kinds, c.Kinds()...)
	}
	slices.Sort(kinds)
	return slices.DeleteFunc(slices.Compact(kinds), l.excludes), nil
}

// excludes reports whether the listing excludes a kind.
func (l Listing) excludes(kind string) bool {
	if l.Kind != "" {
		return kind != l.Kind
	}
	return kind == ledger.KindWitness && !l.Witness
}

// selects reports whether the listing includes a record.
func (l Listing) selects(kind string, header uuid.UUID) bool {
	if l.excludes(kind) {
		return false
	}
	made := record.HeaderTime(header)
	tooEarly := made.Before(l.From)
	tooLate := !l.To.IsZero() && !made.Before(l.To)
	return !tooEarly && !tooLate
}

// filter drops the entries that the listing does not select.
func (l Listing) filter(entries iter.Seq2[*ledger.Entry, error]) iter.Seq2[*ledger.Entry, error] {
	return func(yield func(*ledger.Entry, error) bool) {
		for e, err := range entries {
			if err == nil && !l.selects(e.Header.Kind, e.Header.RecordUUID) {
				continue
			}
			if !yield(e, err) || err != nil {
				return
			}
		}
	}
}

// Entries are read in blocks, because through a running node each read is a request that costs as
// much as ten entries. Blocks start small, since callers often need only a few entries.
const (
	firstBlock = 16
	maxBlock   = 256
)

// undisputedAt yields the undisputed entries for groups of positions, sorting each group in canonical order.
func (r *Reader) undisputedAt(ctx context.Context, c *store.Catalog, groups iter.Seq2[store.Timed, error]) iter.Seq2[*ledger.Entry, error] {
	return func(yield func(*ledger.Entry, error) bool) {
		var refs []store.Ref
		var ends []int // end index of each group in refs
		flush := func() bool {
			entries, err := r.s.GetAll(ctx, refs)
			if err == nil {
				err = ctx.Err()
			}
			if err != nil {
				yield(nil, err)
				return false
			}
			from := 0
			for _, end := range ends {
				slices.SortFunc(entries[from:end], func(a, b *store.Stored) int { return ledger.CompareCanonical(a.Entry, b.Entry) })
				from = end
			}
			for _, e := range entries {
				if !yield(e.Entry, nil) {
					return false
				}
			}
			refs, ends = refs[:0], ends[:0]
			return true
		}
		size := firstBlock
		for group, err := range groups {
			if err != nil {
				if flush() {
					yield(nil, err)
				}
				return
			}
			refs = append(refs, slices.DeleteFunc(group.Refs, c.IsDisputed)...)
			ends = append(ends, len(refs))
			if len(refs) >= size {
				if !flush() {
					return
				}
				size = min(2*size, maxBlock)
			}
		}
		flush()
	}
}

func (r *Reader) byArrival(ctx context.Context, l Listing) iter.Seq2[*ledger.Entry, error] {
	return func(yield func(*ledger.Entry, error) bool) {
		kinds, err := l.kinds(ctx, r)
		if err != nil {
			yield(nil, err)
			return
		}

		for _, kind := range kinds {
			entries, err := r.sequenceOf(ctx, kind)
			if err != nil {
				yield(nil, err)
				return
			}
			for e, err := range entries.all(ctx, l.Reverse) {
				if !yield(e, err) || err != nil {
					return
				}
			}
		}
	}
}

// byTime merges all networks by header timestamp.
func (r *Reader) byTime(ctx context.Context, l Listing) iter.Seq2[*ledger.Entry, error] {
	var networks []iter.Seq2[*ledger.Entry, error]
	for _, in := range r.Ledgers(ctx) {
		networks = append(networks, in.networkByTime(ctx, l))
	}
	return merge(networks, func(a, b *ledger.Entry) int { return compareHeaders(a.Header.RecordUUID, b.Header.RecordUUID) })
}

// networkByTime yields the entries of one network by header timestamp, then by kind, then canonically.
func (r *Reader) networkByTime(ctx context.Context, l Listing) iter.Seq2[*ledger.Entry, error] {
	c, err := store.CatalogOf(ctx, r.s)
	if err != nil {
		return func(yield func(*ledger.Entry, error) bool) { yield(nil, err) }
	}

	undisputed := r.undisputedAt(ctx, c, r.refsByTime(ctx, l))
	disputed := slices.DeleteFunc(c.Disputed(), func(d *store.DisputedEntry) bool { return !l.selects(d.Kind, d.Header) })
	if len(disputed) == 0 {
		return undisputed
	}

	slices.SortStableFunc(disputed, func(a, b *store.DisputedEntry) int {
		return cmp.Or(compareHeaders(a.Header, b.Header), cmp.Compare(a.Kind, b.Kind))
	})
	return merge([]iter.Seq2[*ledger.Entry, error]{undisputed, c.Read(ctx, disputed)}, func(a, b *ledger.Entry) int {
		x, y := &a.Header, &b.Header
		return cmp.Or(compareHeaders(x.RecordUUID, y.RecordUUID), cmp.Compare(x.Kind, y.Kind), ledger.CompareCanonical(a, b))
	})
}

// refsByTime merges the indexed kinds of one network by header timestamp.
func (r *Reader) refsByTime(ctx context.Context, l Listing) iter.Seq2[store.Timed, error] {
	span := store.TimeSpan{From: uuidTicks(l.From), To: uuidTicks(l.To)}
	var kinds []iter.Seq2[store.Timed, error]
	if l.To.IsZero() || span.To > 0 { // otherwise To is before any header timestamp
		for _, kind := range slices.DeleteFunc(r.s.Kinds(), l.excludes) {
			kinds = append(kinds, r.s.ByTime(ctx, kind, span))
		}
	}
	return merge(kinds, func(a, b store.Timed) int { return compareHeaders(a.Header, b.Header) })
}

// merge merges sorted sequences, and stops at the first error. Among equal values, those of earlier
// sequences come first.
func merge[T any](sorted []iter.Seq2[T, error], order func(a, b T) int) iter.Seq2[T, error] {
	if len(sorted) == 1 {
		return sorted[0]
	}
	type cursor struct {
		head T
		next func() (T, error, bool)
	}

	return func(yield func(T, error) bool) {
		var open []*cursor
		advance := func(c *cursor) bool {
			head, err, ok := c.next()
			c.head = head
			if err != nil {
				yield(head, err)
			} else if !ok {
				open = slices.DeleteFunc(open, func(other *cursor) bool { return other == c })
			}
			return err == nil
		}

		for _, values := range sorted {
			next, stop := iter.Pull2(values)
			defer stop()
			open = append(open, &cursor{next: next})
			if !advance(open[len(open)-1]) {
				return
			}
		}
		for len(open) > 0 {
			least := slices.MinFunc(open, func(a, b *cursor) int { return order(a.head, b.head) })
			if !yield(least.head, nil) || !advance(least) {
				return
			}
		}
	}
}

func compareHeaders(a, b uuid.UUID) int {
	return cmp.Or(record.HeaderTime(a).Compare(record.HeaderTime(b)), slices.Compare(a[:], b[:]))
}

// uuidTicks converts t to a version 1 UUID timestamp, in units of 100 ns since 15 October 1582 (RFC
// 9562 §5.1). It returns 0 for the zero time and for earlier times.
func uuidTicks(t time.Time) uint64 {
	const gregorian = 12219292800 // seconds from 1582 to 1970
	const maxSeconds = 1 << 37    // beyond the 60-bit range
	if t.IsZero() || t.Unix() < -gregorian {
		return 0
	}
	seconds := min(uint64(t.Unix()+gregorian), maxSeconds)
	return min(seconds*1e7+uint64(t.Nanosecond()/100), 1<<60-1)
}
