package console

import (
	"bytes"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/books"
	"pyvnode/node/web"
)

// bookData is the data shared by all pages about a book.
type bookData struct {
	*books.BookBalance
	Here string // name of the page
	Own  bool   // this node writes it
}

func (c *console) bookOf(x *web.Exchange, page string) (bookData, error) {
	b, err := c.books(x).Balance(x.Context(), books.BookQuestion{Book: x.PathValue("book")}, nil)
	if err != nil {
		return bookData{}, err
	}
	own, _ := c.Node.Reader().Own()
	return bookData{b, page, b.Writer == own && len(b.After) == 0 && !b.Ended}, nil
}

// bookPageData is what the page "book" shows.
type bookPageData struct {
	bookData
	Newest  []books.BookTransaction // the newest first
	Waiting int                     // the number of items in the inbox
}

func (c *console) readBookPage(x *web.Exchange) (any, error) {
	b, err := c.bookOf(x, "book")
	if err != nil {
		return nil, err
	}
	data := &bookPageData{bookData: b}
	of := books.BookQuestion{Book: b.ID.String()}
	waiting, err := c.books(x).Inbox(x.Context(), of, nil)
	if err != nil {
		return nil, err
	}
	data.Waiting = len(waiting)
	err = c.books(x).Transactions(x.Context(), books.TransactionsQuestion{BookQuestion: of, Newest: web.DefaultRows}, nil, func(t *books.BookTransaction) error {
		data.Newest = append(data.Newest, *t)
		return nil
	})
	slices.Reverse(data.Newest)
	return data, err
}

func (c *console) showBook(x *web.Exchange) error {
	data, err := c.readBookPage(x)
	if err != nil {
		return err
	}
	return x.ShowPage("book", data)
}

func (c *console) followBook(x *web.Exchange) error {
	return c.followParts(x, "book", c.readBookPage, "standing")
}

// BalancesOf returns the balances of accounts of some classes.
func (b bookData) BalancesOf(classes ...string) (some []books.FundBalance) {
	for _, f := range b.Balances {
		if slices.Contains(classes, string(f.Class)) {
			some = append(some, f)
		}
	}
	return some
}

// Owed returns the non-zero liabilities and receivables, by account and fund.
func (b bookData) Owed() []books.FundBalance {
	return slices.DeleteFunc(b.BalancesOf("liability", "payable", "receivable"), func(f books.FundBalance) bool { return strings.Trim(f.Balance, "-0.") == "" })
}

// nextStep is a step that a new book needs.
type nextStep struct {
	Text string // text key
	Done bool
	Path string // the step's page, relative to the book's
}

// Steps returns the setup checklist of a new book, or nil once it is complete.
func (b bookData) Steps() []nextStep {
	has := func(class book.Class) bool {
		return slices.ContainsFunc(b.Accounts, func(a books.BookAccount) bool { return a.Class == class && !a.Retired })
	}
	steps := []nextStep{
		{"book.needs-holding", has(book.Holding), "/do/account?class=holding"},
		{"book.needs-income", has(book.Income), "/do/account?class=income"},
		{"book.needs-spending", has(book.Spending), "/do/account?class=spending"},
		{"book.needs-fund", len(b.Funds) > 0, "/do/fund"},
	}
	if !b.Own || !slices.ContainsFunc(steps, func(s nextStep) bool { return !s.Done }) {
		return nil
	}
	return steps
}

// sendBookJournal exports a book, by default in hledger's format.
func (c *console) sendBookJournal(x *web.Exchange) error {
	var all bytes.Buffer
	q := x.URL.Query()
	ask := books.ExportQuestion{BookQuestion: books.BookQuestion{Book: x.PathValue("book")}, Period: books.Period{Since: q.Get("since"), Until: q.Get("until")}, As: q.Get("as"), Category: q.Get("category"), Prefix: q.Get("prefix"), Organisation: q.Get("organisation")}
	err := c.books(x).Export(x.Context(), ask, nil, func(part string) error {
		all.WriteString(part)
		return nil
	})
	if err != nil {
		return err
	}
	switch ask.As {
	case books.AsTable:
		return x.SendFile("ledger.csv", "text/csv; charset=utf-8", all.Bytes())
	case books.AsGrantsCSV:
		return x.SendFile("grants.csv", "text/csv; charset=utf-8", all.Bytes())
	case books.AsGrants:
		return x.SendFile("grants.json", "application/json", all.Bytes())
	case books.AsBeancount:
		return x.SendFile("book.beancount", "text/plain; charset=utf-8", all.Bytes())
	}
	return x.SendFile("book.journal", "text/plain; charset=utf-8", all.Bytes())
}

// dailyForms is the group of forms shown at the top of a book's page.
const dailyForms = "daily"

// formGroups lists the other groups in display order, by the text keys of their titles.
var formGroups = []string{"book.money", "book.owing", "book.promising", "book.bookings", "book.accounts", "book.periods"}

func (f *entryForm) group() string {
	if f.debt {
		return "book.owing"
	}
	switch f.Name {
	case "donate", "pay", "several", "fee", "transfer":
		return dailyForms
	case "create", "accept", "approve", "reject", "continue", "take-over":
		return "" // other pages have them
	case "pledge", "commit", "settle", "release", "propose", "proposed":
		return "book.promising"
	case "booking", "cancel":
		return "book.bookings"
	case "account", "fund", "opening", "rename", "retire":
		return "book.accounts"
	case "template", "plan", "rate", "assert", "close-period", "upgrade":
		return "book.periods"
	}
	return "book.money"
}

// Daily returns the most frequently used forms.
func (b bookData) Daily() []entryForm { return b.forms(dailyForms) }

// formGroup is a titled group of forms.
type formGroup struct {
	Title string // key of its text
	Forms []entryForm
}

// FormGroups returns all other forms that the book can use.
func (b bookData) FormGroups() (all []formGroup) {
	for _, title := range formGroups {
		if forms := b.forms(title); len(forms) > 0 {
			all = append(all, formGroup{title, forms})
		}
	}
	return all
}

func (b bookData) forms(group string) (some []entryForm) {
	for _, f := range entryForms {
		if f.group() == group && b.canUse(&f) {
			some = append(some, f)
		}
	}
	return some
}

// canUse reports whether a form applies to the book.
func (b bookData) canUse(f *entryForm) bool {
	switch f.Name {
	case "upgrade":
		return b.Rules < book.OwedRulesVersion
	case "income":
		return b.earns()
	case "booking":
		return b.IsResource()
	case "cancel":
		return len(b.Bookings) > 0
	}
	return !f.debt || b.canOwe(f)
}

// CanContinue reports whether this party could continue the book if its writer is lost.
func (b bookData) CanContinue() bool {
	return !b.Own && !b.Ended && len(b.After) == 0 && len(b.Trustees) > 0
}

// IsResource reports whether the book hands out a resource.
func (b bookData) IsResource() bool {
	return slices.ContainsFunc(b.Accounts, func(a books.BookAccount) bool { return a.Label == books.ResourceIssued && a.Class == book.Equity })
}

// earns reports whether the book has an account for income other than gifts.
func (b bookData) earns() bool {
	return slices.ContainsFunc(b.Accounts, func(a books.BookAccount) bool { return a.Income != "" && !a.Retired })
}

// canOwe reports whether the book has a debt account that the form can use.
func (b bookData) canOwe(f *entryForm) bool {
	return slices.ContainsFunc(f.Fields, func(field entryField) bool {
		return slices.ContainsFunc(b.Accounts, func(a books.BookAccount) bool {
			return a.Class.Owed() && !a.Retired && slices.Contains(field.accounts, accountSetOf(&a))
		})
	})
}
