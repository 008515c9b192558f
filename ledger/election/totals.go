package election

import "pyvnode/ledger/election/ranked"

// Amount is a number of voters, and what their votes weigh together.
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

// Add adds an amount.
func (a *Amount) Add(b Amount) {
	a.Number += b.Number
	a.Weight += b.Weight
}

// Sub takes an amount away.
func (a *Amount) Sub(b Amount) {
	a.Number -= b.Number
	a.Weight -= b.Weight
}

// Totals are the sums of one question over some voters. Every registered voter is in exactly one of
// Valid, Blank, NotVoted, Withdrawn and Sealed.
type Totals struct {
	Registered Amount `json:"registered"` // less those withdrawn before the ballot was opened
	Valid      Amount `json:"valid"`
	Blank      Amount `json:"blank"`
	NotVoted   Amount `json:"not_voted"`
	Withdrawn  Amount `json:"withdrawn"`
	// Sealed are voters of a sealed ballot of whom it is not known how many were blank. Once the count
	// is open there are none among all voters; but if votes count by weight, it shows weights only, and
	// the number of who voted stays here.
	Sealed  Amount   `json:"sealed,omitzero"`
	Options []Amount `json:"-"` // in the order of the definition
}

// Balanced reports whether the sums come out, by number and by weight.
func (t *Totals) Balanced() bool {
	var sum Amount
	for _, part := range []Amount{t.Valid, t.Blank, t.NotVoted, t.Withdrawn, t.Sealed} {
		sum.Add(part)
	}
	return sum == t.Registered
}

// Voted returns those who voted, whatever they chose.
func (t *Totals) Voted() Amount {
	voted := t.Registered
	voted.Sub(t.NotVoted)
	voted.Sub(t.Withdrawn)
	return voted
}

// QuestionTotals are the sums of one question: of all voters, and of some by themselves. A voter
// belongs to Roll, Late or Replaced by the newest registration; the contested are among those.
type QuestionTotals struct {
	All, WithoutContested           Totals
	Roll, Late, Replaced, Contested Totals
	Doubtful                        Totals // of all late, replaced and contested voters together
	// Rankings are the votes of all, where options are ranked. There the options of the sums have first preferences.
	Rankings []ranked.Ballot
	Certain  []ranked.Ballot // those of voters who are not doubtful
}
