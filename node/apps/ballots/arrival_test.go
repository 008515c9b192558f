package ballots_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// councilStep is one action of a council's officers. It may be refused once the council has split.
type councilStep struct {
	by string
	do func(*councillor) error
}

// ballotSteps holds an amended and rescheduled ballot at the desk, and decides its tie.
func ballotSteps(r *rand.Rand) []councilStep {
	desk := ledgertest.Origin("desk").String()
	act := func(by string, action election.Action, fill func(*ballots.Act)) councilStep {
		return councilStep{by, func(n *councillor) error {
			a := ballots.Act{Action: action, Ballot: "Roof", NoWait: true}
			if fill != nil {
				fill(&a)
			}
			_, err := n.office.Act(n.t.Context(), a, nil)
			return err
		}}
	}
	draft := func(a *ballots.Act) {
		a.Draft = ballottest.Roof()
		a.Draft.Desks = []string{desk}
		a.Draft.Questions[0].Text = fmt.Sprint("In week ", r.Int(), "?")
	}
	register := func(voter string) councilStep {
		return act("office", election.ActionRegister, func(a *ballots.Act) {
			a.Register = &ballots.Registering{VoterID: voter, Commit: ballottest.Commitment, Desk: desk}
		})
	}
	cast := func(voter, choice string) councilStep {
		return act("desk", election.ActionCast, func(a *ballots.Act) {
			a.Voter = voter
			a.Chosen = []string{choice}
		})
	}

	return []councilStep{
		act("office", election.ActionDefine, draft),
		act("office", ballots.ActionAmend, draft),
		act("desk", election.ActionServe, nil),
		register("v0"),
		register("v1"),
		act("office", election.ActionOpen, nil),
		cast("v0", "Yes"),
		act("office", election.ActionReschedule, func(a *ballots.Act) { a.Closes = fmt.Sprintf("%d-01-01T12:00:00Z", 2100+r.IntN(99)) }),
		cast("v1", "No"),
		act("office", election.ActionClosing, nil),
		act("office", election.ActionClose, nil),
		act("office", election.ActionDecide, func(a *ballots.Act) {
			a.Decide = &ballots.TieBreak{By: election.ByLot, Order: []string{[]string{"yes", "no"}[r.IntN(2)]}}
		}),
		act("a", election.ActionResult, nil),
	}
}

// meetingSteps holds a meeting with one motion.
func meetingSteps(r *rand.Rand) []councilStep {
	act := func(a ballots.Act) councilStep {
		return councilStep{"office", func(n *councillor) error {
			a.NoWait = true
			_, err := n.office.Act(n.t.Context(), a, nil)
			return err
		}}
	}
	register := func(voter string) councilStep {
		member := &ballots.Registering{VoterID: voter, Commit: voter, Card: election.CardKeyOf(ledgertest.Key(voter)).String()}
		return act(ballots.Act{Action: election.ActionRegister, Ballot: "Meeting", Register: member})
	}
	chair := func(all ...ballots.Chairing) councilStep {
		return councilStep{"office", func(n *councillor) error {
			for _, c := range all {
				c.Meeting = "Meeting"
				c.NoWait = true
				if _, err := n.office.Chair(n.t.Context(), c, nil); err != nil {
					return err
				}
			}
			return nil
		}}
	}
	attend := func(n *councillor) error {
		_, err := n.office.Attend(n.t.Context(), ballots.Attending{Meeting: "Meeting", In: []string{"v0", "v1"}[r.IntN(2):]}, nil)
		return err
	}

	return []councilStep{
		act(ballots.Act{Action: election.ActionDefine, Draft: &ballots.BallotDraft{Title: "Meeting", Meeting: new(ballots.DraftMeeting)}}),
		register("v0"),
		register("v1"),
		act(ballots.Act{Action: election.ActionOpen, Ballot: "Meeting"}),
		{"office", attend},
		chair(ballots.Chairing{Action: ballots.ChairAdd, Drafts: motionDraft("Build it", "", false)}, ballots.Chairing{Action: ballots.ChairOpen}),
		chair(ballots.Chairing{Action: ballots.ChairClose}),
		act(ballots.Act{Action: election.ActionClose, Ballot: "Plan"}),
		chair(ballots.Chairing{Action: ballots.ChairEnd}),
		act(ballots.Act{Action: election.ActionClose, Ballot: "Meeting"}),
	}
}

// bookSteps keeps a book with a few gifts.
func bookSteps(r *rand.Rand) (steps []councilStep) {
	for _, a := range []books.BookAct{
		{Create: &books.NewBook{Title: "Relief"}},
		{Book: "Relief", Fund: &books.NewFund{Label: "General"}},
		{Book: "Relief", Account: &books.NewAccount{Label: "Cash", Class: "holding", Asset: "USD/2"}},
		{Book: "Relief", Account: &books.NewAccount{Label: "Gifts", Class: "income", Asset: "USD/2"}},
	} {
		steps = append(steps, councilStep{"office", func(n *councillor) error {
			_, err := n.books.Act(n.t.Context(), a, nil)
			return err
		}})
	}

	give := councilStep{"office", func(n *councillor) error {
		gift := &books.NewTransaction{Type: "donation", Amount: fmt.Sprint(1 + r.IntN(99))}
		_, err := n.books.Act(n.t.Context(), books.BookAct{Book: "Relief", Post: gift}, nil)
		return err
	}}
	return append(steps, give, give, give)
}

// split divides a council at random. Each forking party runs a node on both sides.
func (c council) split(r *rand.Rand, forking ...string) (sides [2]council) {
	for _, n := range c {
		side := r.IntN(3) / 2 // so that the first side often has a quorum
		sides[side] = append(sides[side], n)
		if slices.Contains(forking, n.name) {
			twin := newCouncillor(n.t, n.store.Genesis(), n.name)
			twin.pull(n)
			sides[1-side] = append(sides[1-side], twin)
		}
	}
	return sides
}

// forkedHistory takes some steps with a whole council, and then a random part of the rest on each side
// of a split. It returns the entries of each side.
func forkedHistory(t *testing.T, r *rand.Rand, c council, steps []councilStep, shared int) (branches [2][]*ledger.Entry) {
	for _, step := range steps[:shared] {
		nodetest.Must(t, step.do(c.node(step.by)))
		c.witness()
		c.witness()
	}

	// A second forking cosigner is beyond the fault model, and lets both branches be backed.
	forking := [][]string{{"office"}, {"office", "desk"}, {"office", "desk"}, {"desk"}, {"office", "desk", "c"}}
	empty := newCouncillor(t, c[0].store.Genesis(), "observer")
	for i, side := range c.split(r, forking[r.IntN(len(forking))]...) {
		for _, step := range steps[shared:min(len(steps), shared+1+r.IntN(6))] {
			if n := side.node(step.by); n != nil {
				if err := step.do(n); !errors.As(err, new(*problem.RefusedError)) {
					nodetest.Must(t, err)
				}
			}
			for range min(2, r.IntN(6)) {
				side.witness()
			}
		}
		side.spread()
		branches[i] = side[0].entriesBeyond(empty.store)
	}
	return branches
}

// Two things are a node's own knowledge: when it began to wait, and whether it saw an entry confirmed
// before a confirmer was frozen.
var (
	localTime = regexp.MustCompile(`"since": "[^"]*"`)
	lapsed    = regexp.MustCompile(`"lapsed": true|` + string(livetally.FinalLapsed))
)

// answers returns everything that a node says about its ballots, meetings and books, and about the
// safety of the votes among some entries.
func (n *councillor) answers(entries []*ledger.Entry) map[string]string {
	ctx := n.t.Context()
	all := map[string]string{}
	note := func(question ...any) func(any, error) {
		return func(answer any, err error) {
			text, bad := json.MarshalIndent(answer, "", " ")
			nodetest.Must(n.t, bad)
			all[fmt.Sprint(question...)] = fmt.Sprintln(localTime.ReplaceAllString(string(text), ""), err)
		}
	}

	listed, err := n.office.List(ctx, ballots.ListBallots{}, nil)
	nodetest.Must(n.t, err)
	for _, b := range listed {
		note("listing of ", b.ID)(b, nil)
	}
	for _, awaited := range n.tallies.Awaited() {
		note("wait of ", awaited.Ballot)(awaited, nil)
	}

	defined, err := n.tallies.Ballots(ctx)
	nodetest.Must(n.t, err)
	for _, b := range defined {
		q := ballots.BallotQuestion{Ballot: b.ID.String()}
		note("phase of ", b.ID)(b, nil)
		note("status of ", b.ID)(n.office.Status(ctx, q, nil))
		note("tally of ", b.ID)(n.tallyWithFinality(q))
		note("summary of ", b.ID)(n.office.Summary(ctx, q, nil))
		note("voter of ", b.ID)(n.office.Explain(ctx, ballots.ExplainQuestion{BallotQuestion: q, What: "v0"}, nil))
		if b.IsMeeting {
			note("meeting ", b.ID)(n.office.Meeting(ctx, ballots.MeetingQuestion{Meeting: q.Ballot}, nil))
		}
		for _, e := range entries {
			if e.Header.Kind == election.KindVote {
				s, err := livetally.SafetyOf(ctx, n.tallies, b.ID, election.Place(records.PlaceOf(e)))
				note("safety of ", e.Hash, " in ", b.ID)(map[string]any{"safe": s.Safe(), "outlook": s.Outlook}, err)
			}
		}
	}

	kept, err := n.books.List(ctx, books.ListBooks{}, nil)
	nodetest.Must(n.t, err)
	for _, b := range kept {
		q := books.BookQuestion{Book: b.ID.String()}
		note("listing of ", b.ID)(b, nil)
		note("balance of ", b.ID)(n.books.Balance(ctx, q, nil))
		note("check of ", b.ID)(n.books.Check(ctx, q, nil))
	}
	return all
}

// tallyWithFinality returns a tally and the finality of each of its decisions on ties. The tally alone
// does not show that a decision's confirmation has lapsed, because the decision still applies.
func (n *councillor) tallyWithFinality(q ballots.BallotQuestion) (any, error) {
	tally, err := n.office.Tally(n.t.Context(), ballots.TallyQuestion{BallotQuestion: q}, nil)
	if err != nil {
		return nil, err
	}

	answer := []any{tally}
	for _, d := range tally.Decisions {
		answer = append(answer, n.tallies.Certainty(election.Place(d.At)))
	}
	return answer, nil
}

// wantSameAnswers reports the first line of each answer that differs.
func wantSameAnswers(t *testing.T, when string, got, want map[string]string) {
	t.Helper()
	if len(got) != len(want) {
		t.Errorf("%s, there are %d answers instead of %d", when, len(got), len(want))
	}
	for question := range want {
		lines := strings.Split(got[question], "\n")
		for i, line := range strings.Split(want[question], "\n") {
			if other := lines[min(i, len(lines)-1)]; other != line {
				t.Errorf("%s, the %s has %q instead of %q", when, question, other, line)
				break
			}
		}
	}
}

// testArrivalOrders forks a council at each step of a ballot, a meeting and a book. Observers that get the
// branches in different orders must give the same answers, also after a restart.
func testArrivalOrders(t *testing.T, seed uint64, stride int) {
	for name, script := range map[string]func(*rand.Rand) []councilStep{"ballot": ballotSteps, "meeting": meetingSteps, "book": bookSteps} {
		for shared := 1; shared < len(script(nil)); shared += stride {
			t.Run(fmt.Sprintf("%s forked at step %d, seed %d", name, shared, seed), func(t *testing.T) {
				t.Parallel()
				r := rand.New(rand.NewPCG(seed, uint64(shared)))
				c := newCouncil(t)
				branches := forkedHistory(t, r, c, script(r), shared)

				one := observeInOrder(t, r, c[0].store.Genesis(), branches[0], branches[1])
				other := observeInOrder(t, r, c[0].store.Genesis(), branches[1], branches[0])
				for question := range one {
					if lapsed.MatchString(one[question] + other[question]) {
						delete(one, question)
						delete(other, question)
					}
				}
				wantSameAnswers(t, "in another order", one, other)
			})
		}
	}
}

// observeInOrder gives a new node roughly one branch and then the other, with the evidence at random
// moments. It asks the node questions along the way, and returns its last answers.
func observeInOrder(t *testing.T, r *rand.Rand, g *ledger.Genesis, first, second []*ledger.Entry) map[string]string {
	entries := slices.Clone(first)
	for _, e := range second {
		if !slices.ContainsFunc(first, func(shared *ledger.Entry) bool { return shared.Hash == e.Hash }) {
			entries = append(entries, e)
		}
	}

	n := newCouncillor(t, g, "observer")
	for arrival := storetest.NewArrival(n.store, r, entries); arrival.Step(t); {
		if r.IntN(8) == 0 {
			n.answers(entries)
		}
	}
	nodetest.Must(t, n.store.VerifySignatures(t.Context(), nil))

	answers := n.answers(entries)
	wantSameAnswers(t, "before a restart", answers, n.restarted().answers(entries))
	return answers
}

func TestArrivalOrderChangesNoAnswer(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	testArrivalOrders(t, 0, 8)
}

func TestArrivalOrderInMoreHistories(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	for seed := range ledgertest.Number(t, "PYVNODE_ARRIVALS", 2) {
		testArrivalOrders(t, uint64(seed+1), 1)
	}
}
