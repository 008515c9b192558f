package registry_test

import (
	"context"
	"errors"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/problem"
)

// fixedEvents is a ballot with the given events. Reading them ends with err.
type fixedEvents struct {
	ballots.Elections
	events []*ballots.ToldEvent
	err    error
}

func (fixedEvents) Status(context.Context, ballots.BallotQuestion, problem.Progress) (*ballots.BallotStatus, error) {
	return new(ballots.BallotStatus), nil
}

func (f fixedEvents) Events(_ context.Context, _ ballots.EventsQuestion, _ problem.Progress, each func(*ballots.ToldEvent) error) error {
	for _, e := range f.events {
		if err := each(e); err != nil {
			return err
		}
	}
	return f.err
}

func registrationOf(voter string) *ballots.ToldEvent {
	e := &ballots.ToldEvent{
		Voter:     voter,
		Registers: &ballots.Registers{ElectronicID: voter, Commit: voter, Card: &election.CardKey{voter[0]}},
	}
	e.Class = election.Administrative
	return e
}

func TestCheckFindsEachKindOfDuplicate(t *testing.T) {
	t.Parallel()
	ana := registrationOf("ana")
	for want, repeat := range map[registry.CheckWhat]func(*ballots.ToldEvent){
		"":                        func(*ballots.ToldEvent) {},
		registry.TwoElectronicIDs: func(e *ballots.ToldEvent) { e.Voter = ana.Voter },
		registry.TwoVoterIDs:      func(e *ballots.ToldEvent) { e.Registers.ElectronicID = ana.Registers.ElectronicID },
		registry.OneCard:          func(e *ballots.ToldEvent) { e.Registers.Card = ana.Registers.Card },
		registry.OneEntry:         func(e *ballots.ToldEvent) { e.Registers.Commit = ana.Registers.Commit },
		registry.TwiceRegistered: func(e *ballots.ToldEvent) {
			e.Voter = ana.Voter
			e.Reason = election.ReasonDuplicateRegistration
		},
	} {
		second := registrationOf("ben")
		repeat(second)

		ballot := fixedEvents{events: []*ballots.ToldEvent{ana, second}}
		check, err := registry.CheckBallot(t.Context(), ballot, ballots.BallotQuestion{}, nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		var got registry.CheckWhat
		for _, f := range check.Findings {
			got += f.What
		}
		if got != want {
			t.Errorf("found %q, want %q", got, want)
		}
	}
}

func TestCheckNeedsAllEvents(t *testing.T) {
	t.Parallel()
	ballot := fixedEvents{events: []*ballots.ToldEvent{registrationOf("ana")}, err: errors.New("unreadable")}
	check, err := registry.CheckBallot(t.Context(), ballot, ballots.BallotQuestion{}, nil, nil)
	if check != nil || !errors.Is(err, ballot.err) {
		t.Errorf("got %+v and the error %v", check, err)
	}
}
