package mail

import (
	"maps"
	"net/url"

	"pyvnode/node/access/users"
	"pyvnode/node/mail"
	"pyvnode/node/problem"
	"pyvnode/node/vault"
	"pyvnode/node/web"
	"pyvnode/node/web/console/site"
)

// Address is a request that names an email address.
type Address struct {
	Address string `json:"address"`
}

// VaultPassphrase is a request to unlock the vault.
type VaultPassphrase struct {
	Passphrase string `json:"passphrase"`
}

// APIRoutes are the API's routes for email.
func (h *Handlers) APIRoutes() []web.Route {
	return []web.Route{
		{Pattern: "GET /api/v1/mail", Needs: mailUsers, Handle: h.apiMailStatus},
		{Pattern: "PUT /api/v1/mail", Needs: users.Admin, Handle: mailAction(h, h.configureMail)},
		{Pattern: "DELETE /api/v1/mail", Needs: users.Admin, Handle: h.apiRemoveMailbox},
		{Pattern: "POST /api/v1/mail/test", Needs: mailUsers, Handle: mailAction(h, func(x *web.Exchange, in Address) error { return h.sendTestMail(x, in.Address) })},
		{Pattern: "PUT /api/v1/mail/notices", Needs: mailUsers, Handle: mailAction(h, func(x *web.Exchange, in Address) error { return h.subscribe(x, in.Address) })},
		{Pattern: "POST /api/v1/mail/unlock", Needs: site.VaultUsers, Handle: mailAction(h, h.apiUnlock)},
		{Pattern: "POST /api/v1/mail/send", Needs: site.VaultUsers, MaxBody: web.MaxUpload, Handle: h.apiSendMail},
	}
}

// mailAction returns a handler that reads a request, acts on it and responds with the status.
func mailAction[In any](h *Handlers, act func(*web.Exchange, In) error) func(*web.Exchange) error {
	return func(x *web.Exchange) error {
		var in In
		if err := x.ReadJSON(&in); err != nil {
			return err
		}
		if err := act(x, in); err != nil {
			return err
		}
		return h.apiMailStatus(x)
	}
}

func (h *Handlers) apiMailStatus(x *web.Exchange) error {
	status := h.Mail.Status()
	if !x.HasRole(users.Admin) {
		maps.DeleteFunc(status.Notices, func(user, _ string) bool { return user != x.User.Name })
	}
	return x.SendJSON(status)
}

func (h *Handlers) apiRemoveMailbox(x *web.Exchange) error {
	if err := h.WithJournal(x, "mail removed", "", "", h.Mail.RemoveMailbox); err != nil {
		return err
	}
	return h.apiMailStatus(x)
}

func (h *Handlers) apiUnlock(x *web.Exchange, in VaultPassphrase) error {
	if !vault.Exists(h.Data) {
		return vault.ErrNoVault
	}
	x.PostForm = url.Values{"passphrase": {in.Passphrase}}
	return h.Unlock(x)
}

func (h *Handlers) apiSendMail(x *web.Exchange) error {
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
	report, err := h.mailing(x, m)
	if err != nil {
		return err
	}
	return x.SendJSON(report)
}
