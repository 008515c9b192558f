package election_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/electiontest"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/recounttest"
)

// TestRecountBallots compares the Go and the Python count on random ballots. It reports the
// verdicts that the random ballots do not reach, and requires the fixed cases to reach them.
func TestRecountBallots(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	v := recounttest.NewVerifier(t)
	for _, seed := range recounttest.Seeds(t, 60) {
		file, at := randomBallot(t, seed)
		v.Compare(fmt.Sprint("ballot-", seed), file, at)
	}
	t.Logf("the random ballots reach %v, but never %v", v.Reached(), unreached(v))

	comparePublished(t, v)
	checkPublishedReports(t, v)
	compareRareCases(t, v)
	if missing := unreached(v); len(missing) > 0 {
		t.Errorf("no comparison reaches %v", missing)
	}
}

func unreached(v *recounttest.Verifier) (verdicts []string) {
	reached := v.Reached()
	for _, w := range election.Catalogue {
		if reached[w.Class][w.Reason] == 0 {
			verdicts = append(verdicts, fmt.Sprint(w.Class, "/", w.Reason))
		}
	}
	return verdicts
}

// checkPublishedReports checks the random ballots that are test vectors.
func checkPublishedReports(t *testing.T, v *recounttest.Verifier) {
	t.Helper()
	for _, seed := range []uint64{45, 108, 24, 131} {
		v.CheckVector(filepath.Join("testdata", "reports", fmt.Sprint("random-", seed)), func() []byte {
			file, _ := randomBallot(t, seed)
			return file
		})
	}
}

// randomBallot returns the entry file of a history, and the hash of its last valid close or of a random
// entry. Every seventh history has garbled records.
func randomBallot(t *testing.T, seed uint64) ([]byte, ledger.Hash) {
	t.Helper()
	random := rand.New(rand.NewPCG(seed, 109))
	var h *history
	if seed%20 == 19 {
		h = newSealed(seed, 30, seed%40 == 19)
	} else {
		h = (&history{choose: random, statutes: seed%2 == 1, ranks: seed%4 == 3, crowded: seed%3 != 1}).run(55)
	}
	at := h.order[random.IntN(len(h.order))]
	if closes := h.validCloses(); len(closes) > 0 {
		at = closes[len(closes)-1].closed
	}

	var garble func(*record.Dict)
	if seed%7 == 6 {
		garble = (&ledgertest.Garbler{Rand: random, Once: 5}).Garble
	}
	if !h.open {
		h.genesis.Members = append(h.genesis.Members, recounttest.Observers...)
	}
	x := realiseWith(t, h.world, garble)

	var parties []string
	for _, p := range h.parties {
		parties = append(parties, p.name)
	}
	return recounttest.Export(t, x.genesis, parties, x.signed), x.entries[at.Hash].Hash
}

func comparePublished(t *testing.T, v *recounttest.Verifier) {
	t.Helper()
	for _, p := range published {
		base := filepath.Join("testdata", "histories", p.name)
		raw, err := os.ReadFile(base + ".json")
		if err != nil {
			t.Fatal(err)
		}
		var vector vectorJSON
		if err := json.Unmarshal(raw, &vector); err != nil {
			t.Fatal(err)
		}
		v.CompareFile(base+".entries", vector.At.Hash)
	}
}

// TestRecountWrongShares compares the Go and the Python count on each path through rule S8.
func TestRecountWrongShares(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	v := recounttest.NewVerifier(t)
	for _, c := range []struct {
		name    string
		rules   int
		garbled bool   // the wrong share decrypts nothing
		log     string // which holds the wrong share
		proofs  bool   // enough proved shares follow
		want    election.Decryption
	}{
		{"unproved", 3, false, "anna", false, election.DecryptionUnproved},
		{"contradicted", 3, false, "anna", true, election.DecryptionContradicted},
		{"garbled-by-trustee", 3, true, "anna", true, election.DecryptionProved},
		{"garbled-by-stranger", 3, true, "registrar", true, election.DecryptionProved},
		{"strict", 5, false, "anna", false, ""},
	} {
		s, wrong := electiontest.NewRigged(t, c.rules)
		s.Close()
		share := wrong.Shifted
		if c.garbled {
			share = wrong.Garbled
		}
		s.Publish(c.log, share)
		s.Publish("bert", s.Share(2, 0, s.Sum()))
		s.Settle()
		if c.proofs {
			s.Publish("cora", s.Share(3, 0, s.Sum()))
			s.Settle()
		}

		report := v.Compare("shares-"+c.name, s.File())
		if got := report.Networks[0].Ballots[s.Definition.ID].Decryption; got != c.want {
			t.Errorf("%s: the totals are %q, want %q", c.name, got, c.want)
		}
	}
}
