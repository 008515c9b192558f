package books

import (
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
)

// entryField is a field of an [entryForm].
type entryField struct {
	Name string // name of the HTML input
	Text string // text key of its label
	Kind fieldKind
	Must bool   // the field is required
	Hint string // text key of its hint, if any

	rare        bool                  // the field is folded away
	accounts    []accountSet          // kindAccount and kindOpenItem: the accounts to offer, in order
	accountName string                // kindOpenItem: the input that receives the item's account
	states      []books.ProposalState // kindProposal: the proposals to offer
}

// fieldKind determines how a field is shown and parsed. The template entry.html compares the values.
type fieldKind string

// Fields that the user types in.
const (
	kindText     fieldKind = "text"
	kindDate     fieldKind = "date"
	kindCheckbox fieldKind = "tick"
	kindLines    fieldKind = "lines"  // one value per line
	kindPerson   fieldKind = "person" // a name, which stays in the vault unless the user publishes it
	kindParts    fieldKind = "parts"  // a table of amounts; see entryparts.go
)

// Fields that offer a list of options.
const (
	kindAccount  fieldKind = "account"
	kindBooking  fieldKind = "booking"
	kindClass    fieldKind = "class" // an account class
	kindFund     fieldKind = "fund"
	kindIncome   fieldKind = "income"    // an income type
	kindItem     fieldKind = "item"      // an account or a fund
	kindCarried  fieldKind = "motion"    // a carried motion
	kindOpenItem fieldKind = "open-item" // an unsettled debt or receivable
	kindPromise  fieldKind = "promise"
	kindProposal fieldKind = "proposal"
	kindType     fieldKind = "type" // the type of a transaction with several amounts
)

// Chosen reports whether the field offers a list of options.
func (f entryField) Chosen() bool {
	return f.Long() || slices.Contains([]fieldKind{kindAccount, kindFund, kindIncome, kindItem, kindPromise, kindType}, f.Kind)
}

// Long reports whether the field's options are long enough to need a row of their own.
func (f entryField) Long() bool {
	return slices.Contains([]fieldKind{kindBooking, kindClass, kindCarried, kindOpenItem, kindProposal}, f.Kind)
}

// accountSet selects accounts of a book. It is an account class, except that income is split into
// gifts and earned income.
type accountSet string

const (
	holdingAccounts    = accountSet(book.Holding)
	giftAccounts       = accountSet(book.Income)
	earnedAccounts     = accountSet("earned")
	spendingAccounts   = accountSet(book.Spending)
	liabilityAccounts  = accountSet(book.Liability)
	receivableAccounts = accountSet(book.Receivable)
	payableAccounts    = accountSet(book.Payable)
	equityAccounts     = accountSet(book.Equity)
	noAccount          = accountSet("none") // offers an empty option
)

func accountSetOf(a *books.BookAccount) accountSet {
	if a.Income != "" {
		return earnedAccounts
	}
	return accountSet(a.Class)
}

func accountField(name, text string, sets ...accountSet) entryField {
	return entryField{Name: name, Text: text, Kind: kindAccount, accounts: sets}
}

// openItemField offers the open items of some accounts. The chosen item also supplies the fund, and
// the account for the input accountName.
func openItemField(accountName string, sets ...accountSet) entryField {
	return entryField{Name: "settles", Text: "entry.settles", Kind: kindOpenItem, Must: true, accounts: sets, accountName: accountName}
}

// idDigits is the length of a content ID in hex. An open item's value is the concatenation of its
// fund's ID, its account's ID and its reference.
const idDigits = 2 * len(record.ContentID{})

// fieldChoice is an option of a field.
type fieldChoice struct {
	Value  string
	Text   string // untranslated label; shown after Key's label if both are set
	Key    string // text key of a translated label
	Chosen bool
}

var (
	emptyChoice  = fieldChoice{Text: "—"}
	classChoices = []fieldChoice{
		{Value: string(book.Holding), Key: "entry.holding"},
		{Value: string(book.Income), Key: "entry.income"},
		{Value: string(book.Spending), Key: "entry.spending"},
		{Value: string(book.Liability), Key: "entry.liability"},
		{Value: string(book.Receivable), Key: "entry.receivable"},
		{Value: string(book.Payable), Key: "entry.payable"},
		{Value: string(book.Equity), Key: "entry.equity"},
	}
	typeChoices = []fieldChoice{
		{Value: string(book.Payment), Key: "entry.is-payment"},
		{Value: string(book.Donation), Key: "entry.is-donation"},
		{Value: string(book.Transfer), Key: "entry.is-transfer"},
	}
	incomeChoices = []fieldChoice{
		{Key: "entry.gifts"},
		{Value: string(book.Sales), Key: "entry.sort-sales"},
		{Value: string(book.Fees), Key: "entry.sort-fees"},
		{Value: string(book.Interest), Key: "entry.sort-interest"},
		{Value: string(book.Refunds), Key: "entry.sort-refunds"},
		{Value: string(book.OtherIncome), Key: "entry.sort-other"},
	}
)

// Choices returns the options of a field, or nil if the user types its value.
func (d *entryData) Choices(f entryField) (all []fieldChoice) {
	add := func(value, text string) { all = append(all, fieldChoice{Value: value, Text: text}) }
	switch f.Kind {
	case kindText, kindDate, kindCheckbox, kindLines, kindPerson, kindParts:
	case kindClass:
		all = unchosen(slices.Clone(classChoices))
	case kindIncome:
		all = slices.Clone(incomeChoices)
	case kindType:
		all = slices.Clone(typeChoices)
	case kindAccount:
		all = d.accountsIn(f.accounts)
		if hasSeveral := len(d.accountsIn(f.accounts[:1])) > 1; hasSeveral {
			all = unchosen(all)
		}
	case kindOpenItem:
		all = d.openItemsIn(f.accounts)
		if !f.Must {
			all = append(all, fieldChoice{Value: books.NoDebt, Key: "entry.no-debt"})
		}
	case kindFund:
		all = d.FundChoices("")
	case kindItem:
		all = append(d.AccountChoices(""), d.activeFunds("")...)
	case kindBooking:
		for _, b := range d.Book.Bookings {
			add(b.ID.String(), b.String())
		}
	case kindPromise:
		all = append(all, emptyChoice)
		for _, p := range d.Book.Promises {
			kind := "entry.pledge"
			if p.Account != "" {
				kind = "entry.set-aside"
			}
			text := d.words.Amount(p.Open) + " " + p.Asset.Name() + ", " + p.Fund
			all = append(all, fieldChoice{Value: p.ID.String(), Key: kind, Text: text})
		}
	case kindCarried:
		all = append(all, emptyChoice)
		for _, m := range d.Motions {
			add(m.Name(), m.Title+": "+m.Wording)
		}
	case kindProposal:
		for _, p := range d.Waiting {
			isOffered := !p.SetAside || p.ID.String() == d.Typed[f.Name]
			if slices.Contains(f.states, p.State) && isOffered {
				add(p.ID.String(), p.What)
			}
		}
	}
	for i := range all {
		all[i].Chosen = all[i].Value == d.Typed[f.Name]
	}
	return all
}

// unchosen puts an empty option first. A browser would otherwise submit the first of several options,
// and the form would have a default that commands and the API lack.
func unchosen(options []fieldChoice) []fieldChoice {
	return slices.Insert(options, 0, emptyChoice)
}

// accountsIn returns the active accounts of the given sets as options.
func (d *entryData) accountsIn(sets []accountSet) (all []fieldChoice) {
	for _, set := range sets {
		if set == noAccount {
			all = append(all, emptyChoice)
		}
		for _, a := range d.Book.Accounts {
			if !a.Retired && accountSetOf(&a) == set {
				all = append(all, fieldChoice{Value: a.ID.String(), Text: d.accountText(&a)})
			}
		}
	}
	return all
}

// accountText returns an account's label, with its currency if the book has several.
func (d *entryData) accountText(a *books.BookAccount) string {
	if unit := d.Book.Unit(a.Asset); unit != "" {
		return a.Label + " (" + unit + ")"
	}
	return a.Label
}

// openItemsIn returns the open items in accounts of the given sets as options.
func (d *entryData) openItemsIn(sets []accountSet) []fieldChoice {
	all := []fieldChoice{emptyChoice} // so that nobody settles the first item by accident
	for _, item := range d.Open {
		var account *books.BookAccount
		for i, a := range d.Book.Accounts {
			if a.Label == item.Of && a.Asset == item.Asset {
				account = &d.Book.Accounts[i]
			}
		}
		if item.Units <= 0 || account == nil || !slices.Contains(sets, accountSetOf(account)) {
			continue
		}
		who := item.Who
		if books.IsPrivateID(who) {
			who = ""
		}
		details := []string{d.words.Amount(item.Amount) + " " + item.Asset.Name(), who, item.Purpose, item.Of, item.Ref, d.words.Day(item.Since)}
		all = append(all, fieldChoice{
			Value: item.FundID.String() + account.ID.String() + item.Ref,
			Text:  strings.Join(slices.DeleteFunc(details, func(s string) bool { return s == "" }), ", "),
		})
	}
	return all
}
