package mail

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"pyvnode/node/apps/books"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/mail"
	"pyvnode/node/services/serviceops"
)

// mailingRoutes are the pages that email the voters of a ballot or the donors of a book. A search
// is private, so it is posted.
func (h *Handlers) mailingRoutes() []web.Route {
	return []web.Route{
		{Pattern: "GET /elections/{ballot}/mail", Needs: users.Officer, Handle: h.showMailing},
		{Pattern: "POST /elections/{ballot}/mail", Needs: users.Officer, Handle: h.showMailing},
		{Pattern: "POST /elections/{ballot}/mail/send", Needs: users.Officer, Handle: h.sendMailing},
		{Pattern: "GET /books/{book}/mail", Needs: users.Treasurer, Handle: h.showMailing},
		{Pattern: "POST /books/{book}/mail", Needs: users.Treasurer, Handle: h.showMailing},
		{Pattern: "POST /books/{book}/mail/send", Needs: users.Treasurer, Handle: h.sendMailing},
	}
}

// mailingPage identifies a page about one mailing.
type mailingPage struct {
	mail.Mailing
	Back string // the path of the ballot or book
	// Kinds lists the kinds of messages that the ballot or book has.
	Kinds []mail.Kind
	Show  string // the filter of the list; empty for everybody
}

// Variant implements [web.Varied].
func (p mailingPage) Variant() string { return string(p.Kind) }

// readMailingPage returns the page that a request is for. The kind must fit the route, since the
// route decides which role is needed.
func readMailingPage(x *web.Exchange) (mailingPage, error) {
	q := x.URL.Query()
	p := mailingPage{Show: q.Get("show")}
	if p.Of = x.PathValue("ballot"); p.Of != "" {
		p.Back, p.Kinds = "/elections/"+url.PathEscape(p.Of), []mail.Kind{mail.Card, mail.Reminder, mail.Result}
	} else {
		p.Of = x.PathValue("book")
		p.Back, p.Kinds = "/books/"+url.PathEscape(p.Of), []mail.Kind{mail.Acknowledgement, mail.Statement}
	}
	if p.Kind = cmp.Or(mail.Kind(q.Get("kind")), p.Kinds[0]); !slices.Contains(p.Kinds, p.Kind) {
		return p, web.ErrNoPage
	}
	if p.Kind.ForDonors() {
		now := time.Now()
		usual := books.Period{Since: now.AddDate(0, -1, 0).Format(time.DateOnly), Until: now.Format(time.DateOnly)}
		if p.Kind == mail.Statement {
			usual = books.LastYear(0, now)
		}
		p.Since, p.Until, p.Language = cmp.Or(q.Get("since"), usual.Since), cmp.Or(q.Get("until"), usual.Until), q.Get("language")
	}
	return p, nil
}

// Link returns the path of the page, or of an action below it, with query parameters changed by
// name-value pairs.
func (p mailingPage) Link(action string, pairs ...string) string {
	q := url.Values{}
	pairs = append([]string{"kind", string(p.Kind), "since", p.Since, "until", p.Until, "language", p.Language, "show", p.Show}, pairs...)
	for pair := range slices.Chunk(pairs, 2) {
		if q.Set(pair[0], pair[1]); pair[1] == "" {
			q.Del(pair[0])
		}
	}
	return p.Back + "/mail" + action + "?" + q.Encode()
}

// recipientFilters are the tabs of the list, after "All". Each recipient is in at most one.
var recipientFilters = []string{"attention", "unsent", "sending", "emailed"}

func filterOf(r *mail.Recipient) string {
	switch {
	case r.NeedsAttention(), r.NewAddress != "":
		return "attention"
	case r.State == mail.Queued:
		return "sending"
	case r.State == mail.Accepted:
		return "emailed"
	case r.Obstacle == "":
		return "unsent"
	}
	return ""
}

// mailingData is the data of the page "mailing".
type mailingData struct {
	mailingPage
	Report *mail.Report
	Status mail.Status
	// Failure is the error of the form that was just sent.
	Failure *problem.Problem
	Typed   *web.Form // the fields of that form
	Sampled bool
	Find    string
	Filters []string
	// Counts has the number of recipients in each filter, with each obstacle, and of those who are
	// refused, shared or held back.
	Counts map[string]int
	Rows   []recipientRow
	Next   string // the offset of the next page; empty on the last

	// NeedsLink means that members need the member link to recount. MayLink means that the user is
	// allowed to send that link.
	NeedsLink, MayLink bool
	// LinkWarning says why an emailed member link would not work. It is empty if the link would work.
	LinkWarning string
}

// recipientRow is a recipient with the words for their state.
type recipientRow struct {
	mail.Recipient
	Mood, Tag, Detail string
	Action            string // the label of the button that emails them; empty if there is none
	AskAddress        bool
}

func (h *Handlers) showMailing(x *web.Exchange) error { return h.showMailingWith(x, nil) }

func (h *Handlers) showMailingWith(x *web.Exchange, failure *problem.Problem) error {
	page, err := readMailingPage(x)
	if err != nil {
		return err
	}
	data := mailingData{mailingPage: page, Failure: failure, Sampled: x.URL.Query().Has("sampled"), Find: strings.TrimSpace(x.PostFormValue("find")),
		Filters: recipientFilters, Counts: map[string]int{}}
	data.Typed = x.TypedForm()
	page.DryRun = true
	if data.Report, err = h.mailing(x, page.Mailing); err != nil {
		return err
	}
	data.Status = h.Mail.Status()
	data.NeedsLink = page.Kind == mail.Result && h.Reader().Genesis().Private
	data.MayLink = data.NeedsLink && x.HasRole(serviceops.LinkKeepers)
	data.LinkWarning = h.Mail.MemberLinkWarning()
	skip, _ := strconv.Atoi(x.URL.Query().Get("after"))
	found, find := 0, vault.Fold(data.Find)
	for i := range data.Report.Recipients {
		r := &data.Report.Recipients[i]
		data.count(r)
		if page.Show != "" && filterOf(r) != page.Show {
			continue
		}
		if data.Typed.Value("address") != "" && !data.Typed.Has("only", r.ID) { // A refused address comes back alone.
			continue
		}
		if find != "" && !strings.Contains(vault.Fold(r.Name+" "+r.Address), find) {
			continue
		}
		if found++; found > skip && len(data.Rows) < web.DefaultRows {
			data.Rows = append(data.Rows, describeRecipient(x, r, data.Report))
		}
	}
	if end := max(skip, 0) + len(data.Rows); end < found {
		data.Next = strconv.Itoa(end)
	}
	status := http.StatusOK
	if failure != nil {
		status = http.StatusUnprocessableEntity
	}
	return x.ShowPageAs(status, "mailing", data)
}

func (d *mailingData) count(r *mail.Recipient) {
	d.Counts[filterOf(r)]++
	switch {
	case r.NewAddress != "", r.Obstacle == mail.Elsewhere:
		d.Counts["moved"]++
	case !r.NeedsAttention():
	case r.State == mail.Refused:
		d.Counts["refused"]++
	case r.Obstacle != "":
		d.Counts[string(r.Obstacle)]++
	case r.Held:
		d.Counts["held"]++
		fallthrough
	default:
		d.Counts["shared"]++
	}
}

// obstacleTexts are the keys of the obstacles' descriptions.
var obstacleTexts = map[mail.Obstacle]string{
	mail.NoAddress: "mailing.why.no-address", mail.BadAddress: "mailing.why.malformed", mail.NoCard: "mailing.why.no-card",
	mail.NoCode: "mailing.why.no-code", mail.Elsewhere: "mailing.why.elsewhere",
}

func describeRecipient(x *web.Exchange, r *mail.Recipient, report *mail.Report) recipientRow {
	row := recipientRow{Recipient: *r}
	action := "mailing.send"
	switch {
	case r.NewAddress != "":
		row.Mood = "warn"
		row.Tag = x.Text("mailing.moved")
		row.Detail = x.Text("mailing.why.elsewhere")
		action = ""
	case r.State == mail.Queued:
		row.Tag, action = x.Text("mailing.filter.sending"), ""
		if !r.NextTry.IsZero() {
			row.Detail = x.Text("mailing.why.busy")
		}
	case r.State == mail.Accepted:
		row.Mood, row.Tag, action = "good", x.Text("mailing.filter.emailed"), "mailing.resend"
	case r.State == mail.Refused:
		row.Mood, row.Tag, row.Detail, action = "bad", x.Text("mailing.refused"), x.Text(refusalText(r.Reply)), "mailing.resend"
	case r.Obstacle == mail.Voted:
		row.Tag = x.Text("mailing.voted")
	case r.Obstacle != "":
		row.Mood, row.Tag, row.Detail = "warn", x.Text("mailing.cannot"), x.Text(obstacleTexts[r.Obstacle])
	case r.Shared:
		row.Mood, row.Tag, row.Detail = "warn", x.Text("mailing.shared"), x.Text("mailing.why.shared")
	default:
		row.Tag = x.Text("mailing.filter.unsent")
	}
	if report.Blocked != nil {
		return row
	}
	if r.Obstacle == "" && action != "" {
		row.Action = x.Text(action)
	}
	concernsCard := report.Kind == mail.Card && r.Obstacle != mail.NoCard
	addressMayBeWrong := r.State != mail.NotSent || r.NeedsAttention()
	row.AskAddress = concernsCard && addressMayBeWrong
	return row
}

// refusalText returns the key of the explanation of a server's reply (RFC 3463).
func refusalText(reply string) string {
	switch {
	case strings.Contains(reply, " 5.1."):
		return "mailing.why.unknown"
	case strings.Contains(reply, ".2.2 "):
		return "mailing.why.full"
	}
	return "mailing.why.refused"
}

// mailing carries out a request, and records it in the journal unless it is a dry run.
func (h *Handlers) mailing(x *web.Exchange, m mail.Mailing) (*mail.Report, error) {
	return serviceops.SendMail.Run(x.Context(), h.Caller(x), mail.Sender{Service: h.Mail, Elections: h.Elections(x)}, m)
}

func (h *Handlers) sendMailing(x *web.Exchange) error {
	page, err := readMailingPage(x)
	if err != nil {
		return err
	}
	form, m := x.TypedForm(), page.Mailing
	m.Only, m.Address, m.SampleTo = form.Value("only"), form.Value("address"), form.Value("sample-to")
	m.Again, m.Shared, m.Cancel = form.Value("again") != "", form.Value("shared") != "", form.Value("cancel") != ""
	// An empty address for a sample must not be taken for a request to email everybody.
	if x.PostForm.Has("sample-to") && m.SampleTo == "" {
		return h.showMailingWith(x, explain.Error(mail.ErrAddress))
	}
	if x.PostForm.Has("only") && m.Only == "" {
		return h.showMailingWith(x, explain.Error(mail.ErrNobody))
	}

	m.MemberLink = form.Value("member-link") != ""
	if m.MemberLink && m.SampleTo == "" && !m.Cancel && !site.IsConfirmed(x) {
		dryRun := m
		dryRun.DryRun = true
		if plan, err := h.mailing(x, dryRun); err == nil && plan.EndsResultLinks() { // sending reports any error
			return confirmMemberLink(x, page, plan)
		}
	}

	m.ToProxy = form.Value("to-proxy") != ""
	if m.Kind == mail.Card && m.Only != "" {
		m.Replace, m.Shared = h.checkAddress(x, m)
		movesToSharedAddress := m.Shared && m.Address != ""
		if (m.Replace || movesToSharedAddress) && !site.IsConfirmed(x) {
			return h.confirmAddress(x, page, m)
		}
	}
	if _, err := h.mailing(x, m); err != nil {
		return h.showMailingWith(x, explain.Error(err)) // fails again if the vault is locked
	}
	if m.SampleTo != "" {
		return x.Redirect(page.Link("", "sampled", "1"))
	}
	return x.Redirect(page.Link(""))
}

// confirmMemberLink asks before a mailing makes the member link, which ends the emailed result links.
func confirmMemberLink(x *web.Exchange, page mailingPage, plan *mail.Report) error {
	return site.ShowStep(x, site.Step{
		Do:      "mailing.link-make",
		Of:      plan.Title,
		Back:    page.Link(""),
		Path:    page.Link("/send"),
		Changes: []string{x.Text("readers.no-link"), x.Text("readers.ends-results")},
	})
}

// checkAddress reports whether an address needs a new card, and whether another voter has it. Asking
// again after the confirmation keeps a second click from replacing the card twice.
func (h *Handlers) checkAddress(x *web.Exchange, m mail.Mailing) (replace, shared bool) {
	m.DryRun, m.Shared = true, true
	plan, err := h.mailing(x, m)
	if err != nil && slices.Contains([]string{mail.ReasonAddressFixed, string(mail.NoCode)}, explain.Error(err).Reason) {
		m.Replace = true
		plan, err = h.mailing(x, m)
	}
	return m.Replace, err == nil && slices.ContainsFunc(plan.Recipients, func(r mail.Recipient) bool { return r.ID == m.Only && r.Shared })
}

func (h *Handlers) confirmAddress(x *web.Exchange, page mailingPage, m mail.Mailing) error {
	m.DryRun = true
	plan, err := h.mailing(x, m)
	if err != nil {
		return h.showMailingWith(x, explain.Error(err))
	}
	if plan.Blocked != nil {
		return h.showMailing(x)
	}
	i := slices.IndexFunc(plan.Recipients, func(r mail.Recipient) bool { return r.ID == m.Only })
	action := "mailing.send-here"
	if m.Replace {
		action = "mailing.replace"
	}
	return site.ShowStep(x, site.Step{
		Do:      action,
		Who:     plan.Recipients[i].Name,
		Of:      plan.Title,
		Back:    page.Link(""),
		Path:    page.Link("/send"),
		Kept:    true,
		Changes: plan.Changes,
		Notes:   plan.Warnings,
	})
}
