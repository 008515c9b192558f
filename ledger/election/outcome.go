package election

import (
	"cmp"
	"math/bits"
	"slices"
)

// Outcome is what the result document says about a question's totals. It leaves ties and doubtful
// voters to the bylaws; [QuestionOutcome] adds what was decided afterwards.
type Outcome struct {
	// Elected lists the options that are certain of a seat: the top options, one per seat, except
	// any that are tied for the last seat or fail the threshold.
	Elected []string `json:"elected"`
	// Tied lists the options that are tied for the last seat.
	Tied []string `json:"tied"`
	// Passed lists the options that pass the threshold, if there is one.
	Passed []string `json:"passed,omitempty"`
	// Margin is the lead of the last winner over the first loser. It is absent if there is no
	// loser.
	Margin *int64 `json:"margin,omitempty"`
	// Motion is the decision on a motion, which elects nobody. It is empty for other questions.
	Motion MotionOutcome `json:"motion,omitempty"`
	// TurnoutMissed is 1 if the minimum turnout was not reached, in which case nothing is carried
	// and nobody is elected.
	TurnoutMissed int `json:"turnout_missed,omitempty"`
	// Depends reports that the late, replaced and contested voters could have changed the outcome.
	Depends bool `json:"-"`
}

// MotionOutcome is the decision on a motion.
type MotionOutcome string

// The decisions on a motion.
const (
	Carried  MotionOutcome = "carried"
	Rejected MotionOutcome = "rejected"
)

// measuredTotals holds a question's totals in one unit: weight in a weighted ballot, and otherwise the number
// of voters.
type measuredTotals struct {
	registered, cast, valid int64
	options                 []int64
}

func (t *Totals) measured(weights bool) *measuredTotals {
	measure := func(a Amount) int64 { return a.Measure(weights) }
	b := &measuredTotals{registered: measure(t.Registered), cast: measure(t.Valid) + measure(t.Blank) + measure(t.Sealed), valid: measure(t.Valid), options: make([]int64, len(t.Options))}
	for i, got := range t.Options {
		b.options[i] = measure(got)
	}
	return b
}

// outcome computes the outcome of the given totals (rules D3 and D4).
func (q *Question) outcome(b *measuredTotals) *Outcome {
	o := &Outcome{Elected: []string{}, Tied: []string{}}
	if q.Turnout != nil && !q.Turnout.passed(b.cast, b) {
		o.TurnoutMissed = 1
	}
	if q.Motion {
		if o.Motion = Rejected; o.TurnoutMissed == 0 && q.Threshold.passed(b.options[votesFor], b) {
			o.Motion = Carried
		}
		return o
	}
	order := make([]int, len(q.Options))
	for i := range order {
		order[i] = i
	}
	votes := b.options
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(votes[b], votes[a]) })
	border := int64(-1) // vote count of the options tied for the last seat
	if q.Seats < len(order) {
		margin := votes[order[q.Seats-1]] - votes[order[q.Seats]]
		o.Margin = &margin
		if margin == 0 {
			border = votes[order[q.Seats]]
		}
	}
	for rank, i := range order {
		switch {
		case o.TurnoutMissed == 1:
		case votes[i] == border:
			o.Tied = append(o.Tied, q.Options[i].ID)
		case rank < q.Seats && (q.Threshold == nil || q.Threshold.passed(votes[i], b)):
			o.Elected = append(o.Elected, q.Options[i].ID)
		}
	}
	for i := range q.Options {
		if q.Threshold != nil && q.Threshold.passed(votes[i], b) {
			o.Passed = append(o.Passed, q.Options[i].ID)
		}
	}
	return o
}

// tie returns the options tied for the last seat, which the bylaws must decide between. It returns
// nil if they fail the threshold, since none of them then gets a seat.
func (o *Outcome) tie(h *Threshold) []string {
	if h != nil && len(o.Tied) > 0 && !slices.Contains(o.Passed, o.Tied[0]) {
		return nil
	}
	return o.Tied
}

// Support returns the votes for a motion, and the total that its threshold applies to.
func (r *QuestionResult) Support(weights bool) (votes, of int64) {
	return r.All.Options[votesFor].Measure(weights), r.Base(weights)
}

// Base returns the total of which the threshold is a share, or the valid votes if there is no
// threshold. The votes of a secret ballot must have been decrypted.
func (r *QuestionResult) Base(weights bool) int64 {
	if r.Threshold == nil {
		return r.All.Valid.Measure(weights)
	}
	all := r.All.Totals
	all.Options = nil
	for _, o := range r.All.Options {
		all.Options = append(all.Options, o.Amount)
	}
	return r.Threshold.base(all.measured(weights))
}

// outcome computes a question's outcome, including whether it depends on doubtful voters.
func (r *Result) outcome(q *Question, t *QuestionTotals) *Outcome {
	b, weights := t.All.measured(r.Definition.Weights), r.Definition.Weights
	o := q.outcome(b)
	if r.Definition.Rules() >= StatutesRulesVersion {
		differs := func(other *measuredTotals) bool { return !q.outcome(other).same(o, q.Threshold) }
		o.Depends = depends(differs, b, t.Doubtful.measured(weights), r.Definition.Sealed != nil)
		return o
	}
	doubtful := r.Doubtful.Number
	if weights {
		doubtful = r.Doubtful.Weight
	}
	o.Depends = q.mayDepend(o, b, doubtful)
	return o
}

// depends reports whether the late, replaced and contested voters could have changed an outcome by
// voting differently (rule D5). Their actual votes are removed first. If any behavior changes the
// outcome, then one of the extremes does: they all choose one single option, all vote blank, or all
// abstain from voting.
//
// In a sealed ballot their actual votes are unknown, so each option is tried as the one they chose.
func depends(differs func(*measuredTotals) bool, all, doubtful *measuredTotals, sealed bool) bool {
	if doubtful.registered == 0 {
		return false
	}
	if !sealed {
		return turns(differs, all.without(doubtful), doubtful.registered)
	}
	for i, votes := range all.options {
		chose := &measuredTotals{cast: doubtful.cast, valid: min(doubtful.cast, all.valid), options: make([]int64, len(all.options))}
		chose.options[i] = min(doubtful.cast, votes)
		if turns(differs, all.without(chose), doubtful.registered) {
			return true
		}
	}
	return false
}

// without returns the totals minus the votes of some voters, who remain registered.
func (b *measuredTotals) without(some *measuredTotals) *measuredTotals {
	rest := &measuredTotals{registered: b.registered, cast: b.cast - some.cast, valid: b.valid - some.valid, options: slices.Clone(b.options)}
	for i := range rest.options {
		rest.options[i] -= some.options[i]
	}
	return rest
}

// turns reports whether the given amount of voters can change the outcome, given everyone else's
// votes.
func turns(differs func(*measuredTotals) bool, others *measuredTotals, voters int64) bool {
	if differs(others) {
		return true
	}
	others.cast += voters
	if differs(others) {
		return true
	}
	others.valid += voters
	for i := range others.options {
		others.options[i] += voters
		if differs(others) {
			return true
		}
		others.options[i] -= voters
	}
	return false
}

// same reports whether two outcomes are equivalent.
func (o *Outcome) same(other *Outcome, h *Threshold) bool {
	return o.Motion == other.Motion && sameSet(o.Elected, other.Elected) && sameSet(o.tie(h), other.tie(h))
}

// mayDepend replaces depends in rules before [StatutesRulesVersion] (rule D5). It assumes that every
// doubtful voter can shift the margin by two votes, so it has false positives.
func (q *Question) mayDepend(o *Outcome, b *measuredTotals, doubtful int64) bool {
	if doubtful > 0 && o.Margin != nil && *o.Margin <= 2*doubtful {
		return true
	}
	if q.Threshold == nil {
		return false
	}
	for _, votes := range b.options {
		if q.Threshold.passed(votes-doubtful, b) != q.Threshold.passed(votes+doubtful, b) {
			return true
		}
	}
	return doubtful > 0 && q.Threshold.base(b) == 0 // a single vote would be 100%
}

// passed reports whether the votes meet the threshold (rule D2). A threshold with a base of zero is
// never met.
func (h *Threshold) passed(votes int64, b *measuredTotals) bool {
	base := h.base(b)
	if h.Least != ([2]int64{}) {
		return base > 0 && !greater(base, h.Least[0], votes, h.Least[1])
	}
	return base > 0 && greater(votes, h.More[1], base, h.More[0])
}

// Needed returns the fewest votes that pass the threshold for a base. It is at least 1.
func (h *Threshold) Needed(base int64) int64 {
	if h.Of == OfMembers {
		base = h.Members
	}
	b := &measuredTotals{registered: base, cast: base, valid: base, options: []int64{votesFor: base, votesAgainst: 0}}
	low, high := int64(1), base+1
	for low < high {
		if mid := low + (high-low)/2; h.passed(mid, b) {
			high = mid
		} else {
			low = mid + 1
		}
	}
	return low
}

// base returns the total that the threshold is a share of.
func (h *Threshold) base(b *measuredTotals) int64 {
	switch h.Of {
	case OfRegistered:
		return b.registered
	case OfMembers:
		return h.Members
	case OfCast:
		return b.cast
	case OfForAndAgainst:
		return b.options[votesFor] + b.options[votesAgainst]
	}
	return b.valid
}

// greater reports whether a×b > c×d, without overflow. Only a may be negative.
func greater(a, b, c, d int64) bool {
	if a < 0 {
		return false
	}
	hiAB, loAB := bits.Mul64(uint64(a), uint64(b))
	hiCD, loCD := bits.Mul64(uint64(c), uint64(d))
	return hiAB > hiCD || (hiAB == hiCD && loAB > loCD)
}
