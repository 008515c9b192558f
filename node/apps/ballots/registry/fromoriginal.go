package registry

import (
	"errors"
	"fmt"
	"io"
	"strings"

	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/original/desktop"
	"pyvnode/node/core/records"
)

// chainStart has the length of the prefix that identifies a chain file.
var chainStart [32]byte

// MaxBallotFile bounds a file with ballots, in bytes.
const MaxBallotFile = desktop.MaxFile

// ReadBallotFile parses a draft like [ballots.ReadBallotDraft], or one ballot from the original
// server's ballots.pydb. which selects that ballot by name or uuid, and may be empty if there is
// only one. The error is an [*records.InputError].
func ReadBallotFile(raw []byte, which string) (*ballots.BallotDraft, error) {
	if !desktop.Is(raw) {
		if which != "" {
			return nil, &records.InputError{Reason: records.BadDraft, Detail: "this is a single draft, and not the original server's " + desktop.BallotsFile, Hint: "do not select a ballot"}
		}
		return ballots.ReadBallotDraft(raw)
	}
	all, err := desktop.Ballots(raw)
	if err != nil {
		return nil, &records.InputError{Reason: records.BadDraft, Detail: "no ballot can be read from the file: " + err.Error()}
	}
	var found []desktop.Ballot
	var names []string
	for _, b := range all {
		names = append(names, fmt.Sprintf("%q (%s)", b.Name, b.UUID))
		if which == "" || strings.EqualFold(b.Name, strings.TrimSpace(which)) || strings.EqualFold(b.UUID, which) {
			found = append(found, b)
		}
	}
	if len(found) == 1 {
		return ballots.ReadBallotDraft(found[0].Packed)
	}
	what := "the file has several ballots"
	if len(found) == 0 {
		what = fmt.Sprintf("the file has no ballot %q", record.Shorten(which))
	}
	const most = 20
	if more := len(names) - most; more > 0 {
		names = append(names[:most], fmt.Sprintf("%d more", more))
	}
	return nil, &records.InputError{Reason: records.BadDraft, Detail: what + ": it has " + strings.Join(names, ", "), Hint: "say which one, by name or uuid", ToDo: problem.Do(problem.GiveOption, "pick")}
}

// readOriginalVoters reads voters.pydb.
func readOriginalVoters(in io.Reader) ([]vault.Person, error) {
	raw, err := io.ReadAll(io.LimitReader(in, desktop.MaxFile+1))
	switch {
	case err != nil:
		return nil, err
	case len(raw) > desktop.MaxFile:
		return nil, &PersonError{1, fmt.Errorf("%s is longer than %d bytes", desktop.VotersFile, desktop.MaxFile)}
	}
	people, err := desktop.Voters(raw)
	if err != nil {
		return nil, &PersonError{1, fmt.Errorf("%s: %w", desktop.VotersFile, err)}
	}
	for i := range people {
		if err := people[i].Check(); err != nil {
			return nil, &PersonError{i + 1, err}
		}
	}
	if len(people) > vault.MaxBatch {
		return nil, &PersonError{vault.MaxBatch, errors.New("there are too many people to store at once")}
	}
	return people, nil
}
