package records

import (
	"context"
	"slices"

	"pyvnode/ledger/store"
)

// Newest returns the latest arrivals at this node, newest first, and the number of older entries.
// Witness entries are excluded.
func (r *Reader) Newest(ctx context.Context, most int) (entries []Listed, older uint64, err error) {
	all := &Arrivals{r: r, seen: map[string]sequence{}}
	if entries, older, err = all.Next(ctx, most); err != nil {
		return nil, 0, err
	}
	return entries, older, r.addStandings(ctx, entries)
}

// Arrived returns up to most entries of a kind that arrived before the given position, newest
// first. A position of 0 starts at the end. next is the position for the following page, or 0 if
// there is none.
func (r *Reader) Arrived(ctx context.Context, kind string, before uint64, most int) (entries []Listed, next uint64, err error) {
	all, err := r.sequenceOf(ctx, kind)
	if err != nil {
		return nil, 0, err
	}
	return r.listBefore(ctx, all, before, most)
}

func (r *Reader) listBefore(ctx context.Context, all sequence, before uint64, most int) (entries []Listed, next uint64, err error) {
	if held := all.len(); before == 0 || before > held {
		before = held
	}
	from := before - min(before, uint64(most))
	stored, err := all.between(ctx, from, before)
	if err != nil {
		return nil, 0, err
	}
	for _, e := range slices.Backward(stored) {
		entries = append(entries, r.listedStored(ctx, e))
	}
	return entries, from, r.addStandings(ctx, entries)
}

// Refresh updates the fields of listed entries that can change: whether they are disputed, and
// their confirmation state.
func (r *Reader) Refresh(ctx context.Context, entries []Listed) error {
	for i, e := range entries {
		entries[i].Disputed = r.InNetwork(ctx, e.Ended).s.Disputed(store.Ref{Origin: e.Origin, Seq: e.Seq})
	}
	return r.addStandings(ctx, entries)
}

// addDetails looks up the routes and the confirmation states of entries.
func (r *Reader) addDetails(ctx context.Context, entries []Listed) error {
	if err := r.addRoutes(ctx, entries); err != nil {
		return err
	}
	return r.addStandings(ctx, entries)
}

// placesIn returns the indexes and places of the entries that belong to r's own network.
func (r *Reader) placesIn(entries []Listed) (indexes []int, places []Place) {
	for i, e := range entries {
		if e.Ended == r.ended {
			indexes = append(indexes, i)
			places = append(places, Place{Origin: e.Origin, Seq: e.Seq, Hash: e.Hash})
		}
	}
	return indexes, places
}

// addStandings asks each entry's network for its confirmation state.
func (r *Reader) addStandings(ctx context.Context, entries []Listed) error {
	for _, l := range r.Ledgers(ctx) {
		indexes, places := l.placesIn(entries)
		standings, err := l.Standings(ctx, places)
		if err != nil {
			return err
		}
		for i, s := range standings {
			entries[indexes[i]].Standing = s
		}
	}
	return nil
}
