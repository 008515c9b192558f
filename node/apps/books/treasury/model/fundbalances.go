package model

import (
	"math/bits"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
)

// daysToPayCard is the longest time from the last purchase on a card's bill to the bill's payment.
const daysToPayCard = 62

// TransferEnds returns the paying and the receiving account of a transfer. One of them is the account
// of the imported statement. The other is nil if it is not known yet.
func (v *View) TransferEnds(l *Line, d *Outcome) (from, to *Account) {
	if l.Units > 0 {
		return v.OtherAccount(d.Account), v.Account
	}
	return v.Account, v.OtherAccount(d.Account)
}

// PaidCard returns the card whose bill a transfer pays, or nil. The paying account may be unknown,
// because the funds depend on the card alone.
func (v *View) PaidCard(l *Line, d *Outcome) *Account {
	from, to := v.TransferEnds(l, d)
	goesToCard := to != nil && books.SignOf(to.Class) <= 0
	mayComeFromBank := from == nil || from.Class == book.Holding
	if !goesToCard || !mayComeFromBank {
		return nil
	}
	return to
}

// CardBill returns each fund's share of the card bill that a statement line pays, and the total. If no
// recent balance of the card equals the payment, it returns what the funds owe on the line's date.
func (v *View) CardBill(l *Line, card *Account) (owed map[string]int64, total int64) {
	owed, total = v.FundBalances(card, l.Date)

	// A bill is the card's balance on an earlier day, and does not include later purchases.
	for days := 1; days <= daysToPayCard && total > l.Size(); days++ {
		billed, sum := v.FundBalances(card, l.Date.AddDays(-days))
		stillOwed := !slices.ContainsFunc(v.Funds, func(f FundName) bool { return billed[f.Label] > owed[f.Label] })
		if sum == l.Size() && stillOwed {
			owed, total = billed, sum
		}
	}
	return owed, total
}

// FundBalances returns what each fund holds in an account at the end of a day, or owes if it is a card,
// and the total. It omits the funds whose amount is not positive.
func (v *View) FundBalances(a *Account, day book.Date) (byFund map[string]int64, total int64) {
	byFund = map[string]int64{}
	for _, f := range v.Funds {
		if units := v.FundBalance(a, f.Label, day); units > 0 {
			byFund[f.Label] = units
			total += units
		}
	}
	return byFund, total
}

// FundBalance returns what one fund holds in an account at the end of a day, or owes if it is a card.
func (v *View) FundBalance(a *Account, fund string, day book.Date) int64 {
	return books.SignOf(a.Class) * (v.changes.until(a, fund, day) + v.Pending.until(a, fund, day))
}

// Covers reports whether a fund has a transfer's amount in the paying account, even if all earlier payments
// that wait there turn out to be that fund's.
func (v *View) Covers(a *Account, fund string, l *Line) bool {
	return v.FundBalance(a, fund, l.Date)-v.waitingPayments(a, l) >= l.Size()
}

// SurelyCovers is like [View.Covers], but does not count on any money that this run's lines bring in.
func (v *View) SurelyCovers(a *Account, fund string, l *Line) bool {
	booked := v.changes.until(a, fund, l.Date)
	return booked-v.waitingPayments(a, l) >= l.Size() && v.FundBalance(a, fund, l.Date) >= l.Size()
}

// waitingPayments returns the money that leaves an account before a transfer, in lines that still wait.
func (v *View) waitingPayments(a *Account, l *Line) (units int64) {
	for other := range v.waitingIn(a) {
		if other.Units < 0 && l.ChangesShares(other) {
			units += other.Size()
		}
	}
	return units
}

// OnlyUnrestricted returns the label of the book's unrestricted fund, or "" unless it has exactly one.
func (v *View) OnlyUnrestricted() string {
	free := slices.DeleteFunc(slices.Clone(v.Funds), func(f FundName) bool { return f.Restricted })
	if len(free) != 1 {
		return ""
	}
	return free[0].Label
}

// SplitByFund divides a line among funds in proportion to their weights, which must not all be zero.
func (v *View) SplitByFund(l *Line, d *Outcome, weights map[string]int64) {
	var total int64
	for _, weight := range weights {
		total += weight
	}

	var parts []Answer
	rest := l.Size()
	for _, f := range v.Funds {
		if weights[f.Label] == 0 {
			continue
		}
		hi, lo := bits.Mul64(uint64(rest), uint64(weights[f.Label]))
		share, _ := bits.Div64(hi, lo, uint64(total))
		rest -= int64(share)
		total -= weights[f.Label]
		if share > 0 {
			part := d.Answer
			part.Fund = f.Label
			part.Amount = v.Account.Asset.Text(int64(share) * (l.Units / l.Size()))
			parts = append(parts, part)
		}
	}

	if len(parts) == 1 {
		d.Fund = parts[0].Fund
	} else {
		d.Answer = parts[0].And(parts[1:]...)
	}
}

// UntrackWrittenParts takes the parts that an interrupted run has written for a line out of the balances.
// Otherwise they would change the line's own split.
func (v *View) UntrackWrittenParts(l *Line) {
	for _, part := range v.Account.Parts[l.Ref] {
		v.Pending.Add(v.Account, part.fund, l.Date, -part.Units)
		if other := v.OtherAccount(part.other); other != nil {
			v.Pending.Add(other, part.fund, l.Date, part.Units)
		}
	}
}

// trackFunds adds a line to the fund balances that transferFunds reads, even if the line waits.
func (v *View) trackFunds(l *Line, d *Outcome) {
	amounts, why := v.PartUnits(l, d.Answer)
	if why != "" {
		return
	}
	for i, part := range d.Answer.Parts() {
		part.Fund = v.Label(v.fundOf(part))
		v.Pending.Add(v.Account, part.Fund, l.Date, amounts[i])
		if other := v.OtherAccount(part.Account); other != nil {
			v.Pending.Add(other, part.Fund, l.Date, -amounts[i])
		}
	}
}

// FundChanges holds the daily changes of each account's balance in each fund.
type FundChanges map[accountFund]map[book.Date]int64

type accountFund struct {
	account *Account
	fund    string
}

// Add records a change to a fund's balance in an account.
func (c FundChanges) Add(a *Account, fund string, date book.Date, units int64) {
	key := accountFund{a, fund}
	if c[key] == nil {
		c[key] = map[book.Date]int64{}
	}
	c[key][date] += units
}

// until returns the balance at the end of a day.
func (c FundChanges) until(a *Account, fund string, date book.Date) (units int64) {
	for day, change := range c[accountFund{a, fund}] {
		if day <= date {
			units += change
		}
	}
	return units
}
