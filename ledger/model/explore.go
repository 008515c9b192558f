package model

import (
	"hash/maphash"
	"maps"
	"slices"
)

// Claim is a statement that should hold in every reachable state.
type Claim string

// check pairs a claim with whether it holds in one state.
type check struct {
	claim Claim
	holds bool
}

// failing returns the claims of the checks that fail.
func failing(checks ...check) (broken []Claim) {
	for _, c := range checks {
		if !c.holds {
			broken = append(broken, c.claim)
		}
	}
	return broken
}

// System is a state machine with states S and steps A.
type System[S comparable, A any] interface {
	Start() S
	// Next calls yield for each step that is possible in s.
	Next(s S, yield func(A, S))
	// Broken returns the claims that do not hold in s.
	Broken(s S) []Claim
}

// Result is the outcome of an exhaustive search.
type Result[A any] struct {
	// Counterexamples has a shortest trace for each broken claim.
	Counterexamples map[Claim][]A

	reached []edge[A] // for each state, how it was first reached
}

// edge is a step from the state with a given number. States are numbered in the order of the search.
type edge[A any] struct {
	from int32
	step A
}

// Explore visits every reachable state, breadth first. It remembers states by a 64-bit hash, so a
// collision can make it miss a state. With ten million states, that happens in about three runs out
// of a million.
func Explore[S comparable, A any](system System[S, A]) *Result[A] {
	r := &Result[A]{
		Counterexamples: map[Claim][]A{},
		reached:         make([]edge[A], 1),
	}
	seed := maphash.MakeSeed()
	queue := []S{system.Start()}
	seen := map[uint64]struct{}{maphash.Comparable(seed, queue[0]): {}}

	for number := 0; len(queue) > 0; number++ {
		state := queue[0]
		queue = queue[1:]

		for _, claim := range system.Broken(state) {
			if _, known := r.Counterexamples[claim]; !known {
				r.Counterexamples[claim] = r.trace(number)
			}
		}

		system.Next(state, func(step A, next S) {
			key := maphash.Comparable(seed, next)
			if _, known := seen[key]; known {
				return
			}
			seen[key] = struct{}{}
			queue = append(queue, next)
			r.reached = append(r.reached, edge[A]{from: int32(number), step: step})
		})
	}
	return r
}

// Broken returns the claims that do not hold in some state, sorted.
func (r *Result[A]) Broken() []Claim { return slices.Sorted(maps.Keys(r.Counterexamples)) }

// States returns the number of distinct states.
func (r *Result[A]) States() int { return len(r.reached) }

// Sample returns the traces of up to n states, evenly spread from the deepest to the start.
func (r *Result[A]) Sample(n int) (traces [][]A) {
	n = min(n, r.States())
	for i := range n {
		traces = append(traces, r.trace(r.States()-1-i*r.States()/n))
	}
	return traces
}

// trace returns the steps that lead from the start to a state.
func (r *Result[A]) trace(state int) (steps []A) {
	for ; state > 0; state = int(r.reached[state].from) {
		steps = append(steps, r.reached[state].step)
	}
	slices.Reverse(steps)
	return steps
}

// After returns the state at the end of a trace.
func After[S, A comparable](system System[S, A], trace []A) S {
	s := system.Start()
	for _, wanted := range trace {
		system.Next(s, func(step A, next S) {
			if step == wanted {
				s = next
			}
		})
	}
	return s
}
