package votes

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/mail"
	"pyvnode/node/services/operations"
)

// proxyChange is a request to appoint or end a proxy.
type proxyChange struct {
	ballotpage.View
	voter  *registry.NamedVoter
	holder *registry.NamedVoter // nil to end the proxy
}

// needsNewCard reports whether the change replaces the voter's card, because the person who must not
// vote any more could otherwise go on using it.
func (c *proxyChange) needsNewCard() bool {
	if c.InSession() {
		return true
	}
	endsProxyAfterOpening := c.holder == nil && c.Opened != nil
	return endsProxyAfterOpening && c.voter.Card != nil
}

// giveProxy appoints or ends a proxy after one confirmation. On request, it also emails the card to
// the new holder.
func (h *Handlers) giveProxy(x *web.Exchange) error {
	change, err := h.readProxyChange(x)
	if err != nil {
		return err
	}

	var email proxyEmail
	if change.holder != nil && x.PostFormValue("email") != "" {
		if email, err = h.planProxyEmail(x, change); err != nil {
			return err
		}
	}

	step, err := h.changeProxy(x, change)
	if err != nil {
		return err
	}
	if !site.IsConfirmed(x) {
		step.Changes = append(step.Changes, email.changes...)
		step.Notes = append(step.Notes, email.notes...)
		if email.mailing != nil {
			step.Do = "voter.give-and-email"
		}
		return site.ShowStep(x, step)
	}

	page := voterPath(change.ID.String(), change.voter.VoterID)
	switch {
	case email.mailing != nil:
		if _, err := h.sendMail(x, *email.mailing); err != nil {
			p := explain.Error(err)
			return problem.Refuse(p.Class, p.Reason, x.Text("voter.email-later"), "%s", x.Text("voter.email-failed", "Reason", p.Message))
		}
		page += "?emailed"
	case change.needsNewCard():
		page += "?card=new"
	}
	return x.Redirect(page)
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

// changeProxy carries out a change if the user has confirmed it. It returns the page that asks them.
func (h *Handlers) changeProxy(x *web.Exchange, c *proxyChange) (step site.Step, err error) {
	ballot, voter, holder := c.ID.String(), c.voter.Reg.String(), ""
	step = site.Step{Do: "voter.in-person", Who: c.voter.Name(), Of: c.Title, Back: voterPath(ballot, voter), Kept: true}
	if c.holder != nil {
		holder = c.holder.Reg.String()
		step.Do = "voter.give"
	}

	err = h.Ballots.WithRegistry(x, func(r *registry.Registry) (err error) {
		var plan *ballots.Acted
		if c.needsNewCard() {
			plan, err = h.reissue(x, r, registry.Reissue{Ballot: ballot, Voter: voter, Holder: holder, InPerson: holder == ""})
			if err == nil {
				step = h.describeNewCard(x, r, plan, step)
			}
			return err
		}

		of := registry.Proxy{Ballot: ballot, Voter: voter, Holder: holder, InPerson: holder == "", DryRun: !site.IsConfirmed(x)}
		if plan, err = operations.GiveProxy.Run(x.Context(), h.Caller(x), r, of); err != nil {
			return err
		}
		step.Changes, step.Notes = plan.Changes, plan.Warnings
		return r.NameVoters(x.Context(), plan)
	})
	return step, err
}

// proxyEmail is the plan for emailing a card to a proxy holder who is about to be appointed.
type proxyEmail struct {
	mailing *mail.Mailing // nil if the card cannot be emailed, and notes says why
	// changes and notes are shown on the confirmation page.
	changes, notes []string
}

func (h *Handlers) planProxyEmail(x *web.Exchange, c *proxyChange) (proxyEmail, error) {
	report, err := h.sendMail(x, mail.Mailing{Kind: mail.Card, Of: c.ID.String(), DryRun: true})
	if err != nil {
		return proxyEmail{}, err
	}
	voter, holder := recipientIn(report, c.voter), recipientIn(report, c.holder)

	var obstacle string
	switch address := h.Status().Address; {
	case report.Blocked != nil:
		obstacle = report.Blocked.Message
	case address != nil && health.AwaitsPhone(address):
		obstacle = problem.MessageOf(health.ErrNoPhone)
	case holder.Address == "" || holder.Obstacle == mail.BadAddress:
		obstacle = x.Text("voter.email-no-address", "Name", c.holder.Name())
	case voter.Obstacle == mail.NoCard:
		obstacle = x.Text("voter.email-no-card", "Name", c.voter.Name())
	}
	if obstacle != "" {
		return proxyEmail{notes: []string{x.Text("voter.email-impossible", "Reason", obstacle)}}, nil
	}

	// A code stays at the one address that it may have reached.
	mayBeElsewhere := !voter.MayChangeAddress && (voter.Obstacle != "" || !strings.EqualFold(voter.Address, holder.Address))
	email := proxyEmail{mailing: &mail.Mailing{
		Kind:    mail.Card,
		Of:      c.ID.String(),
		Only:    c.voter.VoterID,
		ToProxy: true,
		Replace: mayBeElsewhere && !c.needsNewCard(),
		Shared:  true,
	}}
	if email.mailing.Replace {
		email.changes = append(email.changes, x.Text("voter.email-replaces", "Name", c.voter.Name()))
	}
	email.changes = append(email.changes, x.Text("voter.email-goes", "Name", c.holder.Name(), "Address", holder.Address))
	if holder.Shared {
		email.notes = append(email.notes, x.Text("voter.email-shared"))
	}
	return email, nil
}

// recipientIn returns a voter's row in a mailing. It is zero if the mailing leaves them out.
func recipientIn(report *mail.Report, voter *registry.NamedVoter) mail.Recipient {
	i := slices.IndexFunc(report.Recipients, func(r mail.Recipient) bool { return r.ID == voter.VoterID })
	if i < 0 {
		return mail.Recipient{}
	}
	return report.Recipients[i]
}

func (h *Handlers) sendMail(x *web.Exchange, m mail.Mailing) (*mail.Report, error) {
	return operations.SendMail.Run(x.Context(), h.Caller(x), mail.Sender{Service: h.Mail, Elections: h.Elections(x)}, m)
}
