package admin

import (
	"errors"

	"pyvnode/node/base/access/users"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/web"
)

// accountRoutes let every user manage their own login.
func (h *Handlers) accountRoutes() []web.Route {
	return []web.Route{
		{Pattern: "GET /account", Audience: web.Anybody, Handle: func(x *web.Exchange) error { return h.showAccount(x, accountData{}) }},
		{Pattern: "POST /account/password", Audience: web.Anybody, Reauth: true, Handle: h.changeOwnPassword},
		{Pattern: "POST /account/factor", Audience: web.Anybody, Reauth: true, Handle: h.enrolSelf},
	}
}

// accountData is the data of the page "account".
type accountData struct {
	User   users.User
	Form   *web.Form
	Factor *users.Enrolment // a second factor that awaits its first code
	Saved  bool
}

func (h *Handlers) showAccount(x *web.Exchange, data accountData) error {
	data.User, data.Saved = x.User, x.URL.Query().Has("saved")
	return x.ShowPageAs(data.Form.Status(), "account", data)
}

func (h *Handlers) changeOwnPassword(x *web.Exchange) error {
	form, password := x.TypedForm(), x.PostFormValue("password")
	err := h.keepSession(x, x.User.Name, operations.SetOwnPassword.Do(x.Context(), h.Caller(x), h.Users, operations.OwnAccount{User: x.User, Password: password}))
	switch {
	case errors.Is(err, users.ErrShortPassword), errors.Is(err, users.ErrPassword):
		form.FailWith("password", err)
		return h.showAccount(x, accountData{Form: form})
	case err != nil:
		return err
	}
	return x.Redirect("/account?saved")
}

// enrolSelf shows a new second factor, and stores it when the form comes back with a valid code.
func (h *Handlers) enrolSelf(x *web.Exchange) error {
	form := x.TypedForm()
	factor, err := h.Users.OfferFactor(x.User.Name, form.Value("secret"))
	if err != nil {
		return web.BadRequest("start again", "the form has no valid secret")
	}
	if form.Value("secret") == "" {
		return h.showAccount(x, accountData{Factor: factor})
	}
	own := operations.OwnAccount{User: x.User, Factor: factor, Code: form.Value("factor")}
	err = h.keepSession(x, x.User.Name, operations.EnrolSelf.Do(x.Context(), h.Caller(x), h.Users, own))
	switch {
	case errors.Is(err, users.ErrBadCode):
		form.Fail("factor", x.Text("factor.wrong"))
		return h.showAccount(x, accountData{Form: form, Factor: factor})
	case err != nil:
		return err
	}
	return x.Redirect("/account?saved")
}
