package registry

import (
	"cmp"
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/problem"
)

// voterMention matches a voter in the messages of package ballots, which knows only their IDs.
var voterMention = regexp.MustCompile(`\bvoter [^\s,;:]+`)

// NameVoters replaces the voter IDs in a plan's changes and warnings by names, where the vault has
// them.
func (r *Registry) NameVoters(ctx context.Context, plan *ballots.Acted) error {
	// The plan's own voter may not be on the roll yet.
	names := map[string]string{"voter " + plan.Voter: r.NameOf(plan)}
	return r.nameVotersIn(ctx, plan.Ballot.ID.String(), names, plan.Changes, plan.Warnings)
}

// NameVotersInError is like [Registry.NameVoters] for a refusal that concerns a ballot. It returns
// any other error unchanged.
func (r *Registry) NameVotersInError(ctx context.Context, ballot string, err error) error {
	refused, ok := errors.AsType[*problem.RefusedError](err)
	if !ok {
		return err
	}

	detail := []string{refused.Detail}
	if r.nameVotersIn(ctx, ballot, map[string]string{}, detail) != nil || detail[0] == refused.Detail {
		return err // the refusal matters more than the names
	}
	named := *refused
	named.Detail = detail[0]
	return &named
}

// nameVotersIn replaces the voter IDs in each list of messages, in place. It adds the voters on the
// roll to names, which is indexed by mention.
func (r *Registry) nameVotersIn(ctx context.Context, ballot string, names map[string]string, lists ...[]string) error {
	mentioned := voterMention.FindAllString(strings.Join(slices.Concat(lists...), "\n"), -1)
	if len(mentioned) == 0 || r.Vault == nil {
		return nil
	}

	err := r.EachVoter(ctx, OfVoters{Ballot: ballot}, nil, func(v *NamedVoter) {
		if mention := "voter " + v.VoterID; v.Person != nil && slices.Contains(mentioned, mention) {
			names[mention] = v.Person.Name
		}
	})
	if err != nil {
		return err
	}

	for _, messages := range lists {
		for i, message := range messages {
			messages[i] = voterMention.ReplaceAllStringFunc(message, func(mention string) string {
				return cmp.Or(names[mention], mention)
			})
		}
	}
	return nil
}
