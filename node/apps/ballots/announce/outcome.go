package announce

import (
	"slices"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/announce/sentence"
)

// Outcome describes the result of the question at an index, or its current standing while voting is
// open. The first sentence is the headline. There are no sentences if the totals are encrypted, or
// the vote is void.
func Outcome(t *ballots.Tally, question int) []Sentence {
	o := outcome{
		question: &t.Definition.Questions[question],
		result:   t.ResultOf(question),
		settled:  t.OutcomeOf(question),
		closed:   t.Document.Close != nil,
		weights:  t.Definition.Weights,
	}
	switch {
	case t.IsMeeting, t.Item.Void(), t.Sealed.Hides():
		return nil
	case t.Decryption == election.DecryptionContradicted:
		return []Sentence{sentence.Say(sentence.Bad, "in-doubt")}
	}

	var all []Sentence
	if o.question.Motion {
		all = o.motion(ballots.IsAmendment(t.Definition.Rewords, t.Definition.Number))
	} else {
		all = o.election()
	}
	all = append(all, o.turnout()...)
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

// outcome holds what a tally says about one question.
type outcome struct {
	question *ballots.DraftQuestion
	result   *election.QuestionResult
	settled  election.QuestionOutcome
	closed   bool
	weights  bool
}

// sayOrSoFar returns a sentence of a result, or its neutral form for a running count.
func (o outcome) sayOrSoFar(tone sentence.Tone, key string) Sentence {
	if o.closed {
		return sentence.Say(tone, key)
	}
	return say(key + "-now")
}

func (o outcome) motion(isAmendment bool) []Sentence {
	tone, key := sentence.Bad, "rejected"
	if o.result.Motion == election.Carried {
		tone, key = sentence.Good, "carried"
	}
	if isAmendment && o.closed {
		key = "amendment-" + key
	}

	all := []Sentence{o.sayOrSoFar(tone, key)}
	if o.closed && len(o.settled.Tied) > 0 {
		all = append(all, say("motion-tied"))
	}
	if o.question.LooksReversed() {
		answers := o.question.Options
		all = append(all, sentence.Say(sentence.Bad, "reversed", "For", answers[0].Label, "Against", answers[1].Label))
	}
	return all
}

func (o outcome) election() (all []Sentence) {
	elected := o.question.Labels(o.result.Elected)
	tied := o.question.Labels(o.result.Tie())
	runOff := o.question.Labels(o.settled.RunOff)
	hasVotes := o.result.All.Valid.Measure(o.weights) > 0
	if o.result.TurnoutMissed == 1 || !hasVotes && !o.closed {
		elected, tied = nil, nil
	}

	if len(elected) > 0 && o.closed {
		all = append(all, sentence.List(sentence.Good, "elected", elected))
	} else if len(elected) > 0 {
		all = append(all, sentence.List(sentence.Neutral, "ahead", elected))
	}
	if len(tied) > 0 {
		all = append(all, sentence.List(sentence.Warning, "tied", tied))
	}
	if len(tied) > 0 && o.question.Rule != "" && o.closed {
		all = append(all, say("count-stopped"))
	}
	if len(runOff) > 0 {
		all = append(all, sentence.List(sentence.Warning, "run-off", runOff))
	}

	unfilled := o.question.Seats - len(elected)
	switch {
	case len(all) == 0:
		all = append(all, o.sayOrSoFar(sentence.Neutral, "nobody-elected"))
	case o.closed && unfilled > 0 && len(tied)+len(runOff) == 0:
		all = append(all, sentence.Count("unfilled", unfilled))
	}
	if !hasVotes {
		all = append(all, say("no-votes"))
	}
	return all
}

func (o outcome) turnout() []Sentence {
	switch {
	case o.result.TurnoutMissed == 0:
		return nil
	case o.weights:
		return []Sentence{o.sayOrSoFar(sentence.Warning, "too-little")}
	}
	return []Sentence{o.sayOrSoFar(sentence.Warning, "too-few")}
}

// decisions describes how ties were settled. It omits repeated sentences, because a ranked count can
// have several ties that were settled in the same way.
func decisions(recorded []ballots.RecordedDecision) (all []Sentence) {
	add := func(s Sentence) {
		if !slices.ContainsFunc(all, func(other Sentence) bool { return other.Key == s.Key }) {
			all = append(all, s)
		}
	}
	for _, d := range recorded {
		switch {
		case d.State == ballots.DecisionUnused:
		case d.State == ballots.DecisionPending:
			add(say("decision-pending"))
		case d.By == election.ByLot:
			add(say("by-lot"))
		case d.By == election.ByChair:
			add(say("by-chair"))
		}
	}
	return all
}
