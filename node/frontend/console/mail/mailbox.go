package mail

import (
	"cmp"
	"errors"
	"strconv"
	"strings"

	"pyvnode/node/base/access/users"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/mail"
	"pyvnode/node/services/serviceops"
)

// mailboxData is the data of the page "mailbox".
type mailboxData struct {
	mail.Status
	Admin     bool
	Providers []mail.Provider
	Done      string // what the last form did: tested or subscribed
	Next      string // the page that sent the user here
	// The page's forms. Each is nil until it is submitted or filled in.
	Setup, Test, Subscribe *web.Form
}

// otherProvider is the choice for a server that has no preset.
const otherProvider = "other"

func (h *Handlers) showMailbox(x *web.Exchange, data mailboxData) error {
	data.Status, data.Admin, data.Providers = h.Mail.Status(), x.HasRole(users.Admin), mail.Providers()
	if data.Done = x.URL.Query().Get("done"); x.FormValue("next") != "" {
		data.Next = x.PageAfterLogin()
	}
	m := cmp.Or(data.Mailbox, &mail.Mailbox{PerMinute: mail.DefaultPerMinute})
	data.Setup = cmp.Or(data.Setup, mailboxForm(m))
	data.Test = cmp.Or(data.Test, web.NewForm("to", m.From))
	data.Subscribe = cmp.Or(data.Subscribe, web.NewForm("notices", data.Notices[x.User.Name]))
	return x.ShowPageAs(max(data.Setup.Status(), data.Test.Status(), data.Subscribe.Status()), "mailbox", data)
}

func mailboxForm(m *mail.Mailbox) *web.Form {
	provider, port := "", ""
	if m.Host != "" {
		provider, port = otherProvider, strconv.Itoa(m.Port)
	}
	for _, p := range mail.Providers() {
		if p.Host == m.Host && p.Port == m.Port && m.User == m.From {
			provider = p.ID
		}
	}
	return web.NewForm("from", m.From, "name", m.Name, "provider", provider, "host", m.Host, "port", port, "security", m.Security, "user", m.User,
		"per-minute", strconv.Itoa(m.PerMinute))
}

// saveMailbox stores the settings, and sends a test message to the mailbox itself.
func (h *Handlers) saveMailbox(x *web.Exchange) error {
	form := x.TypedForm()
	number := func(field string) int {
		n, err := strconv.Atoi(cmp.Or(form.Value(field), "0"))
		if err != nil {
			form.Fail(field, x.Text("mailbox.not-number"))
		}
		return n
	}
	setup := mail.Setup{Password: x.PostFormValue("password"), Mailbox: mail.Mailbox{From: form.Value("from"), Name: form.Value("name"), PerMinute: number("per-minute")}}
	switch provider := form.Value("provider"); {
	case h.Mail.Status().Sendmail:
	case provider == otherProvider:
		setup.Host, setup.Port, setup.Security, setup.User = form.Value("host"), number("port"), form.Value("security"), form.Value("user")
		if setup.User == "" && setup.Password != "" {
			setup.User = setup.From
		}
	case !setup.UseProvider(provider):
		form.Fail("", x.Text("mailbox.no-provider"))
	}
	if !form.Failed() {
		err := serviceops.ConfigureMail.Do(x.Context(), h.Caller(x), h.Mail, setup)
		if field := (*mail.FieldError)(nil); errors.As(err, &field) {
			form.FailWith(strings.ReplaceAll(field.Field, "_", "-"), err)
		} else if err != nil {
			return err
		} else if err := h.sendTestMail(x, setup.From); err != nil {
			form.Fail("", x.Text("mailbox.saved-untested"))
			form.FailWith("", err)
		}
	}
	if form.Failed() {
		return h.showMailbox(x, mailboxData{Setup: form})
	}
	if form.Value("next") != "" {
		return x.Redirect(x.PageAfterLogin())
	}
	return x.Redirect("/mail?done=tested")
}

func (h *Handlers) sendTestMail(x *web.Exchange, address string) error {
	x.AllowMoreTime()
	return serviceops.TestMail.Do(x.Context(), h.Caller(x), h.Mail, address)
}

func (h *Handlers) removeMailbox(x *web.Exchange) error {
	if err := serviceops.RemoveMailbox.Do(x.Context(), h.Caller(x), h.Mail, operations.None{}); err != nil {
		return err
	}
	return x.Redirect("/mail")
}

func (h *Handlers) testMailbox(x *web.Exchange) error {
	form := x.TypedForm()
	if err := h.sendTestMail(x, form.Value("to")); err != nil {
		form.FailWith("to", err)
		return h.showMailbox(x, mailboxData{Test: form})
	}
	return x.Redirect("/mail?done=tested")
}

func (h *Handlers) saveNotices(x *web.Exchange) error {
	form := x.TypedForm()
	if err := serviceops.Subscribe.Do(x.Context(), h.Caller(x), h.Mail, mail.Subscription{User: x.User.Name, Address: form.Value("notices")}); err != nil {
		form.FailWith("notices", err)
		return h.showMailbox(x, mailboxData{Subscribe: form})
	}
	return x.Redirect("/mail?done=subscribed")
}
