package votes

import (
	"time"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

// harmTexts has the text key of each risk.
var harmTexts = map[ballots.Risk]string{
	ballots.RevealsVotes:    "step.harm.reveals",
	ballots.MissesTurnout:   "step.harm.turnout",
	ballots.LosesVotes:      "step.harm.lost",
	ballots.RestoredRoll:    "step.harm.roll",
	ballots.ShortensVoting:  "step.harm.shorter",
	ballots.WrongCount:      "step.harm.wrong-count",
	ballots.ReversedAnswers: "step.harm.reversed",
}

// riskOf returns the label of a step's tick box, or "" if the step needs none.
func (h *Handlers) riskOf(x *web.Exchange, b ballotpage.View, plan *ballots.Acted) string {
	action := x.Text(stepTexts[plan.Action])
	var harms []string

	// Members who do not vote are normal, unless they had less time than they were told.
	missing := b.Held.Registered.Number - b.Held.Voted.Number - b.Held.Withdrawn.Number
	if plan.Action == election.ActionClosing && missing > 0 {
		early := time.Until(b.PlannedEnd())
		lost := h.Tasks.LostTime(b)
		if early > 0 {
			action = x.Text("step.close-early", "Span", ballots.Span(early))
		}
		if early > 0 || lost > 0 {
			harms = append(harms, x.Text("step.harm.not-voted", "Count", missing))
		}
		if lost > 0 {
			harms = append(harms, x.Text("step.harm.outage", "Span", ballots.Span(lost)))
		}
	}

	for _, risk := range plan.Risks() {
		harms = append(harms, x.Text(harmTexts[risk]))
	}
	return site.Although(x, action, harms...)
}
