package election

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
)

// TestPartEqualsWhole checks, after every entry of random histories, that queries for one event
// and for all events agree with the whole result.
func TestPartEqualsWhole(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	told := map[count.Reason]int{}
	for seed := range uint64(30) {
		w := newWild(t, seed, 80)
		g := count.NewGraph()
		ev := NewEvents(g, ledger.Hash{})
		live := NewLive(g, &w.rules, ev, w.ballots[0])
		w.feed(t, rand.New(rand.NewPCG(seed, 9)), g, ev, func(n int, id count.ID) {
			live.Add(id)
			want, err := live.Result()
			if err != nil || want.Close != nil {
				return
			}
			part := func(of ...Subject) *Result {
				r, err := live.Part(of)
				if err != nil {
					t.Fatal(err)
				}
				return r
			}
			all := ev.subjects(w.ballots[0], func(*event) bool { return true })
			if got := part(all...); !slices.EqualFunc(got.Verdicts, want.Verdicts, same) || !reflect.DeepEqual(append([]RegState{}, got.Registrations...), want.Registrations) {
				t.Fatalf("seed %d after %d entries: %s", seed, n, cmp.Diff(want, got))
			}
			var paged count.Verdicts
			for after, size := (ledger.Hash{}), 1+n%9; ; after = paged[len(paged)-1].Event {
				page, _, err := live.Page(after, size)
				if err != nil || len(page.Verdicts) > size {
					t.Fatalf("a page of %d has %d: %v", size, len(page.Verdicts), err)
				}
				if paged = append(paged, page.Verdicts...); len(page.Verdicts) < size {
					break
				}
			}
			if !slices.EqualFunc(paged, want.Verdicts, same) {
				t.Fatalf("seed %d after %d entries, in pages: %s", seed, n, cmp.Diff(want.Verdicts, paged))
			}
			for _, s := range all {
				v, _, ok := want.Verdicts.Find(s.Event)
				if got := part(s).Verdicts; len(got) > 1 || ok != (len(got) == 1) || (ok && !same(got[0], v)) {
					t.Fatalf("seed %d after %d entries: event %v of %v is %v, want %v", seed, n, s.Event, s.At, got, v)
				}
				told[v.Reason]++
			}
		})
	}
	if len(told) < 30 {
		t.Errorf("few verdicts are reached: %v", told)
	}
}

func same(a, b count.Verdict) bool { return reflect.DeepEqual(a, b) }
