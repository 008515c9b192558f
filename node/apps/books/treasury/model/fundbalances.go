package model

import (
	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
)

// FundChanges holds the daily changes of each account's balance in each fund.
type FundChanges map[accountFund]map[book.Date]dayChange

type accountFund struct {
	account *Account
	fund    string
}

// dayChange is what one day adds to a fund's balance in an account, or to its debt on a card.
type dayChange struct {
	total int64
	// arrived leaves out the day's payouts and card bills, which take older money.
	arrived int64
}

// Add records a change to a fund's balance in an account. units has the bank's sign.
func (c FundChanges) Add(a *Account, fund string, day book.Date, units int64) {
	units *= books.SignOf(a.Class)
	c.add(accountFund{a, fund}, day, dayChange{units, units})
}

// AddTransfer is like Add, for a transfer with another own account.
func (c FundChanges) AddTransfer(a *Account, fund string, day book.Date, units int64) {
	units *= books.SignOf(a.Class)
	c.add(accountFund{a, fund}, day, dayChange{units, max(units, 0)})
}

func (c FundChanges) add(key accountFund, day book.Date, change dayChange) {
	if c[key] == nil {
		c[key] = map[book.Date]dayChange{}
	}
	was := c[key][day]
	c[key][day] = dayChange{was.total + change.total, was.arrived + change.arrived}
}

// FundBalance returns what one fund holds in an account at the end of a day, or owes if it is a card.
func (v *View) FundBalance(a *Account, fund string, day book.Date) (units int64) {
	for _, changes := range []FundChanges{v.changes, v.Pending} {
		for date, change := range changes[accountFund{a, fund}] {
			if date <= day {
				units += change.total
			}
		}
	}
	return units
}

// Redate moves a transfer that a line has just been matched with to the line's day.
func (v *View) Redate(e *Entry, l *Line) {
	v.untrackTransfer(v.Account, e, e.Date)
	for _, m := range e.moves {
		v.Pending.AddTransfer(v.Account, m.Fund, l.Date, m.Units)
	}
}

// Withdraw takes an entry of another account out of the balances, because a line of this run reverses it.
func (v *View) Withdraw(other *Account, e *Entry) {
	e.isWithdrawn = true
	third, farEnd := v.farEnd(e)
	if farEnd == nil {
		v.Pending.Add(other, e.Fund, e.Date, -e.Units)
		return
	}
	v.untrackTransfer(other, e, e.dayOfLine())
	v.untrackTransfer(third, farEnd, farEnd.dayOfLine())
}

func (v *View) untrackTransfer(a *Account, e *Entry, day book.Date) {
	for _, m := range e.moves {
		units := m.Units * books.SignOf(a.Class)
		v.Pending.add(accountFund{a, m.Fund}, day, dayChange{-units, -max(units, 0)})
	}
}

// dayOfLine returns the day on which a transfer moves its account's money, which is that of the account's own line.
func (e *Entry) dayOfLine() book.Date {
	if e.Link != nil {
		return e.Link.Date
	}
	return e.Date
}

// UntrackWrittenParts takes the parts that an interrupted run has written for a line out of the balances.
// Otherwise they would change the line's own split.
func (v *View) UntrackWrittenParts(l *Line) {
	for _, part := range v.Account.Parts[l.Ref] {
		v.untrack(v.Account, part.fund, l.Date, part.Units)
		if other := v.OtherAccount(part.other); other != nil {
			v.untrack(other, part.fund, l.Date, -part.Units)
		}
	}
}

func (v *View) untrack(a *Account, fund string, day book.Date, units int64) {
	v.Pending.add(accountFund{a, fund}, day, dayChange{total: -units * books.SignOf(a.Class)})
}

// trackFunds adds a line that is to be booked to the funds' balances.
func (v *View) trackFunds(l *Line, d *Outcome) {
	amounts, why := v.PartUnits(l, d.Answer)
	if why != "" {
		return
	}
	for i, part := range d.Answer.Parts() {
		fund := v.Label(v.fundOf(part))
		other := v.OtherAccount(part.Account)
		if other == nil {
			v.Pending.Add(v.Account, fund, l.Date, amounts[i])
			continue
		}
		v.Pending.AddTransfer(v.Account, fund, l.Date, amounts[i])
		v.Pending.AddTransfer(other, fund, v.dayIn(other, l), -amounts[i])
	}
}
