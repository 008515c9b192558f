package console

import (
	"errors"
	"slices"
	"strings"

	"github.com/google/uuid"

	"pyvnode/node/books"
	"pyvnode/node/books/treasury"
	"pyvnode/node/problem"
	"pyvnode/node/problem/explain"
	printed "pyvnode/node/text/paper"
	"pyvnode/node/vault"
	"pyvnode/node/web"
)

// entryData is what the page "entry" shows: a form, and a preview of its effect.
type entryData struct {
	entryForm
	Book      *bookData // nil for a new one
	Typed     map[string]string
	Vault     bool // the vault is unlocked, so the form can name people
	VaultMade bool // a vault exists
	Problem   *problem.Problem
	Waiting   []books.BookProposal // loaded if the form offers proposals
	Open      []books.ReportLine   // loaded if the form offers open items
	Preview   *books.BookActed     // nil until there is one
	Header    uuid.UUID
	words     printed.Words // formats dates and amounts
}

// readEntryForm returns the form that the path names, with the submitted values.
func (c *console) readEntryForm(x *web.Exchange) (*entryData, error) {
	name, ofBook := x.PathValue("entry"), x.PathValue("book") != ""
	if !ofBook {
		name = "create"
	}
	i := slices.IndexFunc(entryForms, func(f entryForm) bool { return f.Name == name })
	if i < 0 || ofBook == (name == "create") {
		return nil, web.ErrNoPage
	}
	data := &entryData{entryForm: entryForms[i], Typed: map[string]string{"named": x.FormValue("named")}, Vault: !c.vault.Locked(), VaultMade: vault.Exists(c.Data), words: printed.Words{Format: x.Format()}}
	for _, f := range data.Fields {
		data.Typed[f.Name] = strings.TrimSpace(x.FormValue(f.Name))
	}
	if ofBook {
		b, err := c.bookOf(x, "entry")
		if err != nil {
			return nil, err
		}
		data.Book = &b
		if data.has(kindProposal) {
			found, err := c.books(x).Check(x.Context(), books.BookQuestion{Book: b.ID.String()}, nil)
			if err != nil {
				return nil, err
			}
			data.Waiting = found.Proposed
		}
		if data.has(kindOpenItem) {
			found, err := c.owed(x, books.ReportQuestion{BookQuestion: books.BookQuestion{Book: b.ID.String()}})
			if err != nil {
				return nil, err
			}
			data.Open = found.Lines
		}
		if data.has(kindParts) {
			data.readParts(x)
		}
		data.Fields = slices.DeleteFunc(slices.Clone(data.Fields), func(f entryField) bool { return f.Kind == kindPromise && !f.Must && len(b.Promises) == 0 })
	}
	return data, nil
}

func (c *console) showEntry(x *web.Exchange) error {
	data, err := c.readEntryForm(x)
	if err != nil {
		return err
	}
	return x.ShowPage("entry", data)
}

// submitEntry shows a preview, and writes the record when the form is sent again.
func (c *console) submitEntry(x *web.Exchange) error {
	data, err := c.readEntryForm(x)
	if err != nil {
		return err
	}
	if x.PostFormValue("do") == rowsField {
		return x.ShowPage("entry", data)
	}
	act, private := data.act()
	if act.DryRun = x.PostFormValue("do") != "write"; !act.DryRun {
		if act.Header, err = c.formHeader(x); err != nil {
			return err
		}
	}
	done, err := c.writeEntry(x, act, private)
	if err != nil {
		data.Problem = explain.Error(err)
		if data.Problem.Class == problem.ClassFailure && !errors.As(err, new(*problem.RefusedError)) {
			return err
		}
		return x.ShowPage("entry", data)
	}
	if !act.DryRun {
		return x.Redirect("/books/" + done.Book.ID.String())
	}
	data.Preview = done
	if data.Header, err = newRecordHeader(); err != nil {
		return err
	}
	return x.ShowPage("entry", data)
}

// writeEntry writes a record into a book, and private data into the vault.
func (c *console) writeEntry(x *web.Exchange, act books.BookAct, private *treasury.Private) (done *books.BookActed, err error) {
	if private == nil {
		return c.books(x).Act(x.Context(), act, nil)
	}
	err = c.vault.Use(func(open *vault.Vault) error {
		done, err = (&treasury.Treasury{Books: c.books(x), Vault: open}).Act(x.Context(), act, *private, nil)
		return err
	})
	return done, err
}

// unlockVaultForEntry unlocks the vault, so that the form can name people.
func (c *console) unlockVaultForEntry(x *web.Exchange) error {
	data, err := c.readEntryForm(x)
	if err != nil {
		return err
	}
	if err := c.unlock(x); err != nil {
		data.Problem = explain.Error(err)
		return x.ShowPage("entry", data)
	}
	return x.Redirect("/books/" + data.Book.ID.String() + "/do/" + data.Name)
}

// NamesPeople reports whether the form has a field for a person.
func (d *entryData) NamesPeople() bool { return d.has(kindPerson) }

// has reports whether the form has a field of the given kind.
func (d *entryData) has(kind fieldKind) bool {
	return slices.ContainsFunc(d.Fields, func(f entryField) bool { return f.Kind == kind })
}
