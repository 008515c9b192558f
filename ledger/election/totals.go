package election

import "pyvnode/ledger/election/ranked"

// Amount is a number of voters and their total weight.
type Amount struct {
	Number int64 `json:"number"`
	Weight int64 `json:"weight"`
}

// Measure returns the weight if votes are weighted, and otherwise the number of voters.
func (a Amount) Measure(weights bool) int64 {
	if weights {
		return a.Weight
	}
	return a.Number
}

// Add adds b to a.
func (a *Amount) Add(b Amount) {
	a.Number += b.Number
	a.Weight += b.Weight
}

// Sub subtracts b from a.
func (a *Amount) Sub(b Amount) {
	a.Number -= b.Number
	a.Weight -= b.Weight
}

// Totals holds one question's sums over a group of voters (rule D1). Every registered voter is in
// exactly one of Valid, Blank, NotVoted, Withdrawn and Sealed.
type Totals struct {
	Registered Amount `json:"registered"` // excludes voters withdrawn before the opening
	Valid      Amount `json:"valid"`
	Blank      Amount `json:"blank"`
	NotVoted   Amount `json:"not_voted"`
	Withdrawn  Amount `json:"withdrawn"`
	// Sealed counts encrypted votes that cannot be split into valid and blank. For the group of all
	// voters it drops to zero after decryption, except in a weighted ballot: that reveals only
	// weights, so the number of votes remains here.
	Sealed  Amount   `json:"sealed,omitzero"`
	Options []Amount `json:"-"` // in definition order
}

// Balanced reports whether the sums add up, both by number and by weight.
func (t *Totals) Balanced() bool {
	var sum Amount
	for _, part := range []Amount{t.Valid, t.Blank, t.NotVoted, t.Withdrawn, t.Sealed} {
		sum.Add(part)
	}
	return sum == t.Registered
}

// Voted returns the voters who cast a vote, including blank ones.
func (t *Totals) Voted() Amount {
	voted := t.Registered
	voted.Sub(t.NotVoted)
	voted.Sub(t.Withdrawn)
	return voted
}

// QuestionTotals holds one question's sums over all voters and over subgroups. A voter's newest
// registration places them in Roll, Late or Replaced. Contested overlaps those groups.
type QuestionTotals struct {
	All, WithoutContested           Totals
	Roll, Late, Replaced, Contested Totals
	Doubtful                        Totals // all late, replaced and contested voters
	// Rankings holds all votes in a ranked question. The option totals of such a question count
	// first preferences.
	Rankings []ranked.Ballot
	Certain  []ranked.Ballot // the rankings of voters who are not doubtful
}
