package console

import (
	"slices"

	"pyvnode/node/access/users"
	"pyvnode/node/ballots"
	"pyvnode/node/vault"
	"pyvnode/node/web"
)

// vaultRoutes returns the vault's routes. Private data appears only in request and response bodies,
// never in a URL.
func (c *console) vaultRoutes() []web.Route {
	routes := []web.Route{
		{Pattern: "GET /voters", Handle: c.showVoters},
		{Pattern: "POST /voters", Handle: c.showVoters},
		{Pattern: "POST /voters/vault", Handle: c.unlockVault},
		{Pattern: "POST /voters/unlock", Handle: c.unlockVault},
		{Pattern: "POST /voters/lock", Handle: c.lockVault},
		{Pattern: "POST /voters/destroy", Handle: c.destroyVault},
		{Pattern: "GET /voters/person/{id}", Handle: c.showPerson},
		{Pattern: "POST /voters/person/{id}/reveal", Handle: c.revealPerson},
		{Pattern: "POST /voters/person/{id}/forget", Handle: c.forgetPerson},
		{Pattern: "POST /voters/person/{id}/register", Handle: c.registerPerson},
	}
	for i := range routes {
		routes[i].Needs = users.Officer
	}
	return append(routes, c.memberRoutes()...)
}

// passphraseRoutes are open to treasurers too, because the vault also holds donors.
func (c *console) passphraseRoutes() []web.Route {
	const needs = users.Officer | users.Treasurer
	return []web.Route{
		{Pattern: "GET /voters/passphrase", Needs: needs, Handle: func(x *web.Exchange) error { return x.ShowPage("passphrase", passphraseData{Form: web.NewForm()}) }},
		{Pattern: "POST /voters/passphrase", Needs: needs, Handle: c.changePassphrase},
	}
}

// peopleData is the data of the page "voters", which searches and manages the whole vault.
type peopleData struct {
	Unlock *unlockPrompt // nil while the vault is unlocked
	Held   int           // entries in it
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

func (c *console) showVoters(x *web.Exchange) error {
	form := x.TypedForm()
	data := peopleData{Unlock: c.unlockPrompt(form), Find: form.Value("find")}
	if data.Unlock != nil {
		return x.ShowPage("voters", data)
	}
	var found []vault.Entry
	err := c.vault.Use(func(open *vault.Vault) (err error) {
		if data.Held, err = open.Len(); err == nil && data.Find != "" {
			found, data.More, err = open.Search(data.Find, "", web.DefaultRows)
		}
		return err
	})
	if err != nil {
		return err
	}
	all, err := c.elections(x).List(x.Context(), ballots.ListBallots{}, nil)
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
