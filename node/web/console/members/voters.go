package members

import (
	"slices"

	"pyvnode/node/access/users"
	"pyvnode/node/ballots"
	"pyvnode/node/vault"
	"pyvnode/node/web"
	"pyvnode/node/web/console/site"
)

// vaultRoutes returns the vault's routes. Private data appears only in request and response bodies,
// never in a URL.
func (h *Handlers) vaultRoutes() []web.Route {
	routes := site.Require(users.Officer, []web.Route{
		{Pattern: "GET /voters", Handle: h.showVoters},
		{Pattern: "POST /voters", Handle: h.showVoters},
		{Pattern: "POST /voters/vault", Handle: h.unlockVault},
		{Pattern: "POST /voters/unlock", Handle: h.unlockVault},
		{Pattern: "POST /voters/lock", Handle: h.lockVault},
		{Pattern: "POST /voters/destroy", Handle: h.destroyVault},
		{Pattern: "GET /voters/person/{id}", Handle: h.showPerson},
		{Pattern: "POST /voters/person/{id}/reveal", Handle: h.revealPerson},
		{Pattern: "POST /voters/person/{id}/forget", Handle: h.forgetPerson},
	})
	return append(routes, h.memberRoutes()...)
}

// passphraseRoutes are open to treasurers too, because the vault also holds donors.
func (h *Handlers) passphraseRoutes() []web.Route {
	const needs = users.Officer | users.Treasurer
	return []web.Route{
		{Pattern: "GET /voters/passphrase", Needs: needs, Handle: func(x *web.Exchange) error { return x.ShowPage("passphrase", passphraseData{Form: web.NewForm()}) }},
		{Pattern: "POST /voters/passphrase", Needs: needs, Handle: h.changePassphrase},
	}
}

// peopleData is the data of the page "voters", which searches and manages the whole vault.
type peopleData struct {
	Unlock *site.UnlockPrompt // nil while the vault is unlocked
	Held   int                // entries in it
	Find   string
	Found  []foundPerson
	More   int // the number of results not shown
}

// foundPerson is a vault entry with the page that shows it and the title of its ballot, if any.
type foundPerson struct {
	vault.Entry
	Path, Title string
}

// IsMember reports whether the entry is on the member list.
func (p foundPerson) IsMember() bool { return p.Ballot == vault.MemberList }

func (h *Handlers) showVoters(x *web.Exchange) error {
	form := x.TypedForm()
	data := peopleData{Unlock: h.UnlockPrompt(form), Find: form.Value("find")}
	if data.Unlock != nil {
		return x.ShowPage("voters", data)
	}
	var found []vault.Entry
	err := h.Vault.Use(func(open *vault.Vault) (err error) {
		if data.Held, err = open.Len(); err == nil && data.Find != "" {
			found, data.More, err = open.Search(data.Find, "", web.DefaultRows)
		}
		return err
	})
	if err != nil {
		return err
	}
	all, err := h.Elections(x).List(x.Context(), ballots.ListBallots{}, nil)
	if err != nil {
		return err
	}
	for _, e := range found {
		p := foundPerson{Entry: e, Path: "/voters/person/"}
		if p.IsMember() {
			p.Path = "/members/"
		} else if i := slices.IndexFunc(all, func(b ballots.ListedBallot) bool { return b.ID.String() == e.Ballot }); i >= 0 {
			p.Title = all[i].Title
		}
		data.Found = append(data.Found, p)
	}
	return x.ShowPage("voters", data)
}
