package election_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ranked"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
)

// smallElection returns the result of a random question with so few votes that ties are common.
func smallElection(rnd *rand.Rand) *election.Result {
	d := secretDefinition()
	d.Sealed, d.NeedsVote, d.Version = nil, rnd.IntN(2) == 0, election.StatutesRulesVersion
	q, options := &d.Questions[0], 2+rnd.IntN(5)
	switch q.Seats = 1 + rnd.IntN(3); rnd.IntN(6) {
	case 0:
		q.Motion, q.Seats, options = true, 1, 3
		q.Threshold = &election.Threshold{Of: election.OfForAndAgainst, More: [2]int64{1 + rnd.Int64N(2), 2 + 2*rnd.Int64N(2)}}
	case 1:
		q.Threshold = &election.Threshold{Of: election.OfCast, Least: [2]int64{1, 4}}
	case 2:
		q.Rule, q.Seats = ranked.InstantRunoff, 1
	case 3, 4:
		q.Rule = ranked.ScottishSTV
	}
	if rnd.IntN(8) == 0 {
		q.Turnout = &election.Threshold{Of: election.OfRegistered, More: [2]int64{1, 3}}
	}
	q.Options = nil
	for i := range options {
		q.Options = append(q.Options, election.Option{ID: strconv.Itoa(i), Label: strconv.Itoa(i)})
	}
	if q.Rule != "" {
		q.Max = options
	}
	const voters = 12
	var t election.QuestionTotals
	for _, part := range []*election.Totals{&t.All, &t.WithoutContested, &t.Roll, &t.Late, &t.Replaced, &t.Contested, &t.Doubtful} {
		part.Options = make([]election.Amount, options)
	}
	one, voted, rivals := election.Amount{Number: 1, Weight: 1}, rnd.IntN(voters+1), rnd.IntN(4) == 0
	for voter := range voters {
		t.All.Registered.Add(one)
		chosen := rnd.Perm(options)[:min(rnd.IntN(6), q.Max)]
		if rivals && len(chosen) > 0 && !slices.Contains(chosen, voter%2) { // makes equal surpluses likely
			chosen[0] = voter % 2
		}
		switch {
		case voter >= voted:
			t.All.NotVoted.Add(one)
		case len(chosen) == 0:
			t.All.Blank.Add(one)
		default:
			t.All.Valid.Add(one)
			t.All.Options[chosen[0]].Add(one)
			vote := ranked.Ballot{Weight: 1}
			for _, i := range chosen {
				vote.Ranking = append(vote.Ranking, uint8(i))
			}
			t.Rankings = append(t.Rankings, vote)
		}
	}
	return &election.Result{Definition: d, Questions: []election.QuestionTotals{t}}
}

func outcomeOf(t *testing.T, r *election.Result, decisions []election.Decision) election.QuestionOutcome {
	t.Helper()
	all, err := r.Outcomes(decisions)
	if err != nil {
		t.Fatal(err)
	}
	return all[0]
}

func sorted(ids []string) []string { return slices.Sorted(slices.Values(ids)) }

// verifierCase returns a case in which the Python verifier must compute the same outcome.
func verifierCase(t *testing.T, name string, r *election.Result, decisions []election.Decision) map[string]any {
	t.Helper()
	payload, err := r.Definition.Payload()
	if err != nil {
		t.Fatal(err)
	}
	definition, err := record.AppendJSON(nil, payload)
	if err != nil {
		t.Fatal(err)
	}
	results, err := r.QuestionResults()
	if err != nil {
		t.Fatal(err)
	}
	blt := fmt.Sprintln(len(r.Definition.Questions[0].Options), r.Definition.Questions[0].Seats)
	for _, vote := range r.Questions[0].Rankings {
		blt += "1"
		for _, i := range vote.Ranking {
			blt += " " + strconv.Itoa(int(i)+1)
		}
		blt += " 0\n"
	}
	return map[string]any{
		"name": name, "reason": "", "definition": json.RawMessage(definition), "document": map[string]any{"questions": results},
		"blt": []string{blt + "0\n"}, "decisions": decisions, "outcome": []any{outcomeOf(t, r, decisions)},
	}
}

// TestOutcomeProperties settles the ties of random elections one by one, and has the Python verifier
// repeat every step.
func TestOutcomeProperties(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	var cases []map[string]any
	seen := map[string]int{}
	for seed := range uint64(1500) {
		rnd := rand.New(rand.NewPCG(seed, 50))
		r := smallElection(rnd)
		q, name := &r.Definition.Questions[0], fmt.Sprint("seed ", seed)
		o := outcomeOf(t, r, nil)
		checkUndecided(t, name, r, &o, rnd)
		if o.Immaterial {
			seen["immaterial"]++
		}
		var decisions []election.Decision
		for {
			cases = append(cases, verifierCase(t, name, r, decisions))
			unvoted := func(id string) bool { return slices.Contains(o.NoVotes, id) }
			if len(o.Elected) > q.Seats || (r.Definition.NeedsVote && slices.ContainsFunc(slices.Concat(o.Elected, o.Tied), unvoted)) {
				t.Fatalf("%s: %+v for %+v", name, o, q)
			}
			if len(o.Tied) == 0 {
				break
			}
			d := election.Decision{Question: q.ID, By: election.ByLot, Options: slices.Clone(o.Tied)}
			if rnd.IntN(6) == 0 {
				d.By = election.ByRunOff // a motion ignores it
			}
			seen[fmt.Sprint(d.By, q.Motion, o.TiedAction)]++
			rnd.Shuffle(len(d.Options), func(i, j int) { d.Options[i], d.Options[j] = d.Options[j], d.Options[i] })
			redrawn := election.Decision{Question: q.ID, By: election.ByChair, Options: slices.Clone(d.Options)}
			slices.Reverse(redrawn.Options)
			before := o
			decisions = append(decisions, d)
			o = outcomeOf(t, r, decisions)
			if slices.ContainsFunc(before.Elected, func(id string) bool { return !slices.Contains(o.Elected, id) }) {
				t.Fatalf("%s: a decision turns %+v into %+v", name, before, o)
			}
			if len(o.Tied) > 0 && q.Motion {
				continue
			}
			if decisions = append(decisions, redrawn); canonical(outcomeOf(t, r, decisions)) != canonical(o) {
				t.Fatalf("%s: a second draw changes %+v", name, o)
			}
		}
		if standing := len(q.Options) - len(o.NoVotes); q.Threshold == nil && !o.TurnoutMissed && o.RunOff == nil && len(o.Elected) < min(q.Seats, standing) {
			t.Fatalf("%s: seats stay empty in %+v", name, o)
		}
	}
	if len(seen) < 8 || seen["lotfalsesurplus"] == 0 { // immaterial, and lots and run-offs for each kind of tie
		t.Errorf("the random elections cover only %v", seen)
	}
	raw, err := json.Marshal(map[string]any{"cases": cases})
	file := filepath.Join(t.TempDir(), "outcomes.json")
	if err == nil {
		err = os.WriteFile(file, raw, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	ledgertest.VerifierFile(t, file)
}

// checkUndecided compares an outcome without decisions with result documents.
func checkUndecided(t *testing.T, name string, r *election.Result, o *election.QuestionOutcome, rnd *rand.Rand) {
	t.Helper()
	q := &r.Definition.Questions[0]
	if r.Definition.NeedsVote && len(o.NoVotes) > 0 {
		return
	}
	defer func() { q.Lot = nil }()
	for range 5 {
		if o.Immaterial { // any lot, drawn before the count, must elect the same options
			q.Lot = nil
			for _, i := range rnd.Perm(len(q.Options)) {
				q.Lot = append(q.Lot, q.Options[i].ID)
			}
		}
		results, err := r.QuestionResults()
		if err != nil {
			t.Fatal(err)
		}
		if got := &results[0]; !slices.Equal(sorted(got.Elected), sorted(o.Elected)) || got.Motion != o.Motion || (!q.Motion && !slices.Equal(got.Tie(), o.Tied)) {
			t.Fatalf("%s: the document has %+v, the outcome %+v", name, got.Outcome, o)
		}
	}
}

// TestTrialsAreBounded ties n options for last place behind a certain winner, which gives up to n!
// complete counts.
func TestTrialsAreBounded(t *testing.T) {
	t.Parallel()
	for losers, immaterial := range map[int]bool{6: true, 8: false, 100: false} {
		// The winner gains a majority only from the last but one exclusion.
		e := &ranked.Election{Rule: ranked.InstantRunoff, Candidates: losers + 1, Seats: 1, Ballots: []ranked.Ballot{{Ranking: []uint8{0}, Weight: 2}}}
		for i := range losers {
			e.Ballots = append(e.Ballots, ranked.Ballot{Ranking: []uint8{uint8(i + 1)}, Weight: 1})
		}
		r, err := ranked.Resolve(e, nil, func(*ranked.Tie) (int, bool) { return 0, false })
		if err != nil || r.Immaterial != immaterial || (r.Open == nil) != immaterial {
			t.Errorf("%d losers: %+v, %v", losers, r, err)
		}
	}
}

// TestDecisionsAreNoEvents checks that a decide record leaves the verdicts as release 0.1.0 gives them.
func TestDecisionsAreNoEvents(t *testing.T) {
	t.Parallel()
	s := newSecret(t, nil)
	d := election.Decision{Ballot: s.d.ID, Question: "q", By: election.ByLot, Options: []string{"b", "a"}}
	payload, err := d.Payload()
	s.say("registrar", election.KindBallot, payload, err)
	if got := s.latest(); got != "none" {
		t.Errorf("a decision has the verdict %s", got)
	}
	s.say("registrar", election.KindBallot, payload.Set(record.Text("ballot"), record.Text(s.d.ID.String())), nil)
	if got := s.latest(); got != "malformed" {
		t.Errorf("a decision with a ballot field has the verdict %s", got)
	}
	for _, options := range [][]string{{"a"}, {"a", "a"}, {"a", ""}} {
		d.Options = options
		if _, err := d.Payload(); err == nil {
			t.Errorf("%q is accepted as a tie", options)
		}
	}
}
