package vault

import (
	"slices"
	"strings"

	"pyvnode/ledger"
)

// NameRanks maps each commitment to a number that sorts like the entry's name, ignoring case and
// accents. Equal names have equal ranks. It lets a caller sort a long list without decoding the
// entries. The map is cached until the vault changes, and must not be modified.
func (v *Vault) NameRanks() (ranks map[ledger.Hash]int, err error) {
	err = v.read(func() error {
		if v.nameRanks == nil {
			v.nameRanks = v.rankNames()
		}
		ranks = v.nameRanks
		return nil
	})
	return ranks, err
}

func (v *Vault) rankNames() map[ledger.Hash]int {
	type named struct {
		name   string
		commit ledger.Hash
	}
	all := make([]named, 0, len(v.byCommit))
	for commit, h := range v.byCommit {
		all = append(all, named{Fold(string(h.field(nameKey))), commit})
	}
	slices.SortFunc(all, func(a, b named) int { return strings.Compare(a.name, b.name) })
	ranks := make(map[ledger.Hash]int, len(all))
	rank, previous := 0, ""
	for _, n := range all {
		if n.name != previous {
			rank, previous = rank+1, n.name
		}
		ranks[n.commit] = rank
	}
	return ranks
}
