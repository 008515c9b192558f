package admin

import (
	"errors"

	"pyvnode/node/access/users"
	"pyvnode/node/web"
)

// accountRoutes let every user manage their own login.
func (h *Handlers) accountRoutes() []web.Route {
	return []web.Route{
		{Pattern: "GET /account", Handle: func(x *web.Exchange) error { return h.showAccount(x, accountData{}) }},
		{Pattern: "POST /account/password", Reauth: true, Handle: h.changeOwnPassword},
		{Pattern: "POST /account/factor", Reauth: true, Handle: h.enrolSelf},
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
	err := users.CheckWebPassword(password)
	if err == nil {
		err = h.changeUser(x, "user password-changed", x.User.Name, "", func() error {
			_, err := h.Users.ChangePassword(x.Context(), x.User, password)
			return err
		})
	}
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
	err = h.changeUser(x, "user enrol", x.User.Name, "", func() error {
		return h.Users.AcceptFactor(x.Context(), x.User, factor, form.Value("factor"))
	})
	switch {
	case errors.Is(err, users.ErrBadCode):
		form.Fail("factor", x.Text("factor.wrong"))
		return h.showAccount(x, accountData{Form: form, Factor: factor})
	case err != nil:
		return err
	}
	return x.Redirect("/account?saved")
}
