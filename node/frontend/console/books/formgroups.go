package books

import (
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/frontend/console/bookpage"
	"pyvnode/node/frontend/web"
)

// formsData is a book with the forms that apply to it.
type formsData struct{ bookpage.View }

// showBookPage returns the handler of a page that needs only a [formsData].
func (h *Handlers) showBookPage(page string) func(*web.Exchange) error {
	return func(x *web.Exchange) error {
		b, err := h.Treasuries.LoadWithTabs(x, page)
		if err != nil {
			return err
		}
		return x.ShowPage(page, formsData{b})
	}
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
	case "accept", "approve", "reject", "propose-repay", "propose-lend", "propose-settle", "propose-several",
		"proposed", "continue", "take-over", "cite", "allocate", "explain", "confirm-opening", "set-aside":
		// Other pages offer these forms.
		return ""
	case "pledge", "commit", "settle", "release":
		return "newentry.promising"
	case "booking", "cancel":
		return "newentry.bookings"
	case "account", "fund", "payout", "opening", "restate-opening", "rename", "retire":
		return accountForms
	case "organisation", "year", "plan", "rate", "close-period", "upgrade":
		return periodForms
	}
	return "newentry.money"
}

// Daily returns the most frequently used forms.
func (b formsData) Daily() []entryForm { return b.forms(dailyForms) }

// formGroup is a titled group of forms.
type formGroup struct {
	Title string // key of its text
	// Path is the path of the book's page.
	Path  string
	Forms []entryForm
}

// EntryGroups returns the other forms for entries.
func (b formsData) EntryGroups() []formGroup { return b.groups(entryGroups...) }

// SetupGroups returns the forms for accounts, funds and periods.
func (b formsData) SetupGroups() []formGroup { return b.groups(accountForms, periodForms) }

func (b formsData) groups(titles ...string) (all []formGroup) {
	for _, title := range titles {
		if forms := b.forms(title); len(forms) > 0 {
			all = append(all, formGroup{title, b.Path(), forms})
		}
	}
	return all
}

func (b formsData) forms(group string) (some []entryForm) {
	for _, f := range entryForms {
		if b.Own && f.group() == group && b.canUse(&f) {
			some = append(some, f)
		}
	}
	return some
}

// canUse reports whether a form applies to the book.
func (b formsData) canUse(f *entryForm) bool {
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

// earns reports whether the book has an account for income other than gifts.
func (b formsData) earns() bool {
	return slices.ContainsFunc(b.Accounts, func(a books.BookAccount) bool { return a.Income != "" && !a.Retired })
}

// canOwe reports whether the book has a debt account that the form can use.
func (b formsData) canOwe(f *entryForm) bool {
	return slices.ContainsFunc(f.Fields, func(field entryField) bool {
		return slices.ContainsFunc(b.Accounts, func(a books.BookAccount) bool {
			return a.Class.Owed() && !a.Retired && slices.Contains(field.accounts, accountSetOf(&a))
		})
	})
}
