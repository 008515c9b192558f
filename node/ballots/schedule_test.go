package ballots_test

import (
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/node/ballots"
	"pyvnode/node/nodetest"
)

// TestPastAutomaticEnd checks every path on which a ballot could close by itself at once.
func TestPastAutomaticEnd(t *testing.T) {
	t.Parallel()
	const past, future, words = "2020-01-18T20:00:00Z", "2999-01-18T20:00:00Z", "close by itself at once"
	n := nodetest.NewNode(t)
	e := n.Elections()
	draft := func(closes string, autoclose bool) *ballots.BallotDraft {
		d := nodetest.Roof()
		d.Closes, d.Autoclose, d.Late = closes, autoclose, true
		return d
	}
	refused(t, e, ballots.Act{Action: election.ActionDefine, Draft: draft(past, true)}, "bad-time", words)

	defined := nodetest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: draft(past, false)})
	ballot := defined.Ballot.ID.String()
	automatic := ballots.Act{Action: election.ActionReschedule, Ballot: ballot, Autoclose: new(true)}
	refused(t, e, ballots.Act{Action: ballots.ActionAmend, Ballot: ballot, Draft: draft(past, true)}, "bad-time", words)
	refused(t, e, automatic, "bad-time", words)
	opened := nodetest.Act(t, e, ballots.Act{Action: election.ActionOpen, Ballot: ballot})
	refused(t, e, automatic, "bad-time", words)
	if !mentions(defined.Warnings, "in the past") || !mentions(opened.Warnings, "in the past") {
		t.Errorf("defining warns %q, opening warns %q", defined.Warnings, opened.Warnings)
	}

	// The end has passed since these were defined. Either correction lets them open.
	for _, fix := range []ballots.Act{{Closes: future}, {Closes: past, Autoclose: new(false)}} {
		ballot := nodetest.DefineUnchecked(t, n.Writer, n.Own, draft(future, true), func(d *election.Definition) { d.Closes = past })
		refused(t, e, ballots.Act{Action: election.ActionOpen, Ballot: ballot}, "bad-time", words)
		fix.Action, fix.Ballot = election.ActionReschedule, ballot
		nodetest.Act(t, e, fix)
		nodetest.Act(t, e, ballots.Act{Action: election.ActionOpen, Ballot: ballot})
	}
}

func TestDaylightSaving(t *testing.T) {
	t.Parallel()
	e := nodetest.NewNode(t).Elections()
	ballot := nodetest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: nodetest.Roof()}).Ballot.ID.String()
	for _, c := range []struct{ at, zone, warning string }{
		{"2099-03-29 02:30", "Europe/Berlin", "does not exist"},
		{"2099-03-08T02:30", "America/New_York", "does not exist"},
		{"2099-10-25 02:30", "Europe/Berlin", "occurs twice"},
		{"2099-03-29 03:30", "Europe/Berlin", ""},
		{"2099-10-25 03:00", "Europe/Berlin", ""},
	} {
		opens, closes := nodetest.Roof(), nodetest.Roof()
		opens.Opens, opens.Zone, closes.Closes, closes.Zone = c.at, c.zone, c.at, c.zone
		for _, a := range []ballots.Act{
			{Action: election.ActionDefine, Draft: opens},
			{Action: ballots.ActionAmend, Ballot: ballot, Draft: closes},
			{Action: election.ActionReschedule, Ballot: ballot, Closes: c.at, Zone: c.zone},
		} {
			a.DryRun = true
			got := nodetest.Act(t, e, a).Warnings
			if mentions(got, "daylight saving") != (c.warning != "") || c.warning != "" && !mentions(got, c.warning) {
				t.Errorf("%s at %s: warnings %q, want %q", a.Action, c.at, got, c.warning)
			}
		}
	}
}

// TestTimesAreStoredInTheirZone guards against letters that print a UTC time beside another zone's name.
func TestTimesAreStoredInTheirZone(t *testing.T) {
	t.Parallel()
	d := nodetest.Roof()
	d.Closes, d.Zone = "2099-01-02T19:00:00Z", "Europe/Berlin"
	plan := nodetest.Act(t, nodetest.NewNode(t).Elections(), ballots.Act{Action: election.ActionDefine, Draft: d, DryRun: true})
	if got := plan.Definition.Closes; got != "2099-01-02T20:00:00+01:00" {
		t.Errorf("got %s", got)
	}
}
