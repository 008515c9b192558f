package ballots_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/explain"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// refused does something that must be refused for a reason, in words that say what to look at.
func refused(t *testing.T, e ballots.Elections, a ballots.Act, reason, words string) {
	t.Helper()
	_, err := e.Act(t.Context(), a, nil)
	if err == nil || explain.Error(err).Reason != reason || !strings.Contains(err.Error(), words) {
		t.Errorf("%s %s: %v (%v), want %s: …%s…", a.Action, a.Voter, err, explain.Error(errors.Join(err)).Reason, reason, words)
	}
}

// TestElection: the life of a ballot of one party, and that its documents say the same however they
// are asked for.
func TestElection(t *testing.T) {
	t.Parallel()
	n := nodetest.NewNode(t)
	e := ballottest.Elections(n)
	ballot := ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: ballottest.Roof()}).Ballot.ID.String()
	ballottest.Act(t, e, ballots.Act{Action: election.ActionServe, Ballot: ballot[:6]})
	for v := range 3 {
		ballottest.Act(t, e, ballots.Act{Action: election.ActionRegister, Ballot: "roof", Register: &ballots.Registering{VoterID: fmt.Sprint("v", v), Commit: ballottest.Commitment, Desk: "this"}})
	}
	card := ballottest.Act(t, e, ballots.Act{Action: election.ActionRegister, Ballot: ballot, Register: &ballots.Registering{VoterID: "v3", Commit: ballottest.Commitment, NewCard: true}})
	if _, err := election.ParseCode(card.Code); err != nil || len(card.Drawn) != 2 {
		t.Errorf("a card's registration: %+v", card)
	}
	ballottest.Act(t, e, ballots.Act{Action: election.ActionOpen, Ballot: ballot})
	slip := ballottest.Act(t, e, ballots.Act{Action: election.ActionCast, Ballot: ballot, Voter: "v0", Chosen: []string{"yes"}}).Slip
	cast := ballottest.Act(t, e, ballots.Act{Action: election.ActionCast, Ballot: ballot, Voter: "v0", Chosen: []string{"no"}})
	if cast.Slip == slip || !strings.Contains(string(cast.Payload), `"slip"`) || strings.Contains(string(cast.Payload), cast.Slip) {
		t.Errorf("the record of a cast is %s, of the slip %s", cast.Payload, cast.Slip)
	}
	if len(cast.Safe) != 3 {
		t.Errorf("a vote is safe with %v", cast.Safe)
	}
	challenge := ballottest.Act(t, e, ballots.Act{Action: election.ActionChallenge, Ballot: ballot, Code: strings.ToLower(slip), Text: "I chose no"})
	if challenge.Voter != "v0" {
		t.Errorf("a challenge for %q", challenge.Voter)
	}
	refused(t, e, ballots.Act{Action: election.ActionCast, Ballot: ballot, Voter: "v3", Chosen: []string{"yes"}}, "not-authorised", "votes by card")
	whole, err := e.Tally(t.Context(), ballots.TallyQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: ballot}}, nil)
	nodetest.Must(t, err)
	sums, err := e.Tally(t.Context(), ballots.TallyQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: ballot}, Sums: true}, nil)
	nodetest.Must(t, err)
	if !reflect.DeepEqual(sums.Document.Questions, whole.Document.Questions) || len(sums.Beside) > 0 || sums.Bytes != nil {
		t.Errorf("the sums are %+v, want those of %+v and no more", sums, whole)
	}
	open, err := e.Explain(t.Context(), ballots.ExplainQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: ballot}, What: "v0"}, nil)
	nodetest.Must(t, err)
	inPages(t, e, ballots.BallotQuestion{Ballot: ballot})
	ballottest.Act(t, e, ballots.Act{Action: election.ActionClosing, Ballot: ballot})
	ballottest.Act(t, e, ballots.Act{Action: election.ActionClose, Ballot: ballot})
	inPages(t, e, ballots.BallotQuestion{Ballot: ballot})

	tally, err := e.Tally(t.Context(), ballots.TallyQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: ballot}}, nil)
	nodetest.Must(t, err)
	all := tally.Document.Questions[0].All
	if tally.Phase != election.PhaseClosed || tally.Final != ballots.OnePartysWord || all.Options[1].Number != 1 || all.Registered.Number != 4 {
		t.Errorf("tally %+v", tally)
	}
	at := tally.Document.Close.String()
	again, err := e.Tally(t.Context(), ballots.TallyQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: ballot, At: at}}, nil)
	nodetest.Must(t, err)
	if string(again.Bytes) != string(tally.Bytes) {
		t.Error("the past of the close has another document")
	}
	story, err := e.Explain(t.Context(), ballots.ExplainQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: ballot}, What: "v0"}, nil)
	nodetest.Must(t, err)
	if story.Outcome != "a vote counts: No" || len(story.Events) != 4 {
		t.Errorf("the story %+v", story)
	}
	for _, told := range story.Events {
		if v, err := told.Proof.Check(story.Root); err != nil || v.Event != told.Event {
			t.Errorf("the proof of %v: %v", told.Event, err)
		}
	}
	for i := range story.Events {
		story.Events[i].Proof = nil
	}
	if story.Root, story.Digest, story.Phase = open.Root, open.Digest, open.Phase; !reflect.DeepEqual(story, open) || !open.Root.IsZero() {
		t.Errorf("before the close the story is %+v, after it %+v", open, story)
	}
	var events int64
	nodetest.Must(t, e.Events(t.Context(), ballots.EventsQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: ballot}}, nil, func(told *ballots.ToldEvent) error {
		events++
		if told.Words == "" || told.At == nil {
			t.Errorf("of event %v nothing is told: %+v", told.Event, told)
		}
		return nil
	}))
	if events != tally.Document.Sums.Events {
		t.Errorf("%d events are told, of %d", events, tally.Document.Sums.Events)
	}
}

// TestExplainedVoter: a voter is found by the voter ID, and by the registration's, also when something else is
// called so too.
func TestExplainedVoter(t *testing.T) {
	t.Parallel()
	n := nodetest.NewNode(t)
	e := ballottest.Elections(n)
	ballot := ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: ballottest.Roof()}).Ballot.ID.String()
	register := func(voter string) *ballots.Acted {
		return ballottest.Act(t, e, ballots.Act{Action: election.ActionRegister, Ballot: ballot, Register: &ballots.Registering{VoterID: voter, Commit: ballottest.Commitment, Desk: "this"}})
	}
	one := register("v0")
	other := register(one.Put.Hash.String()[:6]).Voter
	for name, want := range map[string]string{"v0": "v0", one.Reg: "v0", one.Put.Hash.String(): "v0", fmt.Sprintf("%v/%d", one.Put.Origin, *one.Put.Seq): "v0", other: other} {
		story, err := e.Explain(t.Context(), ballots.ExplainQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: ballot}, What: name}, nil)
		nodetest.Must(t, err)
		if story.Voter != want || len(story.Events) != 1 || len(story.Registrations) != 1 {
			t.Errorf("%s is %+v, want %s", name, story, want)
		}
	}
}

// inPages wants the same events a few at a time as all at once.
func inPages(t *testing.T, e ballots.Elections, q ballots.BallotQuestion) {
	t.Helper()
	for _, class := range []count.Class{"", election.Administrative} {
		list := func(after ledger.Hash, rows int) (some []ballots.ToldEvent) {
			nodetest.Must(t, e.Events(t.Context(), ballots.EventsQuestion{BallotQuestion: q, Class: class, After: after, Rows: rows}, nil, func(one *ballots.ToldEvent) error {
				some = append(some, *one)
				return nil
			}))
			return some
		}
		var paged []ballots.ToldEvent
		for some := list(ledger.Hash{}, 2); len(some) > 0; some = list(some[len(some)-1].Event, 2) {
			paged = append(paged, some...)
		}
		if whole := list(ledger.Hash{}, 0); len(whole) < 5 || !reflect.DeepEqual(paged, whole) {
			t.Errorf("in pages the events are %+v, want %+v", paged, whole)
		}
	}
}

// TestElectionNames: ballots and voters are found by any part of an ID that is enough, and what is
// not enough is said.
func TestElectionNames(t *testing.T) {
	t.Parallel()
	n := nodetest.NewNode(t)
	e := ballottest.Elections(n)
	one := ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: ballottest.Roof()}).Ballot.ID.String()
	other := ballottest.Roof()
	other.Title = one[:8] // an ID comes first
	ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: other})
	for name, want := range map[string]string{one: "", one[:4]: "", strings.ToUpper(one[:9]): "", "ROOF": "", one[:3]: "no-such-ballot", "": "no-such-ballot"} {
		s, err := e.Status(t.Context(), ballots.BallotQuestion{Ballot: name}, nil)
		switch {
		case want == "" && (err != nil || s.ID.String() != one):
			t.Errorf("%q is %+v, %v", name, s, err)
		case want != "" && (err == nil || explain.Error(err).Reason != want):
			t.Errorf("%q: %v, want %s", name, err, want)
		}
	}
	ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: ballottest.Roof()})
	_, err := e.Status(t.Context(), ballots.BallotQuestion{Ballot: "Roof"}, nil)
	if err == nil || explain.Error(err).Reason != "ambiguous" {
		t.Errorf("two ballots of one title: %v", err)
	}
}

// TestElectionWithoutKey: who has no key, or may not write, is told so; reading goes on.
func TestElectionWithoutKey(t *testing.T) {
	t.Parallel()
	n := nodetest.NewNode(t)
	ballottest.Act(t, ballottest.Elections(n), ballots.Act{Action: election.ActionDefine, Draft: ballottest.Roof()})
	bob := ledgertest.Origin("bob")
	for reason, r := range map[string]*records.Reader{"no-key": records.NewReader(n.S, nil), "not-a-member": records.NewReader(n.S, &bob)} {
		e := ballots.NewElections(r, ballots.ElectionOptions{})
		refused(t, e, ballots.Act{Action: election.ActionOpen, Ballot: "Roof", DryRun: true}, reason, "")
		if _, err := e.Status(t.Context(), ballots.BallotQuestion{Ballot: "Roof"}, nil); err != nil {
			t.Error(err)
		}
	}
}

// TestActsAreNotRefused does what comes to mind in a ballot, at random. What is done is refused in
// no count, and what is refused, or tried only, leaves the log as it was.
func TestActsAreNotRefused(t *testing.T) {
	t.Parallel()
	done := map[election.Action]int{}
	for seed := range uint64(12) {
		r := rand.New(rand.NewPCG(seed, 14))
		n := nodetest.NewNode(t)
		e := ballottest.Elections(n)
		d := ballottest.Roof()
		limit := r.IntN(4) - 1
		d.Overwrite, d.Late, d.Weights = &limit, new(r.IntN(2) == 0), r.IntN(2) == 0
		ballot := ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: d}).Ballot.ID.String()
		for range 100 {
			a := randomAct(r, ballot)
			before := n.S.Held().Entries
			acted, err := e.Act(t.Context(), a, nil)
			wrote := n.S.Held().Entries - before
			if err != nil || a.DryRun {
				if wrote != 0 {
					t.Fatalf("seed %d: %+v: %v, and %d entries", seed, a, err, wrote)
				}
				continue
			}
			if done[a.Action]++; wrote != 1 || acted.Put == nil {
				t.Fatalf("seed %d: %+v: %d entries", seed, a, wrote)
			}
			tally, err := e.Tally(t.Context(), ballots.TallyQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: ballot}}, nil)
			nodetest.Must(t, err)
			if bad := tally.Document.Counts[election.Refused]; len(bad) > 0 {
				t.Fatalf("seed %d: %+v was done, and the count refuses %v", seed, a, bad)
			}
		}
	}
	for _, a := range []election.Action{
		election.ActionServe, election.ActionRegister, election.ActionOpen, election.ActionCast, election.ActionUncast, election.ActionWithdraw, election.ActionClosing, election.ActionClose,
	} {
		if done[a] < 3 {
			t.Errorf("%s was done %d times", a, done[a])
		}
	}
}

// randomAct is something to try: mostly in the order in which a ballot goes.
func randomAct(r *rand.Rand, ballot string) ballots.Act {
	voter := fmt.Sprint("v", r.IntN(5))
	a := ballots.Act{Ballot: ballot, Voter: voter, DryRun: r.IntN(8) == 0}
	switch n := r.IntN(80); {
	case n < 34:
		a.Action, a.Chosen = election.ActionCast, [][]string{nil, {"yes"}, {"no"}, {"q1=yes"}, {"yes,no"}}[r.IntN(5)]
	case n < 54:
		a.Action, a.Register = election.ActionRegister, &ballots.Registering{VoterID: voter, Commit: ballottest.Commitment, Weight: int64(r.IntN(3)), Desk: "this"}
		if r.IntN(4) == 0 {
			a.Register = &ballots.Registering{Commit: ballottest.Commitment, Replaces: voter, Desk: "this"}
		}
	case n < 62:
		a.Action = election.ActionUncast
	case n < 66:
		a.Action = election.ActionWithdraw
	case n < 74:
		a.Action = election.ActionServe
	case n < 77:
		a.Action = election.ActionOpen
	case n < 78:
		a.Action = election.ActionClosing
	default:
		a.Action = election.ActionClose
	}
	return a
}
