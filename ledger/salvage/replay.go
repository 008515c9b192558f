package salvage

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
)

// Result describes the saved entries after an attempt to store them.
type Result struct {
	Stranded        uint64                   // entries
	StrandedRecords uint64                   // stranded entries other than witness entries
	StrandedIn      map[ledger.Origin]uint64 // stranded entries by log
	// Sizes has the size that each log must have had, judging by its former head, the saved entries and
	// their citations.
	Sizes map[ledger.Origin]uint64
}

// Missing returns the number of entries that the logs must have had, and that are neither in s nor saved.
func (r *Result) Missing(s *store.Store) (entries uint64) {
	for origin, size := range r.Sizes {
		if row, _ := s.Row(origin); row.Frozen == nil {
			entries += size - min(size, row.Size()+r.StrandedIn[origin])
		}
	}
	return entries
}

// replayer stores saved entries, which it must get in the order of their heights.
type replayer struct {
	Result
	s       *store.Store
	stored  map[ledger.Origin]uint64 // the size of each log
	batched map[ledger.Origin]uint64 // the sizes that the batch will give to its logs
	batch   []*store.Stored
}

func newReplayer(s *store.Store) *replayer {
	r := &replayer{
		Result:  Result{StrandedIn: map[ledger.Origin]uint64{}, Sizes: map[ledger.Origin]uint64{}},
		s:       s,
		stored:  map[ledger.Origin]uint64{},
		batched: map[ledger.Origin]uint64{},
	}
	for _, log := range s.Logs() {
		r.stored[log.Origin] = log.Seq + 1
	}
	return r
}

func (r *replayer) add(ctx context.Context, db pebbledb.DB, e *ledger.Entry) error {
	h := &e.Header
	r.Sizes[h.Origin] = max(r.Sizes[h.Origin], h.Seq+1)
	for _, cited := range h.Seen {
		r.Sizes[cited.Origin] = max(r.Sizes[cited.Origin], cited.Seq+1)
	}

	switch {
	case h.Seq < r.size(h.Origin) && r.s.EvidenceOf(h.Origin) == nil: // it is stored already
		return nil
	case !r.fits(h):
		r.strand(h)
		return nil
	}

	arrived, err := withArrival(ctx, db, e)
	if err != nil {
		return err
	}
	r.batched[h.Origin] = max(r.size(h.Origin), h.Seq+1)
	r.batch = append(r.batch, cmp.Or(arrived, &store.Stored{Entry: e}))
	if len(r.batch) < store.RangeEntries {
		return nil
	}
	return r.flush(ctx)
}

func (r *replayer) size(o ledger.Origin) uint64 { return max(r.stored[o], r.batched[o]) }

// fits reports whether an entry's dependencies are stored or in the batch. The store must not see a
// stranded entry that was signed with its own key, or it would wait for ever for that entry.
func (r *replayer) fits(h *ledger.Header) bool {
	missing := func(c ledger.Citation) bool { return c.Seq >= r.size(c.Origin) }
	return h.Seq <= r.size(h.Origin) && !slices.ContainsFunc(h.Seen, missing)
}

func (r *replayer) strand(h *ledger.Header) {
	r.Stranded++
	r.StrandedIn[h.Origin]++
	if h.Kind != ledger.KindWitness {
		r.StrandedRecords++
	}
}

// flush stores the batch. If it involves a fork, each entry is tried by itself.
func (r *replayer) flush(ctx context.Context) error {
	batch := r.batch
	r.batch = nil
	if len(batch) == 0 {
		return nil
	}

	err := store.Reingest(ctx, r.s, batch)
	if err == nil {
		maps.Copy(r.stored, r.batched)
	}
	clear(r.batched)
	if !isRejection(err) {
		return err
	}

	for _, e := range batch {
		if err := r.storeDisputed(ctx, e.Entry); err != nil {
			return err
		}
	}
	return nil
}

// storeDisputed stores one entry, which may lie on a branch of a frozen log.
func (r *replayer) storeDisputed(ctx context.Context, e *ledger.Entry) error {
	h := &e.Header
	if !r.fits(h) {
		r.strand(h)
		return nil
	}

	_, err := r.s.IngestDisputed(ctx, e)
	if isRejection(err) {
		r.strand(h)
		return nil
	}
	r.stored[h.Origin] = max(r.stored[h.Origin], h.Seq+1)
	return err
}

// isRejection reports whether an error is about an entry, as opposed to the store or its disk.
func isRejection(err error) bool {
	return errors.As(err, new(*store.MissingError)) || errors.As(err, new(*store.ForkError)) ||
		errors.As(err, new(*store.FrozenError)) || errors.As(err, new(*store.DoubleCitationError)) ||
		errors.As(err, new(*ledger.InvalidError))
}
