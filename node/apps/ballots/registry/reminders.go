package registry

import (
	"bytes"
	"context"
	"errors"
	"path/filepath"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// Reminders are for the voters who can still vote but had not done so when the reminders were
// generated.
type Reminders struct {
	Ballot  ballots.BallotName `json:"ballot"`
	Voters  int                `json:"voters"`  // the number of recipients
	Email   int                `json:"email"`   // recipients with an e-mail address
	Unknown int                `json:"unknown"` // voters who need a reminder but are not in the vault
	Files   []string           `json:"files,omitempty"`

	about  *cards.About
	people []cards.Voter
}

// Files of reminders.
const (
	remindersFile = "reminders.csv"
	lettersFile   = "letters.html"
)

// Remind finds the voters who need a reminder.
func (r *Registry) Remind(ctx context.Context, ballot string, p problem.Progress) (*Reminders, error) {
	if err := r.verifyPage(ctx); err != nil {
		return nil, err
	}
	if r.Vault == nil {
		return nil, vault.ErrLocked
	}
	b, err := r.Elections.Status(ctx, ballots.BallotQuestion{Ballot: ballot}, p)
	if err != nil {
		return nil, err
	}
	if b.Interrupted() {
		return nil, ballots.ErrEnded
	}
	if b.Phase != election.PhaseOpen {
		return nil, problem.Refuse(problem.ClassFailure, "not-open", "check its status", "the ballot is %s: nobody can vote now, so nobody is reminded", b.Phase).Try(problem.ShowBallot, b.Short())
	}
	out := &Reminders{Ballot: b.BallotName, about: r.about(b)}
	holders := map[string]*vault.Person{} // possible proxy holders, by voter ID
	if b.Definition.Proxies > 0 {
		if err := r.EachVoter(ctx, OfVoters{Ballot: b.ID.String()}, p, func(v *NamedVoter) { holders[v.VoterID] = v.Person }); err != nil {
			return nil, err
		}
	}
	err = r.EachVoter(ctx, OfVoters{Ballot: b.ID.String(), NotVoted: true}, p, func(v *NamedVoter) {
		person := v.Person
		if v.Proxy != "" {
			person = holders[v.Proxy]
		}
		if person == nil {
			out.Unknown++
			return
		}
		one := cards.Voter{Person: *person, VoterID: v.VoterID, Weight: v.Weight}
		if v.Proxy != "" {
			one.Holds = []string{v.Name()}
		}
		if v.Desk != nil {
			one.Desk = v.By
		}
		if one.Person.Email != "" {
			out.Email++
		}
		out.people = append(out.people, one)
	})
	sortByName(out.people, func(v cards.Voter) *vault.Person { return &v.Person })
	out.Voters = len(out.people)
	return out, err
}

// Table returns the reminders as a file for a mail merge.
func (r *Reminders) Table() ([]byte, error) {
	var out bytes.Buffer
	err := cards.WriteReminders(&out, r.about, r.people)
	return out.Bytes(), err
}

// Letters returns letters on paper for those who have no e-mail address.
func (r *Reminders) Letters() ([]byte, error) {
	var out bytes.Buffer
	var posted []cards.Voter
	for _, v := range r.people {
		if v.Person.Email == "" {
			posted = append(posted, v)
		}
	}
	err := cards.ReminderSheets(&out, r.about, posted)
	return out.Bytes(), err
}

// Write saves the table and the letters in dir, readable only by the owner. It replaces older
// files, which may name people who have voted since.
func (r *Reminders) Write(dir string) error {
	table, err := r.Table()
	if err != nil {
		return err
	}
	letters, err := r.Letters()
	if err != nil {
		return err
	}
	r.Files = []string{filepath.Join(dir, remindersFile), filepath.Join(dir, lettersFile)}
	return errors.Join(durable.MkdirAll(dir), durable.WriteFile(r.Files[0], table, 0o600), durable.WriteFile(r.Files[1], letters, 0o600))
}
