package console

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/books"
	"pyvnode/node/books/treasury"
	"pyvnode/node/problem"
	"pyvnode/node/problem/explain"
	printed "pyvnode/node/text/paper"
	"pyvnode/node/vault"
	"pyvnode/node/web"
)

// entryForm is a form that writes one record into a book.
type entryForm struct {
	Name   string // in the path
	Text   string // key of its title
	part   string // field of [books.BookAct] that it fills
	given  map[string]any
	Fields []entryField
}

// entryField is a field of a form. It has the name of the field in the JSON of [books.BookAct].
type entryField struct {
	Name string
	Text string // key
	Kind string // text, date, tick, lines, fund, promise, class, person, account and its classes, or proposal and its states
	Must bool
	Hint string // key; empty if there is none
}

func accountField(name, text string, classes ...string) entryField {
	return entryField{Name: name, Text: text, Kind: "account " + strings.Join(classes, " ")}
}

// Fields of several forms.
var (
	amountField    = entryField{Name: "amount", Text: "entry.amount", Kind: "text", Must: true, Hint: "entry.amount-hint"}
	fundField      = entryField{Name: "fund", Text: "entry.for-fund", Kind: "fund"}
	dateField      = entryField{Name: "date", Text: "entry.date", Kind: "date", Hint: "entry.date-hint"}
	refField       = entryField{Name: "ref", Text: "entry.ref", Kind: "text", Hint: "entry.ref-hint"}
	purposeField   = entryField{Name: "purpose", Text: "entry.purpose", Kind: "text", Hint: "entry.purpose-hint"}
	categoryField  = entryField{Name: "category", Text: "entry.category", Kind: "text"}
	promiseField   = entryField{Name: "promise", Text: "entry.promise", Kind: "promise"}
	donorField     = entryField{Name: "donor", Text: "entry.donor", Kind: "person", Hint: "entry.person-hint"}
	recipientField = entryField{Name: "recipient", Text: "entry.recipient", Kind: "person", Hint: "entry.person-hint"}
	lenderField    = entryField{Name: "recipient", Text: "entry.lender", Kind: "person", Hint: "entry.person-hint"}
	payerField     = entryField{Name: "recipient", Text: "entry.payer", Kind: "person", Hint: "entry.person-hint"}
	debtorField    = entryField{Name: "recipient", Text: "entry.debtor", Kind: "person", Hint: "entry.person-hint"}
	typeField      = entryField{Name: "type", Text: "entry.type", Kind: "type"}
	partField      = entryField{Name: "amount", Text: "entry.part", Kind: "text"}
	boardField     = entryField{Name: "recipient", Text: "entry.recipient", Kind: "person", Hint: "entry.board-hint"}
	targetField    = entryField{Name: "target", Text: "entry.target", Kind: "text", Must: true}
	labelField     = entryField{Name: "label", Text: "entry.label", Kind: "text", Must: true}
	dueField       = entryField{Name: "due", Text: "entry.due", Kind: "date"}
)

// openField chooses what is owed of some classes. It fills in the account, which has a name in the form, and the fund.
func openField(account string, classes ...string) entryField {
	return entryField{Name: "settles", Text: "entry.settles", Kind: "open " + account + " " + strings.Join(classes, " "), Must: true}
}

func owing(debt string) map[string]any { return map[string]any{"debt": debt} }

func postOfType(t book.Type) map[string]any { return map[string]any{"type": string(t)} }

// entryForms are all forms, in the order in which they are shown.
var entryForms = []entryForm{
	{"donate", "entry.donate", "post", postOfType(book.Donation), []entryField{amountField, fundField, accountField("to", "entry.into", "holding"), accountField("from", "entry.gift-of", "income"),
		donorField, dateField, purposeField, promiseField, refField}},
	{"pay", "entry.pay", "post", postOfType(book.Payment), []entryField{amountField, fundField, accountField("from", "entry.out-of", "holding", "payable"), accountField("to", "entry.spent-on", "spending", "payable"),
		recipientField, dateField, purposeField, categoryField, promiseField, refField}},
	{"fee", "entry.fee", "post", postOfType(book.Fee), []entryField{amountField, fundField, accountField("from", "entry.out-of", "holding"), accountField("to", "entry.spent-on", "spending"), dateField, categoryField, refField}},
	{"transfer", "entry.transfer", "post", postOfType(book.Transfer), []entryField{amountField, fundField, accountField("from", "entry.out-of", "holding"), accountField("to", "entry.into", "holding"), dateField, refField}},
	{"bill", "entry.bill", "post", owing(books.DebtBill), []entryField{amountField, fundField, accountField("to", "entry.spent-on", "spending"), accountField("from", "entry.owed-in", "liability", "payable"), recipientField, dateField, purposeField, categoryField, refField}},
	{"repay", "entry.repay", "post", owing(books.DebtRepay), []entryField{openField("to", "liability", "payable"), partField, accountField("from", "entry.out-of", "holding"), dateField, refField}},
	{"borrow", "entry.borrow", "post", owing(books.DebtBorrow), []entryField{amountField, fundField, accountField("to", "entry.into", "holding"), accountField("from", "entry.owed-in", "liability"), lenderField, dateField, purposeField, refField}},
	{"earn", "entry.earn", "post", owing(books.DebtEarn), []entryField{openField("to", "liability"), partField, accountField("from", "entry.gift-of", "income"), dateField, purposeField, refField}},
	{"invoice", "entry.invoice", "post", owing(books.DebtInvoice), []entryField{amountField, fundField, accountField("from", "entry.gift-of", "earned", "income"), accountField("to", "entry.owed-in", "receivable"), debtorField, dateField, purposeField, refField}},
	{"collect", "entry.collect", "post", owing(books.DebtCollect), []entryField{openField("from", "receivable"), partField, accountField("to", "entry.into", "holding"), dateField, refField}},
	{"lend", "entry.lend", "post", owing(books.DebtLend), []entryField{amountField, fundField, accountField("from", "entry.out-of", "holding"), accountField("to", "entry.owed-in", "receivable"), debtorField, dateField, purposeField, refField}},
	{"several", "entry.several", "post", nil, []entryField{typeField, {Name: partsField, Text: "entry.parts", Kind: partsField}, recipientField, dateField, purposeField, categoryField, refField}},
	{"template", "entry.template", "template", nil, []entryField{labelField, typeField, {Name: partsField, Text: "entry.parts", Kind: partsField}, purposeField, categoryField}},
	{"plan", "entry.plan", "plan", nil, []entryField{amountField, {Name: "for", Text: "entry.for", Kind: "text", Must: true, Hint: "entry.for-hint"}, fundField, categoryField, {Name: "income", Text: "entry.planned-income", Kind: "account none income earned"}}},
	{"rate", "entry.rate", "rate", nil, []entryField{{Name: "of", Text: "entry.rate-of", Kind: "text", Must: true}, {Name: "worth", Text: "entry.rate-is", Kind: "text", Must: true, Hint: "entry.rate-hint"}, {Name: "in", Text: "entry.rate-in", Kind: "text", Must: true}, dateField,
		{Name: "source", Text: "entry.rate-source", Kind: "text"}}},
	{"booking", "entry.booking", "booking", nil, []entryField{accountField("holder", "entry.holder", "holding"), {Name: "since", Text: "entry.booked-since", Kind: "text", Must: true, Hint: "entry.moment-hint"}, {Name: "until", Text: "entry.booked-until", Kind: "text", Must: true, Hint: "entry.moment-hint"},
		{Name: "what", Text: "entry.which", Kind: "text"}, purposeField}},
	{"cancel", "entry.cancel", "cancel", nil, []entryField{{Name: "cancel", Text: "entry.booking-id", Kind: "booking", Must: true}}},
	{"refund", "entry.refund", "post", postOfType(book.Refund), []entryField{targetField, partField, dateField, refField}},
	{"correct", "entry.correct", "post", postOfType(book.Correction), []entryField{targetField, dateField, refField}},
	{"income", "entry.enter-income", "post", map[string]any{"type": string(book.Donation), "earned": true}, []entryField{amountField, fundField, accountField("to", "entry.into", "holding"), accountField("from", "entry.gift-of", "earned"),
		payerField, dateField, purposeField, refField}},
	{"in-kind", "entry.in-kind", "post", postOfType(book.InKind), []entryField{amountField, fundField, accountField("to", "entry.into", "holding"), accountField("from", "entry.gift-of", "income"), donorField, dateField, purposeField, refField}},
	{"opening", "entry.opening", "post", postOfType(book.Opening), []entryField{amountField, fundField, accountField("to", "entry.into", "holding", "equity", "payable", "liability", "receivable"), accountField("from", "entry.out-of", "equity", "holding", "payable", "liability", "receivable"), dateField, refField}},
	{"change-fund", "entry.change-fund", "post", postOfType(book.FundChange), []entryField{amountField, fundField, {Name: "to_fund", Text: "entry.to-fund", Kind: "fund"}, accountField("from", "entry.out-of", "holding"), dateField, refField}},
	{"exchange", "entry.exchange", "post", postOfType(book.Exchange), []entryField{amountField, accountField("from", "entry.out-of", "holding"), {Name: "gets", Text: "entry.gets", Kind: "text", Must: true}, accountField("to", "entry.into", "holding"),
		fundField, dateField, refField}},
	{"settle", "entry.settle", "post", nil, []entryField{{Name: "promise", Text: "entry.promise", Kind: "promise", Must: true}, partField, dateField, refField}},
	{"pledge", "entry.pledge", "pledge", nil, []entryField{amountField, fundField, donorField, dueField}},
	{"commit", "entry.commit", "commit", nil, []entryField{amountField, accountField("account", "entry.out-of", "holding"), fundField, dueField}},
	{"release", "entry.release", "release", nil, []entryField{{Name: "release", Text: "entry.promise", Kind: "promise", Must: true}}},
	{"propose", "entry.propose", "propose", postOfType(book.Payment), []entryField{amountField, fundField, accountField("from", "entry.out-of", "holding"), accountField("to", "entry.spent-on", "spending", "payable"),
		boardField, purposeField, categoryField}},
	{"proposed", "entry.proposed", "post", nil, []entryField{{Name: "proposal", Text: "entry.proposal", Kind: "proposal approved", Must: true}, dateField, refField}},
	{"account", "entry.account", "account", nil, []entryField{labelField, {Name: "class", Text: "entry.class", Kind: "class"}, {Name: "income", Text: "entry.sort", Kind: "sort"}, {Name: "asset", Text: "entry.asset", Kind: "text", Must: true, Hint: "entry.asset-hint"},
		{Name: "refuse", Text: "entry.refuse", Kind: "tick"}}},
	{"fund", "entry.fund", "fund", nil, []entryField{labelField, {Name: "purpose", Text: "entry.fund-purpose", Kind: "text"}, {Name: "restricted", Text: "entry.restricted", Kind: "tick"},
		{Name: "categories", Text: "entry.categories", Kind: "lines"}, {Name: "administration", Text: "entry.administration", Kind: "text"}, {Name: "cap", Text: "entry.cap", Kind: "text"}, {Name: "budget", Text: "entry.budget", Kind: "lines"}}},
	{"rename", "entry.rename", "rename", nil, []entryField{{Name: "of", Text: "entry.of", Kind: "text", Must: true}, labelField}},
	{"retire", "entry.retire", "retire", nil, []entryField{{Name: "retire", Text: "entry.of", Kind: "text", Must: true}}},
	{"assert", "entry.assert", "assert", nil, []entryField{accountField("account", "entry.of-account", "holding", "payable", "liability", "receivable"), {Name: "date", Text: "entry.date", Kind: "date", Must: true}, amountField}},
	{"upgrade", "entry.upgrade", "upgrade", nil, nil},
	{"continue", "entry.continue", "continue", nil, []entryField{{Name: "after", Text: "entry.last-entry", Kind: "text", Hint: "entry.last-entry-hint"}}},
	{"take-over", "entry.take-over", "continue", nil, []entryField{{Name: "title", Text: "entry.other-title", Kind: "text"}, {Name: "trustees", Text: "entry.other-trustees", Kind: "lines"},
		{Name: "approver", Text: "entry.other-approver", Kind: "text"}, {Name: "above", Text: "entry.above", Kind: "lines", Hint: "entry.above-hint"}}},
	{"close-period", "entry.close", "close", nil, []entryField{{Name: "close", Text: "entry.last-day", Kind: "date", Must: true}}},
	{"approve", "entry.approve", "approve", nil, []entryField{{Name: "approve", Text: "entry.proposal", Kind: "proposal waits rejected", Must: true}}},
	{"reject", "entry.reject", "reject", nil, []entryField{{Name: "proposal", Text: "entry.proposal", Kind: "proposal waits", Must: true}, {Name: "reason", Text: "entry.reason", Kind: "text", Hint: "entry.purpose-hint"}}},
	{"accept", "entry.accept", "post", postOfType(book.Donation), []entryField{{Name: "source", Text: "entry.source", Kind: "text", Must: true}, {Name: "amount", Text: "entry.inexact", Kind: "text"}, fundField, accountField("to", "entry.into", "holding"), accountField("from", "entry.gift-of", "income"), dateField, refField}},
	{"create", "entry.create", "create", nil, []entryField{{Name: "title", Text: "entry.title", Kind: "text", Must: true}, {Name: "trustees", Text: "entry.trustees", Kind: "lines", Hint: "entry.trustees-hint"},
		{Name: "approver", Text: "entry.approver", Kind: "text"}, {Name: "above", Text: "entry.above", Kind: "lines", Hint: "entry.above-hint"}}},
}

// entryData is what the page "entry" shows: a form, and a preview of its effect.
type entryData struct {
	entryForm
	Book      *bookData // nil for a new one
	Typed     map[string]string
	Vault     bool // is open, so that the form can name people
	VaultMade bool // there is one
	Problem   *problem.Problem
	Waiting   []books.BookProposal // if the form asks for one
	Open      []books.ReportLine   // what is owed, likewise
	Preview   *books.BookActed     // nil until there is one
	Header    uuid.UUID
	words     printed.Words // of dates and amounts
}

// readEntryForm returns the form that the path names, with what was typed into it.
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
		if slices.ContainsFunc(data.Fields, func(f entryField) bool { return strings.HasPrefix(f.Kind, "proposal ") }) {
			found, err := c.books(x).Check(x.Context(), books.BookQuestion{Book: b.ID.String()}, nil)
			if err != nil {
				return nil, err
			}
			data.Waiting = found.Proposed
		}
		if slices.ContainsFunc(data.Fields, func(f entryField) bool { return strings.HasPrefix(f.Kind, "open ") }) {
			found, err := c.owed(x, books.ReportQuestion{BookQuestion: books.BookQuestion{Book: b.ID.String()}})
			if err != nil {
				return nil, err
			}
			data.Open = found.Lines
		}
		if slices.ContainsFunc(data.Fields, func(f entryField) bool { return f.Kind == partsField }) {
			data.readParts(x)
		}
		data.Fields = slices.DeleteFunc(slices.Clone(data.Fields), func(f entryField) bool { return f.Kind == "promise" && !f.Must && len(b.Promises) == 0 })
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
	act, private, err := data.act()
	if err != nil {
		return err
	}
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

// act turns the form into a request to the book. Names stay private unless the user publishes them.
func (d *entryData) act() (a books.BookAct, private *treasury.Private, err error) {
	part := map[string]any{}
	for name, value := range d.given {
		part[name] = value
	}
	all := map[string]any{d.part: part}
	if len(d.Fields) == 0 {
		all[d.part] = true
	}
	for _, f := range d.Fields {
		text := d.Typed[f.Name]
		switch {
		case f.Kind == partsField:
			part[f.Name] = d.parts()
		case f.Name == d.part:
			all[d.part] = text
		case text == "":
		case strings.HasPrefix(f.Kind, "open "):
			part[f.Name] = text
			if len(text) > 2*idDigits {
				part["fund"], part[strings.Fields(f.Kind)[1]], part[f.Name] = text[:idDigits], text[idDigits:2*idDigits], text[2*idDigits:]
			}
		case f.Kind == "tick":
			part[f.Name] = true
		case f.Kind == "lines":
			part[f.Name] = slices.DeleteFunc(strings.FieldsFunc(text, func(r rune) bool { return r == '\n' || r == '\r' }), func(line string) bool { return strings.TrimSpace(line) == "" })
		case f.Kind == "person" && d.Typed["named"] == "":
			who := &vault.Person{Name: vault.Clean(text)}
			if private = new(treasury.Private); f.Name == "donor" {
				private.Donor = who
			} else {
				private.Recipient = who
			}
		case f.Kind == "person":
			part[f.Name] = vault.Clean(text)
		default:
			part[f.Name] = text
		}
	}
	raw, err := json.Marshal(all)
	if err == nil {
		err = json.Unmarshal(raw, &a)
	}
	if d.Book != nil {
		a.Book = d.Book.ID.String()
	}
	return a, private, err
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
func (d *entryData) NamesPeople() bool {
	return slices.ContainsFunc(d.Fields, func(f entryField) bool { return f.Kind == "person" })
}

// fieldChoice is an option of a field.
type fieldChoice struct {
	Value  string
	Text   string // text that a user wrote; empty if Key is set
	Key    string
	Chosen bool
}

// accountClasses are the classes of accounts, with the keys of their names.
var accountClasses = []struct {
	book.Class
	Text string
}{
	{book.Holding, "entry.holding"}, {book.Income, "entry.income"}, {book.Spending, "entry.spending"}, {book.Liability, "entry.liability"}, {book.Receivable, "entry.receivable"}, {book.Payable, "entry.payable"}, {book.Equity, "entry.equity"},
}

// severalTypes are the types of entries with several amounts, and earnings the sorts of income, with the keys of their names.
var (
	severalTypes = []struct {
		book.Type
		Text string
	}{{book.Payment, "entry.is-payment"}, {book.Donation, "entry.is-donation"}, {book.Transfer, "entry.is-transfer"}}
	earnings = []struct {
		book.Earning
		Text string
	}{
		{book.Sales, "entry.sort-sales"}, {book.Fees, "entry.sort-fees"}, {book.Interest, "entry.sort-interest"}, {book.Refunds, "entry.sort-refunds"}, {book.OtherIncome, "entry.sort-other"},
	}
)

// idDigits is how long an ID is. What is owed is chosen by its fund, its account and its reference.
const idDigits = 2 * len(record.ContentID{})

// Choices returns the options of a field; nil if it is typed.
func (d *entryData) Choices(f entryField) (all []fieldChoice) {
	kind, of, _ := strings.Cut(f.Kind, " ")
	add := func(value, text string) {
		all = append(all, fieldChoice{Value: value, Text: text, Chosen: value == d.Typed[f.Name]})
	}
	switch kind {
	case "class":
		for _, c := range accountClasses {
			all = append(all, fieldChoice{Value: string(c.Class), Key: c.Text, Chosen: string(c.Class) == d.Typed[f.Name]})
		}
	case "booking":
		for _, b := range d.Book.Bookings {
			add(b.ID.String(), b.String())
		}
	case "sort":
		all = append(all, fieldChoice{Key: "entry.gifts"})
		for _, e := range earnings {
			all = append(all, fieldChoice{Value: string(e.Earning), Key: e.Text, Chosen: string(e.Earning) == d.Typed[f.Name]})
		}
	case "type":
		for _, t := range severalTypes {
			all = append(all, fieldChoice{Value: string(t.Type), Key: t.Text, Chosen: string(t.Type) == d.Typed[f.Name]})
		}
	case "fund":
		for _, fund := range d.Book.Funds {
			if !fund.Retired {
				add(fund.ID.String(), fund.Label)
			}
		}
	case "promise":
		add("", "—")
		for _, p := range d.Book.Promises {
			add(p.ID.String(), d.words.Amount(p.Open)+" "+p.Asset.Name()+", "+p.Fund)
		}
	case "open":
		add("", "—") // nobody pays what stands first by chance
		for _, o := range d.Open {
			class, account := "", ""
			for _, a := range d.Book.Accounts {
				if a.Label == o.Of && a.Asset == o.Asset {
					class, account = string(a.Class), a.ID.String()
				}
			}
			if o.Units > 0 && slices.Contains(strings.Fields(of)[1:], class) {
				who := o.Who
				if books.IsPrivateID(who) {
					who = ""
				}
				add(o.FundID.String()+account+o.Ref, strings.Join(slices.DeleteFunc([]string{d.words.Amount(o.Amount) + " " + o.Asset.Name(), who, o.Purpose, o.Of, o.Ref, d.words.Day(o.Since)}, func(s string) bool { return s == "" }), ", "))
			}
		}
	case "proposal":
		for _, p := range d.Waiting {
			if slices.Contains(strings.Fields(of), string(p.State)) {
				add(p.ID.String(), p.What)
			}
		}
	case "account":
		for _, class := range strings.Fields(of) {
			if class == "none" {
				add("", "—")
			}
			for _, a := range d.Book.Accounts {
				if is := string(a.Class); a.Retired {
					continue
				} else if a.Income != "" && class == "earned" || a.Income == "" && is == class {
					add(a.ID.String(), a.Label+" ("+a.Asset.Name()+")")
				}
			}
		}
	}
	return all
}

// Long reports whether the options of a field are sentences.
func (f entryField) Long() bool {
	kind, _, _ := strings.Cut(f.Kind, " ")
	return slices.Contains([]string{"class", "proposal", "open", "booking"}, kind)
}

// Chosen reports whether the field has a list of options.
func (f entryField) Chosen() bool {
	kind, _, _ := strings.Cut(f.Kind, " ")
	return slices.Contains([]string{"class", "fund", "promise", "proposal", "account", "open", "type", "sort", "booking"}, kind)
}
