package votes

import (
	"context"
	"strings"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

// approveField is sent by a closing page that warned that the totals could reveal votes. It approves
// their decryption by this node, the sole trustee.
const approveField = "approve"

// riskField is sent by a page whose tick box names the risks of its step.
const riskField = "accept-risk"

// stepTexts are the actions that need a confirmation, with the keys of their titles. The last one concerns one voter.
var stepTexts = map[election.Action]string{
	election.ActionServe: "step.serve", election.ActionOpen: "step.open", election.ActionClosing: "step.closing", election.ActionClose: "step.close", election.ActionReschedule: "step.reschedule",
	election.ActionConsent: "step.consent", election.ActionCertify: "step.certify", election.ActionKeyOffer: "step.accept", election.ActionCountSum: "step.count", election.ActionResult: "step.result", election.ActionDecide: "step.decide", election.ActionWithdraw: "step.withdraw",
}

// readAct returns the action that a request names.
func (h *Handlers) readAct(x *web.Exchange) (ballots.Act, error) {
	a := ballots.Act{Action: election.Action(x.PathValue("action")), Ballot: x.PathValue("ballot"), Voter: x.FormValue("voter"), At: strings.TrimSpace(x.FormValue("at"))}
	a.RegistrarLost = x.FormValue("registrar-lost") != ""
	a.AcceptRisk = site.IsConfirmed(x) && x.PostFormValue(riskField) != ""
	if a.Action == election.ActionReschedule {
		itself := x.FormValue("autoclose") != ""
		a.Closes, a.Zone, a.Autoclose = x.FormValue("closes"), x.FormValue("zone"), &itself
	}
	if a.Action == election.ActionDecide {
		a.Decide = &ballots.TieBreak{Question: x.FormValue("question"), By: election.DecidedBy(x.FormValue("by")),
			Order: x.Form["winner"], Exclude: x.FormValue("exclude"), Note: x.FormValue("note")}
	}
	if stepTexts[a.Action] == "" || (a.Action == election.ActionWithdraw) != (a.Voter != "") {
		return a, web.ErrNoPage
	}
	return a, nil
}

func (h *Handlers) confirmStep(x *web.Exchange) error {
	a, err := h.readAct(x)
	if err != nil {
		return err
	}
	a.DryRun = true
	plan, err := ballotops.ActInBallot.Run(x.Context(), h.Caller(x), h.Elections(x), a)
	if err != nil {
		return err
	}
	header, err := site.NewRecordHeader()
	if err != nil {
		return err
	}
	q := site.Step{Do: stepTexts[a.Action], Kept: true, Of: plan.Ballot.Title, Back: "/elections/" + plan.Ballot.ID.String(), Changes: plan.Changes, Notes: plan.Warnings,
		Fields: []site.Field{{Name: "header", Value: header.String()}}}
	b, err := h.Ballots.FromPath(x, "step")
	if err != nil {
		return err
	}
	q.Risk = h.riskOf(x, b, plan)
	if q.Risk != "" {
		q.Fields = append(q.Fields, site.Field{Name: riskField, Value: "yes"})
	}
	q.Undoable = a.Action == election.ActionWithdraw && b.Opened == nil // "Add a member" brings them back
	if plan.Contests {
		q.Do = "voter.contest"
		q.Changes = []string{x.Text("voter.contest-means"), x.Text("voter.contest-result")}
	}
	if err := h.describeStep(x, b, a, &q); err != nil {
		return err
	}
	q.Restores, q.Notes = b.SplitRestores(q.Notes)
	if a.Action == election.ActionReschedule {
		q.Fields = append(q.Fields, site.Field{Name: "closes", Value: a.Closes}, site.Field{Name: "zone", Value: a.Zone}, site.Field{Name: "autoclose", Value: x.FormValue("autoclose")})
	}
	if b := a.Decide; b != nil {
		if plan.Ballot.ItemOf == nil {
			q.Back += "/count"
		}
		q.Fields = append(q.Fields, site.Field{Name: "question", Value: b.Question}, site.Field{Name: "by", Value: string(b.By)}, site.Field{Name: "exclude", Value: b.Exclude}, site.Field{Name: "note", Value: b.Note})
		for _, id := range b.Order {
			q.Fields = append(q.Fields, site.Field{Name: "winner", Value: id})
		}
	}
	if plan.NeedsApproval {
		q.Changes, q.Fields = append(q.Changes, x.Text("step.closing-approves")), append(q.Fields, site.Field{Name: approveField, Value: "yes"})
	}
	if a.At != "" {
		q.Fields = append(q.Fields, site.Field{Name: "at", Value: a.At})
	}
	if a.RegistrarLost {
		q.Fields = append(q.Fields, site.Field{Name: "registrar-lost", Value: "yes"})
	}
	if a.Voter != "" {
		q.Fields = append(q.Fields, site.Field{Name: "voter", Value: plan.Reg})
		q.Back += "/voter/" + plan.Reg
		err = h.Ballots.WithRegistry(x, func(r *registry.Registry) error {
			q.Who = r.NameOf(plan)
			return r.NameVoters(x.Context(), plan) // the step shares the plan's lists
		})
		if err != nil {
			return err
		}
	}
	return site.ShowStep(x, q)
}

// describeStep shows what the officer is about to fix for good, and words the main steps of a vote
// for officers. Other steps keep the description that commands print.
func (h *Handlers) describeStep(x *web.Exchange, b ballotpage.View, a ballots.Act, q *site.Step) (err error) {
	held := b.Held
	if b.IsMeeting && a.Action == election.ActionOpen {
		q.Do, q.Changes = "meeting.start", []string{x.Text("tasks.members-added", "Count", held.Registered.Number), x.Text("meeting.start-means")}
		return nil
	}
	switch a.Action {
	case election.ActionServe:
		q.Changes = []string{x.Text("step.serve-means")}
	case election.ActionKeyOffer:
		q.Changes = []string{x.Text("step.accept-means", "Needed", b.Sealed.Threshold, "All", len(b.Sealed.Trustees)), x.Text("step.accept-copy")}
	case election.ActionOpen:
		q.Ballot, q.Changes = b.Definition, []string{x.Text("tasks.members-added", "Count", held.Registered.Number)}
		if b.Definition.Weights {
			q.Changes = append(q.Changes, x.Text("step.open-weight", "Weight", held.Registered.Weight))
		}
		if !b.Definition.AllowsLate() {
			q.Changes = append(q.Changes, x.Text("step.open-no-more"))
		}
		q.Changes = append(q.Changes, x.Text("step.open-means"))
	case election.ActionClosing:
		q.Changes = []string{x.Text("step.closing-means", "Voted", held.Voted.Number, "Registered", held.Registered.Number)}
		if b.Quorum > 0 {
			q.Changes = append(q.Changes, x.Text("step.closing-partners"))
		}
		if loss := ownShareLoss(b); loss != nil && loss.TooFew() {
			q.Changes = append(q.Changes, x.Text("ballot.key-lost")+" "+x.Text("ballot.key-needed"))
		} else if b.Sealed.Sole() {
			q.Changes = append(q.Changes, x.Text("step.closing-sole"))
		}
	case election.ActionCertify:
		q.Changes = []string{x.Text("step.certify-means")}
		if !b.IsMeeting {
			q.Do = "step.result"
			q.Changes = []string{x.Text("step.certify-alone")}
		}
	case election.ActionDecide:
		q.Changes = q.Changes[:1] // the page says itself that the step is final
	case election.ActionCountSum:
		q.Changes = []string{x.Text("step.count-means", "Needed", b.Sealed.Threshold)}
		if b.Sealed.Sole() {
			q.Changes = []string{x.Text("step.count-sole")}
		}
		if a.At == "" {
			q.Changes = append(q.Changes, x.Text("count.turnout", "Voted", held.Voted.Number, "Registered", held.Registered.Number))
		}
	case election.ActionResult:
		q.Changes = []string{x.Text("step.result-means")}
		if b.Close == nil {
			q.Changes = append(q.Changes, x.Text("step.result-unclosed"))
		}
		q.Tally, err = h.Elections(x).Tally(x.Context(), ballots.TallyQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: a.Ballot, At: a.At}}, nil)
	}
	return err
}

// performStep performs a confirmed action. Ending a ballot also starts the close, which waits for
// other nodes.
func (h *Handlers) performStep(x *web.Exchange) error {
	a, err := h.readAct(x)
	if err == nil {
		a.Header, err = site.FormHeader(x)
	}
	if err != nil {
		return err
	}
	back := "/elections/" + a.Ballot
	if a.Action == election.ActionClose {
		if err := h.startClosing(x, a); err != nil {
			return err
		}
		return x.Redirect(back)
	}
	if err := ballotops.ActInBallot.Do(x.Context(), h.Caller(x), h.Elections(x), a); err != nil {
		return err
	}

	// The result of a repeated act names no ballot or voter, so a double click could not use it.
	b, err := h.Ballots.FromPath(x, "step")
	if err != nil {
		return err
	}
	switch a.Action {
	case election.ActionClosing:
		next := ballots.Act{Action: election.ActionClose, Ballot: b.ID.String()}
		if err := h.startClosing(x, next); err != nil {
			return err
		}
	case election.ActionWithdraw:
		back = voterPath(a.Ballot, a.Voter)
	case election.ActionResult, election.ActionDecide:
		if a.At == "" && b.ItemOf == nil {
			back += "/count"
		}
	case election.ActionCertify:
		back += "/count"
	case election.ActionOpen:
		if b.IsMeeting {
			back += "/chair"
		}
	}
	return x.Redirect(back)
}

// startClosing starts the job that closes a ballot. It waits for the reports of the cosigners.
func (h *Handlers) startClosing(x *web.Exchange, a ballots.Act) error {
	s, err := h.Elections(x).Status(x.Context(), ballots.BallotQuestion{Ballot: a.Ballot}, nil)
	if err != nil {
		return err
	}
	elections := h.ElectionsFor(h.Writer(x))
	caller := h.Caller(x)
	acts := []ballots.Act{a}
	if site.IsConfirmed(x) && x.PostFormValue(approveField) != "" {
		acts = append(acts, ballots.Act{Action: election.ActionCountSum, Ballot: a.Ballot})
	}

	err = h.StartJob(ballotpage.ClosingJobName(s.ID), func(ctx context.Context, p problem.Progress) (any, error) {
		for _, act := range acts {
			// If the ballot has an automatic end, the scheduler may have closed it already.
			_, err := ballotops.ActInBallot.Run(ctx, caller.Showing(p), elections, act)
			if err != nil && explain.Error(err).Reason != string(election.ReasonAlready) {
				return nil, err
			}
		}
		return nil, nil
	})
	if err == site.ErrJobRunning {
		return nil // the button was pressed twice
	}
	return err
}
