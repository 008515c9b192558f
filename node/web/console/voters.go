package console

import (
	"slices"
	"strings"

	"pyvnode/node/access/users"
	"pyvnode/node/ballots"
	"pyvnode/node/problem"
	"pyvnode/node/vault"
	"pyvnode/node/web"
)

// vaultRoutes returns the vault's routes. Private data appears only in request and response bodies,
// never in a URL.
func (c *console) vaultRoutes() []web.Route {
	routes := []web.Route{
		{Pattern: "GET /voters", Handle: c.showVoters},
		{Pattern: "POST /voters", Handle: c.showVoters},
		{Pattern: "POST /voters/vault", Handle: c.createVault},
		{Pattern: "POST /voters/unlock", Handle: c.unlockVault},
		{Pattern: "POST /voters/lock", Handle: c.lockVault},
		{Pattern: "POST /voters/destroy", Handle: c.destroyVault},
		{Pattern: "POST /voters/person", Handle: c.enterPerson},
		{Pattern: "GET /voters/person/{id}", Handle: c.showPerson},
		{Pattern: "POST /voters/person/{id}/reveal", Handle: c.revealPerson},
		{Pattern: "POST /voters/person/{id}/forget", Handle: c.forgetPerson},
		{Pattern: "POST /voters/person/{id}/register", Handle: c.registerPerson},
	}
	for i := range routes {
		routes[i].Needs = users.Officer
	}
	return routes
}

// passphraseRoutes are open to treasurers too, because the vault also holds donors.
func (c *console) passphraseRoutes() []web.Route {
	const needs = users.Officer | users.Treasurer
	return []web.Route{
		{Pattern: "GET /voters/passphrase", Needs: needs, Handle: func(x *web.Exchange) error { return x.ShowPage("passphrase", passphraseData{}) }},
		{Pattern: "POST /voters/passphrase", Needs: needs, Handle: c.changePassphrase},
	}
}

// peopleData is what the page "voters" shows.
type peopleData struct {
	Made, Open bool // there is a vault, and it is open
	Problem    *problem.Problem
	Held       int // people in it
	Find       string
	Found      []vault.Entry
	More       int          // the number of results not shown
	Typed      vault.Person // a person that could not be saved
	Ballot     string       // that the person is entered for
	Ballots    []ballots.ListedBallot
}

func (c *console) showVoters(x *web.Exchange) error {
	return c.showVotersWith(x, &peopleData{Find: strings.TrimSpace(x.PostFormValue("find"))})
}

func (c *console) showVotersWith(x *web.Exchange, data *peopleData) error {
	data.Made, data.Open = vault.Exists(c.Data), !c.vault.Locked()
	if !data.Open {
		return x.ShowPage("voters", data)
	}
	all, err := c.elections(x).List(x.Context(), ballots.ListBallots{}, nil)
	if err != nil {
		return err
	}
	own, _ := c.Node.Reader().Own()
	data.Ballots = slices.DeleteFunc(all, func(b ballots.ListedBallot) bool { return !b.Official || b.Registrar != own })
	err = c.vault.Use(func(open *vault.Vault) (err error) {
		if data.Held, err = open.Len(); err == nil && data.Find != "" {
			data.Found, data.More, err = open.Search(data.Find, "", web.DefaultRows)
		}
		return err
	})
	if err != nil {
		return err
	}
	return x.ShowPage("voters", data)
}

// Fields returns the fields of a person in the order of the form.
func (peopleData) Fields(p vault.Person) []field { return personFields(p) }
