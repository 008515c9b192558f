package count

import (
	"iter"
	"slices"
)

// Set is a bit set of a graph's entries. The zero value is empty.
type Set struct {
	words []uint64
	count int
}

// Has reports whether an entry is in the set.
func (s *Set) Has(id ID) bool {
	w := int(id / 64)
	return w < len(s.words) && s.words[w]&(1<<(id%64)) != 0
}

// Clone returns a set of the same entries.
func (s *Set) Clone() Set { return Set{slices.Clone(s.words), s.count} }

// Len returns how many entries are in the set.
func (s *Set) Len() int { return s.count }

// Add adds an entry and reports whether it is new.
func (s *Set) Add(id ID) bool {
	w := int(id / 64)
	if w >= len(s.words) {
		s.words = append(s.words, make([]uint64, w+1-len(s.words))...)
	}
	bit := uint64(1) << (id % 64)
	if s.words[w]&bit != 0 {
		return false
	}
	s.words[w] |= bit
	s.count++
	return true
}

// Remove removes an entry.
func (s *Set) Remove(id ID) {
	if s.Has(id) {
		s.words[id/64] &^= 1 << (id % 64)
		s.count--
	}
}

// All yields the entries in ID order, so each follows its dependencies.
func (s *Set) All() iter.Seq[ID] {
	return func(yield func(ID) bool) {
		for w, word := range s.words {
			for bit := 0; word != 0; bit, word = bit+1, word>>1 {
				if word&1 != 0 && !yield(ID(w*64+bit)) {
					return
				}
			}
		}
	}
}

// Past returns the set of an entry and its causal past.
func (g *Graph) Past(id ID) *Set {
	s := new(Set)
	g.addPast(s, id, nil, func(ID) {})
	return s
}

// InPast reports whether the first entry is in the causal past of the second, or is the same entry.
// Dependencies have lower IDs, so it visits only entries with IDs between the two.
func (g *Graph) InPast(id, of ID) bool {
	looked, todo := new(Set), []ID{of}
	for len(todo) > 0 {
		at := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		for at != none && at > id && looked.Add(at) {
			todo = append(todo, g.Seen(at)...)
			at = g.entries[at].prev
		}
		if at == id {
			return true
		}
	}
	return false
}

// addPast adds an entry and its causal past to s, which must be causally closed, and calls added
// for each new entry. It uses room as a stack and returns it for reuse.
func (g *Graph) addPast(s *Set, id ID, room []ID, added func(ID)) []ID {
	todo := append(room[:0], id)
	for len(todo) > 0 {
		id := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		for id != none && s.Add(id) {
			added(id)
			todo = append(todo, g.Seen(id)...)
			id = g.entries[id].prev
		}
	}
	return todo
}
