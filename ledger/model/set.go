package model

import (
	"iter"
	"math/bits"
)

// Set is a set of small numbers, usually the slots of a [History]. The operators |, & and &^ give
// the union, the intersection and the difference of two sets.
type Set uint32

// one returns the set that contains only i.
func one(i int) Set { return 1 << i }

// Has reports whether i is in the set.
func (s Set) Has(i int) bool { return s&one(i) != 0 }

// Len returns the size of the set.
func (s Set) Len() int { return bits.OnesCount32(uint32(s)) }

// Contains reports whether every element of other is in the set.
func (s Set) Contains(other Set) bool { return other&^s == 0 }

// first returns the smallest element of a set that is not empty.
func (s Set) first() int { return bits.TrailingZeros32(uint32(s)) }

// All yields the elements in ascending order.
func (s Set) All() iter.Seq[int] {
	return func(yield func(int) bool) {
		for s != 0 && yield(s.first()) {
			s &= s - 1
		}
	}
}
