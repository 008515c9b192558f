package votes

import (
	"errors"

	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/problem"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/mail"
	"pyvnode/node/services/serviceops"
)

// proxyChange is a request to appoint or end a proxy.
type proxyChange struct {
	ballotpage.View
	voter  *registry.NamedVoter
	holder *registry.NamedVoter // nil to end the proxy
}

// step returns the page that asks for confirmation, without the change's effects.
func (c *proxyChange) step() site.Step {
	step := site.Step{Do: "voter.give", Who: c.voter.Name(), Of: c.Title, Back: voterPath(c.ID.String(), c.voter.VoterID), Kept: true}
	if c.holder == nil {
		step.Do = "voter.in-person"
	}
	return step
}

// request returns the change as the registry takes it. It is a dry run until the user has confirmed it.
func (c *proxyChange) request(x *web.Exchange) registry.Proxy {
	of := registry.Proxy{Ballot: c.ID.String(), Voter: c.voter.VoterID, InPerson: c.holder == nil, DryRun: !site.IsConfirmed(x)}
	if c.holder != nil {
		of.Holder = c.holder.VoterID
	}
	return of
}

// giveProxy appoints, moves or ends a proxy after one confirmation.
func (h *Handlers) giveProxy(x *web.Exchange) error {
	form := ballotpage.TypedProxyForm(x)
	change, err := h.readProxyChange(x, form)
	if err != nil {
		return err
	}
	if form.Failed() {
		return h.showProxyMistake(x, change, form)
	}

	if change.voter.Card == nil {
		err = h.changeDeskProxy(x, change)
	} else {
		err = h.handOverCard(x, change)
	}
	refusal, refused := errors.AsType[*problem.RefusedError](err)
	switch {
	case !refused:
		return err
	case refusal.Reason == "unchanged" && site.IsConfirmed(x): // the button was pressed twice
		return x.Redirect(change.pathAfterRepeat())
	case change.holder == nil:
		form.FailWith("", err)
	default:
		form.FailWith("holder", err)
	}
	return h.showProxyMistake(x, change, form)
}

// pathAfterRepeat returns the voter's page. It offers any new card, which may not have been emailed.
func (c *proxyChange) pathAfterRepeat() string {
	if c.voter.Card == nil {
		return c.step().Back
	}
	return c.step().Back + "?card=new"
}

// showProxyMistake shows a refused form on a page that has it.
func (h *Handlers) showProxyMistake(x *web.Exchange, c *proxyChange, form ballotpage.ProxyForm) error {
	switch {
	case c.IsMeeting && x.PathValue("reg") == "":
		return h.ShowRefusedProxy(x, form)
	case c.voter == nil: // only a meeting has a form that asks for the voter
		return web.BadRequest("open the member's page, and appoint the proxy there", "the request names no single member")
	}
	return h.showVoterWith(x, voterData{Reg: c.voter.VoterID, ProxyForm: form})
}

// readProxyChange looks up the members that a request names, and records mistakes in the form. The voter
// is in the path or in the form.
func (h *Handlers) readProxyChange(x *web.Exchange, form ballotpage.ProxyForm) (*proxyChange, error) {
	b, err := h.Ballots.FromPath(x, "voter")
	if err != nil {
		return nil, err
	}

	change := &proxyChange{View: b}
	voter := x.PathValue("reg")
	endsProxy := voter != "" && x.PostFormValue("holder") == "" // only a member's own page ends a proxy
	return change, h.Ballots.WithRegistry(x, func(r *registry.Registry) (err error) {
		if voter != "" {
			change.voter, err = r.FindVoter(x.Context(), b.ID.String(), voter, nil)
		} else {
			change.voter, err = form.FindMember(x, r, b, "voter")
		}
		if err == nil && !endsProxy {
			change.holder, err = form.FindMember(x, r, b, "holder")
		}
		return err
	})
}

// changeDeskProxy changes the proxy of a voter who has no card.
func (h *Handlers) changeDeskProxy(x *web.Exchange, c *proxyChange) error {
	step := c.step()
	return h.Ballots.WithRegistry(x, func(r *registry.Registry) error {
		plan, err := ballotops.GiveProxy.Run(x.Context(), h.Caller(x), r, c.request(x))
		if err != nil {
			return r.NameVotersInError(x.Context(), c.ID.String(), err)
		}
		if site.IsConfirmed(x) {
			return x.Redirect(step.Back)
		}

		if err := r.NameVoters(x.Context(), plan); err != nil {
			return err
		}
		step.Changes = plan.Changes
		step.Notes = plan.Warnings
		return site.ShowStep(x, step)
	})
}

// handOverCard changes the proxy of a voter who has a card, and gives whoever now votes a new one.
func (h *Handlers) handOverCard(x *web.Exchange, c *proxyChange) error {
	done, err := serviceops.HandOverCard.Run(x.Context(), h.Caller(x), h.sender(x), c.request(x))
	if err != nil {
		return err
	}

	step := c.step()
	switch {
	case site.IsConfirmed(x) && done.Unsent != "":
		return x.Redirect(step.Back + "?card=new")
	case site.IsConfirmed(x):
		return x.Redirect(step.Back + "?emailed")
	}

	step.Changes = done.Changes
	step.Notes = done.Warnings
	if done.Unsent != "" {
		step.Notes = append(step.Notes, x.Text("voter.email-impossible", "Reason", done.Unsent))
	} else {
		step.Changes = append(step.Changes, x.Text("voter.email-goes", "Name", done.Name, "Address", done.Address))
	}
	if done.Notified != "" {
		step.Changes = append(step.Changes, x.Text("voter.email-notice", "Address", done.Notified))
	}
	if done.Shared {
		step.Notes = append(step.Notes, x.Text("voter.email-shared"))
	}
	if done.Unsent == "" && c.holder != nil {
		step.Do = "voter.give-and-email"
	}
	return site.ShowStep(x, step)
}

func (h *Handlers) sender(x *web.Exchange) mail.Sender {
	return mail.Sender{Service: h.Mail, Elections: h.Elections(x)}
}
