package ballots_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// draftWith returns a ballot for this node's desk with one question, given as JSON.
func draftWith(t *testing.T, question string) *ballots.BallotDraft {
	t.Helper()
	d, err := ballots.ReadBallotDraft([]byte(`{"title": "Fee", "recorded": true, "desks": ["this"], "questions": [` + question + `]}`))
	nodetest.Must(t, err)
	return d
}

func tallyOf(t *testing.T, e ballots.Elections, ballot string) *ballots.Tally {
	t.Helper()
	tally, err := e.Tally(t.Context(), ballots.TallyQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: ballot}}, nil)
	nodetest.Must(t, err)
	return tally
}

func mentions(texts []string, words string) bool {
	return slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(text, words) })
}

func TestReversedMotionsAreRefused(t *testing.T) {
	t.Parallel()
	for labels, reversed := range map[string]bool{
		"No|Yes": true, "AGAINST|for": true, "Contre|Pour|Abstention": true, "Nein|Ja": true, "Dagegen|Dafür": true,
		"En contra|A favor": true, "No|Sí": true, "HAYIR|EVET": true, "Ret|Kabul": true, "لا|نعم": true, "ضد|مع": true, "نہیں|ہاں": true,
		"No, keep it|Raise it": true, "Keep it|Yes raise it": true, "👎 No.|Raise it": true, "Against the rise|Raise it": true,
		"Yes|Abstain|No": true, "Abstain|Yes|No": true, "Raise|Enthaltung": true, "No thanks|For sure": true,
		"Do not approve|Approve": true, "Not in favour|In favour": true, "Ｎｏ|Ｙｅｓ": true,

		"Yes|No|Abstain": false, "Pour|Contre": false, "Raise it|Keep it": false, "Yes, reject it|No, accept it": false,
		"No confidence|Confidence": false, "Non-smoking rooms|As before": false, "Yes|No|No opinion": false,
		"Nothing changes|Forward": false, "Reject the offer|Keep talking": false,
	} {
		options, err := json.Marshal(strings.Split(labels, "|"))
		nodetest.Must(t, err)
		_, err = draftWith(t, `{"motion": true, "options": `+string(options)+`}`).Definition(ledgertest.Origin("alice"), nil)
		if (err != nil) != reversed || (err != nil && !strings.Contains(err.Error(), "look reversed")) {
			t.Errorf("%s: got %v, want reversed = %v", labels, err, reversed)
		}
	}
	for question, want := range map[string]string{
		`{"for": "No", "against": "Yes"}`: "look reversed",
		`{"motion": true, "options": [{"id": "no", "label": "Keep"}, {"id": "yes", "label": "Raise"}]}`: "look reversed",
		`{"for": "Raise", "options": ["a", "b"]}`:                                                       "not both",
		`{"abstain": "Pass", "no_abstain": true}`:                                                       "no abstention",
	} {
		if _, err := draftWith(t, question).Definition(ledgertest.Origin("alice"), nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", question, err, want)
		}
	}
}

// TestDefaultAnswers checks that every language has its own answers, and that they are recognised.
func TestDefaultAnswers(t *testing.T) {
	t.Parallel()
	seen := map[[3]string]bool{}
	for _, tag := range locale.Languages() {
		d := draftWith(t, `{"motion": true}`)
		d.Language = locale.Name(tag)
		def, err := d.Definition(ledgertest.Origin("alice"), nil)
		nodetest.Must(t, err)
		o := def.Questions[0].Options
		labels := [3]string{o[0].Label, o[1].Label, o[2].Label}
		if seen[labels] || o[0].ID != "yes" || o[1].ID != "no" || o[2].ID != "abstain" {
			t.Errorf("%v: got %v", tag, o)
		}
		seen[labels] = true
		for role, label := range labels {
			q := ballots.DraftQuestion{Motion: true, Options: make([]ballots.DraftOption, 3)}
			if q.Options[(role+1)%3].Label = label; !q.LooksReversed() {
				t.Errorf("%v: %q is not recognised in the wrong place", tag, label)
			}
		}
	}
}

func TestNamedAnswers(t *testing.T) {
	t.Parallel()
	e := ballottest.Elections(nodetest.NewNode(t))
	done := ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: draftWith(t, `{"against": "Keep", "for": "Raise", "no_abstain": true}`)})
	if want := []ballots.MotionAnswers{{Question: "q1", For: "Raise", Against: "Keep"}}; !slices.Equal(done.Motions, want) {
		t.Errorf("got %+v, want %+v", done.Motions, want)
	}
	ballot := done.Ballot.ID.String()
	refused(t, e, ballots.Act{Action: ballots.ActionAmend, Ballot: ballot, Draft: draftWith(t, `{"motion": true, "options": ["Keep", "Raise"]}`)}, "bad-draft", "look reversed")
	swapped := ballottest.Act(t, e, ballots.Act{Action: ballots.ActionAmend, Ballot: ballot, Draft: draftWith(t, `{"for": "Keep", "against": "Raise"}`)})
	if !mentions(swapped.Changes, `"Keep" instead of "Raise"`) || swapped.Definition.Questions[0].Options[0] != (ballots.DraftOption{ID: "yes", Label: "Keep"}) {
		t.Errorf("changes %q, definition %+v", swapped.Changes, swapped.Definition.Questions)
	}
}

// TestStoredReversedMotion checks that a motion of release 0.1.0 is counted as before, with a warning.
func TestStoredReversedMotion(t *testing.T) {
	t.Parallel()
	n := nodetest.NewNode(t)
	e := ballottest.Elections(n)
	ballot := ballottest.DefineUnchecked(t, n.Writer, n.Own, draftWith(t, `{"no_abstain": true}`), func(d *election.Definition) {
		slices.Reverse(d.Questions[0].Options)
	})
	ballottest.Act(t, e, ballots.Act{Action: election.ActionRegister, Ballot: ballot, Register: &ballots.Registering{Commit: ballottest.Commitment, NewCard: true}})
	opening := ballottest.Act(t, e, ballots.Act{Action: election.ActionOpen, Ballot: ballot, DryRun: true})
	refused(t, e, ballots.Act{Action: election.ActionOpen, Ballot: ballot}, "reversed", "look reversed")
	ballottest.VoteAtDesk(t, e, ballot, ballottest.Choosing("yes", "yes", "no")...)
	tally := tallyOf(t, e, ballot)
	if tally.Document.Questions[0].Motion != election.Rejected || !tally.Figures[0].LooksReversed {
		t.Errorf("got %+v, figures %+v", tally.Document.Questions[0].Outcome, tally.Figures)
	}
	table, err := ballots.NewBallotTable(t.Context(), e, ballots.BallotQuestion{Ballot: ballot}, ballots.ResultsTable, nil)
	nodetest.Must(t, err)
	var csv strings.Builder
	nodetest.Must(t, table.CSV(&csv))
	certificate := ballots.CheckedCertificate{Document: tally.Document}
	certificate.SetDefinition(nil)
	for where, texts := range map[string][]string{
		"opening": opening.Warnings, "tally": tally.Warnings, "status": statusOf(t, e, ballot).Warnings,
		"table": {csv.String()}, "certificate": certificate.Warnings,
	} {
		if !mentions(texts, "look reversed") {
			t.Errorf("%s: no warning in %q", where, texts)
		}
	}
}

func TestSimilarOptions(t *testing.T) {
	t.Parallel()
	e := ballottest.Elections(nodetest.NewNode(t))
	for options, similar := range map[string]bool{
		`"Ana Ruiz", "ana ruiz"`: true, `"Ana Ruiz", "Ana  Ruiz"`: true, `"Ana Ruiz", "Ana\u00a0Ruiz"`: true, `"Ana Ruiz", "AnaRuiz"`: true,
		`"Jos\u00e9", "Jose\u0301"`: true, `"Ana", "A\u200bna"`: true, `"IŞIK", "Işık"`: true, `"Strauß", "STRAUSS"`: true,
		`"José", "Jose"`: false, `"Ana", "Anna"`: false,
	} {
		plan := ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, DryRun: true, Draft: draftWith(t, `{"options": [`+options+`]}`)})
		if mentions(plan.Warnings, "differ only") != similar {
			t.Errorf("%s: warnings %q", options, plan.Warnings)
		}
	}
}
