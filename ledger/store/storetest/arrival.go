package storetest

import (
	"math/rand/v2"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
)

// Arrival feeds the entries of honest and Byzantine parties to a store in random order, and the
// resulting evidence at random moments.
type Arrival struct {
	Store *store.Store

	r        *rand.Rand
	left     []*ledger.Entry
	taken    map[ledger.Hash]bool
	evidence []*proof.Evidence
	known    map[ledger.Hash]bool
}

// NewArrival returns an Arrival for entries, which must be in causal order.
func NewArrival(s *store.Store, r *rand.Rand, entries []*ledger.Entry) *Arrival {
	return &Arrival{Store: s, r: r, left: slices.Clone(entries), taken: map[ledger.Hash]bool{}, known: map[ledger.Hash]bool{}}
}

// Step delivers an entry or a piece of evidence, or verifies signatures. It reports false when
// nothing is left.
func (a *Arrival) Step(t *testing.T) bool {
	if n := a.r.IntN(20); len(a.evidence) > 0 && (n == 0 || len(a.left) == 0) {
		a.accuse(t)
		return true
	} else if n == 1 {
		must(t, a.Store.VerifySignatures(t.Context(), nil))
		return true
	}
	if len(a.left) == 0 {
		return false
	}
	for i := a.r.IntN(min(len(a.left), 8)); i < len(a.left); i++ {
		if a.take(t, a.left[i]) {
			a.left = slices.Delete(a.left, i, i+1)
			return true
		}
	}
	if len(a.evidence) > 0 {
		a.accuse(t)
	}
	return true
}

func (a *Arrival) accuse(t *testing.T) {
	i := a.r.IntN(len(a.evidence))
	_, err := a.Store.AddEvidence(t.Context(), a.evidence[i])
	must(t, err)
	a.evidence = slices.Delete(a.evidence, i, i+1)
}

// take offers e to the store and reports whether it was accepted. It may have to wait for its
// dependencies or for evidence.
func (a *Arrival) take(t *testing.T, e *ledger.Entry) bool {
	for _, named := range e.Header.Names() {
		if !a.taken[named.Hash] {
			return false
		}
	}
	var err error
	if a.r.IntN(2) == 0 && !a.Store.Disputed(store.Ref{Origin: e.Header.Origin, Seq: e.Header.Seq}) {
		_, err = a.Store.IngestRange(t.Context(), []*ledger.Entry{e})
	} else {
		_, err = a.Store.IngestDisputed(t.Context(), e)
	}
	if ev := Evidence(t, a.Store, err); ev != nil {
		if !a.known[ev.ID()] {
			a.known[ev.ID()] = true
			a.evidence = append(a.evidence, ev)
		}
		return false
	}
	must(t, err)
	a.taken[e.Hash] = true
	return true
}
