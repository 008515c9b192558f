package records

import (
	"container/heap"
	"context"
	"iter"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
)

// scanAdvantage is about how many entries can be scanned in the time that it takes to look one up.
const scanAdvantage = 4

// canonicalOfKind is like canonical for one kind. Its cost is proportional to the entries of that kind.
func canonicalOfKind(ctx context.Context, ledgers []*Reader, kind string) iter.Seq2[*ledger.Entry, error] {
	return func(yield func(*ledger.Entry, error) bool) {
		for _, l := range ledgers {
			c, err := store.CatalogOf(ctx, l.s)
			if err != nil {
				yield(nil, err)
				return
			}
			for e, err := range l.ofKind(ctx, c, kind) {
				if !yield(e, err) || err != nil {
					return
				}
			}
		}
	}
}

// ofKind yields the entries of a kind in one network, in canonical order.
func (r *Reader) ofKind(ctx context.Context, c *store.Catalog, kind string) iter.Seq2[*ledger.Entry, error] {
	if c.Count(kind)*scanAdvantage > r.s.Held().Entries {
		return Listing{Kind: kind}.filter(c.Chain(ctx))
	}

	undisputed := func(yield func(*ledger.Entry, error) bool) {
		if err := r.mergeKind(ctx, c, kind, func(e *ledger.Entry) bool { return yield(e, nil) }); err != nil {
			yield(nil, err)
		}
	}
	disputed := slices.DeleteFunc(c.Disputed(), func(d *store.DisputedEntry) bool { return d.Kind != kind })
	if len(disputed) == 0 {
		return undisputed
	}
	return ledger.Chain(undisputed, c.Read(ctx, disputed))
}

// mergeKind passes the undisputed entries of a kind to yield in canonical order, until it returns false.
func (r *Reader) mergeKind(ctx context.Context, c *store.Catalog, kind string, yield func(*ledger.Entry) bool) error {
	byOrigin, err := r.placesOfKind(ctx, c, kind)
	if err != nil {
		return err
	}
	block := max(1, maxBlock/max(1, len(byOrigin)))

	var logs kindHeap
	for origin, seqs := range byOrigin {
		slices.Sort(seqs)
		log := &kindLog{origin: origin, unread: seqs}
		if err := log.read(ctx, r.s, min(block, firstBlock)); err != nil {
			return err
		}
		heap.Push(&logs, log)
	}

	for len(logs) > 0 && yield(logs[0].ahead[0].Entry) {
		log := heap.Pop(&logs).(*kindLog)
		log.ahead = log.ahead[1:]
		if len(log.ahead) == 0 && len(log.unread) > 0 {
			if err := log.read(ctx, r.s, block); err != nil {
				return err
			}
		}
		if len(log.ahead) > 0 {
			heap.Push(&logs, log)
		}
	}
	return nil
}

// placesOfKind returns the sequence numbers of a kind's undisputed entries in each log.
func (r *Reader) placesOfKind(ctx context.Context, c *store.Catalog, kind string) (map[ledger.Origin][]uint64, error) {
	const atOnce = 16 << 10

	byOrigin := map[ledger.Origin][]uint64{}
	for from, count := uint64(0), r.s.Count(kind); from < count; from += atOnce {
		refs, err := r.s.Arrivals(ctx, kind, from, min(from+atOnce, count))
		if err != nil {
			return nil, err
		}
		for _, ref := range slices.DeleteFunc(refs, c.IsDisputed) {
			byOrigin[ref.Origin] = append(byOrigin[ref.Origin], ref.Seq)
		}
	}
	return byOrigin, nil
}

// kindLog is the rest of one log's entries of a kind.
type kindLog struct {
	origin ledger.Origin
	ahead  []*store.Stored
	unread []uint64 // sequence numbers
}

// read replaces l.ahead with up to n further entries.
func (l *kindLog) read(ctx context.Context, s *store.Store, n int) (err error) {
	refs := make([]store.Ref, min(n, len(l.unread)))
	for i := range refs {
		refs[i] = store.Ref{Origin: l.origin, Seq: l.unread[i]}
	}
	l.unread = l.unread[len(refs):]

	if l.ahead, err = s.GetAll(ctx, refs); err != nil {
		return err
	}
	return ctx.Err()
}

// kindHeap is a [heap.Interface] that orders logs by their next entries.
type kindHeap []*kindLog

func (h kindHeap) Len() int      { return len(h) }
func (h kindHeap) Swap(i, j int) { h[i], h[j] = h[j], h[i] }
func (h *kindHeap) Push(log any) { *h = append(*h, log.(*kindLog)) }

func (h kindHeap) Less(i, j int) bool {
	return ledger.CompareCanonical(h[i].ahead[0].Entry, h[j].ahead[0].Entry) < 0
}

func (h *kindHeap) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}
