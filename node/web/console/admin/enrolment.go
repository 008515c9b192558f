package admin

import (
	"pyvnode/node/operations"
	"pyvnode/node/web"
	"pyvnode/node/web/console/site"
)

// enrolUser generates a TOTP secret and shows it once. It asks before replacing an existing one.
func (h *Handlers) enrolUser(x *web.Exchange) error {
	name := x.PostFormValue("name")
	if u, err := h.Users.User(x.Context(), name); err == nil && u.Enrolled && !site.IsConfirmed(x) {
		return site.ShowStep(x, site.Step{Do: "administration.new-factor", Who: name, Of: x.Text("administration.title"), Back: "/administration", Changes: []string{x.Text("administration.factor-ends")}})
	}
	e, err := operations.EnrolUser.Run(x.Context(), h.Caller(x), h.Users, name)
	err = h.keepSession(x, name, err)
	if err != nil {
		return err
	}
	return x.ShowPage("enrolment", e)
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
