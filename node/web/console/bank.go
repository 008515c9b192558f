package console

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"pyvnode/ledger/book"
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

// bankData is the data of the page "bank", which imports a bank statement.
type bankData struct {
	bookData
	Open      bool // the vault is unlocked
	VaultMade bool // a vault exists
	Job       *job // the import job
	Typed     treasury.Importing
	Read      bank.Mapping
	Map       string // the column mapping, as typed
	Transfers string // the transfer rules, as typed
	Problem   *problem.Problem
	Question  *bank.Question              // how to read the statement, if that is open
	answered  bank.Mapping                // the answers to earlier questions about this statement
	Found     *treasury.ImportedStatement // the preview of each line; nil without a statement
	List      string                      // the statement in base64; the form returns it, so it is never stored
	Waiting   int                         // lines that need an answer before they can be booked
	Asks      bool                        // ask whether to book the other lines
	Imports   []treasury.PastImport       // the latest ones that can be reversed
	Rules     []shownRule                 // the saved rules
}

// shownLine and shownRule add text keys to a line and a rule.
type (
	shownLine struct {
		treasury.ImportedLine
		Text string
	}
	shownRule struct {
		treasury.Rule
		Text, WayText string
	}
	// kind is a classification of a line, with its text key.
	kind struct{ Name, Text string }
)

var kinds = []kind{{treasury.AsGift, "bank.gift"}, {treasury.AsIncome, "bank.no-gift"}, {treasury.AsPayment, "bank.payment"}, {treasury.AsFee, "bank.bank-fee"}, {treasury.AsTransfer, "bank.own-transfer"},
	{treasury.AsExchange, "bank.exchange"}, {treasury.AsRefund, "bank.refund"}, {treasury.AsOwed, "bank.owed"}, {treasury.AsSkipped, "bank.skip"}}

// textOf returns the text key of a classification, or "" for an unknown one.
func textOf(what string) string {
	for _, k := range kinds {
		if k.Name == what {
			return k.Text
		}
	}
	return ""
}

const (
	linesShown   = 200 // lines that can be edited at once; the others are booked as proposed
	importsShown = 12
)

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
	return &bankData{bookData: b, Open: !c.vault.Locked(), VaultMade: vault.Exists(c.Data), Job: c.job(importing(b.ID))}, nil
}

func (c *console) showBank(x *web.Exchange) error {
	read, err := c.readBankPage(x)
	if err != nil {
		return err
	}
	data, _ := read.(*bankData)
	if data.Open {
		err = c.vault.Use(func(open *vault.Vault) error {
			t, q := &treasury.Treasury{Books: c.books(x), Vault: open}, books.BookQuestion{Book: data.ID.String()}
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
	return x.ShowPage("bank", data)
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
	if answers := x.PostFormValue("answered"); answers != "" && json.Unmarshal([]byte(answers), &data.answered) != nil {
		return nil, web.BadRequest("choose the file again", "the answers came back incomplete")
	}
	data.Read.AnyDate, data.Read.Profiles = x.PostFormValue("any-date") != "", filepath.Join(c.Data, bank.ProfilesDir)
	for _, row := range rowsTyped(x, "line-", "ref", "mark", "what", "who", "account", "fund", "category", "settles") {
		if data.Typed.Answers == nil {
			data.Typed.Answers = map[string]treasury.Answer{}
		}
		data.Typed.Answers[row["ref"]] = answerTyped(row).Since(row["mark"])
	}
	return data, nil
}

// fieldFor names the form field that corresponds to an import option, for use in hints.
func fieldFor(x *web.Exchange, o problem.Option, values []string) string {
	label, value := map[problem.Option]string{bank.SayColumns: "bank.map", bank.SayOut: "bank.left", bank.SayDecimal: "bank.decimal", bank.SayDates: "list.dates", bank.SayNumber: "bank.number", bank.SayTransfer: "bank.transfer",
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
	raw, err := c.statementSent(x)
	if err != nil {
		return err
	}
	return c.tryStatement(x, data, raw)
}

// tryStatement shows the result of a dry run.
func (c *console) tryStatement(x *web.Exchange, data *bankData, raw []byte) (err error) {
	data.List, data.Typed.DryRun = base64.StdEncoding.EncodeToString(raw), true
	if data.Found, err = c.importStatement(x.Context(), data, c.books(x), raw, nil); err != nil {
		if data.Problem = explain.Error(err); data.Problem.Class == problem.ClassFailure && !errors.As(err, new(*problem.RefusedError)) && !errors.Is(err, vault.ErrLocked) {
			return err
		}
	}
	if errors.As(err, &data.Question) {
		data.Problem = nil
	}
	if data.Found != nil && data.Found.Planned() {
		if data.Waiting = data.Found.Sum().Wrong; data.Waiting > 0 {
			data.Problem = nil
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
	if len(data.Typed.Answers) > 0 {
		data.Typed.DryRun = true
		if found, err := c.importStatement(x.Context(), data, c.books(x), raw, nil); err != nil && (found == nil || x.PostFormValue("do") != "others") {
			data.Asks = found != nil
			return c.tryStatement(x, data, raw)
		}
		data.Typed.DryRun = false
	}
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

// unlockVaultForStatement unlocks the vault, which receives the statement's personal data.
func (c *console) unlockVaultForStatement(x *web.Exchange) error {
	if err := c.unlock(x); err != nil {
		return err
	}
	return x.Redirect("/books/" + x.PathValue("book") + "/import")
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
		return c.vault.Use(func(open *vault.Vault) error {
			_, err := (&treasury.Treasury{Books: c.books(x), Vault: open}).SetRules(x.Context(), books.BookQuestion{Book: b.ID.String()}, rules, nil)
			return err
		})
	})
	if err != nil {
		return err
	}
	return x.Redirect("/books/" + b.ID.String() + "/import")
}

// Booked returns how many lines of a statement would be booked, or were.
func (*bankData) Booked(s *treasury.ImportedStatement) int { return s.Sum().Booked }

// Shown returns the lines that the page lists, in the statement's order. If not all fit, it prefers
// those that the form has answers for, which would otherwise be lost, and then those that need one.
func (d *bankData) Shown() (lines []shownLine) {
	var ranks [4][]int
	for i := range d.Found.Lines {
		l, rank := &d.Found.Lines[i], 2
		switch _, answered := d.Typed.Answers[l.BankRef()]; {
		case l.State == treasury.LineKnown:
			rank = 3
		case answered:
			rank = 0
		case l.State != treasury.LineBooked:
			rank = 1
		}
		ranks[rank] = append(ranks[rank], i)
	}
	shown := slices.Concat(ranks[:]...)
	shown = shown[:min(len(shown), linesShown)]
	slices.Sort(shown)
	for _, i := range shown {
		lines = append(lines, shownLine{d.Found.Lines[i], textOf(d.Found.Lines[i].Answer.What)})
	}
	return lines
}

// More returns the number of lines that are not listed.
func (d *bankData) More() int { return max(0, len(d.Found.Lines)-linesShown) }

// Answered returns the answers so far and any further ones, encoded for a form.
func (d *bankData) Answered(more ...bank.Mapping) (string, error) {
	all := d.answered
	for _, m := range more {
		all = all.With(m)
	}
	raw, err := json.Marshal(all)
	return string(raw), err
}

// Kinds returns the possible classifications of a line.
func (*bankData) Kinds() []kind { return kinds }

// accountGroup is an option group of accounts of one class.
type accountGroup struct {
	Text   string
	Labels []string
}

// Others returns the possible counter-accounts of a line.
func (d *bankData) Others() (groups []accountGroup) {
	for _, of := range []struct {
		class book.Class
		text  string
	}{{book.Income, "bank.income"}, {book.Spending, "bank.spending"}, {book.Holding, "bank.holding"}, {book.Payable, "bank.payable"}, {book.Liability, "bank.liability"}, {book.Receivable, "bank.receivable"}} {
		g := accountGroup{Text: of.text}
		for _, a := range d.Accounts {
			if a.Class == of.class && !a.Retired && a.ID.String() != d.Typed.Account && !slices.Contains(g.Labels, a.Label) {
				g.Labels = append(g.Labels, a.Label)
			}
		}
		if len(g.Labels) > 0 {
			groups = append(groups, g)
		}
	}
	return groups
}

// rowChoice holds the options of an account or fund selector in a row.
type rowChoice struct {
	Name, ID, Chosen string
	Accounts         []accountGroup
	Funds            []books.BookFund
}

// Choice returns the options of a row's selector.
func (d *bankData) Choice(name string, row int, chosen string) rowChoice {
	return rowChoice{Name: name, ID: fmt.Sprintf("%s-%d", name, row), Chosen: chosen, Accounts: d.Others(), Funds: d.Funds}
}

// Categories returns the categories from the funds' terms and from the statement's lines.
func (d *bankData) Categories() (all []string) {
	for _, f := range d.Funds {
		if f.Terms != nil {
			all = append(all, f.Terms.Categories...)
		}
	}
	if d.Found != nil {
		for _, l := range d.Found.Lines {
			all = append(all, l.Answer.Category)
		}
	}
	slices.Sort(all)
	return slices.DeleteFunc(slices.Compact(all), func(text string) bool { return text == "" })
}

// Made returns the result of the last import, or nil.
func (d *bankData) Made() *treasury.ImportedStatement {
	if d.Job == nil || !d.Job.Over {
		return nil
	}
	made, _ := d.Job.Made.(*treasury.ImportedStatement)
	return made
}

// Reversed returns the import that the last job reversed, or nil.
func (d *bankData) Reversed() *treasury.PastImport {
	if d.Job == nil || !d.Job.Over || d.Job.Problem != nil {
		return nil
	}
	reversed, _ := d.Job.Made.(*treasury.PastImport)
	return reversed
}
