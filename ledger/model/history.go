package model

import "iter"

// A state of the network is just its history: the entries that have been signed. Messages need no
// state, because an entry's past says what its author had received, and any part of a history that
// contains its own past is a reachable history too. Checking what a node sees in each whole history
// therefore covers every order of delivery. Crashes need none either: a node cites only what is
// durable, and derives its duties from the ledger.

// Kind is the kind of an entry.
type Kind uint8

// The kinds. In a ballot, the only Record is the card's first vote.
const (
	Unwritten Kind = iota
	Witness
	Record
	Closing
	View
	Close
	SecondVote
	Chosen // the entry at which officers count a ballot that has no close
)

func (k Kind) String() string {
	return [...]string{"unwritten", "witness", "record", "closing", "view", "close", "second vote", "chosen"}[k]
}

// Entry is a ledger entry. Its sets include those of its predecessor.
type Entry struct {
	Kind    Kind
	Prev    int8 // the predecessor's slot, or -1
	Past    Set  // the entry and all that it leads to (rule C2)
	Vouches Set  // its own branch, and the branches that its author has cited (rule C4)
	Views   Set  // the closings for which its author has written a view
}

// History holds the entries. Each branch of each log has a fixed range of slots, so a history does
// not depend on the order in which concurrent entries were written.
type History [24]Entry

// Write is the step that adds an entry to a history.
type Write struct {
	Slot int8
	Entry
}

// Of returns the entries of a kind.
func (h *History) Of(kind Kind) (s Set) {
	for slot := range h {
		if h[slot].Kind == kind {
			s |= one(slot)
		}
	}
	return s
}

// with returns a copy of the history after a write.
func (h History) with(w Write) History {
	h[w.Slot] = w.Entry
	return h
}

// Written returns all entries.
func (h *History) Written() Set { return (one(len(h)) - 1) &^ h.Of(Unwritten) }

// before returns the predecessor of an entry, or an empty entry at the start of a log.
func (h *History) before(e Entry) Entry {
	if e.Prev < 0 {
		return Entry{}
	}
	return h[e.Prev]
}

// causally yields the entries of a domain, each after its past.
func (h *History) causally(domain Set) iter.Seq[int] {
	return func(yield func(int) bool) {
		for left := domain; left != 0; {
			for slot := range left.All() {
				if h[slot].Past&left != one(slot) {
					continue
				}
				left &^= one(slot)
				if !yield(slot) {
					return
				}
			}
		}
	}
}
