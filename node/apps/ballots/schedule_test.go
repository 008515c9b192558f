package ballots_test

import (
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// TestPastAutomaticEnd checks that every step warns of it. The script pastend.txtar covers running
// nodes.
func TestPastAutomaticEnd(t *testing.T) {
	t.Parallel()
	e := ballottest.Elections(nodetest.NewNode(t))
	warns := func(a ballots.Act, want string) {
		t.Helper()
		if done := ballottest.Act(t, e, a); !mentions(done.Warnings, want) {
			t.Errorf("%s warns %q, want %q", a.Action, done.Warnings, want)
		}
	}
	d := ballottest.Roof()
	d.Closes = "2020-01-18T20:00:00Z"
	warns(ballots.Act{Action: election.ActionDefine, Draft: d}, "closes for good")

	d.Late = new(true)
	warns(ballots.Act{Action: ballots.ActionAmend, Ballot: d.Title, Draft: d}, "closes for good")
	ballottest.Act(t, e, ballots.Act{Action: election.ActionRegister, Ballot: d.Title, Register: &ballots.Registering{Commit: ballottest.Commitment, NewCard: true}})
	warns(ballots.Act{Action: election.ActionOpen, Ballot: d.Title}, "closes for good")
	warns(ballots.Act{Action: election.ActionReschedule, Ballot: d.Title, Autoclose: new(false)}, "in the past")
	warns(ballots.Act{Action: election.ActionReschedule, Ballot: d.Title, Autoclose: new(true)}, "closes for good")
}

func TestDaylightSaving(t *testing.T) {
	t.Parallel()
	e := ballottest.Elections(nodetest.NewNode(t))
	ballot := ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: ballottest.Roof()}).Ballot.ID.String()
	for _, c := range []struct{ at, zone, warning string }{
		{"2099-03-29 02:30", "Europe/Berlin", "does not exist"},
		{"2099-03-08T02:30", "America/New_York", "does not exist"},
		{"2099-10-25 02:30", "Europe/Berlin", "occurs twice"},
		{"2099-03-29 03:30", "Europe/Berlin", ""},
		{"2099-10-25 03:00", "Europe/Berlin", ""},
	} {
		opens, closes := ballottest.Roof(), ballottest.Roof()
		opens.Opens, opens.Zone, closes.Closes, closes.Zone = c.at, c.zone, c.at, c.zone
		for _, a := range []ballots.Act{
			{Action: election.ActionDefine, Draft: opens},
			{Action: ballots.ActionAmend, Ballot: ballot, Draft: closes},
			{Action: election.ActionReschedule, Ballot: ballot, Closes: c.at, Zone: c.zone},
		} {
			a.DryRun = true
			got := ballottest.Act(t, e, a).Warnings
			if mentions(got, "daylight saving") != (c.warning != "") || (c.warning != "" && !mentions(got, c.warning)) {
				t.Errorf("%s at %s: warnings %q, want %q", a.Action, c.at, got, c.warning)
			}
		}
	}
}

// TestTimesAreStoredInTheirZone guards against letters that print a UTC time beside another zone's name.
func TestTimesAreStoredInTheirZone(t *testing.T) {
	t.Parallel()
	d := ballottest.Roof()
	d.Closes, d.Zone = "2099-01-02T19:00:00Z", "Europe/Berlin"
	plan := ballottest.Act(t, ballottest.Elections(nodetest.NewNode(t)), ballots.Act{Action: election.ActionDefine, Draft: d, DryRun: true})
	if got := plan.Definition.Closes; got != "2099-01-02T20:00:00+01:00" {
		t.Errorf("got %s", got)
	}
}

func TestDeadlineClosesTheBallotUnlessDeclined(t *testing.T) {
	t.Parallel()
	const first, later = "2099-01-18T20:00:00Z", "2099-01-19T20:00:00Z"
	draft := func(closes string, autoclose *bool) *ballots.BallotDraft {
		d := ballottest.Roof()
		d.Closes, d.Autoclose = closes, autoclose
		return d
	}
	amend := ballots.Act{Action: ballots.ActionAmend, Draft: draft(later, nil)}
	move := ballots.Act{Action: election.ActionReschedule, Closes: later}

	for name, c := range map[string]struct {
		defined *ballots.BallotDraft
		then    ballots.Act
		want    bool
	}{
		"defined and amended":  {draft(first, nil), amend, true},
		"defined and moved":    {draft(first, nil), move, true},
		"added by amendment":   {draft("", nil), amend, true},
		"added by moving":      {draft("", nil), move, true},
		"declined and amended": {draft(first, new(false)), amend, false},
		"declined and moved":   {draft(first, new(false)), move, false},
	} {
		t.Run(name, func(t *testing.T) {
			_, e := officeAlone(t)
			ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: c.defined})
			c.then.Ballot = c.defined.Title
			ballottest.Act(t, e, c.then)

			s, err := e.Status(t.Context(), ballots.BallotQuestion{Ballot: c.defined.Title}, nil)
			nodetest.Must(t, err)
			if s.Definition.Closes != later || s.Definition.ClosesItself() != c.want {
				t.Errorf("it ends at %s, by itself: %v", s.Definition.Closes, s.Definition.ClosesItself())
			}
		})
	}
}
