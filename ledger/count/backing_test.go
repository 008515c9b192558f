package count_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"pyvnode/ledger/count"
)

// TestBackingByDefinition compares what is backed by some citations only with the definition, and
// wants to be told of each chain of which more is backed. Where nobody cosigns a sound entry passes
// for a backed one.
func TestBackingByDefinition(t *testing.T) {
	t.Parallel()
	forks := 0
	for seed := range uint64(25) {
		r := rand.New(rand.NewPCG(seed, 19))
		h := random(r, 60, r.IntN(5), r.IntN(3)+1, 2)
		counts := func(n int) bool { return h.entries[n].Hash[7]%4 > 0 }
		g, ids, numbers := count.NewGraph(), map[int]count.ID{}, map[count.ID]int{}
		told := map[uint32]bool{}
		b := count.NewBacking(g, &h.rules, func(id count.ID) bool { return counts(numbers[id]) }, func(chain uint32) { told[chain] = true })
		was, held := map[int]bool{}, domain{}
		for _, n := range h.shuffled(r) {
			id, err := g.Add(&h.entries[n])
			if err != nil {
				t.Fatal(err)
			}
			ids[n], numbers[id], held[n] = id, n, true
			clear(told)
			b.Add(id)
			for n, id := range ids {
				is := b.Backed(id)
				if is && !was[n] && !told[g.Chain(id)] {
					t.Fatalf("seed %d: entry %d came to be backed, and nobody was told", seed, n)
				}
				was[n] = is
			}
		}
		vouched, isBacked := make([]int, len(h.entries)), make([]bool, len(h.entries))
		for n := range h.entries {
			vouched[n] = len(h.backersBy(n, held, counts))
			isBacked[n] = h.sound(n) && vouched[n] >= h.rules.Quorum
		}
		backed := func(n int) bool { return isBacked[n] }
		for n, id := range ids {
			if got, want := b.Backed(id), backed(n); got != want {
				t.Fatalf("seed %d: entry %d is backed: %v, want %v", seed, n, got, want)
			}
			if got, want := b.Backers(id), vouched[n]; h.sound(n) && got != want {
				t.Fatalf("seed %d: entry %d has %d backers, want %d", seed, n, got, want)
			}
			forks += h.compareFork(t, fmt.Sprint("seed ", seed), g, b, n, ids, backed)
		}
	}
	if forks == 0 {
		t.Error("no log forked into branches that are backed")
	}
}

// backersBy returns the cosigners that vouch for an entry by those entries that count.
func (h *history) backersBy(x int, d domain, counts func(int) bool) map[string]bool {
	cosigners := map[string]bool{}
	for n := range d {
		if !counts(n) {
			continue
		}
		for o := range h.backers(x, domain{n: true}) {
			cosigners[o.String()] = true
		}
	}
	return cosigners
}

// compareFork wants an entry to stand after a fork if a backed entry of its log stands on another
// branch than some other backed one, and both follow what is before the entry. It returns 1 if so.
func (h *history) compareFork(t *testing.T, what string, g *count.Graph, b *count.Backing, n int, ids map[int]count.ID, backed func(int) bool) int {
	t.Helper()
	want := false
	for x := range h.entries {
		for y := range h.entries {
			if h.entries[x].Origin == h.entries[n].Origin && h.entries[y].Origin == h.entries[n].Origin && backed(x) && backed(y) &&
				!h.precedes(x, y) && !h.precedes(y, x) && h.partBefore(x, y, n) {
				want = true
			}
		}
	}
	last, all, forked := b.Fork(g.Log(ids[n]))
	if got := forked && (all || (last != ids[n] && g.Precedes(last, ids[n]))); got != want {
		t.Fatalf("%s: entry %d stands after a fork: %v, want %v", what, n, got, want)
	}
	if want {
		return 1
	}
	return 0
}

// partBefore reports whether the place at which two branches part is before an entry of the log.
func (h *history) partBefore(x, y, n int) bool {
	for last, ok := h.prev(x); ok; last, ok = h.prev(last) {
		if h.precedes(last, y) {
			return last != n && h.precedes(last, n)
		}
	}
	return true // they have nothing in common
}
