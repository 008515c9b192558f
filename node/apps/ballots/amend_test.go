package ballots_test

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"testing"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/admission"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// votersOf returns who is on the roll, without what belongs to one ballot.
func votersOf(t *testing.T, e ballots.Elections, ballot string) (all []string) {
	t.Helper()
	nodetest.Must(t, e.Voters(t.Context(), ballots.VotersQuestion{Ballot: ballot}, nil, func(v *ballots.Voter) error {
		if v.Class != election.OffRoll {
			all = append(all, fmt.Sprint(v.VoterID, v.Weight, v.Commit, v.Card, v.Desk, v.Proxy))
		}
		return nil
	}))
	slices.Sort(all)
	return all
}

func statusOf(t *testing.T, e ballots.Elections, ballot string) *ballots.BallotStatus {
	t.Helper()
	s, err := e.Status(t.Context(), ballots.BallotQuestion{Ballot: ballot}, nil)
	nodetest.Must(t, err)
	return s
}

// halting writes one record of many, and then fails.
type halting struct{ records.Writer }

var errHalted = errors.New("halted")

func (w halting) NotedOnce(ctx context.Context, on string, do func(records.Writer) (string, error)) error {
	return w.Writer.NotedOnce(ctx, on, func(in records.Writer) (string, error) { return do(halting{in}) })
}

func (w halting) Write(ctx context.Context, inputs iter.Seq2[records.Input, error], failFast bool, report func(records.Outcome) error) (records.Summary, error) {
	return w.Writer.Write(ctx, func(yield func(records.Input, error) bool) {
		for in, err := range inputs {
			if yield(in, err) {
				yield(records.Input{}, errHalted)
			}
			return
		}
	}, failFast, report)
}

// TestAmend: a ballot that is not open is changed, and changed again after an interruption. Its voters stay, everything leads to the
// newest one, and nobody opens one that he does not know.
func TestAmend(t *testing.T) {
	t.Parallel()
	n := nodetest.NewNode(t)
	e := ballottest.Elections(n)
	draft := ballottest.Roof()
	draft.Weights, draft.Proxies = true, 1
	first := ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: draft}).Ballot.ID.String()
	register := func(v string, r ballots.Registering) {
		t.Helper()
		r.VoterID, r.Commit = v, ballottest.Commitment[:63]+v[1:]
		if r.Replaces != "" {
			r.VoterID = ""
		}
		ballottest.Act(t, e, ballots.Act{Action: election.ActionRegister, Ballot: first, Register: &r})
	}
	register("v0", ballots.Registering{Desk: "this", Weight: 3})
	register("v1", ballots.Registering{NewCard: true})
	register("v1", ballots.Registering{NewCard: true, Replaces: "v1"})
	register("v2", ballots.Registering{NewCard: true})
	register("v3", ballots.Registering{NewCard: true})
	ballottest.Act(t, e, ballots.Act{Action: election.ActionWithdraw, Ballot: first, Voter: "v2"})
	register("v0", ballots.Registering{Desk: "this", Replaces: "v0", Proxy: "v3"}) // who came later
	roll := votersOf(t, e, first)

	is := statusOf(t, e, first).Definition
	refused(t, e, ballots.Act{Action: ballots.ActionAmend, Ballot: first, Draft: is}, "unchanged", "would not change")
	refused(t, e, ballots.Act{Action: ballots.ActionAmend, Ballot: first}, "unchanged", "no change to the ballot")
	cardsOnly := *is
	cardsOnly.Voters, cardsOnly.Desks = "card", nil
	refused(t, e, ballots.Act{Action: ballots.ActionAmend, Ballot: first, Draft: &cardsOnly}, "roll-does-not-fit", "v0 votes at a desk")

	noProxies := *is
	noProxies.Proxies = 0
	refused(t, e, ballots.Act{Action: ballots.ActionAmend, Ballot: first, Draft: &noProxies}, "roll-does-not-fit", "given the vote to voter v3")

	changed := *is
	changed.Title, changed.Questions = "Rooof", slices.Clone(is.Questions)
	changed.Questions[0].Options = []ballots.DraftOption{{Label: "Yes"}, {Label: "Later"}}
	second := ballottest.Act(t, e, ballots.Act{Action: ballots.ActionAmend, Ballot: "roof", Draft: &changed}).Ballot.ID.String()
	if now := votersOf(t, e, first); !slices.Equal(now, roll) {
		t.Errorf("the roll is %v, and was %v", now, roll)
	}
	refused(t, e, ballots.Act{Action: election.ActionOpen, Ballot: first}, "amended", second[:8])
	refused(t, e, ballots.Act{Action: election.ActionOpen, Ballot: "Roof"}, "amended", second[:8])

	// The second time it is interrupted, after the desk has begun to serve it.
	ballottest.Act(t, e, ballots.Act{Action: election.ActionServe, Ballot: second})
	changed.Title = "Roof"
	if _, err := ballots.NewElections(n.Reader, ballots.ElectionOptions{Writer: halting{n.Writer.Serving(admission.NewDesk(n.S, n.Own))}}).
		Act(t.Context(), ballots.Act{Action: ballots.ActionAmend, Ballot: second, Draft: &changed}, nil); !errors.Is(err, errHalted) {
		t.Errorf("an amendment was not interrupted: %v", err)
	}
	s := statusOf(t, e, "roof")
	third := s.ID.String()
	if s.Held.Registered.Number != 1 {
		t.Errorf("%d voters were registered before the interruption", s.Held.Registered.Number)
	}
	refused(t, e, ballots.Act{Action: election.ActionOpen, Ballot: third}, "roll-not-whole", "not registered again yet: 2 voters")
	if done := ballottest.Act(t, e, ballots.Act{Action: ballots.ActionAmend, Ballot: third}); done.TakenOver.New+int(s.Held.Registered.Number) != len(roll) {
		t.Errorf("then %+v of %d voters were registered", done.TakenOver, len(roll))
	}
	if now := votersOf(t, e, third); !slices.Equal(now, roll) {
		t.Errorf("the roll is %v, and was %v", now, roll)
	}
	all, err := e.List(t.Context(), ballots.ListBallots{}, nil)
	nodetest.Must(t, err)
	if len(all) != 1 || all[0].ID.String() != third || len(all[0].Amends) != 2 || all[0].First().String() != first || s.UUID == is.UUID {
		t.Errorf("the list has %+v", all)
	}
	var told []string
	for _, a := range s.Amended {
		for _, c := range a.Changes {
			told = append(told, c.String())
		}
	}
	if want := []string{`title: "Rooof" instead of "Roof"`, `option: removed "No"`, `option: added "Later"`, `title: "Roof" instead of "Rooof"`}; !slices.Equal(told, want) {
		t.Errorf("the changes are %q, want %q", told, want)
	}
	ballottest.Act(t, e, ballots.Act{Action: election.ActionServe, Ballot: third})
	ballottest.Act(t, e, ballots.Act{Action: election.ActionOpen, Ballot: "Roof"})
	ballottest.Act(t, e, ballots.Act{Action: election.ActionCast, Ballot: first, Voter: "v0", Chosen: []string{"Later"}})
	if s := statusOf(t, e, second); s.ID.String() != third || s.Roll.Voted.Weight != 3 {
		t.Errorf("after the vote it is %+v", s.Roll)
	}
	refused(t, e, ballots.Act{Action: ballots.ActionAmend, Ballot: "Roof", Draft: is}, "open", "people may have voted")
}

// TestReschedule: the planned end is moved while people vote, and everybody can see it.
func TestReschedule(t *testing.T) {
	t.Parallel()
	e := ballottest.Elections(nodetest.NewNode(t))
	day := func(n int) string { return time.Now().UTC().AddDate(0, 0, n).Format("2006-01-02 15:04") }
	draft := ballottest.Roof()
	draft.Zone, draft.Closes = "UTC", day(3)
	draft.Autoclose = new(false)
	ballot := ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: draft}).Ballot.ID.String()
	planned := statusOf(t, e, ballot).Definition.Closes
	ballottest.Act(t, e, ballots.Act{Action: election.ActionRegister, Ballot: ballot, Register: &ballots.Registering{Commit: ballottest.Commitment, NewCard: true}})
	ballottest.Act(t, e, ballots.Act{Action: election.ActionOpen, Ballot: ballot})
	refused(t, e, ballots.Act{Action: election.ActionReschedule, Ballot: ballot, Closes: day(-1)}, "bad-time", "is over")
	refused(t, e, ballots.Act{Action: election.ActionReschedule, Ballot: ballot, Closes: "soon"}, "bad-time", "not a time")
	refused(t, e, ballots.Act{Action: election.ActionReschedule, Ballot: ballot, Closes: day(3)}, "unchanged", "already")
	if done := ballottest.Act(t, e, ballots.Act{Action: election.ActionReschedule, Ballot: ballot, Closes: day(1)}); len(done.Warnings) != 1 {
		t.Errorf("an earlier end warns of %q", done.Warnings)
	}
	itself := true
	ballottest.Act(t, e, ballots.Act{Action: election.ActionReschedule, Ballot: ballot, Autoclose: &itself})
	s := statusOf(t, e, ballot)
	if len(s.Moved) != 1 || s.Moved[0].From != planned || s.Moved[0].To != s.Definition.Closes || s.Definition.Closes == planned || !s.Definition.ClosesItself() || s.Overdue() {
		t.Errorf("it is planned as %+v, moved %+v", s.Definition, s.Moved)
	}
	if plan := ballottest.Act(t, e, ballots.Act{Action: election.ActionClosing, Ballot: ballot, DryRun: true}); len(plan.Warnings) != 2 {
		t.Errorf("an early end at which nobody has voted warns of %q", plan.Warnings)
	}
	ballottest.Act(t, e, ballots.Act{Action: election.ActionClosing, Ballot: ballot})
	refused(t, e, ballots.Act{Action: election.ActionReschedule, Ballot: ballot, Closes: day(5)}, "closing", "for good")
}

func TestAmendExplanation(t *testing.T) {
	t.Parallel()
	e, d := ballottest.Elections(nodetest.NewNode(t)), ballots.ExampleDraft(time.Now())
	d.Opens, d.Closes = "", ""
	d.Sealed, d.Recorded = nil, true
	ballot := ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: d}).Ballot.ID.String()
	d = statusOf(t, e, ballot).Definition
	refused(t, e, ballots.Act{Action: ballots.ActionAmend, Ballot: ballot, Draft: d}, "unchanged", "would not change")

	chair, fee := &d.Questions[0], &d.Questions[1]
	before := fee.Details
	chair.Shuffle, chair.Options[1].Link, fee.Details = false, "https://example.org/ben", "One.\r\nTwo.\r\n"
	got := ballottest.Act(t, e, ballots.Act{Action: ballots.ActionAmend, Ballot: ballot, Draft: d}).Amended
	want := []ballots.Change{
		{What: ballots.ChangedOption, Of: chair.Text, After: "Ben Okoro: https://example.org/ben"},
		{What: ballots.ChangedRules, Of: chair.Text},
		{What: ballots.ChangedQuestion, Of: fee.Text, Before: before, After: "One.\nTwo."},
	}
	if !slices.Equal(got, want) {
		t.Errorf("changes are %q, want %q", got, want)
	}
}
