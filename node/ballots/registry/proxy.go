package registry

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"pyvnode/ledger/election"
	"pyvnode/node/ballots"
	"pyvnode/node/ballots/cards"
	"pyvnode/node/problem"
)

// Proxy says who holds a voter's vote from now on.
type Proxy struct {
	Ballot   string
	Voter    string // named as in [Reissue]
	Holder   string // likewise
	InPerson bool   // nobody does: the voter votes. With a card that somebody else has this takes a new one, see [Reissue]
	DryRun   bool
}

// GiveProxy lets a voter hold the vote of another one, or of nobody any more. Cards and desks stay as they are.
func (r *Registry) GiveProxy(ctx context.Context, of Proxy, p problem.Progress) (*ballots.Acted, error) {
	voter, err := r.voterNamed(ctx, of.Ballot, of.Voter, p)
	if err != nil {
		return nil, err
	}
	in := &ballots.Registering{Replaces: voter.Reg.String(), InPerson: of.InPerson}
	if !of.InPerson {
		holder, err := r.voterNamed(ctx, of.Ballot, of.Holder, p)
		if err != nil {
			return nil, err
		}
		in.Proxy = holder.VoterID
	}
	return r.Elections.Act(ctx, ballots.Act{Action: election.ActionRegister, Ballot: of.Ballot, DryRun: of.DryRun, Register: in}, p)
}

// Proxies say who votes for whom.
type Proxies struct {
	Holder *NamedVoter  // who votes for a voter; nil if nobody does
	Holds  []NamedVoter // for whom that voter votes too
}

// ProxiesOf finds out for whom a voter votes, and who the voter is that holds his vote. Both are given by voter ID.
func (r *Registry) ProxiesOf(ctx context.Context, b *ballots.BallotStatus, voter, holder string) (found Proxies, err error) {
	if b.Definition.Proxies == 0 {
		return found, nil
	}
	var ids []string
	err = r.Elections.Voters(ctx, ballots.VotersQuestion{Ballot: b.ID.String()}, nil, func(v *ballots.Voter) error {
		if v.VoterID == holder || v.Proxy == voter {
			ids = append(ids, v.VoterID)
		}
		return nil
	})
	for _, id := range ids {
		err = errors.Join(err, r.EachVoter(ctx, OfVoters{Ballot: b.ID.String(), Voter: id}, nil, func(v *NamedVoter) {
			if v.VoterID == holder {
				found.Holder = new(*v)
			} else {
				found.Holds = append(found.Holds, *v)
			}
		}))
	}
	return found, err
}

// FindVoter finds the voter of a ballot whom somebody names: by an ID, as in [Reissue], or by name or number if the vault is open.
func (r *Registry) FindVoter(ctx context.Context, ballot, text string, p problem.Progress) (*NamedVoter, error) {
	found, err := r.voterNamed(ctx, ballot, text, p)
	if err == nil || r.Vault == nil {
		return found, err
	}
	some, failed := r.Voters(ctx, OfVoters{Ballot: ballot, Find: text}, p)
	switch {
	case failed != nil:
		return nil, failed
	case len(some) == 1:
		return &some[0], nil
	case len(some) > 1:
		return nil, problem.Refuse(problem.ClassUsage, "ambiguous", "give the member's number, or the voter ID", "%s are called so", problem.Plural(len(some), "voter", "voters"))
	}
	return nil, err
}

// sayProxies writes on cards and letters who votes for whom. Given are the holders of votes that are not registered yet, by
// voter ID.
func (r *Registry) sayProxies(ctx context.Context, b *ballots.BallotStatus, all []cards.Voter, given map[string]string, p problem.Progress) error {
	if b.Definition.Proxies == 0 {
		return nil
	}
	names, holders, holds := map[string]string{}, map[string]string{}, map[string][]string{}
	err := r.EachVoter(ctx, OfVoters{Ballot: b.ID.String()}, p, func(v *NamedVoter) {
		names[v.VoterID] = v.Name()
		if v.Proxy != "" {
			holders[v.VoterID] = v.Proxy
		}
	})
	if err != nil {
		return err
	}
	for i := range all {
		names[all[i].VoterID] = cmp.Or(all[i].Person.Name, names[all[i].VoterID])
	}
	maps.Copy(holders, given)
	for voter, holder := range holders {
		holds[holder] = append(holds[holder], names[voter])
	}
	for i := range all {
		v := &all[i]
		v.Holder, v.Holds = names[holders[v.VoterID]], slices.Sorted(slices.Values(holds[v.VoterID]))
	}
	return nil
}
