package balances

import (
	"fmt"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/treasury/bankfeed"
)

// A "Balance as of" a day after a file's last row may include movements that the file lacks. Unless it
// agrees with the book as it is, it can be checked only once newer files go past that day.

// includesOn is like [Check.includes] for a balance that the nth file gives for a later day.
func (c *Check) includesOn(n int, day book.Date, item *balanceItem) (included, certain bool) {
	p := item.place
	switch {
	case item.opening, p != nil && p.posted <= n:
		return c.includes(n, item)
	case p == nil:
		return item.date <= day, true
	case item.cancelled, p.date > day:
		return false, true
	case p.date == day:
		return false, false
	}
	return true, p.posted < len(c.files) && !bankfeed.MayBeLate(p.date, p.units, day)
}

// mayAddUpTo reports whether a difference is within the range that uncertain items and the sum of the
// uncleared entries can cause. It is used if there are too many items to try every combination.
func (r *Result) mayAddUpTo(uncertain []*balanceItem, difference, uncleared int64) bool {
	least := min(0, -uncleared)
	most := max(0, -uncleared)
	for _, item := range uncertain {
		units := item.units
		if r.includes(item) {
			units = -units
		}
		least += min(0, units)
		most += max(0, units)
	}
	return least <= difference && difference <= most
}

// UncheckedBalance is an account's newest balance, if it is dated after the imported lines and
// differs from the book. It is not a warning, because money may have moved in between.
type UncheckedBalance struct {
	Account string     `json:"account"`
	Asset   book.Asset `json:"asset"`
	Date    book.Date  `json:"date"` // of its file's last line
	Bank    string     `json:"bank"`
	Book    string     `json:"book"`
	Agreed  book.Date  `json:"agreed,omitempty"` // the latest balance that agrees
	// Opening is set if the account has no opening balance. It is the amount that would make up the difference.
	Opening string `json:"opening,omitempty"`
}

// String says what is not checked, and how to check it.
func (u UncheckedBalance) String() string {
	question := "agrees with the bank"
	advice := "Import the next statement, or reconcile the account"
	if u.Opening != "" {
		question = "lacks an opening balance"
		advice = "If no money moved in between, add an opening balance of " + u.Opening + ", dated before the first line"
	}
	return fmt.Sprintf("whether %s %s: the book has %s %s on %v, and the statement gives %s for a later day. %s",
		u.Account, question, u.Book, u.Asset.Name(), u.Date, u.Bank, advice)
}

// UncheckedBalance returns the newest file's balance if it is from a later day and could not be checked, or
// else nil. The book last agreed with the bank on the day agreed.
func (c *Check) UncheckedBalance(agreed book.Date) *UncheckedBalance {
	n := len(c.files) - 1
	if n < 0 || c.files[n].Closing == nil || !c.files[n].Closing.Later || agreed >= c.files[n].Day {
		return nil
	}

	r := &Result{check: c, Statement: c.files[n], Position: n}
	sums, _ := r.sum()
	asset := c.account.Asset
	u := &UncheckedBalance{
		Account: c.account.Label,
		Asset:   asset,
		Date:    r.Statement.Day,
		Bank:    asset.Text(r.Statement.Balance),
		Book:    asset.Text(sums.booked),
		Agreed:  agreed,
	}
	if agreed == 0 && !slices.ContainsFunc(c.account.Entries, c.account.IsOpening) {
		u.Opening = asset.Text(r.Statement.Balance - sums.booked - sums.unbooked)
	}
	return u
}
