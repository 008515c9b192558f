package count

import "slices"

// coverage records how far each cosigner vouches for each chain in a domain. Values are prefix
// lengths: the newest entry's sequence number plus one, or 0 for none.
type coverage struct {
	n, k   int
	to     []uint64 // the prefix vouched for, at index chain*n + cosigner
	backed []uint64 // by chain: the k-th greatest
}

// grow makes room for a chain.
func (v *coverage) grow(chain uint32) {
	if int(chain) >= len(v.backed) {
		more := int(chain) + 1 - len(v.backed)
		v.backed = append(v.backed, make([]uint64, more)...)
		v.to = append(v.to, make([]uint64, more*v.n)...)
	}
}

// of returns how far each cosigner vouches for a chain.
func (v *coverage) of(chain uint32) []uint64 {
	if int(chain) >= len(v.backed) {
		return nil
	}
	return v.to[int(chain)*v.n : (int(chain)+1)*v.n]
}

func (v *coverage) backedTo(chain uint32) uint64 {
	if int(chain) >= len(v.backed) {
		return 0
	}
	return v.backed[chain]
}

// vouch records that a cosigner vouches for an entry and its predecessors. It calls changed for
// each affected chain, reporting whether its backed prefix grew.
func (v *coverage) vouch(g *Graph, cosigner int, id ID, changed func(chain uint32, backed bool)) {
	for id != none {
		e := &g.entries[id]
		v.grow(e.chain)
		to := v.of(e.chain)
		if to[cosigner] > e.seq {
			return
		}
		to[cosigner] = e.seq + 1
		more := e.seq+1 > v.backed[e.chain] && v.raise(e.chain, to)
		if changed != nil {
			changed(e.chain, more)
		}
		id = g.chains[e.chain].parent
	}
}

// raise updates a chain's backed prefix and reports whether it grew. Usually it has not, so a cheap
// count comes first.
func (v *coverage) raise(chain uint32, to []uint64) bool {
	enough := 0
	for _, n := range to {
		if n > v.backed[chain] {
			enough++
		}
	}
	if enough < v.k || v.k == 0 {
		return false
	}
	v.backed[chain] = kth(to, v.k)
	return true
}

// kth returns the k-th greatest of some numbers; 0 if k is 0.
func kth(numbers []uint64, k int) uint64 {
	if k == 0 {
		return 0
	}
	if len(numbers) > manyCosigners {
		sorted := slices.Clone(numbers)
		slices.Sort(sorted)
		return sorted[len(sorted)-k]
	}
	var sorted [manyCosigners]uint64 // descending; insertion sort is fastest for so few
	for i, n := range numbers {
		for i > 0 && sorted[i-1] < n {
			sorted[i] = sorted[i-1]
			i--
		}
		sorted[i] = n
	}
	return sorted[k-1]
}

// manyCosigners is the largest number of cosigners that kth sorts without allocating.
const manyCosigners = 16
