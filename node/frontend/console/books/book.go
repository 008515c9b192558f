package books

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/frontend/console/bookpage"
	"pyvnode/node/frontend/web"
)

// bookData is the data shared by all pages about a book.
type bookData struct {
	*books.BookBalance
	Here string // name of the page
	Own  bool   // this node writes it

	// The counts on the tabs; see [Handlers.bookWithTabs].
	NoReceipt, ToDo int
	WaitingLines    int               // part of ToDo
	Checked         *treasury.Checked // the book's warnings
}

func (h *Handlers) bookOf(x *web.Exchange, page string) (bookData, error) {
	b, err := h.Books(x).Balance(x.Context(), books.BookQuestion{Book: x.PathValue("book")}, nil)
	if err != nil {
		return bookData{}, err
	}
	slices.SortStableFunc(b.Funds, func(a, b books.BookFund) int { // so that forms do not start with a restricted fund
		last := map[bool]int{true: 1}
		return cmp.Or(last[a.Restricted]-last[b.Restricted], strings.Compare(a.Label, b.Label))
	})
	own, _ := h.Reader().Own()
	return bookData{BookBalance: b, Here: page, Own: b.Writer == own && len(b.After) == 0 && !b.Ended}, nil
}

// bookWithTabs is like bookOf, for the pages that have the book's tabs.
func (h *Handlers) bookWithTabs(x *web.Exchange, page string) (bookData, error) {
	b, err := h.bookWithToDo(x, page)
	if err != nil {
		return b, err
	}
	b.NoReceipt, err = books.CountMissingReceipts(x.Context(), h.LocalBooks(x), b.question())
	return b, err
}

// bookWithToDo is like bookWithTabs without NoReceipt, for a page that scans the entries anyway.
func (h *Handlers) bookWithToDo(x *web.Exchange, page string) (bookData, error) {
	b, err := h.bookOf(x, page)
	if err != nil {
		return b, err
	}
	incoming, err := h.Books(x).Inbox(x.Context(), b.question(), nil)
	if err != nil {
		return b, err
	}
	if b.Checked, err = h.checkBook(x, b); err != nil {
		return b, err
	}

	b.WaitingLines = b.Checked.Backlog.Lines
	b.ToDo = len(incoming) + b.WaitingLines + b.otherWarnings()
	for i := range b.Checked.Proposed {
		if p := &b.Checked.Proposed[i]; p.Yours || b.Own && p.State == books.ProposalApproved {
			b.ToDo++
		}
	}
	return b, nil
}

// checkBook returns a book's warnings. After an upgrade, it first reads the statements if the vault is unlocked.
func (h *Handlers) checkBook(x *web.Exchange, b bookData) (*treasury.Checked, error) {
	checker := h.Treasuries.Checker(x)
	checked, err := checker.Review(x.Context(), b.question(), books.Days{})
	if err != nil || !checked.Unchecked || h.Vault.Locked() || h.IsRunning(importing(b.ID)) {
		return checked, err
	}
	if _, err := h.checkStatements(x, b); err != nil {
		return nil, err
	}
	return checker.Review(x.Context(), b.question(), books.Days{})
}

// otherWarnings returns the number of warnings besides the one about waiting lines, which pages count themselves.
func (b bookData) otherWarnings() int { return len(b.Checked.Warnings) - min(b.WaitingLines, 1) }

// EntryLink returns a link to an entry that a warning names.
func (b bookData) EntryLink(ref string) entryLink {
	return entryLink{b.Path(), ref, b.Checked.Entries[ref]}
}

// entryLink is the data of the part "entry-link".
type entryLink struct{ Path, Ref, Text string }

// showBookPage returns the handler of a page that needs only a [bookData].
func (h *Handlers) showBookPage(page string) func(*web.Exchange) error {
	return func(x *web.Exchange) error {
		b, err := h.bookWithTabs(x, page)
		if err != nil {
			return err
		}
		return x.ShowPage(page, b)
	}
}

func (b bookData) question() books.BookQuestion { return books.BookQuestion{Book: b.ID.String()} }

// Path returns the path of the book's page.
func (b bookData) Path() string { return bookpage.Path(b.ID) }

// AccountID returns the ID of the account with a label and asset, or "" if there is none.
func (b bookData) AccountID(label string, asset book.Asset) string {
	for _, a := range b.Accounts {
		if a.Label == label && a.Asset == asset && !a.Retired {
			return a.ID.String()
		}
	}
	return ""
}

// ThisYear returns the current financial year.
func (b bookData) ThisYear() (d books.Days) {
	d.Since, d.Until = b.YearStart.Around(book.DateOf(time.Now()))
	return d
}

// ActiveFunds returns the funds that are not retired.
func (b bookData) ActiveFunds() []books.BookFund {
	return slices.DeleteFunc(slices.Clone(b.Funds), func(f books.BookFund) bool { return f.Retired })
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

// Groups of forms, by the text keys of their titles.
const (
	dailyForms   = "newentry.daily"
	accountForms = "accounts.change"
	periodForms  = "accounts.periods"
)

// entryGroups are the groups that the page "newentry" lists below the daily forms.
var entryGroups = []string{"newentry.money", "newentry.owing", "newentry.promising", "newentry.bookings"}

func (f *entryForm) group() string {
	if f.debt {
		return "newentry.owing"
	}
	switch f.Name {
	case "donate", "pay", "income", "transfer", "propose":
		return dailyForms
	case "accept", "approve", "reject", "proposed", "continue", "take-over", "cite":
		return "" // other pages have them
	case "pledge", "commit", "settle", "release":
		return "newentry.promising"
	case "booking", "cancel":
		return "newentry.bookings"
	case "account", "fund", "payout", "opening", "rename", "retire":
		return accountForms
	case "organisation", "year", "plan", "rate", "close-period", "upgrade":
		return periodForms
	}
	return "newentry.money"
}

// Daily returns the most frequently used forms.
func (b bookData) Daily() []entryForm { return b.forms(dailyForms) }

// formGroup is a titled group of forms.
type formGroup struct {
	Title string // key of its text
	Path  string // of the book
	Forms []entryForm
}

// EntryGroups returns the other forms for entries.
func (b bookData) EntryGroups() []formGroup { return b.groups(entryGroups...) }

// SetupGroups returns the forms for accounts, funds and periods.
func (b bookData) SetupGroups() []formGroup { return b.groups(accountForms, periodForms) }

func (b bookData) groups(titles ...string) (all []formGroup) {
	for _, title := range titles {
		if forms := b.forms(title); len(forms) > 0 {
			all = append(all, formGroup{title, b.Path(), forms})
		}
	}
	return all
}

func (b bookData) forms(group string) (some []entryForm) {
	for _, f := range entryForms {
		if b.Own && f.group() == group && b.canUse(&f) {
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
	case "propose":
		return b.Approver != nil
	case "settle", "release":
		return len(b.Promises) > 0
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
