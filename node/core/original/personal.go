package original

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"pyvnode/ledger/durable/jsonfile"
	"pyvnode/legacy"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
)

// PersonalFile is the file in a data directory that holds the node's [PersonalPolicy].
const PersonalFile = "personal-votes.json"

const maxPersonalFile = 1 << 10 // bytes

// PersonalPolicy says whether a node may publish votes from original servers that contain the voter's
// name or birth date. It does not apply to original clients.
type PersonalPolicy string

// The policies.
const (
	PersonalUndecided PersonalPolicy = "undecided" // imports refuse such votes, and replication publishes them
	PersonalAllowed   PersonalPolicy = "yes"
	PersonalRefused   PersonalPolicy = "no"
)

type personalFile struct {
	Publish PersonalPolicy `json:"publish"`
}

// ReadPersonalPolicy returns the policy of a data directory. An unreadable file counts as a refusal,
// because publishing cannot be undone.
func ReadPersonalPolicy(data string) PersonalPolicy {
	var saved personalFile
	found, err := jsonfile.Read(filepath.Join(data, PersonalFile), maxPersonalFile, &saved)
	switch {
	case !found:
		return PersonalUndecided
	case err == nil && saved.Publish == PersonalAllowed:
		return PersonalAllowed
	}
	return PersonalRefused
}

// SetPersonalPolicy changes the policy of a data directory. A running node applies it at once.
func SetPersonalPolicy(data string, p PersonalPolicy) error {
	if err := jsonfile.Write(filepath.Join(data, PersonalFile), personalFile{p}, 0o600); err != nil {
		return fmt.Errorf("save the decision on personal votes: %w", err)
	}
	return nil
}

// PersonalWarnings warns if nobody has decided on personal votes, although the node fetches records from
// an original server or lets one push them. dir is the adapter directory.
func PersonalWarnings(ctx context.Context, data, dir string, accounts *users.Accounts) []health.Warning {
	if ReadPersonalPolicy(data) != PersonalUndecided {
		return nil
	}
	all, _ := accounts.Users(ctx) // damaged accounts have a warning of their own
	pushes := func(u users.User) bool { return u.Flags.Has(users.Replicator) && !u.Flags.Has(users.Disabled) }
	if !legacy.HasHosts(dir) && !slices.ContainsFunc(all, pushes) {
		return nil
	}

	return []health.Warning{{
		Reason:  "personal-votes",
		Message: "votes from original servers are published for ever, even if they contain names or birth dates",
		Hint:    "say whether this node may publish such votes, with yes or no",
		ToDo:    problem.Do(problem.DecidePersonalVotes),
	}}
}

// personalRefusal returns the reply to a server whose vote the policy refuses. It includes the hint,
// for which the original protocol has no other place.
func personalRefusal(commands problem.Commands) error {
	p := problem.Problem{
		Hint: "the vote has a name or birth date; the operator can allow that",
		ToDo: problem.Do(problem.DecidePersonalVotes, string(PersonalAllowed)),
	}
	return &legacy.RefusedError{Reason: p.With(commands).Hint}
}

// isPersonalRefusal reports whether a vote was refused under [intake.NoPersonalVotes].
func isPersonalRefusal(err error) bool {
	refused, ok := errors.AsType[*records.InputError](err)
	return ok && refused.Reason == records.PersonalData
}
