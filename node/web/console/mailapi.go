package console

import (
	"maps"
	"net/url"
	"pyvnode/node/access/users"
	"pyvnode/node/mail"
	"pyvnode/node/problem"
	"pyvnode/node/vault"
	"pyvnode/node/web"
)

// mailAddress is a request that names an email address.
type mailAddress struct {
	Address string `json:"address"`
}

// vaultPassphrase is a request to unlock the vault.
type vaultPassphrase struct {
	Passphrase string `json:"passphrase"`
}

// mailAPIRoutes are the API's routes for email.
func (c *console) mailAPIRoutes() []web.Route {
	return []web.Route{
		{Pattern: "GET /api/v1/mail", Needs: mailUsers, Handle: c.apiMailStatus},
		{Pattern: "PUT /api/v1/mail", Needs: users.Admin, Handle: mailAction(c, c.configureMail)},
		{Pattern: "DELETE /api/v1/mail", Needs: users.Admin, Handle: c.apiRemoveMailbox},
		{Pattern: "POST /api/v1/mail/test", Needs: mailUsers, Handle: mailAction(c, func(x *web.Exchange, in mailAddress) error { return c.sendTestMail(x, in.Address) })},
		{Pattern: "PUT /api/v1/mail/notices", Needs: mailUsers, Handle: mailAction(c, func(x *web.Exchange, in mailAddress) error { return c.subscribe(x, in.Address) })},
		{Pattern: "POST /api/v1/mail/unlock", Needs: vaultUsers, Handle: mailAction(c, c.apiUnlock)},
		{Pattern: "POST /api/v1/mail/send", Needs: vaultUsers, MaxBody: web.MaxUpload, Handle: c.apiSendMail},
	}
}

// mailAction returns a handler that reads a request, acts on it and responds with the status.
func mailAction[In any](c *console, act func(*web.Exchange, In) error) func(*web.Exchange) error {
	return func(x *web.Exchange) error {
		var in In
		if err := x.ReadJSON(&in); err != nil {
			return err
		}
		if err := act(x, in); err != nil {
			return err
		}
		return c.apiMailStatus(x)
	}
}

func (c *console) apiMailStatus(x *web.Exchange) error {
	status := c.Mail.Status()
	if !x.HasRole(users.Admin) {
		maps.DeleteFunc(status.Notices, func(user, _ string) bool { return user != x.User.Name })
	}
	return x.SendJSON(status)
}

func (c *console) apiRemoveMailbox(x *web.Exchange) error {
	if err := c.withJournal(x, "mail removed", "", "", c.Mail.RemoveMailbox); err != nil {
		return err
	}
	return c.apiMailStatus(x)
}

func (c *console) apiUnlock(x *web.Exchange, in vaultPassphrase) error {
	if !vault.Exists(c.Data) {
		return vault.ErrNoVault
	}
	x.PostForm = url.Values{"passphrase": {in.Passphrase}}
	return c.unlock(x)
}

func (c *console) apiSendMail(x *web.Exchange) error {
	var m mail.Mailing
	if err := x.ReadJSON(&m); err != nil {
		return err
	}
	role := users.Officer
	if m.Kind.ForDonors() {
		role = users.Treasurer
	}
	if !x.HasRole(role) {
		return problem.Refuse(problem.ClassDenied, "denied", "officers email voters, and treasurers email donors", "your role does not allow this")
	}
	report, err := c.mailing(x, m)
	if err != nil {
		return err
	}
	return x.SendJSON(report)
}
