package members

import (
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/privacy"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

// vaultRoutes returns the vault's routes. Private data appears only in request and response bodies,
// never in a URL.
func (h *Handlers) vaultRoutes() []web.Route {
	return site.Require(operations.VaultUsers, []web.Route{
		{Pattern: "GET /voters", Handle: h.showVoters},
		{Pattern: "POST /voters", Handle: h.showVoters},
		{Pattern: "POST /voters/vault", Handle: h.unlockVault},
		{Pattern: "POST /voters/unlock", Handle: h.unlockVault},
		{Pattern: "POST /voters/lock", Handle: h.lockVault},
		{Pattern: "POST /voters/erase", Handle: h.eraseCompartment},
		{Pattern: "GET /voters/passphrase", Handle: func(x *web.Exchange) error { return x.ShowPage("passphrase", web.NewForm()) }},
		{Pattern: "POST /voters/passphrase", Handle: h.changePassphrase},
		{Pattern: "GET /voters/person/{id}", Handle: h.showPerson},
		{Pattern: "POST /voters/person/{id}/reveal", Handle: h.revealPerson},
		{Pattern: "POST /voters/person/{id}/forget", Handle: h.forgetPerson},
	})
}

// peopleData is the data of the page "voters", which searches and manages the user's compartments.
type peopleData struct {
	Unlock       *site.UnlockPrompt // nil while the vault is unlocked
	Index        privacy.Index
	Compartments []privacy.Compartment
	Find         string
	Found        []vault.Entry
	More         int // the number of results not shown

	Erased, Treasurer, Recoverable bool
}

func (h *Handlers) showVoters(x *web.Exchange) error {
	form := x.TypedForm()
	data := peopleData{
		Unlock: h.UnlockPrompt(form), Find: form.Value("find"),
		Erased: x.URL.Query().Has("erased"), Treasurer: x.HasRole(users.Treasurer), Recoverable: vault.HasRecoveryKey(h.Data),
	}
	if data.Unlock != nil {
		return x.ShowPage("voters", data)
	}
	err := h.Vault.Use(func(open *vault.Vault) (err error) {
		if data.Index, err = h.Compartments(x); err != nil {
			return err
		}
		if data.Compartments, err = data.Index.Owned(open, x.User.Roles()); err == nil && data.Find != "" {
			data.Found, data.More, err = data.Index.Search(open, x.User.Roles(), data.Find, web.DefaultRows)
		}
		return err
	})
	if err != nil {
		return err
	}
	return x.ShowPage("voters", data)
}
