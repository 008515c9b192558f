package console

import (
	"pyvnode/node/access/users"
	"pyvnode/node/health"
	"pyvnode/node/web"
)

// enrolUser generates a TOTP secret and shows it once. It asks before replacing an existing one.
func (c *console) enrolUser(x *web.Exchange) error {
	name := x.PostFormValue("name")
	if u, err := c.users.User(x.Context(), name); err == nil && u.Enrolled && !c.isConfirmed(x) {
		return c.showStep(x, stepData{Do: "administration.new-factor", Who: name, Of: x.Text("administration.title"), Back: "/administration", Changes: []string{x.Text("administration.factor-ends")}})
	}
	var e *users.Enrolment
	err := c.changeUser(x, "user enrol", name, "", func() (err error) {
		e, err = c.users.Enrol(x.Context(), name)
		return err
	})
	if err != nil {
		return err
	}
	return x.ShowPage("enrolment", e)
}

// makeLoginCode makes a one-time code for a user, and shows it.
func (c *console) makeLoginCode(x *web.Exchange) error {
	name := x.PostFormValue("name")
	var login *health.WebLogin
	err := c.withJournal(x, "web login", name, "", func() (err error) {
		login, err = c.LoginCode(x.Context(), name)
		return err
	})
	if err != nil {
		return err
	}
	return x.ShowPage("onetime", login)
}
