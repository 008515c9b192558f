package election

import (
	"cmp"
	"math/bits"
	"slices"
)

// Outcome is what the sums of a question say. It is computed, never a decision: ties and doubtful
// voters are for the statutes.
type Outcome struct {
	// Elected are the options that hold a seat for certain: the first ones, as many as there are
	// seats, without those that are tied for the last seat, and without those that fail the
	// threshold.
	Elected []string `json:"elected"`
	// Tied are the options that have equally many votes around the last seat.
	Tied []string `json:"tied"`
	// Passed are the options that pass the threshold, if there is one.
	Passed []string `json:"passed,omitempty"`
	// Margin is what the last in has more than the first out; absent if nobody is out.
	Margin *int64 `json:"margin,omitempty"`
	// Motion is what became of a motion, which elects nobody; empty for other questions.
	Motion MotionOutcome `json:"motion,omitempty"`
	// TurnoutMissed is 1 if fewer voted than have to. Then nothing is carried, and nobody elected.
	TurnoutMissed int `json:"turnout_missed,omitempty"`
	// Depends says that the late, replaced and contested voters could have turned it.
	Depends bool `json:"-"`
}

// MotionOutcome is what became of a motion.
type MotionOutcome string

// What becomes of motions.
const (
	Carried  MotionOutcome = "carried"
	Rejected MotionOutcome = "rejected"
)

// box is what a question's totals come to: weights if votes count by weight, else numbers of voters.
type box struct {
	registered, cast, valid int64
	options                 []int64
}

func (t *Totals) box(weights bool) *box {
	measure := func(a Amount) int64 { return a.Measure(weights) }
	b := &box{registered: measure(t.Registered), cast: measure(t.Valid) + measure(t.Blank) + measure(t.Sealed), valid: measure(t.Valid), options: make([]int64, len(t.Options))}
	for i, got := range t.Options {
		b.options[i] = measure(got)
	}
	return b
}

// outcome computes what the votes in a box say.
func (q *Question) outcome(b *box) *Outcome {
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
	border := int64(-1) // the votes of those that are tied for the last seat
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

// tie returns the options among which statutes have to decide: those that are tied for the last seat. Who
// fails the threshold gets no seat, and options with equally many votes fail it together.
func (o *Outcome) tie(h *Threshold) []string {
	if h != nil && len(o.Tied) > 0 && !slices.Contains(o.Passed, o.Tied[0]) {
		return nil
	}
	return o.Tied
}

// Support returns how many votes are for a motion, and of how many its threshold asks for a share.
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
	return r.Threshold.base(all.box(weights))
}

// outcome computes what the sums of a question say.
func (r *Result) outcome(q *Question, t *QuestionTotals) *Outcome {
	b, weights := t.All.box(r.Definition.Weights), r.Definition.Weights
	o := q.outcome(b)
	if r.Definition.Rules() >= StatutesRulesVersion {
		o.Depends = q.depends(o, b, t.Doubtful.box(weights), r.Definition.Sealed != nil)
		return o
	}
	doubtful := r.Doubtful.Number
	if weights {
		doubtful = r.Doubtful.Weight
	}
	o.Depends = q.mayDepend(o, b, doubtful)
	return o
}

// depends reports whether late, replaced and contested voters would have turned an outcome by doing something else.
// Each has one vote, which is taken back before it is given anew. If anything they could have done turns the outcome,
// then one of the extremes does: all of them choose one option alone, or nothing, or do not vote.
//
// Nobody knows what some of the voters chose in a sealed ballot, so any option may have had their votes.
func (q *Question) depends(o *Outcome, all, doubtful *box, sealed bool) bool {
	if doubtful.registered == 0 {
		return false
	}
	if !sealed {
		return q.turns(o, all.without(doubtful), doubtful.registered)
	}
	for i, votes := range all.options {
		chose := &box{cast: doubtful.cast, valid: min(doubtful.cast, all.valid), options: make([]int64, len(all.options))}
		chose.options[i] = min(doubtful.cast, votes)
		if q.turns(o, all.without(chose), doubtful.registered) {
			return true
		}
	}
	return false
}

// without returns what is in a box without the votes of some voters, who stay registered.
func (b *box) without(some *box) *box {
	rest := &box{registered: b.registered, cast: b.cast - some.cast, valid: b.valid - some.valid, options: slices.Clone(b.options)}
	for i := range rest.options {
		rest.options[i] -= some.options[i]
	}
	return rest
}

// turns reports whether some voters can make another outcome of the votes of all others.
func (q *Question) turns(o *Outcome, others *box, voters int64) bool {
	differs := func() bool { return !q.outcome(others).same(o, q.Threshold) }
	if differs() {
		return true
	}
	others.cast += voters
	if differs() {
		return true
	}
	others.valid += voters
	for i := range others.options {
		others.options[i] += voters
		if differs() {
			return true
		}
		others.options[i] -= voters
	}
	return false
}

// same reports whether two outcomes decide the same.
func (o *Outcome) same(other *Outcome, h *Threshold) bool {
	set := func(ids []string) []string { return slices.Sorted(slices.Values(ids)) }
	return o.Motion == other.Motion && slices.Equal(set(o.Elected), set(other.Elected)) && slices.Equal(set(o.tie(h)), set(other.tie(h)))
}

// mayDepend is what rules before [StatutesRulesVersion] have in the place of depends. It takes each doubtful voter for
// two votes, whatever they did, so it is also true where nobody could have turned anything.
func (q *Question) mayDepend(o *Outcome, b *box, doubtful int64) bool {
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
	return doubtful > 0 && q.Threshold.base(b) == 0 // then one vote would be all of them
}

// passed reports whether so many votes are the share that the threshold asks for. Shares of nothing are not passed.
func (h *Threshold) passed(votes int64, b *box) bool {
	base := h.base(b)
	if h.Least != ([2]int64{}) {
		return base > 0 && !greater(base, h.Least[0], votes, h.Least[1])
	}
	return base > 0 && greater(votes, h.More[1], base, h.More[0])
}

// Needed returns the fewest votes that pass the threshold for a base. It is at least 1.
func (h *Threshold) Needed(base int64) int64 {
	b := &box{registered: base, cast: base, valid: base, options: []int64{votesFor: base, votesAgainst: 0}}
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

// base returns of how much the threshold is a share.
func (h *Threshold) base(b *box) int64 {
	switch h.Of {
	case OfRegistered:
		return b.registered
	case OfCast:
		return b.cast
	case OfForAndAgainst:
		return b.options[votesFor] + b.options[votesAgainst]
	}
	return b.valid
}

// greater reports whether a×b > c×d, of which all but a are not negative.
func greater(a, b, c, d int64) bool {
	if a < 0 {
		return false
	}
	hiAB, loAB := bits.Mul64(uint64(a), uint64(b))
	hiCD, loCD := bits.Mul64(uint64(c), uint64(d))
	return hiAB > hiCD || hiAB == hiCD && loAB > loCD
}
