package election_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/recounttest"
)

var forkingParties = []string{"alice", "bob", "mallory", "trudy"}

// TestRecountConfirmation checks the published vectors for confirmation with the Go and the
// Python count. It is here because the tests of package count would otherwise have to link a store.
func TestRecountConfirmation(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	v := recounttest.NewVerifier(t)
	for _, c := range []struct {
		name    string
		quorum  int
		entries func(*testing.T, *ledger.Genesis) []*ledger.Entry
		want    string
	}{
		{"indirect", 3, indirectCitations, "[recorded], alarm false"},
		{"honest", 3, honestCitations, "[backed confirmed recorded], alarm false"},
		{"forks", 3, forkedLogs, "[backed confirmed recorded], alarm false"},
		{"alarm", 3, twoBackedBranches, "[backed recorded], alarm true"},
		{"nobody", 0, forkedLogs, "[recorded], alarm false"},
		{"unsound", 3, unsoundBranches, "[backed recorded unsound], alarm false"},
	} {
		report := v.CheckVector(filepath.Join("..", "count", "testdata", "histories", c.name), func() []byte {
			doc := ledgertest.Doc(slices.Concat(forkingParties, recounttest.Observers)...)
			if doc.Quorum = c.quorum; c.quorum > 0 {
				doc.Cosigners = doc.Members[:len(forkingParties)]
			}
			g := ledgertest.Genesis(t, doc)
			return recounttest.Export(t, g, forkingParties, c.entries(t, g))
		})

		n := report.Networks[0]
		states := slices.Compact(slices.Sorted(maps.Values(n.Entries)))
		if got := fmt.Sprintf("%v, alarm %t", states, len(n.Alarms) > 0); got != c.want {
			t.Errorf("%s shows %s, want %s", c.name, got, c.want)
		}
	}
}

// indirectCitations has the first entry in everybody's past, although only one party cites it.
func indirectCitations(t *testing.T, g *ledger.Genesis) []*ledger.Entry {
	n := ledgertest.NewNetwork(t, g)
	n.Put("alice")
	n.Put("bob", "alice")
	n.Put("mallory", "bob")
	n.Put("trudy", "mallory")
	return n.Entries
}

func honestCitations(t *testing.T, g *ledger.Genesis) []*ledger.Entry {
	n := ledgertest.NewNetwork(t, g)
	n.Random(1, 24, forkingParties...)
	return n.Entries
}

func forkedLogs(t *testing.T, g *ledger.Genesis) []*ledger.Entry {
	return ledgertest.Forks(t, g, rand.New(rand.NewPCG(3, 0)), 60)
}

// twoBackedBranches has mallory fork her log, and trudy vouch for both branches.
func twoBackedBranches(t *testing.T, g *ledger.Genesis) []*ledger.Entry {
	n := ledgertest.NewNetwork(t, g)
	n.Put("mallory")
	rival := ledgertest.Sign(t, g, "mallory", n.Log("mallory"), 10)
	n.Put("mallory")
	n.Put("alice", "mallory")
	n.Put("trudy", "mallory")
	return append(n.Entries, rival,
		ledgertest.Sign(t, g, "bob", n.Log("bob"), 11, rival.Citation()),
		ledgertest.Sign(t, g, "trudy", n.Log("trudy"), 12, rival.Citation()))
}

// unsoundBranches gives a cosigner a branch for each check of rule C3. They would all back bob's entry.
func unsoundBranches(t *testing.T, g *ledger.Genesis) []*ledger.Entry {
	n := ledgertest.NewNetwork(t, g)
	n.Put("mallory")
	cited := n.Put("bob", "mallory").Citation()
	n.Put("alice", "mallory", "bob")
	key := ledgertest.Key("mallory")
	log := n.Log("mallory")

	repeated := ledgertest.Sign(t, g, "mallory", log, 1, cited)
	next := ledgertest.Sign(t, g, "mallory", log, 10, cited)
	badSignature := ledger.Sign(ledgertest.Key("trudy"), next.Header, next.Record)
	next.Header.Root[0]++
	badRoot := ledger.Sign(key, next.Header, next.Record)

	first := ledgertest.Sign(t, g, "mallory", &ledger.Log{Origin: log.Origin}, 11, cited)
	first.Header.Prev[0]++
	badPrev := ledger.Sign(key, first.Header, first.Record)

	log.Advance(repeated)
	successor := ledgertest.Sign(t, g, "mallory", log, 12, cited)
	return append(n.Entries, repeated, successor, badSignature, badRoot, badPrev)
}
