package console

import (
	"errors"

	"pyvnode/node/logo"
	"pyvnode/node/problem"
	"pyvnode/node/web"
)

// saveLogo replaces the organisation's logo with the uploaded image.
func (c *console) saveLogo(x *web.Exchange) error {
	form := x.TypedForm()
	file, _, err := x.FormFile("logo")
	if err != nil {
		form.Fail("logo", x.Text("administration.logo-missing"))
		return c.showAdministrationWith(x, form)
	}
	defer func() { _ = file.Close() }()
	err = c.withJournal(x, "logo set", "", "", func() error { return logo.Save(c.Data, file) })
	switch {
	case errors.As(err, new(*problem.Problem)):
		form.FailWith("logo", err)
		return c.showAdministrationWith(x, form)
	case err != nil:
		return err
	}
	return x.Redirect("/administration")
}

func (c *console) removeLogo(x *web.Exchange) error {
	if err := c.withJournal(x, "logo removed", "", "", func() error { return logo.Remove(c.Data) }); err != nil {
		return err
	}
	return x.Redirect("/administration")
}
