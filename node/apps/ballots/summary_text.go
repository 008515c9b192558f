package ballots

import (
	"cmp"
	"fmt"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/node/base/problem"
)

// DescribeSummary describes a summary in English, as pairs of name and text. It needs nothing else,
// so it also serves a certificate whose ledger is not at hand. Show the items' warnings with it.
//
// A caller that has recounted the summary passes its [Summary.Items] as recounted, because only a
// recount shows that the trustees' proofs contradict an item's totals.
func DescribeSummary(s *election.Summary, parties ledger.Parties, recounted ...SummaryItem) [][2]string {
	d := &description{}
	if m := s.Meeting; m != nil {
		d.add("meeting", "%s (%v)", s.Title, s.Ballot)
		d.add("attendance", "%d of %s attended", m.Attended.Number, problem.Plural(int(m.Attendance.Members.Number), "member", "members"))
		if !m.Ended {
			d.add("warning", "the meeting has not ended")
		}
		for _, note := range m.Notes {
			d.add("note", "%s", note)
		}
		for _, c := range m.Challenges {
			d.add("challenge", "%s", c.Text)
		}
	}
	if s.Test {
		d.add("test", "this was a rehearsal")
	}
	for i := range s.Items {
		item := &s.Items[i]
		d.addItem(item, i, parties)

		t := Tally{Phase: election.PhaseClosed, Document: item.Document}
		if i < len(recounted) && recounted[i].Tally != nil {
			t.Decryption = recounted[i].Tally.Decryption
		}
		for question := range item.Outcome {
			d.addQuestion(t, item, question)
		}
	}
	return d.rows
}

// firstChoicesNote precedes the totals of a ranked question, in which a winner may trail a loser.
// The signed rounds cannot replace those totals, because they ignore lots drawn after the close.
const firstChoicesNote = "ranked vote: these figures are first choices; later choices can decide the result"

type description struct{ rows [][2]string }

func (d *description) add(name, format string, args ...any) {
	d.rows = append(d.rows, [2]string{name, fmt.Sprintf(format, args...)})
}

func (d *description) addItem(item *election.ItemSummary, index int, parties ledger.Parties) {
	kind := map[bool]string{true: "secret", false: "not secret"}[item.Secret]
	if item.By != "" {
		kind = "by " + string(item.By)
	}
	if a := item.Attendance; a == nil {
		d.add("ballot", "%s (%v): %s, %s", item.Title, item.Ballot, kind, item.State)
	} else {
		d.add("item "+cmp.Or(item.Number, fmt.Sprint(index+1)), "%s: %s, %s; %d present", item.Title, kind, item.State, a.Present.Number)
		if !a.QuorumMet {
			d.add("", "there was no quorum, which is %d", a.Quorum)
		}
	}
	if item.Tellers != nil {
		d.add("", "%s", DescribeAttested(item.By, item.Tellers))
	}
	if item.Superseded {
		d.add("", "it was set aside after voting had closed")
	}
	if len(item.Omitted) > 0 {
		d.add("", "its key was made without %s", parties.List(item.Omitted))
	}
	if r := item.Roll; r != nil && *r != (election.RollChecks{}) {
		d.add("", "checked in by the office alone: %d; signed in but not on the roll: %d; members added: %d; cards replaced: %d",
			r.Unsigned, r.LeftOff, r.Added, r.Replaced)
	}
}

// addQuestion describes the question at an index. t holds the item's document and decryption state.
func (d *description) addQuestion(t Tally, item *election.ItemSummary, i int) {
	result, outcome := &item.Document.Questions[i], &item.Outcome[i]
	t.Outcomes = []election.QuestionOutcome{{Question: result.ID, RunOff: outcome.RunOff}}
	signed := &election.QuestionResult{
		ID:      result.ID,
		Outcome: election.Outcome{Elected: outcome.Elected, Tied: outcome.Tied, Motion: outcome.Motion},
	}

	q := summaryQuestion(item, i)
	if q.Text != "" && q.Text != item.Title {
		d.add("", "%s", q.Text)
	}
	for line := range strings.Lines(item.Questions[i].Details) {
		if q.Motion {
			d.add("", "%s", strings.TrimSpace(line))
		}
	}
	if result.Ranked != nil {
		d.add("", "%s", firstChoicesNote)
	}
	for n, o := range result.All.Options {
		label, votes := q.Options[n].Label, fmt.Sprint(o.Number)
		switch {
		case item.Tellers != nil && item.Tellers.Declared != "":
			continue
		case item.Tellers != nil:
			votes = fmt.Sprint(item.Tellers.Totals[i].Options[n])
		case result.All.WeightsAlone():
			votes = fmt.Sprintf("weight %d", o.Weight)
		case o.Weight != o.Number:
			votes += fmt.Sprintf(" (weight %d)", o.Weight)
		}
		switch standing := t.StandingOf(signed, o.ID); {
		case q.Motion:
			label += " (" + q.Role(n) + ")"
		case standing == InRunOff:
			votes += ", in a run-off"
		case standing != NoStanding:
			votes += ", " + string(standing)
		}
		d.add("", "  %s: %s", label, votes)
	}
	for _, n := range outcome.Decisions {
		decision := &RecordedDecision{Decision: item.Decisions[n]}
		decision.setEffect(q, outcome.Elected)
		d.add("", "  %s", q.DescribeDecision(decision))
	}
	if q.Motion && IsAmendment(item.Rewords, item.Number) {
		d.add("", "  the amendment is %s", t.MotionOutcome(signed))
	} else if q.Motion {
		d.add("", "  the motion is %s", t.MotionOutcome(signed))
	}
}

// summaryQuestion reconstructs a question of a counted item.
func summaryQuestion(item *election.ItemSummary, i int) *DraftQuestion {
	result := &item.Document.Questions[i]
	q := &DraftQuestion{ID: result.ID, Text: item.Questions[i].Text, Motion: item.Outcome[i].Motion != ""}
	if result.Ranked != nil {
		q.Rule = result.Ranked.Rule
	}
	for n, o := range result.All.Options {
		q.Options = append(q.Options, DraftOption{ID: o.ID, Label: item.Questions[i].Labels[n]})
	}
	return q
}
