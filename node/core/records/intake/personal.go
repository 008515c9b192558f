package intake

import (
	"context"
	"fmt"

	"pyvnode/ledger/record"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// Privacy selects which votes a [Writer] refuses for identifying the voter by birth date or name,
// as the original's desktop programs do. The ledger is public and permanent.
type Privacy int

// The privacy levels.
const (
	AnyVote               Privacy = iota // accept all; the submitter has opted in
	NoPersonalVotesServed                // refuse them in ballots that this node serves, unless the ballot allows them
	PersonalVotesIfAsked                 // refuse them, except in a ballot that this node serves and that allows them
	NoPersonalVotes                      // always refuse them
)

// PersonalDataError reports that a vote would publish its voter's identity.
type PersonalDataError struct {
	Field string `json:"field"`
}

func (e *PersonalDataError) Error() string {
	return fmt.Sprintf("the vote says %s (%s). What is stored here is public, and nobody can take it back. "+
		"Load the voter from the files that this node exports for the original's programs: they have no such data", personalFields[e.Field], e.Field)
}

// Explain implements [problem.Explained].
func (e *PersonalDataError) Explain() *problem.Problem {
	return problem.Because(problem.ClassDenied, "personal-data", "only a ballot that is defined with \"personal\" allows it; export the voters").Try(problem.ExportToOriginal)
}

var personalFields = map[string]string{authority.FieldBorn: "when the voter was born", authority.FieldName: "a part of the voter's name"}

// anonymousOnly returns the error for a vote with a field that identifies the voter.
func anonymousOnly(field string) error {
	return &records.InputError{Reason: records.PersonalData, Detail: fmt.Sprintf("it says %s (%s), and what is stored here is public for ever", personalFields[field], field), Hint: "leave it out, or let this node publish such votes", ToDo: problem.Do(problem.DecidePersonalVotes, "yes")}
}

// CheckAnonymous returns an [*records.InputError] if a record from an original server would
// identify a voter. It ignores malformed records, which other checks reject.
func CheckAnonymous(kind string, packed []byte) error {
	if kind != authority.KindVote {
		return nil
	}
	r, err := record.Parse(packed)
	if err != nil {
		return nil
	}
	if claims := authority.ReadClaims(kind, r.Payload(), nil); claims.Personal != "" {
		return anonymousOnly(claims.Personal)
	}
	return nil
}

// checkPersonal rejects a vote that identifies its voter, unless its ballot allows that. If the node does not serve the
// ballot, the writer's privacy level decides.
func (w *Writer) checkPersonal(ctx context.Context, vote *authority.Claims) error {
	if vote.Personal == "" || w.privacy == AnyVote {
		return nil
	}
	ballot, served, err := w.desk.ballotOf(ctx, &vote.Event)
	switch {
	case err != nil:
		return err
	case !served && w.privacy == NoPersonalVotesServed:
		return nil
	case !served:
		return anonymousOnly(vote.Personal)
	}

	e, err := w.desk.event(ctx, authority.KindBallot, ballot)
	if err != nil {
		return err
	}
	if e.Definition == nil || !e.Definition.Personal {
		return &PersonalDataError{Field: vote.Personal}
	}
	return nil
}
