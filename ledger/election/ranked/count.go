package ranked

import (
	"cmp"
	"fmt"
	"math/bits"
	"slices"
)

// Count counts an election. It stops at a tie that needs a lot that has not been drawn; see
// [Result.Open]. It fails only if the election is invalid, which no vote that a voter can cast
// causes.
func Count(e *Election) (*Result, error) {
	c, err := start(e, nil)
	if err != nil {
		return nil, err
	}
	return c.Result, nil
}

// start counts an election without the withdrawn candidates, up to the first tie that needs a lot.
func start(e *Election, withdrawn []int) (*countState, error) {
	if err := e.validate(); err != nil {
		return nil, err
	}
	c := &countState{Election: e, Result: &Result{Unit: 1}, piles: make([][]parcel, e.Candidates), votes: make([]int64, e.Candidates), vacant: e.Seats}
	if e.Rule == ScottishSTV {
		c.Unit = places
	}
	for i := range e.Candidates {
		if !slices.Contains(withdrawn, i) {
			c.continuing = append(c.continuing, i)
			c.in[i] = true
		}
	}
	for i := range e.Ballots {
		b := &e.Ballots[i]
		if len(b.Ranking) == 0 {
			c.Blank += b.Weight
			continue
		}
		c.Valid += b.Weight
		c.give(parcel{ballot: i, value: int32(c.Unit)})
	}
	return c, c.run(Round{Action: First, From: -1})
}

// run ends a round whose transfer is done, and counts on to the end or to a tie that needs a lot.
func (c *countState) run(round Round) error {
	for {
		if err := c.end(round); err != nil {
			return err
		}
		if c.vacant == 0 || len(c.continuing) == 0 {
			return nil
		}
		round = c.next()
		if round.From < 0 {
			c.Open = round.Tie
			return nil
		}
		if err := c.transfer(round.Action, round.From); err != nil {
			return err
		}
	}
}

// parcel is the parcel of identical papers in one [Ballot], which always move together. It is kept
// small because there can be millions.
type parcel struct {
	ballot int
	value  int32 // value of each paper, at most one vote
	next   int32 // position in the ranking after the current holder
}

// countState is the state of a count in progress.
type countState struct {
	*Election
	*Result
	piles      [][]parcel // by candidate
	votes      []int64    // by candidate
	continuing []int      // candidates neither elected nor excluded, in ascending order
	in         [MaxCandidates]bool
	vacant     int // unfilled seats
	exhausted  int64
	lost       int64
}

// give moves papers to their next continuing preference, and returns their total value.
func (c *countState) give(p parcel) int64 {
	b := &c.Ballots[p.ballot]
	worth := b.Weight * int64(p.value)
	for _, to := range b.Ranking[p.next:] {
		p.next++
		if c.in[to] {
			c.piles[to] = append(c.piles[to], p)
			c.votes[to] += worth
			return worth
		}
	}
	c.exhausted += worth
	return worth
}

// needed returns the number of votes required for election: a majority of the unexhausted votes, or
// the quota.
func (c *countState) needed() int64 {
	if c.Rule == InstantRunoff {
		return sum(c.votes)/2 + 1
	}
	return (c.Valid/int64(c.Seats+1) + 1) * c.Unit
}

// end determines who is elected after a round's transfer, and records the round.
func (c *countState) end(r Round) error {
	r.Votes, r.Exhausted, r.Lost, r.Needed = slices.Clone(c.votes), c.exhausted, c.lost, c.needed()
	if all := sum(r.Votes) + r.Exhausted + r.Lost; all != c.Valid*c.Unit {
		return fmt.Errorf("round %d has %d votes, want %d", len(c.Rounds)+1, all, c.Valid*c.Unit)
	}
	for _, i := range c.continuing {
		if c.votes[i] >= r.Needed {
			r.Elected = append(r.Elected, i)
		}
	}
	if len(c.continuing) <= c.vacant {
		r.Elected = slices.Clone(c.continuing)
	}
	slices.SortStableFunc(r.Elected, func(a, b int) int { return cmp.Compare(c.votes[b], c.votes[a]) })
	for _, i := range r.Elected {
		c.leave(i)
	}
	c.vacant -= len(r.Elected)
	c.Elected = append(c.Elected, r.Elected...)
	c.Rounds = append(c.Rounds, r)
	return nil
}

// leave removes a candidate from the continuing ones.
func (c *countState) leave(candidate int) {
	c.in[candidate] = false
	c.continuing = slices.DeleteFunc(c.continuing, func(i int) bool { return i == candidate })
}

// next selects the candidate whose votes are transferred next. From is -1 if that needs a lot.
func (c *countState) next() Round {
	var over []int // candidates with a surplus
	for _, i := range c.Elected {
		if c.votes[i] > c.needed() {
			over = append(over, i)
		}
	}
	r := Round{Action: Surplus}
	if len(over) > 0 {
		slices.Sort(over)
		r.From, r.Tie = c.take(Surplus, over)
	} else {
		r.Action = Exclusion
		r.From, r.Tie = c.take(Exclusion, c.continuing)
	}
	return r
}

// transfer transfers an elected candidate's surplus, or all votes of an excluded one.
func (c *countState) transfer(action Action, from int) error {
	had, leaves := c.votes[from], c.votes[from]
	if action == Surplus {
		leaves -= c.needed()
	} else {
		c.leave(from)
	}
	var given, number int64
	for _, p := range c.piles[from] {
		if action == Surplus {
			p.value = int32(share(int64(p.value), leaves, had))
			number += c.Ballots[p.ballot].Weight
		}
		given += c.give(p)
	}
	c.piles[from] = nil
	c.votes[from] -= leaves
	lost := leaves - given
	if lost < 0 || lost > number { // rounding loses less than one unit per ballot
		return fmt.Errorf("the ballots of candidate %d transfer %d votes, want %d", from, given, leaves)
	}
	c.lost += lost
	return nil
}

// share returns value×part/whole, rounded down. part must not exceed whole.
func share(value, part, whole int64) int64 {
	hi, lo := bits.Mul64(uint64(value), uint64(part))
	quotient, _ := bits.Div64(hi, lo, uint64(whole))
	return int64(quotient)
}

func sum(votes []int64) (all int64) {
	for _, v := range votes {
		all += v
	}
	return all
}
