package members

import (
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/privacy"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/serviceops"
)

func (h *Handlers) recoveryRoutes() []web.Route {
	return []web.Route{
		{Pattern: "GET /voters/recovery-key", Needs: operations.VaultUsers, Handle: func(x *web.Exchange) error {
			return x.ShowPage("recoverykey", recoveryKeyData{Form: web.NewForm()})
		}},
		{Pattern: "POST /voters/recovery-key", Needs: operations.VaultUsers, Handle: h.makeRecoveryKey},
		{Pattern: "GET /voters/recover", Needs: operations.Staff, Handle: func(x *web.Exchange) error { return h.showRecover(x, web.NewForm()) }},
		{Pattern: "POST /voters/recover", Needs: operations.VaultUsers, Handle: h.recoverVault},
		{Pattern: "POST /voters/set-aside", Needs: users.Admin, Handle: h.setVaultAside},
	}
}

// recoveryKeyData is the data of the page "recoverykey", which asks for the passphrase or shows the key.
type recoveryKeyData struct {
	Form      *web.Form
	Secret    string
	Changed   bool     // the passphrase was just changed
	Remaining []string // warnings about older vaults that keep theirs
}

// makeRecoveryKey requires the passphrase even if the vault is unlocked, because the key can replace it.
func (h *Handlers) makeRecoveryKey(x *web.Exchange) error {
	form := x.TypedForm()
	if h.checkPassphrase(x, form); form.Failed() {
		return x.ShowPageAs(form.Status(), "recoverykey", recoveryKeyData{Form: form})
	}
	return h.showNewRecoveryKey(x, recoveryKeyData{})
}

func (h *Handlers) showNewRecoveryKey(x *web.Exchange, data recoveryKeyData) error {
	return h.Vault.Use(func(open *vault.Vault) error {
		secret, err := serviceops.MakeRecoveryKey.Run(x.Context(), h.Caller(x), open, operations.None{})
		if err != nil {
			return err
		}
		data.Secret = secret
		return x.ShowPage("recoverykey", data)
	})
}

// recoverData is the data of the page "recover".
type recoverData struct {
	Form               *web.Form
	Recoverable, Admin bool
}

func (h *Handlers) showRecover(x *web.Exchange, form *web.Form) error {
	return x.ShowPageAs(form.Status(), "recover", recoverData{form, vault.HasRecoveryKey(h.Data), x.HasRole(users.Admin)})
}

func (h *Handlers) recoverVault(x *web.Exchange) error {
	form := x.TypedForm()
	in := serviceops.Recovery{Secret: form.Value("key"), Next: newPassphrase(x, form)}
	if form.Failed() {
		return h.showRecover(x, form)
	}
	if err := serviceops.RecoverVault.Do(x.Context(), h.Caller(x), h.Data, in); err != nil {
		form.FailWith("key", err)
		return h.showRecover(x, form)
	}
	if err := serviceops.UnlockVault.Do(x.Context(), h.Caller(x), h.Mail, x.PostFormValue("new")); err != nil {
		return err
	}
	return h.showNewRecoveryKey(x, recoveryKeyData{Changed: true, Remaining: privacy.Unrecovered(h.Data, h.PersonalStores())})
}

func (h *Handlers) setVaultAside(x *web.Exchange) error {
	if !site.IsConfirmed(x) {
		return site.ShowStep(x, site.Step{Do: "recover.aside", Of: x.Text("recover.title"), Back: "/voters/recover",
			Changes: []string{x.Text("recover.aside-kept"), x.Text("recover.aside-works"), x.Text("recover.aside-backups")},
			Risk:    x.Text("recover.aside-lost")})
	}
	if err := serviceops.SetVaultAside.Do(x.Context(), h.Caller(x), h.Mail, operations.None{}); err != nil {
		return err
	}
	return x.Redirect("/")
}
