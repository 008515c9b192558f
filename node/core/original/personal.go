package original

import (
	"errors"
	"fmt"
	"path/filepath"

	"pyvnode/ledger/durable/jsonfile"
	"pyvnode/legacy"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// PersonalFile is the file in a data directory that holds the node's [PersonalPolicy].
const PersonalFile = "personal-votes.json"

const maxPersonalFile = 1 << 10 // bytes

// PersonalPolicy says whether a node may publish votes from original programs that contain the voter's
// name or birth date. It applies to original clients only in a public network.
type PersonalPolicy string

// The policies.
const (
	PersonalAllowed PersonalPolicy = "yes"
	PersonalRefused PersonalPolicy = "no"
)

type personalFile struct {
	Publish PersonalPolicy `json:"publish"`
}

// ReadPersonalPolicy returns the policy of a data directory. A missing or unreadable file counts as a
// refusal, because publishing cannot be undone.
func ReadPersonalPolicy(data string) PersonalPolicy {
	var saved personalFile
	_, err := jsonfile.Read(filepath.Join(data, PersonalFile), maxPersonalFile, &saved)
	if err == nil && saved.Publish == PersonalAllowed {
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

// personalRefusal returns the reply to a server or client whose vote the policy refuses. It includes the hint,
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
