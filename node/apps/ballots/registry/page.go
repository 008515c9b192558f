package registry

import (
	"cmp"
	"context"
	"math"
	"slices"

	"pyvnode/ledger"
	"pyvnode/node/base/problem"
)

// VoterPage returns up to limit voters of the list that [Registry.Voters] returns, starting at
// offset, and the length of that list. Unless it searches, it decodes only those voters' vault entries.
func (r *Registry) VoterPage(ctx context.Context, of OfVoters, offset, limit int, p problem.Progress) (page []NamedVoter, total int, err error) {
	var ranks map[ledger.Hash]int
	if r.Vault != nil {
		if ranks, err = r.Vault.NameRanks(); err != nil {
			return nil, 0, err
		}
	}
	unnamed := *r
	if of.Find == "" {
		unnamed.Vault = nil
	}
	first := shortlist{size: offset + limit, cutoff: math.MaxInt}
	err = unnamed.EachVoter(ctx, of, p, func(v *NamedVoter) {
		commit, _ := ledger.ParseHash(v.Commit) // an invalid commitment has no name, and so rank 0
		first.offer(v, ranks[commit])
	})
	if err != nil {
		return nil, 0, err
	}
	first.trim()
	for _, v := range first.voters[min(offset, len(first.voters)):] {
		if e := r.entryOf(v.Commit); e != nil {
			v.Entry, v.Person = &e.ID, &e.Person
		}
		page = append(page, *v.NamedVoter)
	}
	return page, first.offered, nil
}

// shortlist keeps the voters with the lowest ranks. Of equal ranks, the one offered first wins.
type shortlist struct {
	size    int
	voters  []rankedVoter
	cutoff  int // voters from this rank on cannot make the list any more
	offered int
}

type rankedVoter struct {
	*NamedVoter
	rank, position int
}

func (s *shortlist) offer(v *NamedVoter, rank int) {
	if s.offered++; rank >= s.cutoff {
		return
	}
	if s.voters = append(s.voters, rankedVoter{new(*v), rank, s.offered}); len(s.voters)/2 > s.size {
		s.trim()
	}
}

// trim sorts the list and cuts it to size.
func (s *shortlist) trim() {
	slices.SortFunc(s.voters, func(a, b rankedVoter) int { return cmp.Or(a.rank-b.rank, a.position-b.position) })
	if len(s.voters) > s.size {
		s.voters, s.cutoff = s.voters[:s.size], s.voters[s.size].rank
	}
}
