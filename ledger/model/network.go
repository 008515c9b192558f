package model

import (
	"fmt"
	"slices"
	"strings"
)

// Party is the author of a log.
type Party struct {
	Name     string
	Cosigner bool
	// Byzantine lets it write two branches, and cite whatever it likes.
	Byzantine bool
	// Depth is the number of slots for each branch.
	Depth int
	// Twin means that it is interchangeable with the party before it, and need not start first.
	Twin bool
}

// Network is a set of parties and the rules by which they cite each other.
type Network struct {
	Parties []Party
	Quorum  int
	// Revocations lets an honest party hold evidence against a Byzantine one without having both
	// branches in its past.
	Revocations bool
	// Full lets an entry have any past. Otherwise the search tries only the smallest pasts that give
	// the entry its effect.
	Full bool

	logs      []Set // by party
	cosigners []Set // their logs
	byzantine Set   // the logs of Byzantine parties
	branches  []branch
	owner     [len(History{})]int // by slot: the party
}

// branch is the range of slots for one branch of a log. Only a Byzantine party has a second one.
type branch struct {
	party  int
	slots  Set
	second bool
}

// NewNetwork assigns the slots.
func NewNetwork(n Network) *Network {
	free := 0
	for i, p := range n.Parties {
		var log Set
		for _, second := range []bool{false, true} {
			if second && !p.Byzantine {
				break
			}
			slots := (one(p.Depth) - 1) << free
			for slot := range slots.All() {
				n.owner[slot] = i
			}
			n.branches = append(n.branches, branch{i, slots, second})
			log |= slots
			free += p.Depth
		}
		n.logs = append(n.logs, log)
		if p.Cosigner {
			n.cosigners = append(n.cosigners, log)
		}
		if p.Byzantine {
			n.byzantine |= log
		}
	}
	return &n
}

// Author returns the party that owns a slot.
func (n *Network) Author(slot int) Party { return n.Parties[n.owner[slot]] }

// quorum returns the elements that k cosigners each name in one of their entries in a domain.
func (n *Network) quorum(domain Set, names func(slot int) Set) Set {
	atLeast := [8]Set{^Set(0)} // atLeast[i] has the elements that i of the cosigners so far have named
	for _, log := range n.cosigners {
		var named Set
		for slot := range (domain & log).All() {
			named |= names(slot)
		}
		for i := n.Quorum; i > 0; i-- {
			atLeast[i] |= atLeast[i-1] & named
		}
	}
	return atLeast[n.Quorum]
}

// Backed returns the entries that are backed in a domain (rule C5).
func (n *Network) Backed(h *History, domain Set) Set {
	return n.quorum(domain, func(slot int) Set { return h[slot].Vouches })
}

// Confirmed returns the entries that are confirmed in a domain (rule C6).
func (n *Network) Confirmed(h *History, domain Set) Set {
	return n.quorum(domain, func(slot int) Set { return n.Backed(h, h[slot].Past) })
}

// Live returns the domain of a node that holds the whole history, but regards some entries as
// disputed. A disputed entry is in the domain only if it is in the past of an undisputed one.
func (n *Network) Live(h *History, disputed Set) (domain Set) {
	for slot := range (h.Written() &^ disputed).All() {
		domain |= h[slot].Past
	}
	return domain
}

// Forked returns the entries of a domain that have a rival there.
func (n *Network) Forked(h *History, domain Set) (forked Set) {
	for x := range (domain & n.byzantine).All() {
		for y := range (domain & n.logs[n.owner[x]] &^ h[x].Vouches).All() {
			if !h[y].Vouches.Has(x) {
				forked |= one(x)
			}
		}
	}
	return forked
}

// Citations returns the entries that the entry in a slot cites directly.
func (n *Network) Citations(h *History, slot int) (cited Set) {
	added := h[slot].Vouches &^ h.before(h[slot]).Vouches &^ n.logs[n.owner[slot]]
	cited = added
	for s := range added.All() {
		if h[s].Prev >= 0 {
			cited &^= one(int(h[s].Prev))
		}
	}
	return cited
}

// Seq returns the position of an entry in its log.
func (n *Network) Seq(h *History, slot int) int {
	return (h[slot].Vouches & n.logs[n.owner[slot]]).Len() - 1
}

// Name returns a name such as "d1", or "d1'" on a second branch.
func (n *Network) Name(h *History, slot int) string {
	name := fmt.Sprint(n.Author(slot).Name, n.Seq(h, slot))
	if slices.ContainsFunc(n.branches, func(b branch) bool { return b.second && b.slots.Has(slot) }) {
		name += "'"
	}
	return name
}

// Describe returns one line for each step of a trace.
func (n *Network) Describe(trace []Write) string {
	var h History
	var lines []string
	for _, w := range trace {
		h = h.with(w)
		lines = append(lines, n.describeEntry(&h, int(w.Slot)))
	}
	return strings.Join(lines, "\n")
}

func (n *Network) describeEntry(h *History, slot int) string {
	line := []string{n.Name(h, slot) + ":", h[slot].Kind.String()}
	if cited := n.Citations(h, slot); cited != 0 {
		line = append(line, "citing")
		for s := range cited.All() {
			line = append(line, n.Name(h, s))
		}
	}
	return strings.Join(line, " ")
}
