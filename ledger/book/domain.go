package book

import (
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
)

// Domain is a causally closed set of entries. It decides how much of each log counts, and is not
// safe for concurrent use.
//
// A log that is neither forked nor frozen counts in full, whether or not others vouch for it. In a
// log that forked or was frozen for another fault, only backed entries count; if two branches are
// backed, only their common prefix. Without cosigners, the entries before the fork count.
type Domain struct {
	*count.Backing
	g      *count.Graph
	alone  bool
	newest []count.ID        // by log: the ID of its newest sound entry plus one
	forked []bool            // by log
	frozen map[uint32]uint64 // by log: the first disputed sequence number
	forks  map[uint32]fork   // by log: cached results of Fork, cleared by Add
	looked count.Set         // entries visited by addPast
}

// fork is the result of count.Backing.Fork.
type fork struct {
	last    count.ID
	all, is bool
}

// NewDomain returns an empty domain.
func NewDomain(g *count.Graph, rules *ledger.Rules) *Domain {
	return &Domain{Backing: count.NewBacking(g, rules, nil, nil), g: g, alone: rules.Quorum == 0, frozen: map[uint32]uint64{}, forks: map[uint32]fork{}}
}

// Add adds an entry. Its dependencies must have been added first.
func (d *Domain) Add(id count.ID) {
	if d.Has(id) {
		return
	}
	d.Backing.Add(id)
	if len(d.forks) > 0 {
		clear(d.forks)
	}
	if !d.g.Sound(id) {
		return
	}
	log := int(d.g.Log(id))
	for len(d.newest) <= log {
		d.newest, d.forked = append(d.newest, 0), append(d.forked, false)
	}
	if prev, ok := d.g.Prev(id); d.newest[log] != 0 && (!ok || d.newest[log] != prev+1) {
		d.forked[log] = true
	}
	d.newest[log] = id + 1
}

// Freeze records that evidence disputes a log from the given sequence number on.
func (d *Domain) Freeze(o ledger.Origin, from uint64) {
	if log, ok := d.g.LogOf(o); ok {
		d.frozen[log] = from
	}
}

// addPast adds an entry and its causal past.
func (d *Domain) addPast(id count.ID) {
	var found []count.ID
	for todo := []count.ID{id}; len(todo) > 0; {
		id, ok := todo[len(todo)-1], true
		todo = todo[:len(todo)-1]
		for ok && !d.Has(id) && d.looked.Add(id) {
			found, todo = append(found, id), append(todo, d.g.Seen(id)...)
			id, ok = d.g.Prev(id)
		}
	}
	slices.Sort(found) // ID order is causal
	for _, id := range found {
		d.Add(id)
	}
}

// Counts reports whether an entry is in the part of its log that counts in this domain (rule B5).
func (d *Domain) Counts(id count.ID) bool {
	if !d.Has(id) || !d.g.Sound(id) {
		return false
	}
	log := d.g.Log(id)
	from, frozen := d.frozen[log]
	if !d.forked[log] && !frozen {
		return true
	}
	f, ok := d.forks[log]
	if !ok {
		f.last, f.all, f.is = d.Fork(log)
		d.forks[log] = f
	}
	if f.is && (f.all || !d.g.Precedes(id, f.last)) {
		return false
	}
	if d.alone {
		return !frozen || d.g.Seq(id) < from
	}
	return d.Backed(id)
}
