package votes

import (
	"net/url"
	"slices"
	"strings"

	"pyvnode/ledger/election"
	"pyvnode/ledger/sealed"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/vault"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

// voterData is what the page "voter" shows: what happened to one voter.
type voterData struct {
	ballotpage.View
	Story   *ballots.Story
	Reg     string
	Voter   *registry.NamedVoter // nil if the voter was taken off the roll
	Page    string               // the casting page's URL
	NewCard bool                 // their card was just made
	// Present is set if the ballot is a meeting, and the voter is present at it.
	Present bool
	Added   bool   // they were just added to the ballot
	Emailed bool   // their card was just emailed to whoever votes with it
	Unsent  string // why their new card could not be emailed
	Emails  bool   // a mailbox is set up
	Paused  bool   // emails are waiting, and none can be sent now
	registry.Proxies
	ProxyForm ballotpage.ProxyForm
}

// TrackingCode returns the code of the secret vote that counts, as the member's phone shows it, or "".
func (d voterData) TrackingCode() string {
	for _, e := range d.Story.Events {
		if e.Class == election.Counted {
			return strings.ReplaceAll(sealed.TrackingCode(e.Tracker), "-", " ")
		}
	}
	return ""
}

// RegistrationText returns the text key of a registration in the history. One that replaces another is
// named for what it changed.
func (d voterData) RegistrationText(now *ballots.Registers) string {
	if now == nil || now.Replaces == nil {
		return "voter.registered"
	}
	at := slices.IndexFunc(d.Story.Events, func(e ballots.ToldEvent) bool {
		return e.Registers != nil && e.Reg != nil && *e.Reg == *now.Replaces
	})
	if at < 0 {
		return "voter.changed"
	}

	switch before := d.Story.Events[at].Registers; {
	case now.Proxy != before.Proxy && now.Proxy == "":
		return "voter.proxy-ended"
	case now.Proxy != before.Proxy:
		return "voter.proxy-appointed"
	case now.Card != nil && before.Card != nil:
		return "voter.card-replaced"
	}
	return "voter.changed"
}

// WithdrawalText returns the text key of the button that writes a withdrawal, named for its effect.
// It returns "" if the page has no such button.
func (d voterData) WithdrawalText() string {
	votesAtOwnDesk := d.Voter.Desk != nil && *d.Voter.Desk == d.Node
	switch {
	case d.Voter.Stands == election.ActionWithdraw:
		return ""
	case d.Opened == nil:
		return "voter.off"
	case d.IsMeeting:
		return ""
	case votesAtOwnDesk:
		return "desk.withdraw"
	case d.Voter.Contested:
		return ""
	}
	return "voter.contest"
}

func (h *Handlers) showVoter(x *web.Exchange) error {
	query := x.URL.Query()
	return h.showVoterWith(x, voterData{Reg: x.PathValue("reg"), NewCard: query.Has("card"), Emailed: query.Has("emailed"), Added: query.Has("added")})
}

// showVoterWith shows the page of the voter data.Reg, with the news that data has.
func (h *Handlers) showVoterWith(x *web.Exchange, data voterData) error {
	b, err := h.Ballots.FromPath(x, "voter")
	if err != nil {
		return err
	}
	data.View = b
	data.Page = h.Ballots.VotingPage()
	email := h.Mail.Status()
	data.Emails = email.Mailbox != nil
	data.Paused = email.Paused()
	return h.Ballots.WithRegistry(x, func(r *registry.Registry) error {
		data.Story, err = r.Elections.Explain(x.Context(), ballots.ExplainQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: b.ID.String()}, What: data.Reg, NoProofs: true}, nil)
		if err != nil {
			return err
		}
		if data.Story.Voter == "" {
			return x.ShowPageAs(data.ProxyForm.Status(), "voter", data)
		}
		err := r.EachVoter(x.Context(), registry.OfVoters{Ballot: b.ID.String(), Voter: data.Story.Voter}, nil, func(n *registry.NamedVoter) {
			data.Voter = new(*n)
		})
		if err != nil {
			return err
		}
		if data.Voter != nil && b.IsMeeting {
			found, err := h.Ballots.Meetings(x).Attendees(x.Context(), ballots.AttendeesQuestion{Meeting: b.ID.String(), Card: data.Voter.Card}, nil)
			if err != nil {
				return err
			}
			data.Present = len(found) == 1 && found[0].Present
		}
		if data.Voter != nil {
			if data.Proxies, err = r.ProxiesOf(x.Context(), b.BallotStatus, data.Voter.VoterID, data.Voter.Proxy); err != nil {
				return err
			}
		}
		return x.ShowPageAs(data.ProxyForm.Status(), "voter", data)
	})
}

// reissueCard makes a new card for a voter, or registers one that the voter made.
func (h *Handlers) reissueCard(x *web.Exchange) error {
	of := registry.Reissue{
		Ballot: x.PathValue("ballot"),
		Voter:  x.PathValue("reg"),
		Key:    strings.ReplaceAll(x.PostFormValue("key"), " ", ""),
	}
	return h.Ballots.WithRegistry(x, func(r *registry.Registry) error {
		done, err := h.reissue(x, r, of)
		if err != nil {
			return err
		}
		if !site.IsConfirmed(x) {
			return site.ShowStep(x, h.describeNewCard(x, r, done, site.Step{Do: "voter.card", Back: voterPath(of.Ballot, of.Voter)}))
		}
		return x.Redirect(voterPath(of.Ballot, done.Voter) + "?card=new")
	})
}

// voterPath returns the path of the page "voter". voter is the ID of a voter or of their registration.
func voterPath(ballot, voter string) string {
	return "/elections/" + ballot + "/voter/" + url.PathEscape(voter)
}

// reissue issues a card if the user has confirmed that, and otherwise returns the plan, with names.
func (h *Handlers) reissue(x *web.Exchange, r *registry.Registry, of registry.Reissue) (*ballots.Acted, error) {
	of.DryRun = !site.IsConfirmed(x)
	if err := h.setVotingPage(x, r); err != nil {
		return nil, err
	}
	done, err := ballotops.ReissueCard.Run(x.Context(), h.Caller(x), r, ballotops.NewCard{Reissue: of, Keep: cardSaver(x, r.Vault)})
	if err != nil || !of.DryRun {
		return done, err
	}
	return done, r.NameVoters(x.Context(), done)
}

// describeNewCard says what a new card changes.
func (h *Handlers) describeNewCard(x *web.Exchange, r *registry.Registry, plan *ballots.Acted, q site.Step) site.Step {
	q.Who, q.Of, q.Kept, q.Changes, q.Notes = r.NameOf(plan), plan.Ballot.Title, true, plan.Changes, plan.Warnings
	if doubt := r.Doubt(); doubt != "" {
		q.Notes = append(q.Notes, doubt)
	} else {
		q.Changes = append(q.Changes, x.Text("voter.leads", "Page", r.Page))
	}
	return q
}

// registerPerson registers a person for a ballot.
func (h *Handlers) registerPerson(x *web.Exchange) error {
	return h.WithVaultEntry(x, func(open *vault.Vault, e vault.Entry) error {
		r := &registry.Registry{Elections: h.Elections(x), Genesis: h.Reader().Genesis(), Names: h.Ballots.DeskNames(x), Commands: h.Commands, Vault: open}
		if err := h.setVotingPage(x, r); err != nil {
			return err
		}
		of, err := h.Ballots.Named(x, "person", e.Ballot)
		if err != nil {
			return err
		}
		by := x.PostFormValue("by")
		if of.Opened != nil && !site.IsConfirmed(x) { // before the opening, a registration can be undone
			plan, err := ballotops.RegisterVoter.Run(x.Context(), h.Caller(x), r, ballotops.Registration{Entry: &e, By: by})
			if err != nil {
				return err
			}
			if err := r.NameVoters(x.Context(), plan); err != nil {
				return err
			}
			return site.ShowStep(x, h.describeNewCard(x, r, plan, site.Step{Do: "person.register", Back: "/voters/person/" + e.ID.String()}))
		}
		done, err := ballotops.RegisterVoter.Run(x.Context(), h.Caller(x), r, ballotops.Registration{Entry: &e, By: by, Keep: cardSaver(x, r.Vault)})
		if err != nil {
			return err
		}
		return x.Redirect(voterPath(e.Ballot, done.Voter) + "?card=new")
	})
}
