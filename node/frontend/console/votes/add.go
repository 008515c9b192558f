package votes

import (
	"errors"
	"strconv"

	"github.com/google/uuid"

	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/members"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/apps/ballots/roll"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/mail"
	"pyvnode/node/services/serviceops"
)

// addData is the data of the page "add", which adds one member to a ballot.
type addData struct {
	ballotpage.View
	Form       *web.Form
	Candidates []registry.Candidate // one page of them
	Next       int                  // where the next page begins; 0 at the end
	Emails     bool                 // a mailbox is set up
}

func (h *Handlers) showAddMember(x *web.Exchange) error {
	b, err := h.Ballots.FromPath(x, "add")
	if err != nil {
		return err
	}
	if !vault.Exists(h.Data) { // the other page makes one
		return x.Redirect(b.Path() + "/list")
	}
	return h.showAddMemberWith(x, b, web.NewForm())
}

func (h *Handlers) showAddMemberWith(x *web.Exchange, b ballotpage.View, form *web.Form) error {
	data := addData{View: b, Form: form, Emails: h.Mail.Status().Mailbox != nil}
	err := h.Ballots.WithRegistry(x, func(r *registry.Registry) error {
		all, err := r.Candidates(x.Context(), b.ID.String())
		data.Candidates, data.Next = site.PageOf(x, all)
		return err
	})
	if err != nil {
		return err
	}
	return x.ShowPageAs(form.Status(), "add", data)
}

// addMember adds one person, and emails or prints their card. It asks first only if there are doubts.
func (h *Handlers) addMember(x *web.Exchange) error {
	b, err := h.Ballots.FromPath(x, "add")
	if err != nil {
		return err
	}
	form := x.TypedForm()
	member := readChosenMember(x, form)
	if form.Failed() {
		return h.showAddMemberWith(x, b, form)
	}

	ask := registry.Addition{Ballot: b.ID.String(), Member: member, Way: form.Value("way"), Confirmed: site.IsConfirmed(x)}
	added, err := h.registerMember(x, b, ask)
	if bad, ok := errors.AsType[*vault.FieldError](err); ok {
		form.Fail(bad.Field, web.Sentence(bad.Detail))
	} else if errors.As(err, new(*problem.RefusedError)) {
		form.FailWith("", err)
	}

	switch {
	case form.Failed():
		return h.showAddMemberWith(x, b, form)
	case err != nil:
		return err
	case added.VoterID == "":
		return site.ShowStep(x, site.Step{Do: "add.do", Who: added.Name, Of: b.Title, Back: b.Path() + "/add", Kept: true, Notes: added.Doubts})
	}
	return h.deliverFirstCard(x, b, added)
}

// readChosenMember returns the member whose button was pressed, or else the typed details. The
// typed weight belongs to either. It records errors in the form.
func readChosenMember(x *web.Exchange, form *web.Form) (m members.Member) {
	var err error
	if text := form.Value("weight"); text != "" {
		m.Weight, err = strconv.ParseInt(text, 10, 64)
		if err != nil || m.Weight < 1 || m.Weight > roll.MaxWeight {
			form.Fail("weight", x.Text("member.bad-weight", "Most", roll.MaxWeight))
		}
	}

	if id := form.Value("member"); id != "" {
		if m.ID, err = uuid.Parse(id); err != nil {
			form.FailWith("", vault.ErrNoEntry)
		}
		return m
	}

	m.Person.Name = vault.Clean(form.Value("name"))
	if m.Person.Name == "" {
		form.Fail("name", x.Text("member.no-name"))
	}
	m.Person.Email = vault.Clean(form.Value("email"))
	if m.Person.Email != "" && !roll.IsEmail(m.Person.Email) {
		form.Fail("email", x.Text("member.bad-email"))
	}
	return m
}

func (h *Handlers) registerMember(x *web.Exchange, b ballotpage.View, ask registry.Addition) (added *registry.Added, err error) {
	h.adding.Lock()
	defer h.adding.Unlock()
	if h.IsRunning(ballotpage.ListJobName(b.ID)) {
		return nil, site.ErrJobRunning
	}

	err = h.Ballots.WithRegistry(x, func(r *registry.Registry) error {
		if err := h.setVotingPage(x, r); err != nil {
			return err
		}
		added, err = ballotops.AddMember.Run(x.Context(), h.Caller(x), r, ask)
		return err
	})
	return added, err
}

// deliverFirstCard emails a new voter's card, or responds with the card to print if they cannot have
// emails. The voter is on the roll by now, so a failure leads to their page, which offers both ways again.
func (h *Handlers) deliverFirstCard(x *web.Exchange, b ballotpage.View, added *registry.Added) error {
	page := voterPath(b.ID.String(), added.VoterID)

	if !added.Emailable || h.Mail.Status().Mailbox == nil {
		if err := h.sendPrintout(x, PrintRequest{voter: added.VoterID}); err != nil {
			return x.Redirect(page + "?added&card=new") // the button there reports the error
		}
		return nil
	}

	err := h.Mail.CardObstacle(x.Context())
	if err == nil {
		card := mail.Mailing{Kind: mail.Card, Of: b.ID.String(), Only: added.VoterID}
		err = serviceops.SendMail.Do(x.Context(), h.Caller(x), h.sender(x), card)
	}
	if err != nil {
		return h.showVoterWith(x, voterData{Reg: added.VoterID, Added: true, NewCard: true, Unsent: problem.MessageOf(err)})
	}
	return x.Redirect(page + "?added&emailed")
}
