// Package admission gives the write path the parsers and counts of elections and books.
//
// This package is internal to pyvnode, and can change with every release.
//
// A record must not mean one thing when its author's role is checked, and another when it is counted.
// But the write path belongs to the ledger core, which imports no application. This package joins the
// two. The policy itself is in package authority.
package admission

import (
	"context"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
)

// Rules reads records as the counts do.
var Rules intake.Rules = rules{}

// NewWriter is [intake.NewWriter] with [Rules].
func NewWriter(g *ledger.Genesis, submit records.Submitter, by authority.Author) *intake.Writer {
	return intake.NewWriter(g, submit, by, Rules)
}

// NewDesk is [intake.NewDesk] with [Rules].
func NewDesk(s *store.Store, own ledger.Origin) *intake.Desk { return intake.NewDesk(s, own, Rules) }

// ShareTallies is [intake.Writer.ShareCount] for the tallies of a running node.
func ShareTallies(w *intake.Writer, tallies *livetally.Elections) {
	w.ShareCount(count{tallies})
}

type rules struct{}

func (rules) Event(kind string, payload *record.Dict) authority.Event {
	e := election.DecodePayload(kind, record.ContentID{}, payload) // no role depends on the ID
	event := authority.Event{
		Step:        stepOf(e.Action),
		Malformed:   e.Malformed != "",
		Signed:      e.Statement != nil,
		Ballot:      e.Ballot,
		NamesBallot: e.NamesBallot,
		BUUID:       e.BUUID,
	}
	if d := e.Definition; d != nil {
		event.Definition = &authority.Definition{
			Registrar:       d.Registrar,
			RegistrarIsDesk: slices.Contains(d.Desks, d.Registrar),
			Personal:        d.Personal,
		}
	}
	if e.Registration != nil {
		event.Desk = &e.Registration.Desk
	}
	if e.Vote != nil && e.Vote.HasReg {
		event.Registration = &e.Vote.Reg
	}
	return event
}

func stepOf(a election.Action) authority.Step {
	switch a {
	case "":
		return authority.StepNone
	case election.ActionOpen:
		return authority.StepOpen
	case election.ActionServe:
		return authority.StepServe
	case election.ActionWithdraw:
		return authority.StepWithdraw
	case election.ActionChallenge:
		return authority.StepChallenge
	case election.ActionShut, election.ActionView,
		election.ActionKeyDeal, election.ActionKeyReady, election.ActionKeyComplaint:
		return authority.StepAutomatic
	}
	return authority.StepOther
}

func (rules) Subject(r *record.Record) authority.Subject {
	switch {
	case election.Decode(election.KindBallot, r).Definition != nil:
		return authority.SubjectBallot
	case book.Decode(book.Kind, r).Action == book.ActionCreate:
		return authority.SubjectBook
	}
	return authority.SubjectUnknown
}

func (rules) NewCount(s *store.Store, own ledger.Origin) intake.Count {
	return count{livetally.New(s, livecount.New(s, own), own)}
}

type count struct{ tallies *livetally.Elections }

func (c count) RegistrarIsDesk(ctx context.Context, ballot record.ContentID) (bool, error) {
	return livetally.RegistrarIsDesk(ctx, c.tallies, ballot)
}

func (c count) CheckWithdrawal(ctx context.Context, ballot, reg record.ContentID) error {
	reason, err := livetally.UnsafeWithdrawal(ctx, c.tallies, ballot, reg)
	if err != nil || reason == "" {
		return err
	}

	cause := "is not on the roll"
	if reason == election.ReasonProxyHolder {
		cause = "holds votes for others"
	}
	return problem.Refuse(problem.ClassFailure, string(reason), "",
		"registration %s %s, and withdrawing it now could make the ballot impossible to count", reg, cause)
}

// CheckAct returns a [*authority.DeniedError] if no record for an action in a ballot could be admitted from the
// author. It lets a caller refuse a request before building the record, which is then checked as usual.
func CheckAct(by authority.Author, a election.Action) error {
	kind := election.KindVote
	need := authority.Need{Action: string(a), Roles: users.Officer}
	switch a {
	case election.ActionChallenge:
		return nil
	case election.ActionCast, election.ActionUncast:
		need.Roles = users.Desk
	case election.ActionWithdraw:
		need.Roles |= users.Desk
	case election.ActionRegister:
	default:
		kind = election.KindBallot
	}
	return need.Check(by, kind)
}
