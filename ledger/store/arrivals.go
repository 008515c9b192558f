package store

import (
	"cmp"
	"context"
	"iter"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/store/raw"
)

// arrival is the local metadata that [CopyArrivals] gives an entry.
type arrival struct {
	place  raw.Place
	rank   uint64 // orders the entries of a kind
	hops   uint32
	route  Route
	direct bool
}

// CopyArrivals gives the entries of to the arrival order, routes and hop counts that they have in from,
// another copy of the same network's ledger. Entries that from lacks, or cannot read, come last.
// Clients address records by position, so a ledger that replaces another must keep its order.
//
// Nothing else may use to until it is reopened. An interrupted call must be repeated.
func CopyArrivals(ctx context.Context, to, from *Store) error {
	kinds := map[string][]arrival{}
	for _, h := range to.heads() {
		if err := readArrivals(ctx, to, from, h, kinds); err != nil {
			return err
		}
	}

	for kind, all := range kinds {
		slices.SortStableFunc(all, func(a, b arrival) int { return cmp.Compare(a.rank, b.rank) })
		for start := 0; start < len(all); start += RangeEntries {
			if err := to.writeArrivals(ctx, kind, uint64(start), all[start:min(start+RangeEntries, len(all))]); err != nil {
				return err
			}
		}
	}
	return nil
}

// readArrivals adds the entries of one log of to to kinds.
func readArrivals(ctx context.Context, to, from *Store, h *raw.Head, kinds map[string][]arrival) error {
	next, stop := iter.Pull2(from.Stored(ctx, h.Log.Origin, 0, h.Size()))
	defer stop()

	for e, err := range to.Stored(ctx, h.Log.Origin, 0, h.Size()) {
		if err != nil {
			return err
		}
		a := arrival{
			place:  raw.Place{Log: h.Number, Seq: e.Header.Seq},
			rank:   ledger.MaxSeq + e.Header.Height,
			hops:   e.Hops,
			route:  e.Route,
			direct: e.Direct,
		}
		if old, _, _ := next(); old != nil && old.Hash == e.Hash {
			a.rank = old.Position
			a.hops = old.Hops
			a.route = old.Route
			a.direct = old.Direct
		}
		kinds[e.Header.Kind] = append(kinds[e.Header.Kind], a)
	}
	return ctx.Err()
}

// writeArrivals atomically moves entries to consecutive positions.
func (s *Store) writeArrivals(ctx context.Context, kind string, start uint64, some []arrival) error {
	batch, err := s.ds.Batch(ctx)
	if err != nil {
		return err
	}

	if slices.ContainsFunc(some, func(a arrival) bool { return a.route != NoRoute }) {
		if err := batch.Put(ctx, raw.Key(raw.KeyMeta), s.routesMarker()); err != nil {
			return err
		}
	}

	for i, a := range some {
		e, err := s.read(ctx, a.place)
		if err != nil {
			return err
		}
		position := start + uint64(i)
		if err := batch.Put(ctx, raw.Key(raw.PositionKey(kind, position)), a.place.Append(nil)); err != nil {
			return err
		}
		if e.Position == position && e.Hops == a.hops && e.Route == a.route && e.Direct == a.direct {
			continue
		}

		value := raw.EncodeValue(e.Entry)
		raw.SetPosition(value, position)
		raw.SetHops(value, a.hops)
		raw.SetRoute(value, a.route, a.direct)
		if err := batch.Put(ctx, raw.Key(raw.EntryKey(a.place)), value); err != nil {
			return err
		}
	}
	return batch.Commit(ctx)
}
