package treasury

import (
	"math/bits"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
)

// daysToPayCard is the longest time from the last purchase on a card's bill to the bill's payment.
const daysToPayCard = 62

// transferEnds returns the paying and the receiving account of a transfer. One of them is the account
// of the imported statement. The other is nil if it is not known yet.
func (v *accountView) transferEnds(l *line, d *outcome) (from, to *ownAccount) {
	if l.Units > 0 {
		return v.otherAccount(d.Account), v.account
	}
	return v.account, v.otherAccount(d.Account)
}

// paidCard returns the card whose bill a transfer pays, or nil. The paying account may be unknown,
// because the funds depend on the card alone.
func (v *accountView) paidCard(l *line, d *outcome) *ownAccount {
	from, to := v.transferEnds(l, d)
	goesToCard := to != nil && books.SignOf(to.Class) <= 0
	mayComeFromBank := from == nil || from.Class == book.Holding
	if !goesToCard || !mayComeFromBank {
		return nil
	}
	return to
}

// cardBill returns each fund's share of the card bill that a statement line pays, and the total. If no
// recent balance of the card equals the payment, it returns what the funds owe on the line's date.
func (v *accountView) cardBill(l *line, card *ownAccount) (owed map[string]int64, total int64) {
	owed, total = v.fundBalances(card, l.Date)

	// A bill is the card's balance on an earlier day, and does not include later purchases.
	for days := 1; days <= daysToPayCard && total > l.size(); days++ {
		billed, sum := v.fundBalances(card, l.Date.AddDays(-days))
		stillOwed := !slices.ContainsFunc(v.funds, func(f fundName) bool { return billed[f.Label] > owed[f.Label] })
		if sum == l.size() && stillOwed {
			owed, total = billed, sum
		}
	}
	return owed, total
}

// fundBalances returns what each fund holds in an account at the end of a day, or owes if it is a card,
// and the total. It omits the funds whose amount is not positive.
func (v *accountView) fundBalances(a *ownAccount, day book.Date) (byFund map[string]int64, total int64) {
	byFund = map[string]int64{}
	for _, f := range v.funds {
		if units := v.fundBalance(a, f.Label, day); units > 0 {
			byFund[f.Label] = units
			total += units
		}
	}
	return byFund, total
}

// fundBalance returns what one fund holds in an account at the end of a day, or owes if it is a card.
func (v *accountView) fundBalance(a *ownAccount, fund string, day book.Date) int64 {
	return books.SignOf(a.Class) * (v.changes.until(a, fund, day) + v.pending.until(a, fund, day))
}

// splitByFund divides a line among funds in proportion to their weights, which must not all be zero.
func (v *accountView) splitByFund(l *line, d *outcome, weights map[string]int64) {
	var total int64
	for _, weight := range weights {
		total += weight
	}

	var parts []Answer
	rest := l.size()
	for _, f := range v.funds {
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
			part.Amount = v.account.Asset.Text(int64(share) * (l.Units / l.size()))
			parts = append(parts, part)
		}
	}

	if len(parts) == 1 {
		d.Fund = parts[0].Fund
	} else {
		d.Answer = parts[0].And(parts[1:]...)
	}
}

// untrackWrittenParts takes the parts that an interrupted run has written for a line out of the balances.
// Otherwise they would change the line's own split.
func (v *accountView) untrackWrittenParts(l *line) {
	for _, part := range v.account.parts[l.ref] {
		v.pending.add(v.account, part.fund, l.Date, -part.units)
		if other := v.otherAccount(part.other); other != nil {
			v.pending.add(other, part.fund, l.Date, part.units)
		}
	}
}

// trackFunds adds a line to the fund balances that transferFunds reads, even if the line waits.
func (v *accountView) trackFunds(l *line, d *outcome) {
	amounts, why := v.partUnits(l, d.Answer)
	if why != "" {
		return
	}
	for i, part := range d.parts() {
		part.Fund = v.label(v.fundOf(part))
		v.pending.add(v.account, part.Fund, l.Date, amounts[i])
		if other := v.otherAccount(part.Account); other != nil {
			v.pending.add(other, part.Fund, l.Date, -amounts[i])
		}
	}
}
