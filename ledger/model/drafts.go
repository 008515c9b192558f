package model

import "slices"

// This file lists the entries that a party can write next. The models then choose their kinds.

// drafts returns the entries that could be written next on a branch, as witness entries.
func (n *Network) drafts(h *History, b branch) []Write {
	written := h.Written()
	free := b.slots &^ written
	waitsForTwin := n.Parties[b.party].Twin && written&n.logs[b.party-1] == 0
	if free == 0 || waitsForTwin {
		return nil
	}

	d := drafter{
		Network: n,
		history: h,
		written: written,
		author:  b.party,
		honest:  !n.Parties[b.party].Byzantine,
		slot:    free.first(),
	}
	for _, prev := range d.predecessors(b) {
		e := h.before(Entry{Prev: prev})
		e.Kind = Witness
		e.Prev = prev
		e.Past |= one(d.slot)
		e.Vouches |= one(d.slot)
		d.cite(e, 0, 0)
	}
	return d.found
}

// drafter collects the entries that one author could write into one slot.
type drafter struct {
	*Network
	history *History
	written Set
	author  int
	honest  bool
	slot    int
	found   []Write
}

// predecessors returns the slots that the new entry can follow. -1 stands for the start of the log.
func (d *drafter) predecessors(b branch) (slots []int8) {
	switch {
	case d.slot != b.slots.first():
		return []int8{int8(d.slot - 1)}
	case !b.second:
		return []int8{-1}
	}

	// The second branch begins beside any entry of the first.
	for rival := range (d.written & d.logs[d.author]).All() {
		slots = append(slots, d.history[rival].Prev)
	}
	return slots
}

// cite extends e in every possible way by at most one citation of each party, from the given one on.
// frozen has the logs against which the author holds a revocation.
func (d *drafter) cite(e Entry, party int, frozen Set) {
	if party == len(d.Parties) {
		d.finish(e, frozen)
		return
	}
	d.cite(e, party+1, frozen)
	if party == d.author {
		return
	}

	log := d.logs[party]
	if d.honest && d.Revocations && d.written&log&d.byzantine != 0 {
		d.cite(e, party+1, frozen|log)
	}

	citable := d.written & log &^ e.Vouches
	if d.honest {
		citable &^= e.Past &^ d.byzantine // finish cites these anyway
	}
	for slot := range citable.All() {
		cited := d.history[slot].Vouches & log
		// All citations that one branch makes of a log must lie on a single branch of that log.
		if !cited.Contains(e.Vouches & log) {
			continue
		}
		next := e
		next.Past |= d.history[slot].Past
		next.Vouches |= cited
		d.cite(next, party+1, frozen)
	}
}

// finish adds e to the entries found, unless its author would not write it. An honest author cites
// everything that it holds and nothing that is disputed, as in ledger/store/citations.go.
func (d *drafter) finish(e Entry, frozen Set) {
	if d.honest {
		disputed := frozen | d.Forked(d.history, e.Past)
		newlyCited := e.Vouches &^ d.history.before(e).Vouches
		if newlyCited&disputed != 0 {
			return
		}
		e.Vouches |= e.Past &^ disputed
	}

	if !slices.ContainsFunc(d.found, func(w Write) bool { return w.Past == e.Past && w.Vouches == e.Vouches }) {
		d.found = append(d.found, Write{Slot: int8(d.slot), Entry: e})
	}
}

// attestation has the entries for which an entry vouches, and those that are backed in its past.
type attestation struct{ vouches, seesBacked Set }

// attests returns the attestation of the entry in a slot, limited to the entries in about.
func (n *Network) attests(h *History, slot int8, about Set) attestation {
	if slot < 0 {
		return attestation{}
	}
	return attestation{h[slot].Vouches & about, n.Backed(h, h[slot].Past) & about}
}

// option is a possible entry, with its effect: the properties that matter to a model.
type option[E comparable] struct {
	Write
	effect E
}

// replaces reports whether o makes other unnecessary. That is so if o has the same effect with a
// smaller past, or with the same past and more citations.
func (o *option[E]) replaces(other *option[E]) bool {
	switch {
	case o.effect != other.effect || o.Kind != other.Kind || o.Prev != other.Prev:
		return false
	case o.Past != other.Past:
		return other.Past.Contains(o.Past)
	}
	return o.Vouches != other.Vouches && o.Vouches.Contains(other.Vouches)
}

// least returns the options that no other option replaces, or all of them if [Network.Full] is set.
func least[E comparable](n *Network, options []option[E]) (kept []Write) {
	for _, o := range options {
		if n.Full || !slices.ContainsFunc(options, func(other option[E]) bool { return other.replaces(&o) }) {
			kept = append(kept, o.Write)
		}
	}
	return kept
}
