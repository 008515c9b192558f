package announce

import (
	"slices"

	"pyvnode/ledger/election"
	"pyvnode/ledger/recount/wording"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/announce/sentence"
)

// Outcome describes the result of the question at an index, or its current standing while voting is
// open. The first sentence is the headline. There are no sentences if the totals are encrypted, or
// the vote is void.
func Outcome(t *ballots.Tally, question int) []Sentence {
	switch {
	case t.IsMeeting, t.Item.Void(), t.Sealed.Hides():
		return nil
	case t.InDoubt():
		return sentences(wording.InDoubt)
	}

	asked := &t.Definition.Questions[question]
	q := wording.Question{
		Result:    t.ResultOf(question),
		Settled:   t.OutcomeOf(question),
		Labels:    asked.Labels,
		Motion:    asked.Motion,
		Amendment: wording.IsAmendment(t.Definition.Rewords, t.Definition.Number),
		Ranked:    asked.Rule != "",
		Weights:   t.Definition.Weights,
		Closed:    t.Document.Close != nil,
	}

	all := sentences(q.Outcome()...)
	if asked.LooksReversed() {
		answers := asked.Options
		all = append(all, sentence.Say(sentence.Bad, "reversed", "For", answers[0].Label, "Against", answers[1].Label))
	}
	return append(all, decisions(t.DecisionsOn(question))...)
}

// pastKeys maps headlines to their form in the minutes of a meeting.
var pastKeys = map[string]string{
	"announce.elected":        "announce.elected-past",
	"announce.nobody-elected": "announce.nobody-elected-past",
	"announce.tied":           "announce.tied-past",
}

// InPast returns an outcome's sentences in the past tense, for the minutes of a meeting.
func InPast(outcome []Sentence) []Sentence {
	told := slices.Clone(outcome)
	for i, s := range told {
		if key, ok := pastKeys[s.Key]; ok {
			told[i].Key = key
		}
	}
	return told
}

// decisions describes how ties were settled, and whether a decision awaits confirmation.
func decisions(recorded []ballots.RecordedDecision) []Sentence {
	var applied []election.Decision
	var pending []Sentence
	for _, d := range recorded {
		switch d.State {
		case ballots.DecisionApplied:
			applied = append(applied, d.Decision)
		case ballots.DecisionPending:
			pending = sentences(wording.DecisionPending)
		}
	}
	return append(sentences(wording.Decisions(applied)...), pending...)
}

func sentences(phrases ...wording.Phrase) (all []Sentence) {
	for _, p := range phrases {
		switch tone := sentence.Tone(p.Tone); {
		case len(p.Names) > 0:
			all = append(all, sentence.List(tone, p.Key, p.Names))
		case p.Count > 0:
			all = append(all, sentence.Count(p.Key, p.Count))
		default:
			all = append(all, sentence.Say(tone, p.Key))
		}
	}
	return all
}
