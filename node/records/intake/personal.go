package intake

import (
	"context"
	"fmt"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/access/authority"
	"pyvnode/node/problem"
	"pyvnode/node/records"
)

// Privacy says which votes a [Writer] refuses since they say who their voter is: when he was born, or what he is called, as
// the original's desktop programs write it. What is stored is public for ever.
type Privacy int

// The guards of voters' privacy.
const (
	AnyVote               Privacy = iota // whoever brings them means it
	NoPersonalVotesServed                // none in ballots that this node serves, unless the ballot allows them
	NoPersonalVotes                      // none at all
)

// PersonalDataError says that a vote would publish who its voter is.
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

// anonymousOnly refuses a vote that has a field in which it says who its voter is.
func anonymousOnly(field string) error {
	return &records.InputError{Reason: records.PersonalData, Detail: fmt.Sprintf("it says %s (%s), and what is stored here is public for ever", personalFields[field], field), Hint: "leave it out; or take it all the same", ToDo: problem.Do(problem.GiveOption, "personal")}
}

// CheckAnonymous refuses a record of an original server that would publish who a voter is. The error is an
// [*records.InputError]. What is no record is for others to refuse.
func CheckAnonymous(kind string, packed []byte) error {
	if kind != election.KindVote {
		return nil
	}
	r, err := record.Parse(packed)
	if err != nil {
		return nil
	}
	if claims := authority.ReadClaims(kind, r.Payload()); claims.Personal != "" {
		return anonymousOnly(claims.Personal)
	}
	return nil
}

// CheckPersonal refuses a vote as a writer does that is [Writer.Guarding] with [NoPersonalVotesServed]. The error is a
// [*PersonalDataError], or the store's.
func (w *Writer) CheckPersonal(ctx context.Context, d *ledger.Draft) error {
	claims := authority.ReadClaims(d.Kind, d.Payload)
	return w.desk.checkPersonal(ctx, &claims)
}

// checkPersonal refuses a vote that says who its voter is, if the node serves its ballot and the ballot does not allow that.
// What is in no such ballot is taken as the original server takes it.
func (d *Desk) checkPersonal(ctx context.Context, vote *authority.Claims) error {
	if vote.Personal == "" {
		return nil
	}
	if forbidden, err := d.forbidsPersonal(ctx, vote); err != nil || !forbidden {
		return err
	}
	return &PersonalDataError{Field: vote.Personal}
}

// forbidsPersonal reports whether the ballot of a vote is one that this node serves, and whose
// definition does not allow that programs of the original publish birth dates and names.
func (d *Desk) forbidsPersonal(ctx context.Context, vote *authority.Claims) (bool, error) {
	if d == nil {
		return false, nil
	}
	d.mu.Lock()
	err := d.readBallots(ctx)
	ballot := d.ballotOf(vote)
	serves := d.ballots[ballot]
	d.mu.Unlock()
	id, bad := record.ParseContentID(ballot)
	if err != nil || bad != nil || !serves {
		return false, err
	}
	defined, err := d.s.ByContent(ctx, election.KindBallot, id)
	if err != nil || len(defined) == 0 {
		return false, err
	}
	r, err := d.read(ctx, defined[0])
	if err != nil {
		return false, err
	}
	e := election.Decode(election.KindBallot, r)
	return e.Definition == nil || !e.Definition.Personal, nil
}
