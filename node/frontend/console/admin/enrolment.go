package admin

import (
	"errors"

	"pyvnode/node/base/access/users"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

// enrolmentData is the data of the page "enrolment".
type enrolmentData struct {
	*users.Enrolment
	Form *web.Form // nil once the factor is stored
}

// enrolUser offers a new second factor, and stores it when the form comes back with a valid code. For a
// stolen phone or an absent user, the administrator can choose to replace it at once.
func (h *Handlers) enrolUser(x *web.Exchange) error {
	form := x.TypedForm()
	u, err := h.Users.User(x.Context(), form.Value("name"))
	if err != nil {
		return err
	}
	if site.IsConfirmed(x) {
		e, err := operations.EnrolUser.Run(x.Context(), h.Caller(x), h.Users, u.Name)
		if err := h.keepSession(x, u.Name, err); err != nil {
			return err
		}
		return x.ShowPage("enrolment", enrolmentData{Enrolment: e})
	}

	e, err := h.Users.OfferFactor(u.Name, form.Value("secret"))
	if err != nil {
		return web.BadRequest("start again", "the form has no valid secret")
	}
	if form.Value("secret") != "" {
		in := operations.OwnAccount{User: u, Factor: e, Code: form.Value("factor")}
		err := h.keepSession(x, u.Name, operations.EnrolWithCode.Do(x.Context(), h.Caller(x), h.Users, in))
		if err == nil {
			return x.Redirect("/administration")
		}
		if !errors.Is(err, users.ErrBadCode) {
			return err
		}
		form.Fail("factor", x.Text("factor.wrong"))
	}
	return x.ShowPageAs(form.Status(), "enrolment", enrolmentData{e, form})
}

// makeLoginCode makes a one-time code for a user, and shows it.
func (h *Handlers) makeLoginCode(x *web.Exchange) error {
	name := x.PostFormValue("name")
	login, err := operations.MakeLoginCode.Run(x.Context(), h.Caller(x), h.LoginCode, name)
	if err != nil {
		return err
	}
	return x.ShowPage("onetime", login)
}
