package network

import (
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

// hasAnsweredHandover reports whether this node is a newcomer whose answer the page "parties" shows.
func (h *Handlers) hasAnsweredHandover() bool {
	j := h.Node.Founding().State().Newcomer(h.Reader().Genesis())
	return j != nil && j.Invitation.Handover
}

// withdrawAnswer takes back this node's answer to an invitation, after confirmation.
func (h *Handlers) withdrawAnswer(x *web.Exchange) error {
	j := h.Node.Founding().State().Joining
	if j == nil { // a repeated request
		return x.Redirect("/setup")
	}
	step := site.Step{
		Do:      "setup.withdraw",
		Of:      j.Invitation.Network,
		Back:    "/setup",
		Changes: []string{x.Text("setup.withdraw-means", "Party", j.Invitation.From)},
	}
	showProblem := h.showSetupProblem
	if j.Invitation.Handover {
		step.Back = "/parties"
		showProblem = h.backToParties
	}
	if !site.IsConfirmed(x) && x.PostFormValue("force") == "" {
		return site.ShowStep(x, step)
	}

	force := site.IsConfirmed(x) && x.PostFormValue("force") != ""
	x.AllowMoreTime()
	err := operations.WithdrawAnswer.Do(x.Context(), h.Caller(x), h.Node.Parties(), force)
	if warning := needsForce(err); warning != "" {
		x.PostForm.Del(site.ConfirmedField) // the earlier confirmation did not cover this risk
		x.PostForm.Set("force", "yes")
		step.Changes = nil
		step.Notes = []string{web.Sentence(warning)}
		step.Risk = x.Text("setup.withdraw-risk", "Party", j.Invitation.From)
		return site.ShowStep(x, step)
	}
	if err != nil {
		return showProblem(x, err)
	}
	return x.Redirect("/setup")
}
