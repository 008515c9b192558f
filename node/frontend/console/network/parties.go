package network

import (
	"slices"

	"pyvnode/ledger"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

func (h *Handlers) partiesRoutes() []web.Route {
	return []web.Route{
		{Pattern: "GET /parties", Camera: true, Handle: h.showParties},
		{Pattern: "GET /api/parts/parties", Quiet: true, Handle: h.followParties},
		{Pattern: "POST /parties/invite", Needs: users.Admin, Handle: h.inviteParty},
		{Pattern: "POST /parties/uninvite", Needs: users.Admin, Handle: h.uninviteParty},
		{Pattern: "POST /parties/propose", Needs: users.Admin, Handle: h.proposeChange},
		{Pattern: "POST /parties/approve", Needs: users.Admin, Handle: h.approveChange},
		{Pattern: "POST /parties/withdraw", Needs: users.Admin, Handle: h.withdrawChange},
		{Pattern: "POST /parties/finish", Needs: users.Admin, Handle: h.finishChange},
	}
}

// partiesData is the data of the page "parties": pending changes, their forms, and the history.
type partiesData struct {
	*change.Status
	Form    *web.Form
	Admin   bool
	Genesis *ledger.Genesis
	Now     change.Period
	Own     change.PartyChange // zero if this node is not a party
	Guests  []partyGuest
	// Nearby is the text key of a warning that not everybody can reach this node, or empty.
	Nearby  string
	Books   []books.ListedBook
	Holders []string // the parties that could hold a role in a book

	PlanRefused bool // Form is the form that proposes a change
}

// partyGuest is an invitation for a new key.
type partyGuest struct {
	change.Invited
	Text     string
	Replaces bool // the guest is a party already
}

// MayPropose reports whether the user can invite keys and propose changes now.
func (d partiesData) MayPropose() bool {
	joining := d.Answered != nil && !d.Answered.Expired && d.Answered.ID != d.Network
	networkIsOpen := d.State == change.Active || d.State == change.Carrying
	hasOwnProposal := slices.ContainsFunc(d.Proposals, func(p *change.Proposal) bool { return p.Own })
	return d.Admin && d.Signer && !joining && !d.Waits() && networkIsOpen && !hasOwnProposal
}

// Waits reports whether this node is a newcomer that waits to join.
func (d partiesData) Waits() bool { return d.warning(health.Invited) != nil }

// CannotJoin returns the warning for a newcomer that has records or a network of its own, or nil.
func (d partiesData) CannotJoin() *health.Warning { return d.warning(health.CannotJoin) }

func (d partiesData) warning(reason string) *health.Warning {
	for i, w := range d.Warnings {
		if w.Reason == reason {
			return &d.Warnings[i]
		}
	}
	return nil
}

// Unnamed reports whether this node's party has no name yet.
func (d partiesData) Unnamed() bool { return d.Own.Name == d.Own.Key.String() }

func (h *Handlers) partiesData(x *web.Exchange) (d partiesData, err error) {
	if d.Status, err = h.Node.Parties().Status(x.Context()); err != nil {
		return d, err
	}
	d.Admin, d.Now = x.HasRole(users.Admin), d.History[len(d.History)-1]
	d.Now.Parties = slices.DeleteFunc(slices.Clone(d.Now.Parties), func(p change.PartyChange) bool { return p.Change == change.Removed })
	d.Genesis = h.Reader().Genesis()
	slices.Reverse(d.History)
	own, _ := h.Reader().Own()
	for _, p := range d.Now.Parties {
		if d.Holders = append(d.Holders, p.Name); p.Key == own {
			d.Own = p
		}
	}
	if !d.MayPropose() {
		return d, nil
	}
	for _, invited := range d.Invited {
		guest := partyGuest{Invited: invited, Replaces: slices.Contains(d.Holders, invited.Party)}
		if i := h.Node.Founding().Invitation(invited.ID); i != nil {
			guest.Text = i.String()
			_, d.Nearby = reachedAt(i.Addrs)
		}
		if d.Guests = append(d.Guests, guest); guest.Key != nil && !guest.Replaces {
			d.Holders = append(d.Holders, guest.Party)
		}
	}
	d.Books, err = h.BooksFor(nil).List(x.Context(), books.ListBooks{}, nil)
	d.Books = slices.DeleteFunc(d.Books, func(b books.ListedBook) bool { return !b.Official || b.Continued })
	return d, err
}

func (h *Handlers) showParties(x *web.Exchange) error {
	d, err := h.partiesData(x)
	if err != nil {
		return err
	}
	return x.ShowPage("parties", d)
}

func (h *Handlers) followParties(x *web.Exchange) error {
	return h.FollowParts(x, "parties", func(x *web.Exchange) (any, error) { return h.partiesData(x) }, "changes", "guests", "plan", "history")
}

// backToParties returns to the page after an action, and shows the action's error there.
func (h *Handlers) backToParties(x *web.Exchange, failed error) error {
	if failed == nil {
		return x.Redirect("/parties")
	}
	if p := explain.Error(failed); p.Class == problem.ClassFailure && p.Hint == "" {
		return failed
	}
	d, err := h.partiesData(x)
	if err != nil {
		return err
	}
	d.Form = x.TypedForm()
	d.Form.FailWith("", failed)
	d.PlanRefused = x.URL.Path == "/parties/propose"
	return x.ShowPageAs(d.Form.Status(), "parties", d)
}

func (h *Handlers) inviteParty(x *web.Exchange) error {
	name := x.PostFormValue("name")
	err := operations.InviteParty.Do(x.Context(), h.Caller(x), h.Node.Parties(), name)
	if err == nil {
		err = h.becomeReachable(x)
	}
	return h.backToParties(x, err)
}

func (h *Handlers) uninviteParty(x *web.Exchange) error {
	party := x.PostFormValue("guest")
	if !site.IsConfirmed(x) {
		return site.ShowStep(x, site.Step{
			Do:      "parties.uninvite",
			Who:     party,
			Of:      x.Text("parties.title"),
			Back:    "/parties",
			Changes: []string{x.Text("parties.uninvite-means")},
		})
	}
	return h.backToParties(x, operations.UninviteParty.Do(x.Context(), h.Caller(x), h.Node.Parties(), party))
}

// readPlan reads the form that proposes a change.
func readPlan(x *web.Exchange) change.Plan {
	form := x.TypedForm()
	plan := change.Plan{
		Add: x.PostForm["add"], Replace: x.PostForm["replace"], Remove: x.PostForm["remove"], Abandon: x.PostForm["abandon"],
		Party: form.Value("party"), Force: form.Value("force") != "", Private: form.Has("readers", "members"),
	}
	for _, id := range x.PostForm["book"] {
		b := change.BookRoles{Book: id, Writer: form.Value("writer-" + id), Trustees: x.PostForm["trustee-"+id], Approver: form.Value("approver-" + id)}
		if above := form.Value("above-" + id); above != "" {
			b.Above = []string{above}
		}
		if b.Writer+b.Approver != "" || len(b.Trustees)+len(b.Above) > 0 {
			plan.Books = append(plan.Books, b)
		}
	}
	return plan
}

func (h *Handlers) proposeChange(x *web.Exchange) error {
	plan := readPlan(x)
	if x.PostFormValue("rotate") != "" {
		if err := operations.CreateKey.Do(x.Context(), h.Caller(x), "", func(*operations.Note) error { return h.Node.CreateNextKey() }); err != nil {
			return err
		}
		own, _ := h.Reader().Own()
		plan.Replace = append(slices.Clone(plan.Replace), own.String())
	}
	return h.confirmProposal(x, "parties.propose", func(dryRun bool) (*change.Proposal, error) {
		plan.DryRun = dryRun
		return operations.ProposeChange.Run(x.Context(), h.Caller(x), h.Node.Parties(), plan)
	})
}

func (h *Handlers) approveChange(x *web.Exchange) error {
	return h.confirmProposal(x, "parties.approve", func(dryRun bool) (*change.Proposal, error) {
		return operations.ApproveChange.Run(x.Context(), h.Caller(x), h.Node.Parties(), change.Approval{Proposal: x.PostFormValue("proposal"), Force: x.PostFormValue("force") != "", DryRun: dryRun})
	})
}

// needsForce returns the message of a refusal that the user may override, or "".
func needsForce(err error) string {
	if err == nil {
		return ""
	}
	p := explain.Error(err)
	if p.ToDo == nil || p.ToDo.Task != problem.GiveOption || p.ToDo.On[0] != "force" {
		return ""
	}
	return p.Message + ": " + p.Hint
}

// confirmProposal shows a change, and proposes or approves it once the user has confirmed.
func (h *Handlers) confirmProposal(x *web.Exchange, title string, act func(dryRun bool) (*change.Proposal, error)) error {
	p, err := act(true)
	if warning := needsForce(err); warning != "" {
		return site.ShowStep(x, site.Step{
			Do:     "parties.insist",
			Of:     x.Text("parties.title"),
			Back:   "/parties",
			Notes:  []string{warning},
			Risk:   x.Text("parties.insist-risk"),
			Fields: []site.Field{{Name: "force", Value: "yes"}},
		})
	}
	if err != nil {
		return h.backToParties(x, err)
	}
	if x.PostFormValue("seen") == "" || !site.IsConfirmed(x) {
		// The earlier confirmation covered only overriding a refusal, so the change needs its own.
		x.PostForm.Del(site.ConfirmedField)
		step := site.Step{Do: title, Of: x.Text("parties.title"), Back: "/parties", Kept: true, Change: p, Fields: []site.Field{{Name: "seen", Value: "yes"}},
			Changes: []string{x.Text("parties.means", "Count", p.Needed)}}
		if !p.Own {
			step.Notes = []string{x.Text("parties.phone", "Party", p.Proposer)}
			step.Risk = x.Text("parties.phone-risk")
		}
		step.Notes = append(step.Notes, p.Warnings...)
		return site.ShowStep(x, step)
	}
	p, err = act(false)
	if err == nil && len(p.ApprovedBy) >= p.Needed && len(p.Waiting)+len(p.LooseEnds) == 0 {
		return h.redirectAfterRestart(x, "/parties")
	}
	return h.backToParties(x, err)
}

func (h *Handlers) withdrawChange(x *web.Exchange) error {
	if !site.IsConfirmed(x) {
		return site.ShowStep(x, site.Step{Do: "parties.withdraw", Of: x.Text("parties.title"), Back: "/parties", Changes: []string{x.Text("parties.withdraw-means")}})
	}
	return h.backToParties(x, operations.WithdrawChange.Do(x.Context(), h.Caller(x), h.Node.Parties(), operations.None{}))
}

func (h *Handlers) finishChange(x *web.Exchange) error {
	f := change.Finishing{By: x.PostFormValue("by"), Follow: x.PostFormValue("follow") != ""}
	if !site.IsConfirmed(x) {
		step := site.Step{Do: "parties.finish", Of: x.Text("parties.title"), Back: "/parties", Notes: []string{x.Text("parties.finish-means")}}
		step.Risk = x.Text("parties.finish-risk")
		if f.Follow {
			step.Do, step.Notes = "parties.follow", []string{x.Text("parties.follow-means")}
			step.Risk = x.Text("parties.follow-risk")
		} else if f.By != "" {
			step.Do, step.Notes = "parties.take-over", []string{x.Text("parties.take-over-means", "Party", f.By)}
			step.Risk = x.Text("parties.take-over-risk")
		}
		return site.ShowStep(x, step)
	}
	return h.backToParties(x, operations.FinishChange.Do(x.Context(), h.Caller(x), h.Node.Parties(), f))
}
