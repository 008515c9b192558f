package admin

import (
	"errors"

	"pyvnode/node/base/problem"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/serviceops"
)

// saveLogo replaces the organisation's logo with the uploaded image.
func (h *Handlers) saveLogo(x *web.Exchange) error {
	form := x.TypedForm()
	file, _, err := x.FormFile("logo")
	if err != nil {
		form.Fail("logo", x.Text("administration.logo-missing"))
		return h.showAdministrationWith(x, form)
	}
	defer func() { _ = file.Close() }()
	err = serviceops.SetLogo.Do(x.Context(), h.Caller(x), h.Data, file)
	switch {
	case errors.As(err, new(*problem.Problem)):
		form.FailWith("logo", err)
		return h.showAdministrationWith(x, form)
	case err != nil:
		return err
	}
	return x.Redirect("/administration")
}

func (h *Handlers) removeLogo(x *web.Exchange) error {
	if err := serviceops.RemoveLogo.Do(x.Context(), h.Caller(x), h.Data, operations.None{}); err != nil {
		return err
	}
	return x.Redirect("/administration")
}
