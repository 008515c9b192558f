package members

import (
	"errors"

	"pyvnode/node/base/vault"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/privacy"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/serviceops"
)

// unlockVault creates or unlocks the vault for all officers of this node, until it has not been
// used for a while.
func (h *Handlers) unlockVault(x *web.Exchange) error {
	form := x.TypedForm()
	if h.UnlockWith(x, form); form.Failed() {
		return x.ShowPageAs(form.Status(), "voters", peopleData{Unlock: &site.UnlockPrompt{Form: form, Create: !vault.Exists(h.Data)}})
	}
	return x.Redirect("/voters")
}

// changePassphrase changes the vault's passphrase. It requires the old one even if the vault is
// unlocked.
func (h *Handlers) changePassphrase(x *web.Exchange) error {
	form := x.TypedForm()
	next := newPassphrase(x, form)
	if !form.Failed() {
		h.checkPassphrase(x, form)
	}
	if form.Failed() {
		return x.ShowPageAs(form.Status(), "passphrase", form)
	}
	var done privacy.Rotation
	err := h.Vault.Use(func(open *vault.Vault) (err error) {
		in := serviceops.KeyChange{Next: next, Stores: h.PersonalStores()}
		done, err = serviceops.RotateVault.Run(x.Context(), h.Caller(x), open, in)
		return err
	})
	if err != nil {
		return err
	}
	return h.showNewRecoveryKey(x, recoveryKeyData{Changed: true, Remaining: done.Remaining})
}

func (h *Handlers) lockVault(x *web.Exchange) error {
	if err := serviceops.LockVault.Do(x.Context(), h.Caller(x), &h.Vault, operations.None{}); err != nil {
		return err
	}
	return x.Redirect("/voters")
}

// newPassphrase returns the key for the form's new passphrase, and records errors in the form.
func newPassphrase(x *web.Exchange, form *web.Form) vault.Key {
	key, err := vault.Passphrase(x.PostFormValue("new"))
	if err != nil {
		form.Fail("new", x.Text("unlock.length", "Least", vault.MinPassphrase, "Most", vault.MaxPassphrase))
	} else if site.TypedTwice(x, "new") != nil {
		form.Fail("again", x.Text("unlock.differ"))
	}
	return key
}

// checkPassphrase opens the vault with the form's passphrase, even if it is unlocked.
func (h *Handlers) checkPassphrase(x *web.Exchange, form *web.Form) {
	if !vault.Exists(h.Data) {
		form.FailWith("", vault.ErrNoVault)
	} else if err := h.Unlock(x); errors.Is(err, vault.ErrWrongKey) {
		form.Fail("passphrase", x.Text("unlock.wrong"))
	} else if err != nil {
		form.FailWith("passphrase", err)
	}
}

// eraseCompartment erases the private details of one vote, meeting or book, or the member list.
func (h *Handlers) eraseCompartment(x *web.Exchange) error {
	tag := x.PostFormValue("of")
	if !x.PostForm.Has("of") || vault.CheckBallot(tag) != nil {
		return web.ErrNoPage
	}
	step := site.Step{Do: "voters.erase", Of: x.Text("voters.title"), Back: "/voters"}
	return h.Erase(x, serviceops.ForgetPeople, privacy.Request{Tag: tag}, step, "/voters?erased")
}
