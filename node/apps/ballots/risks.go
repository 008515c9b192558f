package ballots

import (
	"slices"
	"strings"

	"pyvnode/node/base/problem"
)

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

// sideEffect is a permanent harm of an action that its caller has not asked for.
type sideEffect struct {
	reason string // of the refusal
	harm   string
	hint   string // what to do, including when to accept the risk
}

// riskSideEffect is like warnOfRisk, but the action is refused unless its caller accepts the risk. A harm
// that is the plain meaning of an action, such as the end of voting, is no side effect.
func (p *recordPlan) riskSideEffect(r Risk, e sideEffect) {
	p.warnOfRisk(r, "%s", e.harm)
	p.sideEffects = append(p.sideEffects, e)
}

// refuseSideEffects returns nil if there are none. The refusal names them all, because one option accepts
// them all.
func refuseSideEffects(all []sideEffect) error {
	if len(all) == 0 {
		return nil
	}

	var harms, hints []string
	for _, e := range all {
		harms = append(harms, e.harm)
		hints = append(hints, e.hint)
	}
	hint := strings.Join(slices.Compact(hints), "; ")
	return problem.Refuse(problem.ClassFailure, all[0].reason, hint, "%s", strings.Join(harms, "; ")).
		Try(problem.GiveOption, "accept-risk")
}
