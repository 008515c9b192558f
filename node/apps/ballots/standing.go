package ballots

import (
	"slices"
	"strings"

	"pyvnode/ledger/election"
)

// CandidateStanding says how a candidate fares in a count. Its values are the English words that
// tables and commands print.
type CandidateStanding string

// The standings of a candidate.
const (
	NoStanding     CandidateStanding = ""
	Elected        CandidateStanding = "elected"
	Ahead          CandidateStanding = "ahead"
	Tied           CandidateStanding = "tied"
	InRunOff       CandidateStanding = "run-off"
	BelowThreshold CandidateStanding = "below the threshold"
	Undetermined   CandidateStanding = "in doubt"
)

// StandingOf returns the standing of the option with the given ID, where r is [Tally.ResultOf] its
// question. Tables, commands and pages all ask it whether a candidate is elected. The first case
// that applies decides:
//
//   - The answers of a motion have no standing; see [Tally.MotionOutcome].
//   - If the count is [Tally.InDoubt], every candidate is [Undetermined].
//   - A winner is [Elected] once the ballot is closed, and [Ahead] until then.
//   - A candidate in a tie is [InRunOff] if the tie was left to another ballot, and otherwise [Tied].
//   - A candidate who misses the question's threshold is [BelowThreshold].
//
// For example, votes of 5, 3, 3 and 1 for two seats give elected, tied, tied and no standing.
func (t *Tally) StandingOf(r *election.QuestionResult, id string) CandidateStanding {
	wins := slices.Contains(r.Elected, id)
	switch {
	case r.Motion != "":
		return NoStanding
	case t.InDoubt():
		return Undetermined
	case wins && t.Phase == election.PhaseClosed:
		return Elected
	case wins:
		return Ahead
	case t.inRunOff(r.ID, id):
		return InRunOff
	case slices.Contains(r.Tie(), id):
		return Tied
	case r.Threshold != nil && !slices.Contains(r.Passed, id):
		return BelowThreshold
	}
	return NoStanding
}

// Outcome describes an option's outcome, given [Tally.ResultOf] its question. It is empty for most
// options.
func (t *Tally) Outcome(r *election.QuestionResult, id string) string {
	var words []string
	switch standing := t.StandingOf(r, id); {
	case r.Motion != "":
		if id != r.All.Options[roleFor].ID {
			return ""
		}
		words = append(words, "motion "+t.MotionOutcome(r))
	case r.TurnoutMissed == 1 && standing != Undetermined:
		words = append(words, "too few voted")
	case standing != NoStanding:
		words = append(words, string(standing))
	}
	if t.isDoubtful(r.ID, id) {
		words = append(words, "depends on late, replaced or contested voters")
	}
	return strings.Join(words, "; ")
}

// MotionOutcome describes a motion's outcome.
func (t *Tally) MotionOutcome(r *election.QuestionResult) string {
	if t.EndedAs != "" {
		return "not decided, because the vote was " + t.EndedAs
	}
	if t.InDoubt() {
		return string(Undetermined)
	}

	words := string(r.Motion)
	if t.Phase != election.PhaseClosed {
		words += " so far"
	}
	if r.TurnoutMissed == 1 {
		words += ", because too few voted"
	}
	return words
}
