package votes

import (
	"cmp"
	"strings"

	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/registry"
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
	change, err := h.readProxyChange(x)
	if err != nil {
		return err
	}
	if change.voter.Card == nil {
		return h.changeDeskProxy(x, change)
	}
	return h.handOverCard(x, change)
}

// readProxyChange looks up the members that a request names. The voter is in the path or in the form.
func (h *Handlers) readProxyChange(x *web.Exchange) (*proxyChange, error) {
	b, err := h.Ballots.FromPath(x, "voter")
	if err != nil {
		return nil, err
	}

	change := &proxyChange{View: b}
	voter := cmp.Or(x.PathValue("reg"), strings.TrimSpace(x.PostFormValue("voter")))
	holder := strings.TrimSpace(x.PostFormValue("holder"))
	return change, h.Ballots.WithRegistry(x, func(r *registry.Registry) (err error) {
		change.voter, err = r.FindVoter(x.Context(), b.ID.String(), voter, nil)
		if err == nil && (holder != "" || x.PathValue("reg") == "") { // only a member's own page ends a proxy
			change.holder, err = r.FindVoter(x.Context(), b.ID.String(), holder, nil)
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
			return err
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
