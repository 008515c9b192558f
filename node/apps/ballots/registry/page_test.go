package registry_test

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"pyvnode/ledger/ledgertest"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// enterNamed registers desk voters with the numbers below n.
func enterNamed(tb testing.TB, r *registry.Registry, ballot string, n int, name func(int) string) {
	tb.Helper()
	list := []byte("name;number;card\n")
	for i := range n {
		list = fmt.Appendf(list, "%s;%d;town hall\n", name(i), i+1)
	}
	_, _, err := enter(tb, r, ballot, "", string(list))
	nodetest.Must(tb, err)
}

func TestVoterPagesMatchTheList(t *testing.T) {
	t.Parallel()
	named, ballot := registryOf(t, nodetest.NewNode(t), ballottest.Roof())
	locked := *named
	locked.Vault = nil
	check := func(r *registry.Registry, find string) {
		t.Helper()
		of := registry.OfVoters{Ballot: ballot, Find: find}
		all, err := r.Voters(t.Context(), of, nil)
		if err != nil || len(all) == 0 {
			t.Fatalf("got %d voters, error %v", len(all), err)
		}
		const limit = 3
		for offset := range len(all) + 2 {
			got, total, err := r.VoterPage(t.Context(), of, offset, limit, nil)
			nodetest.Must(t, err)
			want := all[min(offset, len(all)):min(offset+limit, len(all))]
			if total != len(all) || !slices.EqualFunc(got, want, func(a, b registry.NamedVoter) bool { return reflect.DeepEqual(a, b) }) {
				t.Fatalf("offset %d: got %v of %d, want %v of %d", offset, got, total, want, len(all))
			}
		}
	}
	names := []string{"Zoe", "émile", "Ana Núñez", "Emile", `Ana\Bell`, "محمد", "ben"}
	for _, voters := range []int{5, 30} { // the second list outdates the vault's cached order
		enterNamed(t, named, ballot, voters, func(i int) string { return names[i%len(names)] })
		check(named, "")
		check(named, "ana")
		check(&locked, "")
	}
}

// BenchmarkVoterPage reads the first and last page of PYVNODE_ENTRIES voters with the vault unlocked.
func BenchmarkVoterPage(b *testing.B) {
	const rows = 50
	voters := ledgertest.Number(b, "PYVNODE_ENTRIES", 1000)
	r, ballot := registryOf(b, nodetest.NewNode(b), ballottest.Roof())
	enterNamed(b, r, ballot, voters, func(i int) string { return fmt.Sprintf("Member%d Surname%d", i, i%977) })
	_, err := r.Vault.NameRanks()
	nodetest.Must(b, err)
	for name, offset := range map[string]int{"first": 0, "last": max(0, voters-rows)} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				_, _, err := r.VoterPage(b.Context(), registry.OfVoters{Ballot: ballot}, offset, rows, nil)
				nodetest.Must(b, err)
			}
		})
	}
}
