package ballots

import (
	"context"
	"slices"
	"strings"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// Short returns the abbreviated content ID by which people refer to the ballot.
func (n BallotName) Short() string { return n.ID.String()[:records.ShortBallot] }

func nameOf(d *election.Definition) BallotName {
	return BallotName{ID: d.ID, Title: d.Title, UUID: d.UUID, Test: d.Test, Language: d.Language, Amends: d.Amends,
		IsMeeting: d.Meeting != nil, ItemOf: d.Item}
}

// find looks up an official ballot by name. If that ballot was superseded, find returns the current
// version, and the named one as former.
func (o *OfficeReader) find(ctx context.Context, name string) (b, former *livetally.Ballot, err error) {
	all, err := o.tallies.Ballots(ctx)
	if err != nil {
		return nil, nil, err
	}
	var official, titled, others []livetally.Ballot
	lower := strings.ToLower(name)
	for _, b := range all {
		byID := len(name) >= records.MinPrefix && strings.HasPrefix(b.ID.String(), lower)
		byTitle := strings.EqualFold(b.Title, name)
		switch {
		case !byID && !byTitle:
		case b.Standing != livetally.Official:
			others = append(others, b)
		case byID:
			official = append(official, b)
		default:
			titled = append(titled, b)
		}
	}
	current := func(b livetally.Ballot) bool { return b.Newest == b.ID }
	if len(official) == 0 {
		titled = latestItems(titled, all)
		official = titled
		if slices.ContainsFunc(titled, current) { // superseded ballots may have had the same title
			official = slices.DeleteFunc(titled, func(b livetally.Ballot) bool { return !current(b) })
		}
	}
	var names []string // IDs of the current versions of the matches
	for _, n := range official {
		if name := n.Newest.String()[:records.ShortVoter]; !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	switch {
	case len(names) == 1:
		if !slices.ContainsFunc(official, current) {
			former = &official[0]
		}
		at := slices.IndexFunc(all, func(b livetally.Ballot) bool {
			return b.ID == official[0].Newest && b.Standing == livetally.Official
		})
		return &all[at], former, nil
	case len(names) > 1:
		return nil, nil, problem.Refuse(problem.ClassUsage, "ambiguous", "name the ballot by its ID; see which is which", "%q names several ballots: %s", record.Shorten(name), strings.Join(names, ", ")).Try(problem.ListBallots)
	case len(others) > 0:
		return nil, nil, problem.Refuse(problem.ClassNotFound, "no-official-ballot", "an official ballot is in the log of its registrar, who must be named in the genesis document",
			"%q names no official ballot: this copy of it is in the log of %v, and its registrar is %v", record.Shorten(name), others[0].At.Origin, others[0].Registrar)
	}
	return nil, nil, problem.Refuse(problem.ClassNotFound, noSuchBallot, "see which ballots there are", "there is no ballot %q here", record.Shorten(name)).Try(problem.ListBallots)
}

// latestItems replaces each item by its last definition among all ballots. A repeated vote has a new
// definition, and an amended motion a new title too.
func latestItems(some, all []livetally.Ballot) []livetally.Ballot {
	for i, b := range some {
		for _, later := range all {
			sameItem := b.ItemOf != nil && later.ItemOf != nil && *later.ItemOf == *b.ItemOf && later.UUID == b.UUID
			if sameItem && later.Standing == livetally.Official && later.Registrar == b.Registrar {
				some[i] = later
			}
		}
	}
	return some
}
