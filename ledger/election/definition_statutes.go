package election

import (
	"errors"
	"fmt"
	"slices"

	"pyvnode/ledger/record"
)

// Rules returns the version of the rules used to count the ballot.
func (d *Definition) Rules() int { return max(d.Version, d.OldestRules()) }

// OldestRules returns the oldest rules version that supports all of the ballot's features.
func (d *Definition) OldestRules() int {
	switch {
	case d.By != "":
		return ProofRulesVersion
	case d.SoleTrustee() || d.InMeeting():
		return MeetingRulesVersion
	case d.Proxies > 0 || slices.ContainsFunc(d.Questions, func(q Question) bool { return q.NeedsStatutes() != "" }):
		return StatutesRulesVersion
	case d.Sealed != nil:
		return SealedRulesVersion
	}
	return RulesVersion
}

// NeedsStatutes describes a feature of the question that requires [StatutesRulesVersion], or
// returns "" if there is none.
func (q *Question) NeedsStatutes() string {
	switch {
	case q.Motion:
		return "is a motion"
	case q.Rule != "":
		return "has people rank the options"
	case q.Turnout != nil:
		return "asks for a minimum turnout"
	case q.Threshold != nil && q.Threshold.Least != [2]int64{}:
		return "has a threshold that is enough to reach"
	}
	return ""
}

// The indexes of a motion's options.
const (
	votesFor = iota
	votesAgainst
	abstentions
	motionOptions // maximum number of options
)

var (
	errMotionOptions = errors.New("a motion's options are, in this order: for, against and, optionally, abstain")
	errMotionSeats   = errors.New("in a motion people choose one option, and there are no seats: max and seats must be 1")
	errMotionShare   = errors.New("a motion needs a threshold: the share of votes that carries it")
	errTurnoutOf     = errors.New("the turnout must be a share of registered")
)

// validateStatutes checks a question's threshold, turnout, ranking and motion settings.
func (q *Question) validateStatutes() error {
	if q.Threshold != nil {
		if err := q.Threshold.validate("threshold", q.Motion); err != nil {
			return err
		}
	}
	if q.Turnout != nil {
		if err := q.Turnout.validate("turnout", false); err != nil {
			return err
		}
		if q.Turnout.Of != OfRegistered && q.Turnout.Of != OfMembers {
			return errTurnoutOf
		}
	}
	if err := q.validateRanking(); err != nil {
		return err
	}
	switch {
	case !q.Motion:
	case len(q.Options) <= votesAgainst || len(q.Options) > motionOptions:
		return errMotionOptions
	case q.Max != 1 || q.Seats != 1:
		return errMotionSeats
	case q.Threshold == nil:
		return errMotionShare
	}
	return nil
}

func (h *Threshold) validate(what string, motion bool) error {
	switch {
	case h.Of == OfForAndAgainst && motion, h.Of == OfMembers && h.Members > 0:
	case h.Of == OfForAndAgainst:
		return fmt.Errorf("the %s is of the votes for and against, which only motions have", what)
	case h.Of != OfRegistered && h.Of != OfCast && h.Of != OfValid:
		return fmt.Errorf("the %s is of %q; want registered, cast or valid, and for-and-against in a motion", what, record.Shorten(string(h.Of)))
	}
	share, least, name := h.More, int64(0), "more than"
	if h.Least != ([2]int64{}) {
		if h.More != ([2]int64{}) {
			return fmt.Errorf("the %s has both more and least; want one of them", what)
		}
		share, least, name = h.Least, 1, "at least"
	}
	if share[0] < least || share[1] < 1 || share[0] > share[1] || share[1] > MaxShare {
		return fmt.Errorf("the %s is %s %d of %d; want a part of 1 to %d", what, name, share[0], share[1], int64(MaxShare))
	}
	return nil
}
