// Package wording chooses the sentences that state the outcome of a question. A node's pages and the
// recount page both use it, so that they cannot describe one result differently. It has only the keys
// of the sentences. Their texts are in node/apps/ballots/announce/sentence.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with [Question.Outcome].
package wording

import (
	"strings"

	"pyvnode/ledger/election"
)

// Tone says how a page marks a sentence. The zero value is neutral.
type Tone string

// The tones.
const (
	Good    Tone = "good"
	Warning Tone = "warn"
	Bad     Tone = "bad"
)

// Phrase is a sentence that is not in any language yet. It has names, a count or neither.
type Phrase struct {
	Key   string   `json:"key"`
	Names []string `json:"names,omitempty"`
	Count int      `json:"count,omitempty"`
	Tone  Tone     `json:"-"`
}

// InDoubt replaces the outcome of a count that cannot be trusted.
var InDoubt = Phrase{Key: "in-doubt", Tone: Bad}

// DecisionPending follows the outcome while a decision on a tie awaits the cosigners.
var DecisionPending = Phrase{Key: "decision-pending"}

// ShareBase returns the total that the share of the option at an index refers to. It is 0 for
// abstentions that the threshold leaves out.
func ShareBase(r *election.QuestionResult, option int, weights bool) int64 {
	const abstain = 2 // a motion's options are for, against and abstain
	if option == abstain && r.Threshold != nil && r.Threshold.Of == election.OfForAndAgainst {
		return 0
	}
	return r.Base(weights)
}

// Question holds what a count says about one question.
type Question struct {
	Result  *election.QuestionResult // with the winners and ties of Settled
	Settled election.QuestionOutcome
	Labels  func(ids []string) []string

	Motion    bool
	Amendment bool
	Ranked    bool
	Weights   bool
	Closed    bool
}

// IsAmendment reports whether a motion amends another. Release 0.2.0 left no sign of that but a derived
// number, such as 2a. Run-offs are numbered alike, but are never motions.
func IsAmendment(rewords *election.Rewording, number string) bool {
	return rewords != nil || strings.Trim(number, "0123456789") != ""
}

// Outcome describes the result, or the current standing while voting is open. The first phrase is the
// headline.
func (q Question) Outcome() []Phrase {
	if q.Motion {
		return append(q.motion(), q.turnout()...)
	}
	return append(q.election(), q.turnout()...)
}

// sayOrSoFar returns a phrase of a result, or its neutral form for a running count.
func (q Question) sayOrSoFar(tone Tone, key string) Phrase {
	if q.Closed {
		return Phrase{Key: key, Tone: tone}
	}
	return Phrase{Key: key + "-now"}
}

func (q Question) motion() []Phrase {
	tone, key := Bad, "rejected"
	if q.Result.Motion == election.Carried {
		tone, key = Good, "carried"
	}
	if q.Amendment && q.Closed {
		key = "amendment-" + key
	}

	all := []Phrase{q.sayOrSoFar(tone, key)}
	if q.Closed && len(q.Settled.Tied) > 0 {
		all = append(all, Phrase{Key: "motion-tied"})
	}
	return all
}

func (q Question) election() (all []Phrase) {
	elected := q.Labels(q.Result.Elected)
	tied := q.Labels(q.Result.Tie())
	runOff := q.Labels(q.Settled.RunOff)
	hasVotes := q.Result.All.Valid.Measure(q.Weights) > 0
	if q.Result.TurnoutMissed == 1 || (!hasVotes && !q.Closed) {
		elected, tied = nil, nil
	}

	if len(elected) > 0 && q.Closed {
		all = append(all, Phrase{Key: "elected", Names: elected, Tone: Good})
	} else if len(elected) > 0 {
		all = append(all, Phrase{Key: "ahead", Names: elected})
	}
	if len(tied) > 0 {
		all = append(all, Phrase{Key: "tied", Names: tied, Tone: Warning})
	}
	if len(tied) > 0 && q.Ranked && q.Closed {
		all = append(all, Phrase{Key: "count-stopped"})
	}
	if len(elected) > 0 && len(tied) == 0 && decidedByTieBreak(q.Result.Ranked) {
		all = append(all, Phrase{Key: "deciding-level"})
	}
	if len(runOff) > 0 {
		all = append(all, Phrase{Key: "run-off", Names: runOff, Tone: Warning})
	}

	unfilled := q.Result.Seats - len(elected)
	switch {
	case len(all) == 0:
		all = append(all, q.sayOrSoFar("", "nobody-elected"))
	case q.Closed && unfilled > 0 && len(tied)+len(runOff) == 0:
		all = append(all, Phrase{Key: "unfilled", Count: unfilled})
	}
	if !hasVotes {
		all = append(all, Phrase{Key: "no-votes"})
	}
	return all
}

func (q Question) turnout() []Phrase {
	switch {
	case q.Result.TurnoutMissed == 0:
		return nil
	case q.Weights:
		return []Phrase{q.sayOrSoFar(Warning, "too-little")}
	}
	return []Phrase{q.sayOrSoFar(Warning, "too-few")}
}

// Decisions describes how ties were settled. It names each way once, because a ranked count can have
// several ties. A run-off is part of the outcome instead.
func Decisions(applied []election.Decision) (all []Phrase) {
	unsaid := map[election.DecidedBy]string{election.ByLot: "by-lot", election.ByChair: "by-chair"}
	for _, d := range applied {
		if key, ok := unsaid[d.By]; ok {
			all = append(all, Phrase{Key: key})
			delete(unsaid, d.By)
		}
	}
	return all
}
