package statements

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"net/http"
	"path/filepath"
	"strings"

	"pyvnode/ledger/jsonlimit"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/console/bookpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

const importsShown = 12

func (h *Handlers) readBankPage(x *web.Exchange) (any, error) {
	b, err := h.Treasuries.LoadOwn(x, "bank")
	if err != nil {
		return nil, err
	}
	return &bankData{answerPage: answerPage{b}, Job: h.Job(bookpage.ImportJob(b.ID))}, nil
}

func (h *Handlers) showBank(x *web.Exchange) error {
	read, err := h.readBankPage(x)
	if err != nil {
		return err
	}
	data, _ := read.(*bankData)
	data.Typed.Account = x.FormValue("account")
	return h.showBankWith(x, data, nil)
}

// showBankWith shows the upload form, with the latest imports if the vault is unlocked.
func (h *Handlers) showBankWith(x *web.Exchange, data *bankData, form *web.Form) (err error) {
	if data.Form, data.Unlock = form, h.UnlockPrompt(form); data.Unlock == nil {
		err = h.Treasuries.WithVault(x, func(t *treasury.Treasury) error {
			imports, err := t.Imports(x.Context(), data.View.Question(), nil)
			data.Imports = imports[:min(len(imports), importsShown)]
			return err
		})
	}
	if err != nil && !errors.Is(err, vault.ErrLocked) {
		return err
	}
	return x.ShowPageAs(form.Status(), "bank", data)
}

func (h *Handlers) followBank(x *web.Exchange) error {
	return h.FollowParts(x, "bank", h.readBankPage, "booking")
}

// readStatementForm reads the import options from the form.
func (h *Handlers) readStatementForm(x *web.Exchange) (*bankData, error) {
	read, err := h.readBankPage(x)
	if err != nil {
		return nil, err
	}
	data, _ := read.(*bankData)
	data.Typed = treasury.Importing{BookQuestion: books.BookQuestion{Book: data.ID.String()}, Account: x.PostFormValue("account"), Fund: x.PostFormValue("fund"),
		From: x.PostFormValue("from"), To: x.PostFormValue("to"), Category: x.PostFormValue("category"), Alike: x.PostFormValue("alike") != ""}
	data.Typed.Opening = new(x.PostFormValue("opening") != "")
	data.Read = bank.Mapping{Dates: sheet.DateOrder(x.PostFormValue("dates")), Decimal: x.PostFormValue("decimal"), Out: strings.TrimSpace(x.PostFormValue("left")), Number: strings.TrimSpace(x.PostFormValue("number"))}
	data.Read.Options = func(o problem.Option, values ...string) string { return fieldFor(x, o, values) }
	data.Map, data.Transfers = strings.TrimSpace(x.PostFormValue("map")), strings.TrimSpace(x.PostFormValue("transfer"))
	if answers := x.PostFormValue("answered"); answers != "" && jsonlimit.Unmarshal([]byte(answers), &data.answered) != nil {
		return nil, web.BadRequest("choose the file again", "the answers came back incomplete")
	}
	data.Read.AnyDate, data.Read.Profiles = x.PostFormValue("any-date") != "", filepath.Join(h.Data, bank.ProfilesDir)
	data.Typed.Answers = map[string]model.Answer{}
	for _, ref := range x.PostForm["later"] {
		data.Typed.Answers[ref] = model.Answer{What: model.AsLater}
	}
	return data, nil
}

// parseTypedLists parses the columns and the transfers that the user has typed.
func (d *bankData) parseTypedLists() error {
	each := func(typed string) []string { return strings.FieldsFunc(typed, func(r rune) bool { return r == ';' }) }
	var ok bool
	if d.Read.Columns, ok = bank.ReadColumns(each(d.Map)); !ok {
		return web.BadRequest("write each column as Heading=amount, with semicolons between them", "the list of columns cannot be read")
	}
	if d.Read.Transfers, ok = bank.ReadPairs(each(d.Transfers)); !ok {
		return web.BadRequest("write each as Words=Account, with semicolons between them", "the list of transfers cannot be read")
	}
	return nil
}

// fieldFor names the form field that corresponds to an import option, for use in hints.
func fieldFor(x *web.Exchange, o problem.Option, values []string) string {
	label, value := map[problem.Option]string{bank.SayColumns: "bank.map", bank.SayType: "mapping.types", bank.SayOut: "bank.left", bank.SayDecimal: "bank.decimal", bank.SayDates: "bank.dates", bank.SayNumber: "bank.number", bank.SayTransfer: "bank.transfer",
		bank.SayAnyDate: "bank.any-date", treasury.SayAlike: "bank.also-alike", treasury.SayReverse: "bank.reverse"}[o], strings.Join(values, "; ")
	if label == "" { // only a question's buttons give this option
		return value
	}
	switch value {
	case string(sheet.DayFirst):
		value = x.Text("list.day")
	case string(sheet.MonthFirst):
		value = x.Text("list.month")
	case ".":
		value = "1250"
	case ",":
		value = "1.25"
	case "":
		return "“" + x.Text(label) + "”"
	}
	return value + " under “" + x.Text(label) + "”"
}

// importStatement books a statement or does a dry run. A real import saves the mapping for the
// account.
func (h *Handlers) importStatement(ctx context.Context, d *bankData, books books.Books, raw []byte, caller operations.Caller) (out *treasury.ImportedStatement, err error) {
	derive, err := h.Treasuries.Deriver()
	if err != nil {
		return nil, err
	}
	m := d.Read.With(d.answered)
	m.Options = d.Read.Options
	err = h.Vault.Use(func(open *vault.Vault) error {
		out, err = bookops.ImportStatement.Run(ctx, caller, &treasury.Treasury{Books: books, Vault: open},
			bookops.StatementFile{Importing: d.Typed, File: bytes.NewReader(raw), Mapping: m, Deriver: &derive})
		return err
	})
	return out, err
}

// statementSent returns the form's statement, from an upload or from the hidden field.
func (h *Handlers) statementSent(x *web.Exchange) ([]byte, error) {
	back := x.PostFormValue("list")
	if back == "" {
		return site.ReadUpload(x, "list")
	}
	raw, err := base64.StdEncoding.DecodeString(back)
	if err != nil {
		return nil, web.BadRequest("choose the file again", "the statement came back incomplete")
	}
	return raw, nil
}

// checkStatement previews an uploaded statement.
func (h *Handlers) checkStatement(x *web.Exchange) error {
	data, err := h.readStatementForm(x)
	if err != nil {
		return err
	}
	form := x.TypedForm()
	if site.HasUpload(x) { // later steps have the file in a field, and are repeated after unlocking
		h.UnlockWith(x, form)
	}
	raw, err := h.statementSent(x)
	if err != nil {
		form.FailWith("list", err)
	}
	if form.Failed() {
		return h.showBankWith(x, data, form)
	}
	if err := data.parseTypedLists(); err != nil {
		data.List = base64.StdEncoding.EncodeToString(raw)
		data.Problem = explain.Error(err)
		return x.ShowPageAs(http.StatusUnprocessableEntity, "bank", data)
	}
	data.Answering = !data.readMapping(x) && form.Has("step", "answer") // a changed mapping is previewed first
	return h.tryStatement(x, data, raw)
}

// tryStatement shows the result of a dry run.
func (h *Handlers) tryStatement(x *web.Exchange, data *bankData, raw []byte) (err error) {
	data.List, data.Typed.DryRun = base64.StdEncoding.EncodeToString(raw), true
	if !data.Answering {
		// The preview shows any change of the opening balance, and asks the user to accept it.
		data.Typed.Opening = new(true)
		if err := h.previewLayout(x, data, raw); err != nil {
			return err
		}
	}
	if data.Found, err = h.importStatement(x.Context(), data, h.Books(x), raw, h.Caller(x)); err != nil {
		if !bookpage.IsInputError(err) {
			return err
		}
		data.Problem = explain.Error(err)
	}
	if errors.As(err, &data.Question) {
		data.Problem = nil
	}
	if data.Found != nil && data.Found.HasLines() && data.Found.Wrong+len(data.Found.Unreadable()) > 0 {
		data.Problem = nil
	}
	data.Answering = data.Answering && data.Found != nil && data.Problem == nil
	if data.Answering && (isRoutine(x) || data.onlyFillsInbox()) { // there is no more to preview
		return h.startImport(x, data, raw)
	}
	return x.ShowPage("bank", data)
}

// isRoutine reports whether the form had both steps of the preview; see [bankData.Routine].
func isRoutine(x *web.Exchange) bool { return x.PostFormValue("routine") != "" }

// bookStatement books a previewed statement in a background job. Lines that need an answer go to
// the inbox.
func (h *Handlers) bookStatement(x *web.Exchange) error {
	data, err := h.readStatementForm(x)
	if err != nil {
		return err
	}
	if err := data.parseTypedLists(); err != nil {
		return err
	}
	raw, err := h.statementSent(x)
	if err != nil {
		return err
	}
	if h.Vault.Locked() {
		return vault.ErrLocked
	}
	data.Typed.DryRun = true
	if found, err := h.importStatement(x.Context(), data, h.Books(x), raw, h.Caller(x)); err != nil && (found == nil || !found.HasLines()) {
		return h.tryStatement(x, data, raw)
	}
	return h.startImport(x, data, raw)
}

// startImport starts the import job. If the job ends quickly, and leaves lines to answer or a routine
// statement to reconcile, it redirects to the register.
func (h *Handlers) startImport(x *web.Exchange, data *bankData, raw []byte) error {
	data.Typed.DryRun = false
	books := h.BooksFor(h.Writer(x))
	caller := h.Caller(x)
	err := h.StartJob(bookpage.ImportJob(data.ID), func(ctx context.Context, p problem.Progress) (any, error) {
		return h.importStatement(ctx, data, books, raw, caller.Showing(p))
	})
	if err != nil && err != site.ErrJobRunning {
		return err
	}

	if err == nil {
		failed := h.FailsSoon(x.Context(), bookpage.ImportJob(data.ID)) // an import with waiting lines counts as failed
		made, _ := h.Job(bookpage.ImportJob(data.ID)).Made.(*treasury.ImportedStatement)
		switch {
		case made == nil || len(made.Unreadable()) > 0:
		case made.Wrong > 0:
			return x.Redirect(data.Path() + "/register?account=" + data.AccountID(made.Account, made.Asset))
		case !failed && isRoutine(x):
			return x.Redirect(data.Path() + "/register?answered&account=" + data.AccountID(made.Account, made.Asset))
		}
	}
	return x.Redirect(data.Path() + "/import")
}

// reverseImport reverses a whole import. It continues when the user leaves the page.
func (h *Handlers) reverseImport(x *web.Exchange) error {
	b, err := h.Treasuries.Load(x, "bank")
	if err != nil {
		return err
	}
	if h.Vault.Locked() {
		return vault.ErrLocked
	}
	id, writing := x.PostFormValue("import"), h.BooksFor(h.Writer(x))
	caller := h.Caller(x)
	err = h.StartJob(bookpage.ImportJob(b.ID), func(ctx context.Context, p problem.Progress) (done any, err error) {
		err = h.Vault.Use(func(open *vault.Vault) (err error) {
			done, err = bookops.ReverseImport.Run(ctx, caller.Showing(p), &treasury.Treasury{Books: writing, Vault: open}, bookops.BookItem{Book: b.ID.String(), ID: id})
			return err
		})
		return done, err
	})
	if err != nil {
		return err
	}
	h.FailsSoon(x.Context(), bookpage.ImportJob(b.ID)) // wait, or the page would still list the import
	return x.Redirect("/books/" + b.ID.String() + "/import")
}
