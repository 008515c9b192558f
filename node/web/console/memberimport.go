package console

import (
	"bytes"
	"errors"

	"pyvnode/node/ballots/members"
	"pyvnode/node/problem"
	"pyvnode/node/vault"
	"pyvnode/node/web"
)

// memberImportData is the data of the page "memberimport", which updates the list from a file.
type memberImportData struct {
	peopleFile
	Update *members.Update // nil before a file was read
}

// Shown is how many of the added, changed and missing members the page lists.
func (memberImportData) Shown() int { return maxRowsShown }

func (c *console) showMemberImport(x *web.Exchange) error {
	form := web.NewForm()
	return x.ShowPage("memberimport", memberImportData{peopleFile: peopleFile{Form: form, Unlock: c.unlockPrompt(form)}})
}

// importMembers shows how a file differs from the member list, and applies the differences once the
// user confirms them.
func (c *console) importMembers(x *web.Exchange) error {
	file, raw, err := c.readPeopleFile(x)
	if err != nil {
		return err
	}
	data, form, applied := memberImportData{peopleFile: file}, file.Form, false
	if form.Failed() {
		return x.ShowPageAs(form.Status(), "memberimport", data)
	}
	err = c.vault.Use(func(open *vault.Vault) error {
		u, err := members.Compare(open, bytes.NewReader(raw), file.options())
		if err != nil {
			return err
		}
		data.Update, data.Findings, data.Lapsed = u, u.Findings, u.Lapsed
		if form.Value("apply") == "" {
			return nil
		}
		if len(u.Missing) > 0 && form.Value("missing") == "" {
			form.Fail("missing", x.Text("memberimport.missing-choose"))
			return nil
		}
		if u.Asked > 0 && form.Value("agreed") == "" {
			form.Fail("agreed", x.Text("list.agree-first"))
			return nil
		}
		applied = true
		return c.withJournal(x, "members import", "", u.Summary(), func() error {
			return u.Apply(x.Context(), open, form.Value("apply"), form.Value("missing") == "remove")
		})
	})
	switch {
	case errors.As(err, new(*problem.RefusedError)):
		form.FailWith("list", err)
	case err != nil:
		return err
	case applied:
		return x.Redirect("/members?done=imported")
	}
	return x.ShowPageAs(form.Status(), "memberimport", data)
}
