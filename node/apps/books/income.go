package books

import (
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// earningOf parses an account's income type.
func earningOf(text string, class book.Class) (book.Earning, error) {
	e := book.Earning(strings.ToLower(text))
	switch {
	case text == "" || text == "gifts":
		return "", nil
	case class != book.Income:
		return "", problem.Refuse(problem.ClassUsage, "usage", "leave it out", "only an account of class income has a type of income")
	case !slices.Contains(book.Earnings, e):
		return "", problem.Refuse(problem.ClassUsage, "usage", "want gifts, sales, fees, interest, refunds or other", "%q is not a type of income", record.Shorten(text))
	}
	return e, nil
}

// earned returns a transaction's income type, or "" if it is not earned income.
func (v *bookView) earned(number int, t *book.Posted) (sort book.Earning) {
	if t.Type != book.Donation {
		return ""
	}
	for _, m := range t.Moves {
		if v.Account(m.From).Class != book.Income {
			continue
		}
		if sort = v.EarnedBy(number, m.From); sort == "" {
			return ""
		}
	}
	return sort
}

// filterIncome drops the income accounts that do not match the transaction: gift accounts for
// earned income, and the reverse. An invoice can be for either, and defaults to earned income.
func (v *bookView) filterIncome(n *NewTransaction, all []record.ContentID) []record.ContentID {
	earned := n.Earned || n.Debt == DebtInvoice
	if n.From != "" && !n.Earned {
		return all
	}
	fit := slices.DeleteFunc(slices.Clone(all), func(id record.ContentID) bool {
		a := v.Account(id)
		return a.Class == book.Income && (v.Earns(id) != "") != earned
	})
	if len(fit) == 0 && !n.Earned {
		return all
	}
	return fit
}

// earningWords are the display names of the income types.
var earningWords = map[book.Earning]string{book.Sales: "sale", book.Fees: "fee received", book.Interest: "interest", book.Refunds: "refund received", book.OtherIncome: "income"}

// What returns a short display name for the transaction's type.
func (t *BookTransaction) What() string { return typeText(t.Type, t.Income) }

// typeText returns the name that reports use for a transaction type.
func typeText(t book.Type, income book.Earning) string {
	if text := earningWords[income]; text != "" {
		return text
	}
	return string(t)
}

// ZakatWords returns the usual spellings of Zakat, the most common first.
func ZakatWords() []string { return slices.Clone(zakatWords) }
