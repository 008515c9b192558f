package registry

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
)

// Proxy is a request to grant or revoke a proxy.
type Proxy struct {
	Ballot string
	Voter  string // named as in [Reissue]
	Holder string // named as in [Reissue]
	// InPerson revokes the proxy. If the holder has the card, the voter needs a new one; see
	// [Reissue].
	InPerson bool
	DryRun   bool
}

// GiveProxy grants or revokes the proxy of a desk's voter. A card voter needs a [Reissue] instead.
func (r *Registry) GiveProxy(ctx context.Context, of Proxy, p problem.Progress) (*ballots.Acted, error) {
	voter, err := r.FindVoter(ctx, of.Ballot, of.Voter, p)
	if err != nil {
		return nil, err
	}
	in := &ballots.Registering{Replaces: voter.Reg.String(), InPerson: of.InPerson}
	if !of.InPerson {
		holder, err := r.FindVoter(ctx, of.Ballot, of.Holder, p)
		if err != nil {
			return nil, err
		}
		in.Proxy = holder.VoterID
	}
	return r.Elections.Act(ctx, ballots.Act{Action: election.ActionRegister, Ballot: of.Ballot, DryRun: of.DryRun, Register: in}, p)
}

// Proxies describes a voter's proxy relationships.
type Proxies struct {
	Holder *NamedVoter  // the voter's proxy holder, or nil
	Holds  []NamedVoter // the voters whom they represent
}

// ProxiesOf looks up the voters whom voter represents, and their proxy holder. Both arguments are
// voter IDs.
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

// AmbiguousError reports that a name fits several voters. Its message leaves their names out, because
// the journal records it.
type AmbiguousError struct {
	error
	Voters []NamedVoter
}

func (e *AmbiguousError) Unwrap() error { return e.error }

// FindVoter looks up a voter by an ID as in [Reissue] or, if the vault is open, by name or number. It
// returns an [*AmbiguousError] if several voters fit.
func (r *Registry) FindVoter(ctx context.Context, ballot, text string, p problem.Progress) (*NamedVoter, error) {
	found, err := r.voterNamed(ctx, ballot, text, p)
	if err == nil || r.Vault == nil || text == "" {
		return found, err
	}
	some, failed := r.Voters(ctx, OfVoters{Ballot: ballot, Find: text}, p)
	switch {
	case failed != nil:
		return nil, failed
	case len(some) == 1:
		return &some[0], nil
	case len(some) > 1:
		refusal := problem.Refuse(problem.ClassUsage, "ambiguous", "give the member's full name, number or voter ID",
			"%s have that name or number", problem.Plural(len(some), "voter", "voters"))
		return nil, &AmbiguousError{refusal.Try(problem.ListVoters, record.Shorten(ballot)), some}
	case explain.Error(err).Reason == "not-registered":
		return nil, problem.Refuse(problem.ClassNotFound, "not-registered", "check the spelling, or see who is registered",
			"nobody in this vote has the name, number or ID %q", record.Shorten(text)).Try(problem.ListVoters, record.Shorten(ballot))
	}
	return nil, err
}

// sayProxies fills in the proxy names on cards and letters. given maps voter IDs to the holders of
// proxies that are not registered yet.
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
