package ballots

import "slices"

// Risk classifies a warning about an unusual harm that cannot be undone. The console asks the officer
// to accept a risk, and only shows other warnings.
type Risk int

// The risks of an action.
const (
	RevealsVotes    Risk = iota + 1 // the totals could show how somebody voted
	MissesTurnout                   // too few have voted to decide a question
	LosesVotes                      // votes that a restore lost can no longer be repeated
	RestoredRoll                    // cards that were cancelled before a restore may count
	ShortensVoting                  // voters get less time than they were told
	WrongCount                      // the decrypted count may not be the final one
	ReversedAnswers                 // a motion's answers seem to count as their opposites
)

// Risks returns the risks of a plan that was made in this process.
func (plan *Acted) Risks() []Risk { return plan.risks }

// warnOfRisk is like warns, for a warning that describes a risk.
func (p *recordPlan) warnOfRisk(r Risk, format string, args ...any) {
	p.warns(format, args...)
	if !slices.Contains(p.risks, r) {
		p.risks = append(p.risks, r)
	}
}
