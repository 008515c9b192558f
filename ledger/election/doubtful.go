package election

import (
	"cmp"
	"slices"

	"pyvnode/ledger/election/ranked"
)

// DoubtfulOptions returns the IDs of the options of a question whose own outcome (elected, tied or
// neither) the late, replaced and contested voters could have changed. For a motion it returns the
// option in favour if they could have changed the decision. The list is not part of the result
// document.
func (r *Result) DoubtfulOptions(question int) ([]string, error) {
	q, t, weights := &r.Definition.Questions[question], &r.Questions[question], r.Definition.Weights
	all, doubtful := t.All.measured(weights), t.Doubtful.measured(weights)
	switch {
	case doubtful.registered == 0 || !r.Known():
		return nil, nil
	case q.Rule != "":
		return q.doubtfulRanked(t, all, doubtful)
	}
	return q.doubtfulOptions(all, doubtful, r.Definition.Sealed != nil), nil
}

// seat is the outcome for one option.
type seat int

const (
	seatLost seat = iota
	seatTied
	seatWon
)

func seatOf[T comparable](option T, elected, tied []T) seat {
	switch {
	case slices.Contains(elected, option):
		return seatWon
	case slices.Contains(tied, option):
		return seatTied
	}
	return seatLost
}

func (q *Question) doubtfulOptions(all, doubtful *measuredTotals, sealed bool) (ids []string) {
	actual := q.outcome(all)
	if q.Motion {
		if q.depends(actual, all, doubtful, sealed) {
			ids = append(ids, q.Options[votesFor].ID)
		}
		return ids
	}
	for i, option := range q.Options {
		now := seatOf(option.ID, actual.Elected, actual.tie(q.Threshold))
		differs := func(b *measuredTotals) bool {
			o := q.outcome(b)
			return seatOf(option.ID, o.Elected, o.tie(q.Threshold)) != now
		}
		if slices.ContainsFunc(q.extremes(i, all, doubtful, sealed), differs) {
			ids = append(ids, option.ID)
		}
	}
	return ids
}

// extremes returns the best and the worst totals that the doubtful voters could produce for an
// option. Weights are treated as divisible, so the extremes may be wider than what is possible, but
// never narrower.
func (q *Question) extremes(option int, all, doubtful *measuredTotals, sealed bool) []*measuredTotals {
	voters := doubtful.registered
	// In a secret ballot the votes to take back are unknown. At worst they were for this option.
	taken := doubtful
	if sealed {
		taken = &measuredTotals{cast: doubtful.cast, valid: min(doubtful.cast, all.valid), options: make([]int64, len(all.options))}
		taken.options[option] = min(doubtful.cast, all.options[option])
	}
	voting := func(valid int64) *measuredTotals {
		b := all.without(taken)
		b.cast, b.valid = b.cast+voters, b.valid+valid
		return b
	}
	boxes := []*measuredTotals{voting(0), all.without(taken)}
	for lead := range int64(2) { // the rivals draw level, or lead by one vote
		worst := voting(voters)
		votes, rivals := worst.options, worst.rivals(option)
		worst.move(rivals[:min(q.Seats, len(rivals))], voters, q.Max, func(rival int) int64 {
			return max(0, votes[option]+lead-votes[rival])
		})

		best := voting(voters)
		best.options[option] += voters
		if sealed { // at best they were for the rivals
			votes = best.options
			votes[option] += taken.options[option]
			best.move(rivals[min(q.Seats-1, len(rivals)):], doubtful.cast, q.Max, func(rival int) int64 {
				return min(0, votes[option]-lead-votes[rival])
			})
		}
		boxes = append(boxes, worst, best)
	}
	return boxes
}

// rivals returns all other options, the strongest first.
func (b *measuredTotals) rivals(option int) (rivals []int) {
	for i := range b.options {
		if i != option {
			rivals = append(rivals, i)
		}
	}
	slices.SortStableFunc(rivals, func(x, y int) int { return cmp.Compare(b.options[y], b.options[x]) })
	return rivals
}

// move changes the votes of each option by the wanted amount, as far as the voters can. Each voter
// has a number of choices, and can give an option only one of them.
func (b *measuredTotals) move(options []int, voters int64, choices int, wanted func(option int) int64) {
	left := voters * int64(choices)
	for _, i := range options {
		limit := min(voters, left)
		change := min(max(wanted(i), -limit), limit)
		b.options[i] += change
		left -= max(change, -change)
	}
}

// doubtfulRanked compares the count of rankings with the extremes that [Question.rankingDepends]
// tries.
func (q *Question) doubtfulRanked(t *QuestionTotals, all, doubtful *measuredTotals) (ids []string, err error) {
	seats := func(votes []ranked.Ballot, cast int64) ([]seat, error) {
		seats := make([]seat, len(q.Options))
		if q.Turnout != nil && !q.Turnout.passed(cast, all) {
			return seats, nil
		}
		r, err := q.count(votes)
		if err != nil {
			return nil, err
		}
		var tied []int
		if r.Open != nil {
			tied = r.Open.Lot
		}
		for i := range seats {
			seats[i] = seatOf(i, r.Elected, tied)
		}
		return seats, nil
	}
	actual, err := seats(t.Rankings, all.cast)
	if err != nil {
		return nil, err
	}
	const stayHome, voteBlank = -2, -1
	changed := make([]bool, len(q.Options))
	for choice := stayHome; choice < len(q.Options); choice++ {
		votes, cast := t.Certain, all.cast-doubtful.cast
		if choice >= voteBlank {
			cast += doubtful.registered
		}
		if choice > voteBlank {
			votes = append(slices.Clip(votes), ranked.Ballot{Ranking: []uint8{uint8(choice)}, Weight: doubtful.registered})
		}
		other, err := seats(votes, cast)
		if err != nil {
			return nil, err
		}
		for i := range changed {
			changed[i] = changed[i] || other[i] != actual[i]
		}
	}
	for i, o := range q.Options {
		if changed[i] {
			ids = append(ids, o.ID)
		}
	}
	return ids, nil
}
