package members

import (
	"errors"
	"strings"

	"pyvnode/node/backup"
	"pyvnode/node/operations"
	"pyvnode/node/vault"
	"pyvnode/node/web"
	"pyvnode/node/web/console/site"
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

// passphraseData is the data of the page "passphrase".
type passphraseData struct {
	Form *web.Form
	Done bool
}

// changePassphrase changes the vault's passphrase. It requires the old one even if the vault is
// unlocked.
func (h *Handlers) changePassphrase(x *web.Exchange) error {
	form := x.TypedForm()
	next, err := vault.Passphrase(x.PostFormValue("new"))
	switch {
	case !vault.Exists(h.Data):
		form.FailWith("", vault.ErrNoVault)
	case err != nil:
		form.Fail("new", x.Text("unlock.length", "Least", vault.MinPassphrase, "Most", vault.MaxPassphrase))
	case site.TypedTwice(x, "new") != nil:
		form.Fail("again", x.Text("unlock.differ"))
	default:
		if err = h.Unlock(x); errors.Is(err, vault.ErrWrongKey) {
			form.Fail("passphrase", x.Text("unlock.wrong"))
		} else if err != nil {
			form.FailWith("passphrase", err)
		}
	}
	if form.Failed() {
		return x.ShowPageAs(form.Status(), "passphrase", passphraseData{Form: form})
	}
	err = h.Vault.Use(func(open *vault.Vault) error { return operations.RotateVault.Do(x.Context(), h.Caller(x), open, next) })
	if err != nil {
		return err
	}
	return x.ShowPage("passphrase", passphraseData{Done: true})
}

func (h *Handlers) lockVault(x *web.Exchange) error {
	if err := operations.LockVault.Do(x.Context(), h.Caller(x), &h.Vault, operations.None{}); err != nil {
		return err
	}
	return x.Redirect("/voters")
}

// destroyVault destroys the vault and everything in it. The vault must be unlocked.
func (h *Handlers) destroyVault(x *web.Exchange) error {
	held := 0
	err := h.Vault.Use(func(open *vault.Vault) (err error) {
		held, err = open.Len()
		return err
	})
	if err != nil {
		return err
	}
	if !site.IsConfirmed(x) {
		return site.ShowStep(x, site.Step{Do: "voters.destroy", Of: x.Text("voters.title"), Back: "/voters", Changes: []string{
			x.Text("voters.destroys", "Count", held), x.Text("voters.destroys-files"), x.Text("voters.destroys-backups"), h.backupNotice(x),
		}, Warnings: []string{x.Text("voters.destroys-number")}})
	}
	err = operations.DestroyVault.Do(x.Context(), h.Caller(x), operations.PersonalData{Mail: h.Mail, Node: h.Node}, operations.None{})
	if err != nil {
		return err
	}
	return x.Redirect("/voters")
}

// backupNotice says how long erased details stay in backups.
func (h *Handlers) backupNotice(x *web.Exchange) string {
	return strings.TrimSpace(backup.ErasureNotice(h.Data) + " " + x.Text("voters.purge"))
}
