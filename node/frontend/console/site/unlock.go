package site

import (
	"cmp"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"strings"

	"github.com/google/uuid"

	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/serviceops"
)

// unlockFirstField marks a form that the page "unlock" submits again, with the passphrase added.
const unlockFirstField = "unlock-first"

// UnlockPrompt is the data of the part "unlock-fields", which asks for the vault's passphrase.
type UnlockPrompt struct {
	Form   *web.Form
	Create bool // there is no vault yet
}

// unlockData is the data of the page "unlock".
type unlockData struct {
	*UnlockPrompt
	Path   string     // the form's target
	Hidden url.Values // the form's other fields
}

// Routes returns the routes of the page that unlocks the vault.
func (s *Site) Routes() []web.Route {
	return []web.Route{
		{Pattern: "GET /unlock", Needs: operations.VaultUsers, Handle: s.continueUnlocked},
		{Pattern: "POST /unlock", Needs: operations.VaultUsers, Handle: s.continueUnlocked},
	}
}

// continueUnlocked goes on to the page that the request names, once the vault is unlocked.
func (s *Site) continueUnlocked(x *web.Exchange) error {
	if s.Vault.Locked() {
		return vault.ErrLocked
	}
	return x.Redirect(x.PageAfterLogin())
}

// WithUnlocking wraps the handlers of pages. If one fails because the vault is locked or missing,
// the user is asked for the passphrase, and the request is repeated.
func (s *Site) WithUnlocking(routes []web.Route) []web.Route {
	for i, r := range routes {
		if r.Open || r.Quiet || r.Streamed || strings.Contains(r.Pattern, " /api/") {
			continue
		}
		routes[i].Handle = func(x *web.Exchange) error {
			if !x.HasRole(operations.VaultUsers) {
				return r.Handle(x)
			}
			form := x.TypedForm()
			if form.Value(unlockFirstField) != "" {
				x.PostForm.Del(unlockFirstField)
				if s.UnlockWith(x, form); form.Failed() {
					return s.showUnlock(x, form)
				}
			}
			err := r.Handle(x)
			needsVault := errors.Is(err, vault.ErrLocked) || errors.Is(err, vault.ErrNoVault)
			if needsVault && s.Vault.Locked() && !HasUpload(x) {
				return s.showUnlock(x, form)
			}
			return err
		}
	}
	return routes
}

// HasUpload reports whether the request has a file, which a page cannot submit again.
func HasUpload(x *web.Exchange) bool { return x.MultipartForm != nil && len(x.MultipartForm.File) > 0 }

// showUnlock asks for the passphrase, in a form that repeats the request.
func (s *Site) showUnlock(x *web.Exchange, form *web.Form) error {
	data := unlockData{UnlockPrompt: &UnlockPrompt{Form: form, Create: !vault.Exists(s.Data)}, Path: x.URL.RequestURI(), Hidden: url.Values{}}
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

// UnlockPrompt returns the passphrase fields for a form that needs the vault, or nil if the vault is
// unlocked. The form's handler calls [Site.UnlockWith].
func (s *Site) UnlockPrompt(form *web.Form) *UnlockPrompt {
	if !s.Vault.Locked() {
		return nil
	}
	return &UnlockPrompt{Form: form, Create: !vault.Exists(s.Data)}
}

// UnlockWith unlocks a locked vault with the form's passphrase, creating the vault if necessary. It
// records a failure in the form, and removes the passphrase from the request.
func (s *Site) UnlockWith(x *web.Exchange, form *web.Form) {
	defer dropPassphrase(x.PostForm, x.Form)
	switch {
	case !s.Vault.Locked():
	case !x.HasRole(operations.VaultUsers):
		form.Fail("passphrase", x.Text("unlock.role"))
	case x.PostFormValue("passphrase") == "":
		form.Fail("passphrase", x.Text("unlock.missing"))
	case !vault.Exists(s.Data) && TypedTwice(x, "passphrase") != nil:
		form.Fail("again", x.Text("unlock.differ"))
	default:
		switch err := s.Unlock(x); {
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

// Unlock opens the vault with the form's passphrase, creating the vault if necessary.
func (s *Site) Unlock(x *web.Exchange) error {
	passphrase := x.PostFormValue("passphrase")
	if !vault.Exists(s.Data) {
		key, err := vault.Passphrase(passphrase)
		if err := cmp.Or(TypedTwice(x, "passphrase"), err); err != nil {
			return err
		}
		if err := serviceops.CreateVault.Do(x.Context(), s.Caller(x), s.Data, key); err != nil {
			return err
		}
	}
	return serviceops.UnlockVault.Do(x.Context(), s.Caller(x), s.mail, passphrase)
}

// TypedTwice checks that a new passphrase matches its confirmation.
func TypedTwice(x *web.Exchange, name string) error {
	if x.PostFormValue(name) != x.PostFormValue("again") {
		return &problem.Problem{Class: problem.ClassUsage, Reason: "usage", Message: x.Text("unlock.differ"), Hint: x.Text("unlock.differ-hint")}
	}
	return nil
}

// WithVaultEntry calls do with the vault entry that the path names, if the user's roles own it.
func (s *Site) WithVaultEntry(x *web.Exchange, do func(*vault.Vault, vault.Entry) error) error {
	id, err := uuid.Parse(x.PathValue("id"))
	if err != nil {
		return vault.ErrNoEntry
	}
	return s.Vault.Use(func(open *vault.Vault) error {
		e, err := open.Get(id)
		if err != nil {
			return err
		}
		index, err := s.Compartments(x)
		if err != nil {
			return err
		}
		if !index.Of(e.Ballot).OwnedBy(x.User.Roles()) {
			return vault.ErrNoEntry
		}
		return do(open, e)
	})
}
