package ballotform

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"

	"github.com/google/uuid"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/drafts"
	"pyvnode/node/apps/ballots/members"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/health"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/mail"
)

// cardsField says how members get their cards: by email, unless it has the value cardsOnPaper.
const (
	cardsField   = "cards"
	cardsOnPaper = "paper"
)

// review is the data of the page "review", the last look at a draft before it is published.
type review struct {
	*Page
	Job    *site.Job // the last attempt to open it; may be nil
	AtOnce bool      // see [Page.opensAtOnce]

	// The remaining fields are set only with AtOnce.
	Members  int
	Coverage mail.Coverage
	Address  *health.Address
	Mailbox  *mail.Mailbox // nil until email is set up
	Message  string
	Letter   *mail.Letter // without the message
	Sampled  bool
	// Shown is the digest of the draft and the member list. The form sends it back, so that a
	// colleague's later edit is never opened unseen.
	Shown string

	ballot *ballots.BallotDraft
}

// opensAtOnce reports whether a draft can be published and opened in one step. Others need time in
// between: for partners, desks and proxies, to check weights, or until a planned start.
func (d *Page) opensAtOnce(b *ballots.BallotDraft) bool {
	return d.Sole && b.Meeting == nil && len(b.Desks) == 0 && b.Proxies == 0 && !b.Weights && b.Opens == ""
}

// ByEmail reports whether the officer wants the cards emailed.
func (d *Page) ByEmail() bool { return d.Form.Value(cardsField) != cardsOnPaper }

// pathThroughSetup returns a path that leads to next by way of the pages that set up whatever is still
// missing: the members, and then the mailbox.
func (e *Editor) pathThroughSetup(x *web.Exchange, data *Page, next string) string {
	if data.ByEmail() && e.Mail.Status().Mailbox == nil && x.HasRole(users.Admin) {
		next = "/mail?next=" + url.QueryEscape(next)
	}
	if list, err := e.memberList(); err == nil && len(list) == 0 && !data.Locked { // the review reports an error
		next = "/members/import?next=" + url.QueryEscape(next)
	}
	return next
}

// memberList returns no members while the vault is locked or missing.
func (e *Editor) memberList() (list []members.Member, err error) {
	err = e.Vault.Use(func(v *vault.Vault) error {
		list, err = members.List(v)
		return err
	})
	if errors.Is(err, vault.ErrLocked) {
		return nil, nil
	}
	return list, err
}

// readReview validates a draft again, and collects what opening it would do.
func (e *Editor) readReview(x *web.Exchange, d drafts.Draft) (*review, error) {
	page, err := e.pageOf(x, d)
	if err != nil {
		return nil, err
	}
	r := &review{Page: page}
	if d.Meeting {
		r.ballot = readMeeting(x, page)
	} else {
		r.ballot = readDraft(x, page.Form, page)
	}

	act := ballots.Act{Action: election.ActionDefine, Draft: r.ballot, DryRun: true}
	plan, err := ballotops.ActInBallot.Run(x.Context(), e.Caller(x), e.Elections(x), act)
	if err != nil { // its keyholders may have left
		page.Form.FailWith("", err)
		return r, nil
	}
	r.Preview = plan.Definition
	r.ballot.Closes = plan.Definition.Closes // with its offset from UTC

	if r.AtOnce = page.opensAtOnce(r.ballot); r.AtOnce {
		err = e.addRecipients(x, r, d)
	}
	return r, err
}

// addRecipients adds the members, and the ways in which they get their cards and vote.
func (e *Editor) addRecipients(x *web.Exchange, r *review, d drafts.Draft) error {
	list, err := e.memberList()
	if err != nil {
		return err
	}
	shown, err := json.Marshal([]any{d.Form, list})
	if err != nil {
		return err
	}

	r.Shown = fmt.Sprintf("%x", sha256.Sum256(shown))
	r.Members = len(list)
	r.Coverage = mail.CoverageOf(list)
	r.Address = e.Node.Address().Status()
	r.Mailbox = e.Mail.Status().Mailbox
	r.Message = d.Message
	r.Letter = e.Mail.Preview(mail.Sample{Draft: r.Preview, Name: x.Text("review.member")})
	return nil
}

// Emails reports whether opening sends any email.
func (r *review) Emails() bool { return r.ByEmail() && r.Coverage.Emailed > 0 }

// Printed returns the number of members who cannot be emailed.
func (r *review) Printed() int { return r.Members - r.Coverage.Emailed }

// AwaitsPhone reports whether the address has yet to be tested with a phone.
func (r *review) AwaitsPhone() bool { return r.Address.AwaitsPhone() }

// missingStep is a page that the officer has to visit before voting can open.
type missingStep struct {
	Text string // text key
	Path string
}

// Missing returns the first such page, or nil.
func (r *review) Missing() *missingStep {
	switch {
	case r.Locked:
		return &missingStep{"unlock.title", "/unlock"}
	case r.Members == 0:
		return &missingStep{"tasks.members-do", "/members/import"}
	case r.Address.Kind == "":
		return &missingStep{"review.choose-address", "/address"}
	case r.Address.Problem != nil:
		return &missingStep{"address.task-fix", "/address"}
	case r.AwaitsPhone():
		return &missingStep{"address.phone", "/address"}
	case r.Emails() && r.Mailbox == nil:
		return &missingStep{"mailing.set-up", "/mail"}
	}
	return nil
}

// showReview shows a draft, or the progress of opening it. After that, it leads to the ballot.
func (e *Editor) showReview(x *web.Exchange) error {
	id, err := uuid.Parse(x.PathValue("id"))
	if err != nil {
		return drafts.ErrNoDraft
	}
	job := e.Job(openingJobName(id))
	if job != nil && !job.Over {
		x.Answer.Header().Set("Refresh", "2")
		return x.ShowPage("openjob", job)
	}

	b, err := drafts.Published(x.Context(), e.Elections(x), id)
	if err != nil {
		return err
	}
	d, err := drafts.Load(e.Data, id)
	if b != nil && (err != nil || d.Opening) {
		return x.Redirect("/elections/" + b.ID.String())
	}
	if err != nil {
		return err
	}

	r, err := e.readReview(x, d)
	if err != nil {
		return err
	}
	r.Job = job
	return x.ShowPage("review", r)
}
