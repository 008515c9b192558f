package console

import (
	"bytes"
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"path/filepath"
	"strings"

	"pyvnode/ledger/jsonlimit"
	"pyvnode/ledger/record"
	"pyvnode/node/books"
	"pyvnode/node/books/bank"
	"pyvnode/node/books/treasury"
	"pyvnode/node/problem"
	"pyvnode/node/problem/explain"
	"pyvnode/node/text/sheet"
	"pyvnode/node/vault"
	"pyvnode/node/web"
)

const importsShown = 12

// importing names the job that books a statement.
func importing(book record.ContentID) string { return "statement " + book.String() }

func (c *console) readBankPage(x *web.Exchange) (any, error) {
	b, err := c.bookOf(x, "bank")
	if err != nil {
		return nil, err
	}
	if !b.Own {
		return nil, web.ErrNoPage
	}
	return &bankData{bookData: b, Job: c.job(importing(b.ID))}, nil
}

func (c *console) showBank(x *web.Exchange) error {
	read, err := c.readBankPage(x)
	if err != nil {
		return err
	}
	data, _ := read.(*bankData)
	return c.showBankWith(x, data, nil)
}

// showBankWith shows the upload form, with the latest imports and the rules if the vault is unlocked.
func (c *console) showBankWith(x *web.Exchange, data *bankData, form *web.Form) (err error) {
	if data.Form, data.Unlock = form, c.unlockPrompt(form); data.Unlock == nil {
		err = c.withTreasury(x, func(t *treasury.Treasury) error {
			q := data.question()
			rules, err := t.Rules(x.Context(), q, nil)
			if err != nil {
				return err
			}
			imports, err := t.Imports(x.Context(), q, nil)
			if err != nil {
				return err
			}
			data.Imports = imports[:min(len(imports), importsShown)]
			for _, r := range rules.Rules {
				data.Rules = append(data.Rules, shownRule{r, textOf(r.What), map[string]string{treasury.CameIn: "bank.came-in", treasury.Left: "bank.went-out"}[r.Way]})
			}
			return nil
		})
	}
	if err != nil && !errors.Is(err, vault.ErrLocked) {
		return err
	}
	return x.ShowPageAs(form.Status(), "bank", data)
}

func (c *console) followBank(x *web.Exchange) error {
	return c.followParts(x, "bank", c.readBankPage, "booking")
}

// rowsTyped returns the rows of a form's table, from the repeated fields with the given prefix.
func rowsTyped(x *web.Exchange, prefix string, names ...string) (rows []map[string]string) {
	for _, name := range names {
		for i, text := range x.PostForm[prefix+name] {
			if i == len(rows) {
				rows = append(rows, map[string]string{})
			}
			rows[i][name] = vault.Clean(text)
		}
	}
	return rows
}

func answerTyped(row map[string]string) treasury.Answer {
	return treasury.Answer{What: row["what"], Who: row["who"], Account: row["account"], Fund: row["fund"], Category: row["category"], Settles: row["settles"]}
}

// applyChoice applies the answer to a line's question to its row. It reports false if the question
// was not answered, so that it is asked again.
func applyChoice(row map[string]string, choice string) bool {
	switch doubt := row["doubt"]; {
	case doubt == treasury.DoubtFund:
		row["fund"] = cmp.Or(choice, row["fund"])
	case doubt == treasury.DoubtDuplicate && choice == "yes":
		row["what"] = treasury.AsSkipped
	case doubt == treasury.DoubtApproved && choice == "no":
		row["settles"] = ""
	case doubt != "":
		return choice != "" || row["what"] == treasury.AsSkipped
	}
	return true
}

// readStatementForm reads the import options from the form.
func (c *console) readStatementForm(x *web.Exchange) (*bankData, error) {
	read, err := c.readBankPage(x)
	if err != nil {
		return nil, err
	}
	data, _ := read.(*bankData)
	data.Typed = treasury.Importing{BookQuestion: books.BookQuestion{Book: data.ID.String()}, Account: x.PostFormValue("account"), Fund: x.PostFormValue("fund"),
		From: x.PostFormValue("from"), To: x.PostFormValue("to"), Category: x.PostFormValue("category"), Alike: x.PostFormValue("alike") != "", AskPerLine: true}
	data.Read = bank.Mapping{Dates: sheet.DateOrder(x.PostFormValue("dates")), Decimal: x.PostFormValue("decimal"), Out: strings.TrimSpace(x.PostFormValue("left")), Number: strings.TrimSpace(x.PostFormValue("number"))}
	data.Read.Options = func(o problem.Option, values ...string) string { return fieldFor(x, o, values) }
	data.Map, data.Transfers = strings.TrimSpace(x.PostFormValue("map")), strings.TrimSpace(x.PostFormValue("transfer"))
	each := func(typed string) []string { return strings.FieldsFunc(typed, func(r rune) bool { return r == ';' }) }
	var ok bool
	if data.Read.Columns, ok = bank.ReadColumns(each(data.Map)); !ok {
		return nil, web.BadRequest("write each column as Heading=amount, with semicolons between them", "the list of columns cannot be read")
	}
	if data.Read.Transfers, ok = bank.ReadPairs(each(data.Transfers)); !ok {
		return nil, web.BadRequest("write each as Words=Account, with semicolons between them", "the list of transfers cannot be read")
	}
	if answers := x.PostFormValue("answered"); answers != "" && jsonlimit.Unmarshal([]byte(answers), &data.answered) != nil {
		return nil, web.BadRequest("choose the file again", "the answers came back incomplete")
	}
	data.Read.AnyDate, data.Read.Profiles = x.PostFormValue("any-date") != "", filepath.Join(c.Data, bank.ProfilesDir)
	for _, row := range rowsTyped(x, "line-", "ref", "mark", "what", "who", "account", "fund", "category", "settles", "doubt") {
		if !applyChoice(row, x.PostFormValue("choice-"+row["ref"])) {
			continue
		}
		if data.Typed.Answers == nil {
			data.Typed.Answers = map[string]treasury.Answer{}
		}
		data.Typed.Answers[row["ref"]] = answerTyped(row).Since(row["mark"])
	}
	return data, nil
}

// fieldFor names the form field that corresponds to an import option, for use in hints.
func fieldFor(x *web.Exchange, o problem.Option, values []string) string {
	label, value := map[problem.Option]string{bank.SayColumns: "bank.map", bank.SayOut: "bank.left", bank.SayDecimal: "bank.decimal", bank.SayDates: "bank.dates", bank.SayNumber: "bank.number", bank.SayTransfer: "bank.transfer",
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
func (c *console) importStatement(ctx context.Context, d *bankData, books books.Books, raw []byte, p problem.Progress) (out *treasury.ImportedStatement, err error) {
	kept, err := bank.Mappings(c.Data)
	if err != nil {
		return nil, err
	}
	derive, err := c.Deriver()
	if err != nil {
		return nil, err
	}
	m := kept[d.Typed.Account].With(d.Read).With(d.answered)
	m.Options = d.Read.Options
	err = c.vault.Use(func(open *vault.Vault) error {
		out, err = (&treasury.Treasury{Books: books, Vault: open}).Import(ctx, d.Typed, bytes.NewReader(raw), m, &derive, p)
		return err
	})
	if out != nil && !d.Typed.DryRun {
		err = errors.Join(err, bank.Keep(c.Data, d.Typed.Account, m))
	}
	return out, err
}

// statementSent returns the form's statement, from an upload or from the hidden field.
func (c *console) statementSent(x *web.Exchange) ([]byte, error) {
	back := x.PostFormValue("list")
	if back == "" {
		return c.readUpload(x, "list")
	}
	raw, err := base64.StdEncoding.DecodeString(back)
	if err != nil {
		return nil, web.BadRequest("choose the file again", "the statement came back incomplete")
	}
	return raw, nil
}

// checkStatement previews an uploaded statement.
func (c *console) checkStatement(x *web.Exchange) error {
	data, err := c.readStatementForm(x)
	if err != nil {
		return err
	}
	form := x.TypedForm()
	if hasUpload(x) { // later steps have the file in a field, and are repeated after unlocking
		c.unlockWith(x, form)
	}
	raw, err := c.statementSent(x)
	if err != nil {
		form.FailWith("list", err)
	}
	if form.Failed() {
		return c.showBankWith(x, data, form)
	}
	data.Answering = form.Has("step", "answer")
	return c.tryStatement(x, data, raw)
}

// tryStatement shows the result of a dry run.
func (c *console) tryStatement(x *web.Exchange, data *bankData, raw []byte) (err error) {
	data.List, data.Typed.DryRun = base64.StdEncoding.EncodeToString(raw), true
	if data.Found, err = c.importStatement(x.Context(), data, c.books(x), raw, nil); err != nil {
		if !isInputError(err) {
			return err
		}
		data.Problem = explain.Error(err)
	}
	if errors.As(err, &data.Question) {
		data.Problem = nil
	}
	if data.Found != nil && data.Found.Planned() {
		if data.Waiting = data.Found.Sum().Wrong; data.Waiting > 0 {
			data.Problem = nil
		}
	}
	if data.Answering = data.Answering && data.Found != nil && data.Problem == nil; data.Answering {
		if err := c.withTreasury(x, func(t *treasury.Treasury) error { return data.describeLikes(x, t) }); err != nil {
			return err
		}
	}
	return x.ShowPage("bank", data)
}

// bookStatement books a previewed statement in a background job. If a line cannot be booked as
// classified, it first shows the page again and asks.
func (c *console) bookStatement(x *web.Exchange) error {
	data, err := c.readStatementForm(x)
	if err != nil {
		return err
	}
	raw, err := c.statementSent(x)
	if err != nil {
		return err
	}
	if c.vault.Locked() {
		return vault.ErrLocked
	}
	data.Typed.DryRun = true
	if found, err := c.importStatement(x.Context(), data, c.books(x), raw, nil); err != nil && (found == nil || x.PostFormValue("do") != "others") {
		data.Asks, data.Answering = found != nil, true
		return c.tryStatement(x, data, raw)
	}
	data.Typed.DryRun = false
	books := c.Node.Books(c.writer(x))
	err = c.startJob(importing(data.ID), c.jobWithJournal(x, "book import", data.ID.String(), func(ctx context.Context, p problem.Progress) (any, error) {
		return c.importStatement(ctx, data, books, raw, p)
	}))
	if err != nil && err != errJobRunning {
		return err
	}
	return x.Redirect("/books/" + data.ID.String() + "/import")
}

// reverseImport reverses a whole import. It continues when the user leaves the page.
func (c *console) reverseImport(x *web.Exchange) error {
	b, err := c.bookOf(x, "bank")
	if err != nil {
		return err
	}
	if c.vault.Locked() {
		return vault.ErrLocked
	}
	id, writing := x.PostFormValue("import"), c.Node.Books(c.writer(x))
	err = c.startJob(importing(b.ID), c.jobWithJournal(x, "book import", b.ID.String(), func(ctx context.Context, p problem.Progress) (done any, err error) {
		err = c.vault.Use(func(open *vault.Vault) (err error) {
			done, err = (&treasury.Treasury{Books: writing, Vault: open}).ReverseImport(ctx, books.BookQuestion{Book: b.ID.String()}, id, false, p)
			return err
		})
		return done, err
	}))
	if err != nil {
		return err
	}
	return x.Redirect("/books/" + b.ID.String() + "/import")
}

// changeRules replaces all rules with those of the form.
func (c *console) changeRules(x *web.Exchange) error {
	b, err := c.bookOf(x, "bank")
	if err != nil {
		return err
	}
	if err := x.ParseForm(); err != nil {
		return err
	}
	var rules []treasury.Rule
	for _, row := range rowsTyped(x, "rule-", "says", "way", "what", "who", "account", "fund", "category") {
		if row["says"] == "" {
			continue
		}
		r := treasury.Rule{Says: row["says"], Way: row["way"], Who: row["who"], Answer: answerTyped(row)}
		r.Answer.Who = ""
		rules = append(rules, r)
	}
	err = c.withJournal(x, "book rules", b.ID.String(), "", func() error {
		return c.withTreasury(x, func(t *treasury.Treasury) error {
			_, err := t.SetRules(x.Context(), b.question(), rules, nil)
			return err
		})
	})
	if err != nil {
		return err
	}
	return x.Redirect("/books/" + b.ID.String() + "/import")
}
