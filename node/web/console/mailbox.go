package console

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"pyvnode/node/access/users"
	"pyvnode/node/mail"
	"pyvnode/node/problem/explain"
	"pyvnode/node/vault"
	"pyvnode/node/web"
)

// mailUsers are the roles that may see the mailbox, test it and get notices.
const mailUsers = users.Admin | users.Officer | users.Treasurer

func (c *console) mailRoutes() []web.Route {
	return slices.Concat([]web.Route{
		{Pattern: "GET /mail", Needs: mailUsers, Handle: func(x *web.Exchange) error { return c.showMailbox(x, mailboxData{}) }},
		{Pattern: "POST /mail", Needs: users.Admin, Handle: c.saveMailbox},
		{Pattern: "POST /mail/remove", Needs: users.Admin, Handle: c.removeMailbox},
		{Pattern: "POST /mail/test", Needs: mailUsers, Handle: c.testMailbox},
		{Pattern: "POST /mail/notices", Needs: mailUsers, Handle: c.saveNotices},
	}, c.mailingRoutes())
}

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

func (c *console) showMailbox(x *web.Exchange, data mailboxData) error {
	data.Status, data.Admin, data.Providers = c.Mail.Status(), x.HasRole(users.Admin), mail.Providers()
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
func (c *console) saveMailbox(x *web.Exchange) error {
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
	case c.Mail.Status().Sendmail:
	case provider == otherProvider:
		setup.Host, setup.Port, setup.Security, setup.User = form.Value("host"), number("port"), form.Value("security"), form.Value("user")
	case !setup.UseProvider(provider):
		form.Fail("", x.Text("mailbox.no-provider"))
	}
	if !form.Failed() {
		err := c.configureMail(x, setup)
		if field := (*mail.FieldError)(nil); errors.As(err, &field) {
			form.FailWith(strings.ReplaceAll(field.Field, "_", "-"), err)
		} else if err != nil {
			return err
		} else if err := c.sendTestMail(x, setup.From); err != nil {
			form.Fail("", x.Text("mailbox.saved-untested"))
			form.FailWith("", err)
		}
	}
	if form.Failed() {
		return c.showMailbox(x, mailboxData{Setup: form})
	}
	return x.Redirect("/mail?" + url.Values{"done": {"tested"}, "next": {form.Value("next")}}.Encode())
}

func (c *console) configureMail(x *web.Exchange, setup mail.Setup) error {
	return c.withJournal(x, "mail setup", web.Shorten(setup.Host), "", func() error { return c.Mail.Configure(setup) })
}

func (c *console) sendTestMail(x *web.Exchange, address string) error {
	x.AllowMoreTime()
	return c.withJournal(x, "mail test", "", "", func() error { return c.Mail.Test(x.Context(), address) })
}

func (c *console) removeMailbox(x *web.Exchange) error {
	if err := c.withJournal(x, "mail removed", "", "", c.Mail.RemoveMailbox); err != nil {
		return err
	}
	return x.Redirect("/mail")
}

func (c *console) testMailbox(x *web.Exchange) error {
	form := x.TypedForm()
	if err := c.sendTestMail(x, form.Value("to")); err != nil {
		form.FailWith("to", err)
		return c.showMailbox(x, mailboxData{Test: form})
	}
	return x.Redirect("/mail?done=tested")
}

func (c *console) saveNotices(x *web.Exchange) error {
	form := x.TypedForm()
	if err := c.subscribe(x, form.Value("notices")); err != nil {
		form.FailWith("notices", err)
		return c.showMailbox(x, mailboxData{Subscribe: form})
	}
	return x.Redirect("/mail?done=subscribed")
}

// subscribe sets the address for the user's own notices.
func (c *console) subscribe(x *web.Exchange, address string) error {
	return c.withJournal(x, "mail notify", x.User.Name, "", func() error {
		return c.Mail.Subscribe(x.Context(), mail.Subscription{User: x.User.Name, Address: address})
	})
}

// noticesFor returns the tasks that the home page would show a user.
func (c *console) noticesFor(ctx context.Context, name string) (all []mail.Notice, err error) {
	user, err := c.users.User(ctx, name)
	if err != nil {
		return nil, err
	}
	tasks, err := c.waitingFor(c.ExchangeFor(ctx, user), c.status())
	for _, t := range tasks {
		parts := slices.DeleteFunc([]string{t.Of, t.What, t.Do}, func(text string) bool { return text == "" })
		all = append(all, mail.Notice{Key: t.Path, Text: strings.Join(parts, " – ")})
	}
	return all, err
}

// resumeMail continues sending and erases unneeded codes. Call it when the vault has been unlocked,
// or has forgotten somebody. A failure must not undo that, and the pages about email report it.
func (c *console) resumeMail(ctx context.Context) {
	if err := c.vault.Use(func(open *vault.Vault) error { return c.Mail.Resume(ctx, open) }); err != nil {
		c.log.Warn("the outbox cannot be opened", "error", explain.Error(err).Message)
	}
}
