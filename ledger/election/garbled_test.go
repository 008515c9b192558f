package election_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
)

// TestGarbled checks that garbled records never abort a count or make its sums wrong. Otherwise
// one party could stop all nodes.
func TestGarbled(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	garbled := func(t *testing.T, seed uint64, h *history) {
		t.Helper()
		r := rand.New(rand.NewPCG(seed, 23))
		x := realiseWith(t, h.world, (&ledgertest.Garbler{Rand: r, Once: 4}).Garble)
		g := newEngine(x)
		fine := func(what string, r *election.Result, err error) {
			var unknown *election.UnknownBallotError
			if err == nil {
				_, err = r.Document(x.genesis.Network())
			}
			if err != nil && !errors.As(err, &unknown) {
				t.Fatalf("seed %d, %s: %v", seed, what, err)
			}
		}
		for _, ballot := range h.ballots() {
			id := x.content(ballot)
			live := election.NewLive(g.graph, &x.genesis.Rules, g.ev, id)
			for i, e := range h.order {
				live.Add(g.add(e))
				if r.IntN(20) > 0 && i+1 < len(h.order) {
					continue
				}
				now, err := live.Result()
				fine(fmt.Sprint("live after ", i), now, err)
				now, err = live.Overview()
				fine(fmt.Sprint("overview after ", i), now, err)
				past, err := election.CountAt(g.graph, &x.genesis.Rules, g.ev, id, g.ids[e.Hash], nil)
				fine(fmt.Sprint("at ", i), past, err)
				_, _ = live.Card(election.CardKeyOf(cardKey("card 1")))
				_, _ = live.Find("0000", 4)
				_, _ = live.Registrations("")
				_, _, _ = live.Page(ledger.Hash{}, 1000)
				_, _ = live.Part(g.ev.Story(id, "0000", 4))
			}
		}
	}
	eachHistory(t, 100, 45, garbled)
	for seed := range histories(t, 16) {
		garbled(t, seed, sealedSeeded(seed, 35))
	}
}
