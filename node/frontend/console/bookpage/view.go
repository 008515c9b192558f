package bookpage

import (
	"embed"
	"net/url"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
)

// Files holds the template parts that the pages about books share.
//
//go:embed templates/*.html
var Files embed.FS

// View is the data shared by all pages about a book.
type View struct {
	*books.BookBalance
	Here string // name of the page
	Own  bool   // this node writes it

	// The counts on the tabs; see [Treasuries.LoadWithTabs].
	NoReceipt, ToDo int
	WaitingLines    int               // part of ToDo
	Checked         *treasury.Checked // the book's warnings
}

// Question returns the query that selects the book.
func (b View) Question() books.BookQuestion { return books.BookQuestion{Book: b.ID.String()} }

// Path returns the path of the book's page.
func (b View) Path() string { return Path(b.ID) }

// AccountID returns the ID of the account with a label and asset, or "" if there is none.
func (b View) AccountID(label string, asset book.Asset) string {
	for _, a := range b.Accounts {
		if a.Label == label && a.Asset == asset && !a.Retired {
			return a.ID.String()
		}
	}
	return ""
}

// ThisYear returns the current financial year.
func (b View) ThisYear() (d books.Days) {
	d.Since, d.Until = b.YearStart.Around(book.DateOf(time.Now()))
	return d
}

// ActiveFunds returns the funds that are not retired.
func (b View) ActiveFunds() []books.BookFund {
	return slices.DeleteFunc(slices.Clone(b.Funds), func(f books.BookFund) bool { return f.Retired })
}

// BalancesOf returns the balances of accounts of some classes.
func (b View) BalancesOf(classes ...string) (some []books.FundBalance) {
	for _, f := range b.Balances {
		if slices.Contains(classes, string(f.Class)) {
			some = append(some, f)
		}
	}
	return some
}

// AccountStatement returns the path of the statement of an account in a currency. It has the ID, because a fund
// or another account may have the same label.
func (b View) AccountStatement(label, currency string) string {
	of := label
	for _, a := range b.Accounts {
		if a.Label == label && a.Asset.Name() == currency && (of == label || !a.Retired) {
			of = a.ID.String()
		}
	}
	return b.statementOf(of)
}

// FundStatement is like [View.AccountStatement], for a fund.
func (b View) FundStatement(label string) string {
	of := label
	for _, f := range b.Funds {
		if f.Label == label && (of == label || !f.Retired) {
			of = f.ID.String()
		}
	}
	return b.statementOf(of)
}

func (b View) statementOf(name string) string {
	return b.Path() + "/report/statement?of=" + url.QueryEscape(name)
}

// Owed returns the non-zero liabilities and receivables, by account and fund.
func (b View) Owed() []books.FundBalance {
	return slices.DeleteFunc(b.BalancesOf("liability", "payable", "receivable"), func(f books.FundBalance) bool { return strings.Trim(f.Balance, "-0.") == "" })
}

// Unit returns an asset's name for a table cell, or "" if the book has no other asset.
func (b View) Unit(asset book.Asset) string {
	for _, a := range b.Accounts {
		if a.Asset != asset {
			return asset.Name()
		}
	}
	return ""
}

// nextStep is a step that a new book needs.
type nextStep struct {
	Text string // text key
	Done bool
	Path string // the step's page, relative to the book's
}

// Steps returns the setup checklist of a new book, or nil once it is complete.
func (b View) Steps() []nextStep {
	has := func(class book.Class) bool {
		return slices.ContainsFunc(b.Accounts, func(a books.BookAccount) bool { return a.Class == class && !a.Retired })
	}
	steps := []nextStep{
		{"book.needs-holding", has(book.Holding), "/do/account?class=holding"},
		{"book.needs-income", has(book.Income), "/do/account?class=income"},
		{"book.needs-spending", has(book.Spending), "/do/account?class=spending"},
		{"book.needs-fund", len(b.Funds) > 0, "/do/fund"},
	}
	if !b.Own || b.IsResource() || !slices.ContainsFunc(steps, func(s nextStep) bool { return !s.Done }) {
		return nil
	}
	return steps
}

// CanContinue reports whether this party could continue the book if its writer is lost.
func (b View) CanContinue() bool {
	return !b.Own && !b.Ended && len(b.After) == 0 && len(b.Trustees) > 0
}

// IsResource reports whether the book hands out a resource.
func (b View) IsResource() bool {
	return slices.ContainsFunc(b.Accounts, func(a books.BookAccount) bool { return a.Label == books.ResourceIssued && a.Class == book.Equity })
}
