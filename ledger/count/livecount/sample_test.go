package livecount

import (
	"math/rand/v2"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// storeOf returns a store in which only the last signature of each log is verified.
func storeOf(t *testing.T, n *ledgertest.Network) *store.Store {
	s, _, err := store.Open(t.Context(), storetest.NewMemory(), n.Genesis, store.Options{})
	check(t, err)
	t.Cleanup(func() { check(t, s.Close()) })

	for some := range slices.Chunk(n.Entries, store.RangeEntries) {
		_, err = s.IngestRange(t.Context(), some)
		check(t, err)
	}
	return s
}

// partitioned returns a network of three cosigners and two other members. In each phase, a random set
// of them writes, and each hears from only some of the others.
func partitioned(t *testing.T, r *rand.Rand, quorum, entries int) *ledgertest.Network {
	parties := []string{"alice", "bob", "carol", "dave", "erin"}
	doc := ledgertest.Doc(parties...)
	doc.Cosigners = doc.Members[:3]
	doc.Quorum = quorum
	n := ledgertest.NewNetwork(t, ledgertest.Genesis(t, doc))

	for len(n.Entries) < entries {
		hears := map[string][]string{}
		for _, party := range parties {
			hears[party] = slices.DeleteFunc(slices.Clone(parties), func(other string) bool {
				return other == party || r.IntN(3) > 0
			})
		}
		writers := r.Perm(len(parties))[:1+r.IntN(len(parties))]

		for range r.IntN(entries / 5) {
			party := parties[writers[r.IntN(len(writers))]]
			n.Put(party, hears[party]...)
		}
	}
	return n
}

func TestSampleAgreesWithAWholeCount(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	unlimited := func(uint64) bool { return true }
	met := map[EntryStatus]bool{}

	for seed := range uint64(12) {
		r := rand.New(rand.NewPCG(seed, 0))
		n := partitioned(t, r, 2+int(seed%2), 400)
		s := storeOf(t, n)
		whole := New(s, ledger.Origin{})
		if seed%3 == 0 {
			whole.Finalize()
		}
		_, err := whole.Update(t.Context(), ledgertest.Start)
		check(t, err)

		asked := []ledger.Citation{
			{Origin: ledgertest.Origin("nobody")},
			{Origin: n.Entries[0].Header.Origin, Seq: ledger.MaxSeq},
			{Origin: n.Entries[0].Header.Origin, Hash: ledger.Hash{1}},
		}
		for _, i := range r.Perm(len(n.Entries))[:150] {
			asked = append(asked, n.Entries[i].Citation())
		}

		for wanted := range slices.Chunk(asked, 1+int(seed%4)) {
			part, err := newSample(t.Context(), whole, s.Held(), wanted, unlimited)
			check(t, err)
			for _, c := range wanted {
				want := whole.Standing(c.Origin, c.Seq, c.Hash)
				if got := part.standing(c.Origin, c.Seq, c.Hash); got != want {
					t.Fatalf("seed %d, entry %d of %v: got %+v, want %+v", seed, c.Seq, c.Origin, got, want)
				}
				met[want] = true
			}
		}
	}

	// The eight statuses are: unknown, recorded with 0, 1 or 2 backers, backed with 2 or 3, and
	// confirmed with 2 or 3.
	if len(met) != 8 {
		t.Errorf("the ledgers do not cover every status: %+v", met)
	}
}

func TestSamplerFallsBackToAWholeCount(t *testing.T) {
	t.Parallel()
	n := ledgertest.Vouching(t, 2*fewEntries)
	first := n.Entries[0]
	s := storeOf(t, n)
	countsAll := func(queries int) bool {
		l := New(s, ledger.Origin{})
		sampler := NewSampler(l)
		for range queries {
			all, err := sampler.Standings(t.Context(), []ledger.Citation{first.Citation()})
			if err != nil || !all[0].Confirmed || all[0].Backers != 4 {
				t.Fatalf("got %+v, %v", all, err)
			}
		}
		return l.Held() != nil
	}

	if !countsAll(1) {
		t.Error("it sampled entries with unverified signatures")
	}

	check(t, s.VerifySignatures(t.Context(), nil))
	if countsAll(1) {
		t.Error("it counted the whole ledger for one entry")
	}
	if !countsAll(100) {
		t.Error("it went on sampling, although that cost more than a whole count")
	}

	rival := ledgertest.Sign(t, n.Genesis, "dave", n.Log("dave"), 0)
	fork, err := proof.Fork(n.Genesis, n.Put("dave"), rival)
	check(t, err)
	_, err = s.AddEvidence(t.Context(), fork)
	check(t, err)
	if !countsAll(1) {
		t.Error("it sampled a ledger with a frozen log")
	}
}
