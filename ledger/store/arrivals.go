package store

import (
	"context"
	"errors"
	"iter"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/store/raw"
)

// arrival is the local metadata of an entry. Its fields are exported for [encoding/binary].
type arrival struct {
	Place  raw.Place
	Rank   uint64 // orders the entries of a kind
	Hops   uint32
	Route  Route
	Direct bool
}

// arrivalOf returns the local metadata of an entry of the log h.
func arrivalOf(h *raw.Head, e *Stored) arrival {
	return arrival{
		Place:  raw.Place{Log: h.Number, Seq: e.Header.Seq},
		Rank:   e.Position,
		Hops:   e.Hops,
		Route:  e.Route,
		Direct: e.Direct,
	}
}

// CopyArrivals copies the arrival order, routes and hop counts of entries between two stores of the
// same network. Entries that the source lacks, or cannot read, come last in the destination.
// Clients address records by position, so a ledger that replaces another must keep its order.
//
// The directory scratch is created and removed. Nothing else may use the destination until it is
// reopened. An interrupted call must be repeated.
func CopyArrivals(ctx context.Context, to, from *Store, scratch string) error {
	return to.reorder(ctx, scratch, func(sorter *arrivalSorter, h *raw.Head) error {
		next, stop := iter.Pull2(from.Stored(ctx, h.Log.Origin, 0, h.Size()))
		defer stop()

		for e, err := range to.Stored(ctx, h.Log.Origin, 0, h.Size()) {
			if err != nil {
				return err
			}
			a := arrivalOf(h, e)
			a.Rank = ledger.MaxSeq + e.Header.Height
			if old, _, _ := next(); old != nil && old.Hash == e.Hash {
				a = arrivalOf(h, old)
			}
			if err := sorter.add(ctx, e.Header.Kind, placed, a); err != nil {
				return err
			}
		}
		return ctx.Err()
	})
}

// RestoreArrivals gives the entries of a rebuilt ledger their former positions, routes and hop
// counts. The callback former returns these for one entry, or nil if they are unknown. Entries with
// an unknown position keep their relative order, and fill the positions that are left free. If free
// positions remain, the later entries move up to close the gaps.
//
// The directory scratch is created and removed. Nothing else may use s until it is reopened. An
// interrupted call must be repeated.
func RestoreArrivals(ctx context.Context, s *Store, scratch string, former func(*ledger.Entry) (*Stored, error)) error {
	return s.reorder(ctx, scratch, func(sorter *arrivalSorter, h *raw.Head) error {
		for e, err := range s.Stored(ctx, h.Log.Origin, 0, h.Size()) {
			if err != nil {
				return err
			}
			old, err := former(e.Entry)
			if err != nil {
				return err
			}

			if old != nil {
				err = sorter.add(ctx, e.Header.Kind, placed, arrivalOf(h, old))
			} else {
				err = sorter.add(ctx, e.Header.Kind, unplaced, arrivalOf(h, e))
			}
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// reorder rewrites the positions, routes and hop counts of the store's entries. It calls addLog for
// each log, which must add the new metadata of that log's entries to the sorter. A kind is left
// unchanged if none of its entries was added as [placed].
func (s *Store) reorder(ctx context.Context, scratch string, addLog func(*arrivalSorter, *raw.Head) error) (err error) {
	sorter, err := newArrivalSorter(scratch)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, sorter.discard()) }()

	for _, h := range s.heads() {
		if err := addLog(sorter, h); err != nil {
			return err
		}
	}
	for kind := range sorter.placedKinds {
		if err := s.writeOrder(ctx, kind, sorter.merged(ctx, kind)); err != nil {
			return err
		}
	}
	return nil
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

// writeOrder renumbers the entries of a kind from 0, in the order in which the sequence yields
// them.
func (s *Store) writeOrder(ctx context.Context, kind string, all iter.Seq2[arrival, error]) error {
	var start uint64
	var batch []arrival
	for a, err := range all {
		if err != nil {
			return err
		}
		batch = append(batch, a)
		if len(batch) < RangeEntries {
			continue
		}

		if err := s.writeArrivals(ctx, kind, start, batch); err != nil {
			return err
		}
		start += uint64(len(batch))
		batch = batch[:0]
	}
	return s.writeArrivals(ctx, kind, start, batch)
}

// writeArrivals atomically moves entries to consecutive positions.
func (s *Store) writeArrivals(ctx context.Context, kind string, start uint64, some []arrival) error {
	batch, err := s.ds.Batch(ctx)
	if err != nil {
		return err
	}

	if slices.ContainsFunc(some, func(a arrival) bool { return a.Route != NoRoute }) {
		if err := batch.Put(ctx, raw.Key(raw.KeyMeta), s.routesMarker()); err != nil {
			return err
		}
	}

	for i, a := range some {
		e, err := s.read(ctx, a.Place)
		if err != nil {
			return err
		}
		position := start + uint64(i)
		if err := batch.Put(ctx, raw.Key(raw.PositionKey(kind, position)), a.Place.Append(nil)); err != nil {
			return err
		}
		if e.Position == position && e.Hops == a.Hops && e.Route == a.Route && e.Direct == a.Direct {
			continue
		}

		value := raw.EncodeValue(e.Entry)
		raw.SetPosition(value, position)
		raw.SetHops(value, a.Hops)
		raw.SetRoute(value, a.Route, a.Direct)
		if err := batch.Put(ctx, raw.Key(raw.EntryKey(a.Place)), value); err != nil {
			return err
		}
	}
	return batch.Commit(ctx)
}
