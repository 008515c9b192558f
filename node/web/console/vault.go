package console

import (
	"errors"

	"github.com/google/uuid"

	"pyvnode/node/ballots/registry"
	"pyvnode/node/vault"
	"pyvnode/node/web"
)

// withRegistry calls do with the registry of voters. It has their names if the vault is open.
func (c *console) withRegistry(x *web.Exchange, do func(*registry.Registry) error) error {
	r := &registry.Registry{Elections: c.elections(x), Genesis: c.Node.Reader().Genesis(), Names: c.deskNames(x), Commands: c.commands}
	err := c.vault.Use(func(open *vault.Vault) error {
		r.Vault = open
		return do(r)
	})
	if r.Vault == nil && errors.Is(err, vault.ErrLocked) {
		return do(r)
	}
	return err
}

// unlockVault creates or unlocks the vault for all officers of this node, until it has not been
// used for a while.
func (c *console) unlockVault(x *web.Exchange) error {
	form := x.TypedForm()
	if c.unlockWith(x, form); form.Failed() {
		return x.ShowPageAs(form.Status(), "voters", peopleData{Unlock: &unlockPrompt{Form: form, Create: !vault.Exists(c.Data)}})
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
func (c *console) changePassphrase(x *web.Exchange) error {
	form := x.TypedForm()
	next, err := vault.Passphrase(x.PostFormValue("new"))
	switch {
	case !vault.Exists(c.Data):
		form.FailWith("", vault.ErrNoVault)
	case err != nil:
		form.Fail("new", x.Text("unlock.length", "Least", vault.MinPassphrase, "Most", vault.MaxPassphrase))
	case typedTwice(x, "new") != nil:
		form.Fail("again", x.Text("unlock.differ"))
	default:
		if err = c.unlock(x); errors.Is(err, vault.ErrWrongKey) {
			form.Fail("passphrase", x.Text("unlock.wrong"))
		} else if err != nil {
			form.FailWith("passphrase", err)
		}
	}
	if form.Failed() {
		return x.ShowPageAs(form.Status(), "passphrase", passphraseData{Form: form})
	}
	err = c.withJournal(x, "vault rotate", "", "", func() error {
		return c.vault.Use(func(open *vault.Vault) error {
			_, err := open.Rotate(x.Context(), next)
			return err
		})
	})
	if err != nil {
		return err
	}
	return x.ShowPage("passphrase", passphraseData{Done: true})
}

func (c *console) lockVault(x *web.Exchange) error {
	if err := c.withJournal(x, "vault locked", "", "", c.vault.Lock); err != nil {
		return err
	}
	return x.Redirect("/voters")
}

// destroyVault destroys the vault and everything in it. The vault must be unlocked.
func (c *console) destroyVault(x *web.Exchange) error {
	held := 0
	err := c.vault.Use(func(open *vault.Vault) (err error) {
		held, err = open.Len()
		return err
	})
	if err != nil {
		return err
	}
	if !c.isConfirmed(x) {
		return c.showStep(x, stepData{Do: "voters.destroy", Of: x.Text("voters.title"), Back: "/voters", Changes: []string{
			x.Text("voters.destroys", "Count", held), x.Text("voters.destroys-backups"),
		}, Warnings: []string{x.Text("voters.destroys-number")}})
	}
	err = c.withJournal(x, "vault destroyed", "", "", func() error {
		return c.Mail.Discard(func() error { return errors.Join(c.vault.Lock(), vault.Destroy(x.Context(), c.Data)) })
	})
	if err != nil {
		return err
	}
	return x.Redirect("/voters")
}

func (c *console) withVaultEntry(x *web.Exchange, do func(*vault.Vault, vault.Entry) error) error {
	id, err := uuid.Parse(x.PathValue("id"))
	if err != nil {
		return vault.ErrNoEntry
	}
	return c.vault.Use(func(open *vault.Vault) error {
		e, err := open.Get(id)
		if err != nil {
			return err
		}
		return do(open, e)
	})
}
