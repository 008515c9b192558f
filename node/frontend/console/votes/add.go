package votes

import (
	"context"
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
	return h.showAddMemberWith(x, b, site.NewOnceForm())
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
	added, err := h.adding.Do(h.Site, x, func(ctx context.Context) (addition, error) {
		return h.addAndEmail(ctx, x, b, ask)
	})
	if bad, ok := errors.AsType[*vault.FieldError](err); ok {
		form.Fail(bad.Field, web.Sentence(bad.Detail))
	} else if errors.As(err, new(*problem.RefusedError)) {
		form.FailWith("", err)
	}

	doubt, doubtful := errors.AsType[*doubtError](err)
	switch {
	case doubtful:
		return site.ShowStep(x, site.Step{Do: "add.do", Who: doubt.Name, Of: b.Title, Back: b.Path() + "/add", Kept: true, Notes: doubt.Doubts})
	case form.Failed():
		return h.showAddMemberWith(x, b, form)
	case err != nil:
		return err
	}
	return h.showAddition(x, b, added)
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

// addition is the outcome of adding a member. It stays in memory while the vault is locked, so it has
// no personal data.
type addition struct {
	voterID string
	onPaper bool   // they cannot have emails
	unsent  string // why their card could not be emailed
}

// doubtError reports that nobody was added, because the officer has to confirm some doubts first.
type doubtError struct{ *registry.Added }

func (*doubtError) Error() string { return "the addition needs a confirmation" }

// addAndEmail registers a member, and emails their card if that is possible.
func (h *Handlers) addAndEmail(ctx context.Context, x *web.Exchange, b ballotpage.View, ask registry.Addition) (addition, error) {
	if h.IsRunning(ballotpage.ListJobName(b.ID)) {
		return addition{}, site.ErrJobRunning
	}
	var added *registry.Added
	err := h.Ballots.WithRegistry(x, func(r *registry.Registry) (err error) {
		if err := h.setVotingPage(x, r); err != nil {
			return err
		}
		added, err = ballotops.AddMember.Run(ctx, h.Caller(x), r, ask)
		return err
	})
	if err != nil {
		return addition{}, err
	}
	if added.VoterID == "" {
		return addition{}, &doubtError{added}
	}

	done := addition{voterID: added.VoterID, onPaper: !added.Emailable || h.Mail.Status().Mailbox == nil}
	if done.onPaper {
		return done, nil
	}
	if err = h.Mail.CardObstacle(ctx); err == nil {
		card := mail.Mailing{Kind: mail.Card, Of: b.ID.String(), Only: added.VoterID}
		err = serviceops.SendMail.Do(ctx, h.Caller(x), h.sender(x), card)
	}
	if err != nil {
		done.unsent = problem.MessageOf(err)
	}
	return done, nil
}

// showAddition responds with a new voter's page, or with their card to print. The voter is on the roll
// by now, so a failure leads to their page, which offers both ways again.
func (h *Handlers) showAddition(x *web.Exchange, b ballotpage.View, added addition) error {
	page := voterPath(b.ID.String(), added.voterID)
	switch {
	case added.unsent != "":
		return h.showVoterWith(x, voterData{Reg: added.voterID, Added: true, NewCard: true, Unsent: added.unsent})
	case !added.onPaper:
		return x.Redirect(page + "?added&emailed")
	}

	if err := h.sendPrintout(x, PrintRequest{voter: added.voterID}); err != nil {
		return x.Redirect(page + "?added&card=new") // the button there reports the error
	}
	return nil
}
