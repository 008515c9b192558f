package store

import (
	"cmp"
	"context"
	"iter"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/store/raw"
)

// arrival is the local metadata of an entry.
type arrival struct {
	place  raw.Place
	rank   uint64 // orders the entries of a kind
	hops   uint32
	route  Route
	direct bool
}

// arrivalOf returns the local metadata of an entry of the log h.
func arrivalOf(h *raw.Head, e *Stored) arrival {
	return arrival{
		place:  raw.Place{Log: h.Number, Seq: e.Header.Seq},
		rank:   e.Position,
		hops:   e.Hops,
		route:  e.Route,
		direct: e.Direct,
	}
}

func byRank(a, b arrival) int { return cmp.Compare(a.rank, b.rank) }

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
		slices.SortStableFunc(all, byRank)
		if err := to.writeOrder(ctx, kind, all); err != nil {
			return err
		}
	}
	return nil
}

// RestoreArrivals gives the entries of a rebuilt ledger their former positions, routes and hop counts.
// former returns those of an entry, or nil if they are unknown. Such entries keep their order, and take
// the positions that are left. If there are too few of them, later entries move up.
//
// Nothing else may use s until it is reopened. An interrupted call must be repeated.
func RestoreArrivals(ctx context.Context, s *Store, former func(*ledger.Entry) (*Stored, error)) error {
	known := map[string][]arrival{}
	unknown := map[string][]arrival{}
	for _, h := range s.heads() {
		for e, err := range s.Stored(ctx, h.Log.Origin, 0, h.Size()) {
			if err != nil {
				return err
			}
			old, err := former(e.Entry)
			if err != nil {
				return err
			}

			if kind := e.Header.Kind; old != nil {
				known[kind] = append(known[kind], arrivalOf(h, old))
			} else {
				unknown[kind] = append(unknown[kind], arrivalOf(h, e))
			}
		}
	}

	for kind := range known {
		if err := s.writeOrder(ctx, kind, fillGaps(known[kind], unknown[kind])); err != nil {
			return err
		}
	}
	return nil
}

// fillGaps merges two lists, so that each known entry's index is its rank wherever possible.
func fillGaps(known, unknown []arrival) []arrival {
	slices.SortStableFunc(known, byRank)
	slices.SortStableFunc(unknown, byRank)

	all := make([]arrival, 0, len(known)+len(unknown))
	for _, a := range known {
		for uint64(len(all)) < a.rank && len(unknown) > 0 {
			all = append(all, unknown[0])
			unknown = unknown[1:]
		}
		all = append(all, a)
	}
	return append(all, unknown...)
}

// Reingest is like [Store.Ingest] for entries that this node has held before. They keep their routes and
// hop counts, but get new positions.
func Reingest(ctx context.Context, s *Store, held []*Stored) error {
	entries := make([]*ledger.Entry, len(held))
	for i, e := range held {
		entries[i] = e.Entry
	}
	p, err := s.Prepare(entries, EverySignature)
	if err != nil {
		return err
	}
	for i, e := range held {
		raw.SetHops(p.entries[i].value, e.Hops)
		raw.SetRoute(p.entries[i].value, e.Route, e.Direct)
	}

	pending, err := s.SubmitPrepared(ctx, p)
	if err != nil {
		return err
	}
	_, err = pending.Wait(ctx)
	return err
}

// readArrivals adds the entries of one log of to to kinds.
func readArrivals(ctx context.Context, to, from *Store, h *raw.Head, kinds map[string][]arrival) error {
	next, stop := iter.Pull2(from.Stored(ctx, h.Log.Origin, 0, h.Size()))
	defer stop()

	for e, err := range to.Stored(ctx, h.Log.Origin, 0, h.Size()) {
		if err != nil {
			return err
		}
		a := arrivalOf(h, e)
		a.rank = ledger.MaxSeq + e.Header.Height
		if old, _, _ := next(); old != nil && old.Hash == e.Hash {
			a = arrivalOf(h, old)
		}
		kinds[e.Header.Kind] = append(kinds[e.Header.Kind], a)
	}
	return ctx.Err()
}

// writeOrder gives all entries of a kind their indexes in all as positions.
func (s *Store) writeOrder(ctx context.Context, kind string, all []arrival) error {
	for start := 0; start < len(all); start += RangeEntries {
		if err := s.writeArrivals(ctx, kind, uint64(start), all[start:min(start+RangeEntries, len(all))]); err != nil {
			return err
		}
	}
	return nil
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
