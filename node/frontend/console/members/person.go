package members

import (
	"encoding/json"
	"slices"

	"github.com/google/uuid"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/privacy"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/serviceops"
)

// personData is the template data of the page "person".
type personData struct {
	registry.VaultEntry
	Of    *ballotpage.View // the ballot that the person was entered for; nil without one
	Voter string           // voter ID; empty if the person is not registered
	Reg   string
}

func (h *Handlers) showPerson(x *web.Exchange) error {
	return h.WithVaultEntry(x, func(open *vault.Vault, e vault.Entry) error {
		data := personData{VaultEntry: registry.VaultEntryOf(open, e)}
		if e.Ballot == "" {
			return x.ShowPage("person", data)
		}
		of, err := h.Ballots.Named(x, "person", e.Ballot)
		if err != nil { // it may be a book
			return x.ShowPage("person", data)
		}
		data.Of = &of
		err = h.Elections(x).Voters(x.Context(), ballots.VotersQuestion{Ballot: e.Ballot}, nil, func(one *ballots.Voter) error {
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
func (h *Handlers) revealPerson(x *web.Exchange) error {
	return h.WithVaultEntry(x, func(open *vault.Vault, e vault.Entry) error {
		revealed, err := serviceops.RevealPerson.Run(x.Context(), h.Caller(x), open, serviceops.EntryName{ID: e.ID})
		if err != nil {
			return err
		}
		raw, err := json.MarshalIndent(revealed, "", "  ")
		if err != nil {
			return err
		}
		return x.SendFile("revelation.json", "application/json", append(raw, '\n'))
	})
}

// forgetPerson deletes an entry permanently.
func (h *Handlers) forgetPerson(x *web.Exchange) error {
	return h.WithVaultEntry(x, func(_ *vault.Vault, e vault.Entry) error {
		step := site.Step{Do: "person.forget", Who: e.Person.Name, Of: x.Text("person.title"), Back: "/voters/person/" + e.ID.String(),
			Changes: []string{x.Text("person.forget-help")}}
		return h.Erase(x, serviceops.ForgetPeople, privacy.Request{IDs: []uuid.UUID{e.ID}}, step, "/voters?erased")
	})
}

// Fields returns the fields of the person that are not empty.
func (d personData) Fields() []site.Field {
	return slices.DeleteFunc(personFields(d.Person), func(f site.Field) bool { return f.Value == "" })
}

func personFields(p vault.Person) (fields []site.Field) {
	texts := map[string]string{}
	for _, f := range p.Fields() {
		texts[f.Name] = *f.Text
	}
	for _, name := range []string{"name", "nick", "dob", "lob", "number", "uuid", "phone", "phone2", "email", "email2", "addr1", "addr2", "zip", "city", "terr", "country", "language", "notes"} {
		fields = append(fields, site.Field{Name: name, Value: texts[name]})
	}
	return fields
}
