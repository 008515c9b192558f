package console

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"strings"

	"pyvnode/node/access/users"
	"pyvnode/node/ballots/registry"
	"pyvnode/node/problem"
	"pyvnode/node/vault"
	"pyvnode/node/web"
)

// vaultUsers are the roles that may create and unlock the vault.
const vaultUsers = users.Officer | users.Treasurer

// unlockFirstField marks a form that the page "unlock" submits again, with the passphrase added.
const unlockFirstField = "unlock-first"

// unlockPrompt is the data of the part "unlock-fields", which asks for the vault's passphrase.
type unlockPrompt struct {
	Form   *web.Form
	Create bool // there is no vault yet
}

// unlockData is the data of the page "unlock".
type unlockData struct {
	*unlockPrompt
	Path   string     // the form's target
	Hidden url.Values // the form's other fields
}

func (c *console) unlockRoutes() []web.Route {
	return []web.Route{
		{Pattern: "GET /unlock", Needs: vaultUsers, Handle: c.continueUnlocked},
		{Pattern: "POST /unlock", Needs: vaultUsers, Handle: c.continueUnlocked},
	}
}

// continueUnlocked goes on to the page that the request names, once the vault is unlocked.
func (c *console) continueUnlocked(x *web.Exchange) error {
	if c.vault.Locked() {
		return vault.ErrLocked
	}
	return x.Redirect(x.PageAfterLogin())
}

// withUnlocking wraps the handlers of pages. If one fails because the vault is locked or missing,
// the user is asked for the passphrase, and the request is repeated.
func (c *console) withUnlocking(routes []web.Route) []web.Route {
	for i, r := range routes {
		if r.Open || r.Quiet || r.Streamed || strings.Contains(r.Pattern, " /api/") {
			continue
		}
		routes[i].Handle = func(x *web.Exchange) error {
			if !x.HasRole(vaultUsers) {
				return r.Handle(x)
			}
			form := x.TypedForm()
			if form.Value(unlockFirstField) != "" {
				x.PostForm.Del(unlockFirstField)
				if c.unlockWith(x, form); form.Failed() {
					return c.showUnlock(x, form)
				}
			}
			err := r.Handle(x)
			if (errors.Is(err, vault.ErrLocked) || errors.Is(err, vault.ErrNoVault)) && c.vault.Locked() && !hasUpload(x) {
				return c.showUnlock(x, form)
			}
			return err
		}
	}
	return routes
}

// hasUpload reports whether the request has a file, which a page cannot submit again.
func hasUpload(x *web.Exchange) bool { return x.MultipartForm != nil && len(x.MultipartForm.File) > 0 }

// showUnlock asks for the passphrase, in a form that repeats the request.
func (c *console) showUnlock(x *web.Exchange, form *web.Form) error {
	data := unlockData{unlockPrompt: &unlockPrompt{Form: form, Create: !vault.Exists(c.Data)}, Path: x.URL.RequestURI(), Hidden: url.Values{}}
	switch {
	case x.Method == http.MethodPost:
		maps.Copy(data.Hidden, x.PostForm)
		dropPassphrase(data.Hidden)
	case x.URL.Path != "/unlock":
		data.Path = "/unlock"
		data.Hidden.Set("next", x.URL.RequestURI())
	}
	data.Hidden.Set(unlockFirstField, "1")
	return x.ShowPageAs(form.Status(), "unlock", data)
}

// unlockPrompt returns the passphrase fields for a form that needs the vault, or nil if the vault is
// unlocked. The form's handler calls [console.unlockWith].
func (c *console) unlockPrompt(form *web.Form) *unlockPrompt {
	if !c.vault.Locked() {
		return nil
	}
	return &unlockPrompt{Form: form, Create: !vault.Exists(c.Data)}
}

// unlockWith unlocks a locked vault with the form's passphrase, creating the vault if necessary. It
// records a failure in the form, and removes the passphrase from the request.
func (c *console) unlockWith(x *web.Exchange, form *web.Form) {
	defer dropPassphrase(x.PostForm, x.Form)
	switch {
	case !c.vault.Locked():
	case !x.HasRole(vaultUsers):
		form.Fail("passphrase", x.Text("unlock.role"))
	case x.PostFormValue("passphrase") == "":
		form.Fail("passphrase", x.Text("unlock.missing"))
	case !vault.Exists(c.Data) && typedTwice(x, "passphrase") != nil:
		form.Fail("again", x.Text("unlock.differ"))
	default:
		switch err := c.unlock(x); {
		case errors.Is(err, vault.ErrWrongKey):
			form.Fail("passphrase", x.Text("unlock.wrong"))
		case errors.Is(err, vault.ErrPassphrase):
			form.Fail("passphrase", x.Text("unlock.length", "Least", vault.MinPassphrase, "Most", vault.MaxPassphrase))
		case err != nil:
			form.FailWith("passphrase", err)
		}
	}
}

// dropPassphrase removes the passphrase from forms, so that no later page can send it back.
func dropPassphrase(forms ...url.Values) {
	for _, form := range forms {
		form.Del("passphrase")
		form.Del("again")
	}
}

// unlock opens the vault with the form's passphrase, creating the vault if necessary.
func (c *console) unlock(x *web.Exchange) error {
	key, err := vault.Passphrase(x.PostFormValue("passphrase"))
	if !vault.Exists(c.Data) {
		if err := typedTwice(x, "passphrase"); err != nil {
			return err
		}
		if err == nil {
			err = c.withJournal(x, "vault init", "", "", func() error { return registry.CreateVault(x.Context(), c.Data, key) })
		}
		if err != nil {
			return err
		}
	}
	if err != nil {
		err = vault.ErrWrongKey // no vault can have this passphrase
	}
	return c.withJournal(x, "vault unlocked", "", "", func() error {
		if err != nil {
			return err
		}
		err := c.vault.Unlock(x.Context(), func(ctx context.Context) (*vault.Vault, error) { return registry.OpenVault(ctx, c.Data, key) })
		if err == nil {
			c.resumeMail(x.Context())
		}
		return err
	})
}

// typedTwice checks that a new passphrase matches its confirmation.
func typedTwice(x *web.Exchange, name string) error {
	if x.PostFormValue(name) != x.PostFormValue("again") {
		return &problem.Problem{Class: problem.ClassUsage, Reason: "usage", Message: x.Text("unlock.differ"), Hint: x.Text("unlock.differ-hint")}
	}
	return nil
}
