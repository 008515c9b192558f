package records

import (
	"context"
	"iter"
	"slices"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/problem"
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
	// docs/confirmed.md.
	Witness bool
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
	Disputed   bool           `json:"disputed,omitempty"`
	Standing   *Standing      `json:"standing,omitempty"` // omitted if the network has no cosigners
	Says       string         `json:"says,omitempty"`     // content preview, set only by [Arrivals]
}

// List yields entries in constant memory.
func (r *Reader) List(ctx context.Context, l Listing) iter.Seq2[Listed, error] {
	return func(yield func(Listed, error) bool) {
		size := firstBlock
		block, at := make([]Listed, 0, firstBlock), make([]Place, 0, firstBlock)
		flush := func() bool {
			standings, err := r.Standings(ctx, at)
			if err != nil {
				yield(Listed{}, err)
				return false
			}
			for i := range block {
				block[i].Standing = standings[i]
				if !yield(block[i], nil) {
					return false
				}
			}
			block, at, size = block[:0], at[:0], min(2*size, maxBlock)
			return true
		}
		for e, err := range r.list(ctx, l) {
			if err != nil {
				if flush() {
					yield(Listed{}, err)
				}
				return
			}
			block, at = append(block, r.listed(e)), append(at, PlaceOf(e))
			if (len(block) == size || r.vouching == nil) && !flush() {
				return
			}
		}
		flush()
	}
}

func (r *Reader) listed(e *ledger.Entry) Listed {
	h := &e.Header
	return Listed{
		Kind: h.Kind, Header: h.RecordUUID, RecordTime: problem.Moment{Time: record.HeaderTime(h.RecordUUID)},
		Origin: h.Origin, Seq: h.Seq, Hash: e.Hash, Height: h.Height, Time: problem.Moment{Time: ledger.EntryTime(h)},
		Disputed: r.s.Disputed(store.Ref{Origin: h.Origin, Seq: h.Seq}),
	}
}

func (r *Reader) list(ctx context.Context, l Listing) iter.Seq2[*ledger.Entry, error] {
	switch l.Order {
	case ByTime:
		return r.byTime(ctx, l)
	case ByArrival:
		return l.filter(r.byArrival(ctx, l))
	}
	return l.filter(r.s.Chain(ctx))
}

func (l Listing) kinds(r *Reader) []string {
	if l.Kind != "" {
		return []string{l.Kind}
	}
	kinds := r.s.Kinds()
	if !l.Witness {
		kinds = slices.DeleteFunc(kinds, func(kind string) bool { return kind == ledger.KindWitness })
	}
	return kinds
}

// excludes reports whether the listing excludes a kind.
func (l Listing) excludes(kind string) bool {
	if l.Kind != "" {
		return kind != l.Kind
	}
	return kind == ledger.KindWitness && !l.Witness
}

// filter drops the entries that the listing does not select.
func (l Listing) filter(entries iter.Seq2[*ledger.Entry, error]) iter.Seq2[*ledger.Entry, error] {
	return func(yield func(*ledger.Entry, error) bool) {
		for e, err := range entries {
			if err == nil {
				made := record.HeaderTime(e.Header.RecordUUID)
				if l.excludes(e.Header.Kind) || made.Before(l.From) || !l.To.IsZero() && !made.Before(l.To) {
					continue
				}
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

// entriesAt yields the entries for groups of positions, sorting each group in canonical order.
func (r *Reader) entriesAt(ctx context.Context, groups iter.Seq2[[]store.Ref, error]) iter.Seq2[*ledger.Entry, error] {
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
			refs = append(refs, group...)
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
	return r.entriesAt(ctx, func(yield func([]store.Ref, error) bool) {
		for _, kind := range l.kinds(r) {
			count := r.s.Count(kind)
			for done, size := uint64(0), uint64(firstBlock); done < count; done, size = done+size, min(2*size, maxBlock) {
				size = min(size, count-done)
				from := done
				if l.Reverse {
					from = count - done - size
				}
				refs, err := r.s.Arrivals(ctx, kind, from, from+size)
				if err != nil {
					yield(nil, err)
					return
				}
				if l.Reverse {
					slices.Reverse(refs)
				}
				for i := range refs {
					if !yield(refs[i:i+1], nil) {
						return
					}
				}
			}
		}
	})
}

func (r *Reader) byTime(ctx context.Context, l Listing) iter.Seq2[*ledger.Entry, error] {
	return r.entriesAt(ctx, r.refsByTime(ctx, l))
}

// refsByTime merges all kinds by time and yields the entry positions for each record header.
func (r *Reader) refsByTime(ctx context.Context, l Listing) iter.Seq2[[]store.Ref, error] {
	span := store.TimeSpan{From: uuidTicks(l.From), To: uuidTicks(l.To)}
	return func(yield func([]store.Ref, error) bool) {
		if !l.To.IsZero() && span.To == 0 {
			return // earlier than any header timestamp
		}
		type cursor struct {
			head store.Timed
			next func() (store.Timed, error, bool)
		}
		var open []*cursor
		for _, kind := range l.kinds(r) {
			next, stop := iter.Pull2(r.s.ByTime(ctx, kind, span))
			defer stop()
			open = append(open, &cursor{next: next})
		}
		advance := func(c *cursor) (ok bool, err error) {
			c.head, err, ok = c.next()
			return ok, err
		}
		for i := 0; i < len(open); {
			ok, err := advance(open[i])
			switch {
			case err != nil:
				yield(nil, err)
				return
			case !ok:
				open = slices.Delete(open, i, i+1)
			default:
				i++
			}
		}
		for len(open) > 0 {
			least := slices.MinFunc(open, func(a, b *cursor) int {
				return compareTimed(a.head, b.head)
			})
			if !yield(least.head.Refs, nil) {
				return
			}
			ok, err := advance(least)
			if err != nil {
				yield(nil, err)
				return
			}
			if !ok {
				open = slices.DeleteFunc(open, func(c *cursor) bool { return c == least })
			}
		}
	}
}

func compareTimed(a, b store.Timed) int {
	if c := record.HeaderTime(a.Header).Compare(record.HeaderTime(b.Header)); c != 0 {
		return c
	}
	return slices.Compare(a.Header[:], b.Header[:])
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
