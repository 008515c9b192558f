package ballots_test

import (
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

func TestSharesUseTheThresholdsBase(t *testing.T) {
	t.Parallel()
	for question, want := range map[string]struct {
		shares []string
		needed int64
	}{
		`{"motion": true, "threshold": {"of": "for-and-against", "least": [2, 3]}}`:                {[]string{"66.7 %", "33.3 %", ""}, 2},
		`{"motion": true, "threshold": {"of": "valid", "more": [1, 2]}}`:                           {[]string{"50.0 %", "25.0 %", "25.0 %"}, 3},
		`{"options": ["yes", "no", "abstain"], "threshold": {"of": "registered", "more": [1, 2]}}`: {[]string{"40.0 %", "20.0 %", "20.0 %"}, 3},
		`{"options": ["yes", "no", "abstain"]}`:                                                    {[]string{"50.0 %", "25.0 %", "25.0 %"}, 0},
	} {
		e := ballottest.Elections(nodetest.NewNode(t))
		ballot := ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: draftWith(t, question)}).Ballot.ID.String()
		ballottest.VoteAtDesk(t, e, ballot, ballottest.Choosing("yes", "yes", "no", "abstain", "")...)
		f := tallyOf(t, e, ballot).Figures[0]
		var shares []string
		for _, o := range f.Options {
			shares = append(shares, o.Share())
		}
		if !slices.Equal(shares, want.shares) || f.Needed != want.needed {
			t.Errorf("%s: shares %q, needed %d; want %v", question, shares, f.Needed, want)
		}
	}
}

func TestTurnoutByWeight(t *testing.T) {
	t.Parallel()
	e := ballottest.Elections(nodetest.NewNode(t))
	d := draftWith(t, `{"motion": true, "turnout": {"least": [1, 2]}}`)
	d.Weights = true
	ballot := ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: d}).Ballot.ID.String()
	ballottest.VoteAtDesk(t, e, ballot, ballottest.DeskVoter{Choice: "yes", Weight: 10}, ballottest.DeskVoter{Choice: "yes", Weight: 10}, ballottest.DeskVoter{Weight: 80})
	want := ballots.Turnout{Voted: 20, Registered: 100, ByWeight: true}
	if f, s := tallyOf(t, e, ballot).Figures[0], statusOf(t, e, ballot); f.Turnout != want || f.TurnoutNeeded != 50 || s.Turnout != want {
		t.Errorf("figures %+v, status %+v", f, s.Turnout)
	}
	plan := ballottest.Act(t, e, ballots.Act{Action: election.ActionClosing, Ballot: ballot, DryRun: true})
	if !mentions(plan.Warnings, "weight of 80 out of 100") || !mentions(plan.Warnings, "20 of 100 (20.0 % by weight), and it needs 50") {
		t.Errorf("warnings %q", plan.Warnings)
	}
}

func TestOnlyAffectedCandidatesAreDoubtful(t *testing.T) {
	t.Parallel()
	e := ballottest.Elections(nodetest.NewNode(t))
	d := draftWith(t, `{"options": ["Ada", "Bo", "Cem", "Dov"], "seats": 2, "max": 2}`)
	d.Late = new(true)
	ballot := ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: d}).Ballot.ID.String()
	voters := slices.Repeat(ballottest.Choosing("ada,bo", "ada,cem"), 3)
	ballottest.VoteAtDesk(t, e, ballot, append(voters, ballottest.DeskVoter{Late: true})...)
	tally := tallyOf(t, e, ballot)
	for id, want := range map[string]bool{"ada": false, "bo": true, "cem": true, "dov": false} {
		if got := tally.Outcome(&tally.Document.Questions[0], id); strings.Contains(got, "depends") != want {
			t.Errorf("%s: %q", id, got)
		}
	}
}
