package treasury

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
)

// Category is a choice in the register. It sets a line's type and counter-account too.
type Category struct {
	What, Account string // as in a [model.Answer]
	Name          string // the answer's Category
}

// CategoryOf returns the category of an answer.
func CategoryOf(a model.Answer) Category { return Category{a.What, a.Account, a.Category} }

// commonCategories are offered as long as the book has fewer categories than this list.
var commonCategories = []string{
	report.FeeCategory, "Equipment", "Events", "Grants", "Insurance", "Printing and postage",
	"Rent", "Repairs", "Supplies", "Travel", "Utilities", "Wages",
}

// categories returns the choices for an account's lines, in both directions.
func (ix *bookIndex) categories(of *model.Account) (all []Category) {
	var spending []string
	for i := range ix.Balance.Accounts {
		switch a := &ix.Balance.Accounts[i]; {
		case a.Retired || a.Asset != of.Asset || a.ID == of.ID:
		case a.Class == book.Income:
			all = append(all, Category{What: classify.IncomeKind(a), Account: a.Label})
		case a.Class == book.Spending:
			all = append(all, Category{What: model.AsPayment, Account: a.Label})
			spending = append(spending, a.Label)
		case model.IsOwn(a):
			all = append(all, Category{What: model.AsTransfer, Account: a.Label})
		}
	}
	if len(spending) == 0 {
		return all
	}

	named := map[string]Category{} // "Rent" and "rent" are one category
	offer := func(account string, names ...string) {
		for _, name := range names {
			if key := strings.ToLower(name); name != "" && slices.Contains(spending, account) {
				named[key] = cmp.Or(named[key], Category{What: model.AsPayment, Account: account, Name: name})
			}
		}
	}
	for _, a := range ix.OwnAccounts {
		for _, e := range slices.Backward(a.Entries[max(0, len(a.Entries)-classify.EntriesLearned):]) {
			offer(e.Other, e.Category)
		}
	}
	if len(spending) == 1 { // otherwise the account of a new category would be a guess
		for _, f := range ix.Balance.Funds {
			if f.Terms != nil && !f.Retired {
				offer(spending[0], f.Terms.Categories...)
				offer(spending[0], f.Terms.Administration)
			}
		}
		if len(named) < len(commonCategories) {
			offer(spending[0], commonCategories...)
		}
	}

	for _, key := range slices.Sorted(maps.Keys(named)) {
		all = append(all, named[key])
	}
	return all
}
