package console

import (
	"encoding/json"
	"net/url"
	"slices"

	"pyvnode/node/ballots"
	"pyvnode/node/ballots/registry"
	"pyvnode/node/vault"
	"pyvnode/node/web"
)

// personData is what the page "person" shows.
type personData struct {
	registry.VaultEntry
	Of    *ballotData // the ballot that the person was entered for; nil without one
	Voter string      // voter ID; empty if the person is not registered
	Reg   string
}

func (c *console) showPerson(x *web.Exchange) error {
	return c.withVaultEntry(x, func(open *vault.Vault, e vault.Entry) error {
		data := personData{VaultEntry: registry.VaultEntryOf(open, e)}
		if e.Ballot == "" {
			return x.ShowPage("person", data)
		}
		of, err := c.ballotNamed(x, "person", e.Ballot)
		if err != nil { // it may be a book
			return x.ShowPage("person", data)
		}
		data.Of = &of
		err = c.elections(x).Voters(x.Context(), ballots.VotersQuestion{Ballot: e.Ballot}, nil, func(one *ballots.Voter) error {
			if one.Commit == data.Commit.String() {
				data.Voter, data.Reg = one.VoterID, one.Reg.String()
			}
			return nil
		})
		if err != nil {
			return err
		}
		return x.ShowPage("person", data)
	})
}

// revealPerson responds with a file that opens the commitment, proving whose registration it is.
func (c *console) revealPerson(x *web.Exchange) error {
	return c.withVaultEntry(x, func(open *vault.Vault, e vault.Entry) error {
		var raw []byte
		err := c.withJournal(x, "vault reveal", e.ID.String(), "", func() (err error) {
			raw, err = json.MarshalIndent(e.Reveal(open.Network()), "", "  ")
			return err
		})
		if err != nil {
			return err
		}
		return x.SendFile("revelation.json", "application/json", append(raw, '\n'))
	})
}

// forgetPerson deletes an entry permanently.
func (c *console) forgetPerson(x *web.Exchange) error {
	return c.withVaultEntry(x, func(open *vault.Vault, e vault.Entry) error {
		if !c.isConfirmed(x) {
			return c.showStep(x, stepData{Do: "person.forget", Who: e.Person.Name, Of: x.Text("person.title"), Back: "/voters/person/" + e.ID.String(), Changes: []string{x.Text("person.forget-help")}})
		}
		err := c.withJournal(x, "vault forget", e.ID.String(), "1 entry", func() error {
			_, err := open.Forget(x.Context(), e.ID)
			c.resumeMail(x.Context())
			return err
		})
		if err != nil {
			return err
		}
		return x.Redirect("/voters")
	})
}

// registerPerson registers a person for a ballot. Their card is stored with the others until it is printed.
func (c *console) registerPerson(x *web.Exchange) error {
	return c.withVaultEntry(x, func(open *vault.Vault, e vault.Entry) error {
		r := &registry.Registry{Elections: c.elections(x), Genesis: c.Node.Reader().Genesis(), Names: c.deskNames(x), Commands: c.commands, Vault: open}
		if err := c.setVotingPage(x, r); err != nil {
			return err
		}
		of, err := c.ballotNamed(x, "person", e.Ballot)
		if err != nil {
			return err
		}
		by := x.PostFormValue("by")
		if of.Opened != nil && !c.isConfirmed(x) { // before the opening, a registration can be undone
			plan, err := r.Register(x.Context(), &e, by, nil, nil)
			if err != nil {
				return err
			}
			return c.showStep(x, c.describeNewCard(x, r, plan, stepData{Do: "person.register", Back: "/voters/person/" + e.ID.String()}))
		}
		var sheet string
		done, err := r.Register(x.Context(), &e, by, nil, c.cardSaver(&sheet))
		if err != nil {
			return err
		}
		return x.Redirect("/elections/" + e.Ballot + "/voter/" + url.PathEscape(done.Voter) + "?card=" + url.QueryEscape(sheet))
	})
}

// Fields returns the fields of the person that are not empty.
func (d personData) Fields() []field {
	return slices.DeleteFunc(personFields(d.Person), func(f field) bool { return f.Value == "" })
}

func personFields(p vault.Person) (fields []field) {
	texts := map[string]string{}
	for _, f := range p.Fields() {
		texts[f.Name] = *f.Text
	}
	for _, name := range []string{"name", "nick", "dob", "lob", "number", "uuid", "phone", "phone2", "email", "email2", "addr1", "addr2", "zip", "city", "terr", "country", "language", "notes"} {
		fields = append(fields, field{name, texts[name]})
	}
	return fields
}
