package ledgertest

import (
	"math/rand/v2"
	"testing"

	"pyvnode/ledger"
)

// Forks generates count entries in causal order, by alice and bob, who are honest, and mallory and
// trudy, who fork their logs. The parties cite each other, including any branch of a forked log. If
// the network has cosigners, each honest party cites only one branch of each log.
func Forks(tb testing.TB, g *ledger.Genesis, r *rand.Rand, count int) (entries []*ledger.Entry) {
	tb.Helper()
	return ForksOf(tb, g, r, count, func(_ string, before []*ledger.Entry) *ledger.Draft {
		return Draft(tb, g, "vote", len(before)+1)
	})
}

// ForksOf is like [Forks], but calls says for each record, passing the party and the entries so
// far.
func ForksOf(tb testing.TB, g *ledger.Genesis, r *rand.Rand, count int, says func(party string, before []*ledger.Entry) *ledger.Draft) (entries []*ledger.Entry) {
	tb.Helper()
	type tip struct {
		log  *ledger.Log
		head *ledger.Entry
	}
	tips := map[string][]*tip{}
	cited := map[[2]string]*tip{} // the branch that each honest party follows, if there are cosigners
	parties := []string{"alice", "bob", "mallory", "trudy"}
	for _, p := range parties {
		tips[p] = []*tip{{log: &ledger.Log{Origin: Origin(p)}}}
	}
	for range count {
		who := r.IntN(len(parties))
		p := parties[who]
		at := tips[p][r.IntN(len(tips[p]))]
		if who >= 2 && len(tips[p]) < 4 && r.IntN(5) == 0 { // fork here
			at = &tip{log: at.log.Clone(), head: at.head}
			tips[p] = append(tips[p], at)
		}
		var seen []ledger.Citation
		for _, other := range parties {
			seenTip := tips[other][r.IntN(len(tips[other]))]
			if before := cited[[2]string{p, other}]; before != nil {
				seenTip = before
			}
			if other != p && seenTip.head != nil && r.IntN(3) == 0 {
				seen = append(seen, seenTip.head.Citation())
				if who < 2 && len(g.Cosigners) > 0 {
					cited[[2]string{p, other}] = seenTip
				}
			}
		}
		e, err := at.log.Sign(g, Key(p), says(p, entries), seen, 0, nil)
		if err != nil {
			tb.Fatal(err)
		}
		at.log.Advance(e)
		at.head = e
		entries = append(entries, e)
	}
	return entries
}
