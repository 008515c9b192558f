package election

import (
	"cmp"
	"slices"

	"pyvnode/ledger/election/ranked"
)

// seat is the outcome for one option.
type seat int

const (
	seatLost seat = iota
	seatTied
	seatWon
)

func (o *QuestionOutcome) seat(option string) seat {
	switch {
	case slices.Contains(o.Elected, option):
		return seatWon
	case o.Motion == "" && (slices.Contains(o.Tied, option) || slices.Contains(o.RunOff, option)):
		return seatTied
	}
	return seatLost
}

// tryDoubtful records whether the late, replaced and contested voters could have changed an outcome,
// and for which options.
func (s *settler) tryDoubtful(o *QuestionOutcome, all, doubtful *measuredTotals, sealed bool) {
	o.Depends = depends(func(b *measuredTotals) bool {
		other := s.plainOutcome(b)
		return other.Motion != o.Motion ||
			slices.ContainsFunc(s.Options, func(option Option) bool { return other.seat(option.ID) != o.seat(option.ID) })
	}, all, doubtful, sealed)
	if s.Motion && o.Depends {
		o.Doubtful = []string{s.Options[votesFor].ID}
	}
	if s.Motion || doubtful.registered == 0 {
		return
	}
	for i, option := range s.Options {
		differs := func(b *measuredTotals) bool { return s.plainOutcome(b).seat(option.ID) != o.seat(option.ID) }
		if slices.ContainsFunc(s.extremes(i, all, doubtful, sealed), differs) {
			o.Depends, o.Doubtful = true, append(o.Doubtful, option.ID)
		}
	}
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

// tryDoubtfulRanked is like tryDoubtful for a ranked question. It tries the same extremes as
// [Question.rankingDepends]. certain holds the rankings of all other voters.
func (s *settler) tryDoubtfulRanked(o *QuestionOutcome, certain []ranked.Ballot, all, doubtful *measuredTotals) error {
	if doubtful.registered == 0 {
		return nil
	}
	const stayHome, voteBlank = -2, -1
	changed := make([]bool, len(s.Options))
	for choice := stayHome; choice < len(s.Options); choice++ {
		votes, cast := certain, all.cast-doubtful.cast
		if choice >= voteBlank {
			cast += doubtful.registered
		}
		if choice > voteBlank {
			votes = append(slices.Clip(votes), ranked.Ballot{Ranking: []uint8{uint8(choice)}, Weight: doubtful.registered})
		}
		other, err := s.rankedOutcome(votes, cast, all)
		if err != nil {
			return err
		}
		for i, option := range s.Options {
			changed[i] = changed[i] || other.seat(option.ID) != o.seat(option.ID)
		}
	}
	for i, option := range s.Options {
		if changed[i] {
			o.Depends, o.Doubtful = true, append(o.Doubtful, option.ID)
		}
	}
	return nil
}
