package ranked

import "slices"

// MaxTrials is the most complete counts that [Resolve] compares to show that a tie is immaterial.
const MaxTrials = 1000

// Resolution is a count that was continued past ties.
type Resolution struct {
	*Result
	// Immaterial reports that the count passed a tie without a lot, because every choice elects the
	// same candidates. From that tie on, the rounds always take the candidate with the lowest number.
	Immaterial bool
}

// Resolve is like [Count], but leaves out the withdrawn candidates and continues past ties. At a tie
// that needs a lot, it first tries every choice, recursively. If that does not settle the election, it
// calls decide, which returns the candidate to take from [Tie.Lot], or false to stop at the tie.
func Resolve(e *Election, withdrawn []int, decide func(*Tie) (taken int, ok bool)) (*Resolution, error) {
	c, err := start(e, withdrawn)
	for err == nil && c.Open != nil {
		var t trials
		if same, err := t.agree(c); err != nil || same {
			return &Resolution{Result: t.first, Immaterial: true}, err
		}
		taken, ok := decide(c.Open)
		if !ok {
			break
		}
		c, err = c.branch(taken)
	}
	if err != nil {
		return nil, err
	}
	return &Resolution{Result: c.Result}, nil
}

// trials compares the complete counts that can follow a tie.
type trials struct {
	first    *Result
	complete int
}

// agree reports whether all completions of a count elect the same candidates as the first one. It
// gives up beyond [MaxTrials].
func (t *trials) agree(c *countState) (bool, error) {
	if c.Open == nil {
		if t.complete++; t.first == nil {
			t.first = c.Result
		}
		same := slices.Equal(slices.Sorted(slices.Values(c.Elected)), slices.Sorted(slices.Values(t.first.Elected)))
		return same && t.complete <= MaxTrials, nil
	}
	for _, taken := range c.Open.Lot {
		next, err := c.branch(taken)
		if err != nil {
			return false, err
		}
		if same, err := t.agree(next); err != nil || !same {
			return false, err
		}
	}
	return true, nil
}

// branch returns the count that follows from taking a candidate at the open tie. It leaves c as it is.
func (c *countState) branch(taken int) (*countState, error) {
	next, result, tie := *c, *c.Result, *c.Open
	result.Rounds, result.Elected, result.Open = slices.Clip(c.Rounds), slices.Clip(c.Elected), nil
	next.Result, next.votes, next.continuing = &result, slices.Clone(c.votes), slices.Clone(c.continuing)
	next.piles = make([][]parcel, len(c.piles))
	for i, pile := range c.piles {
		next.piles[i] = slices.Clip(pile) // piles only grow, so the first append makes the copy
	}
	tie.Taken = taken
	if err := next.transfer(tie.Action, taken); err != nil {
		return nil, err
	}
	return &next, next.run(Round{Action: tie.Action, From: taken, Tie: &tie})
}
