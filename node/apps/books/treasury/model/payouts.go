package model

import (
	"cmp"
	"maps"
	"math/bits"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bankfeed"
)

// SplitAccount returns the account whose balances split a transfer with another account: the card whose
// bill it pays, or else the paying account.
func (v *View) SplitAccount(l *Line, other *Account) *Account {
	from, to := v.Account, other
	if l.Units > 0 {
		from, to = to, from
	}
	if to.Class == book.Payable {
		return to
	}
	return from
}

// AlwaysSplits reports whether a transfer with another account is a payout or a card's bill.
func (v *View) AlwaysSplits(l *Line, other *Account) bool {
	if v.SplitAccount(l, other).Class == book.Payable || l.IsPayout() || l.Said.HasWord("payout") {
		return true
	}
	end := waitingEnd(other, l)
	return end != nil && end.IsPayout()
}

// waitingEnd returns the nearest waiting line of another account with the opposite amount, or nil.
func waitingEnd(other *Account, l *Line) (end *Line) {
	for _, w := range other.Waiting {
		if w.Units != -l.Units || (w.Kind != bank.KindPayment && w.Kind != bank.KindTransfer) {
			continue
		}
		if end == nil || bankfeed.DaysBetween(w.Date, l.Date) < bankfeed.DaysBetween(end.Date, l.Date) {
			end = w
		}
	}
	return end
}

// dayIn returns the day on which a transfer moves the money of one of its accounts. A payout leaves the
// provider some days before the bank lists it.
func (v *View) dayIn(a *Account, l *Line) book.Date {
	if a == v.Account {
		return l.Date
	}
	if end := waitingEnd(a, l); end != nil && end.IsPayout() {
		return min(end.Date, l.Date)
	}
	return l.Date
}

// AwaitsEarlierLines reports whether a line waits whose answer can change how a transfer is split. That
// includes an earlier transfer between the same accounts. The transfer's own other end does not count.
// Neither do the other transfers of its day, which would wait for each other.
func (v *View) AwaitsEarlierLines(l *Line, source *Account) bool {
	isEarlierTransfer := func(w *Line) bool { return w.waitsToMove == source && w.Date < l.Date }
	if slices.ContainsFunc(v.waiting, isEarlierTransfer) {
		return true
	}

	waiting, end := v.waiting, (*Line)(nil)
	if source != v.Account {
		waiting, end = source.Waiting, waitingEnd(source, l)
	}
	day := v.dayIn(source, l)
	return slices.ContainsFunc(waiting, func(w *Line) bool {
		isTransfer := w.Kind == bank.KindTransfer || w.HasTransferRow || w.TransferWith != ""
		return w != end && (w.Date < day || (w.Date == day && !isTransfer))
	})
}

// Shares splits a transfer among the funds of an account. The account's newest money, or a card's newest
// purchases, stay behind, and everything else moves. A fund that is below zero at a provider therefore
// gets a negative share. lacking is the amount by which the account has too little.
func (v *View) Shares(l *Line, source *Account) (shares map[string]int64, lacking int64) {
	day := v.dayIn(source, l)
	shares = map[string]int64{}
	staying := -l.Size()
	for _, f := range v.Funds {
		units := v.FundBalance(source, f.Label, day)
		if source.Class == book.Payable { // The book cannot move a credit off a card.
			units = max(units, 0)
		}
		shares[f.Label] = units
		staying += units
	}
	if staying <= 0 {
		return shares, -staying
	}

	arrivals := v.arrivals(source, day)
	for _, date := range slices.Backward(slices.Sorted(maps.Keys(arrivals))) {
		if staying -= v.keepBehind(shares, arrivals[date], staying); staying == 0 {
			return shares, 0
		}
	}
	// An opening balance that this import corrects may have left too few arrivals.
	v.keepBehind(shares, maps.Clone(shares), staying)
	return shares, 0
}

// arrivals returns the money that each day up to the last has brought into an account, by fund.
func (v *View) arrivals(a *Account, last book.Date) map[book.Date]map[string]int64 {
	all := map[book.Date]map[string]int64{}
	for _, f := range v.Funds {
		for _, changes := range []FundChanges{v.changes, v.Pending} {
			for day, change := range changes[accountFund{a, f.Label}] {
				if day > last {
					continue
				}
				if all[day] == nil {
					all[day] = map[string]int64{}
				}
				all[day][f.Label] += change.arrived
			}
		}
	}
	return all
}

// keepBehind takes up to limit units of one day's arrivals off the shares, and returns how much it took.
// The book does not know the order within a day, so the funds share a partial amount in proportion.
func (v *View) keepBehind(shares, arrived map[string]int64, limit int64) int64 {
	var total int64
	for _, f := range v.Funds {
		arrived[f.Label] = max(min(arrived[f.Label], shares[f.Label]), 0)
		total += arrived[f.Label]
	}

	kept := min(limit, total)
	rest := kept
	for _, f := range v.Funds {
		if arrived[f.Label] == 0 {
			continue
		}
		hi, lo := bits.Mul64(uint64(rest), uint64(arrived[f.Label]))
		share, _ := bits.Div64(hi, lo, uint64(total))
		shares[f.Label] -= int64(share)
		rest -= int64(share)
		total -= arrived[f.Label]
	}
	return kept
}

// SplitAnswer returns an answer with a part for each fund's share of a line. Parts are written in reverse,
// so the negative shares come last, and bring their money before the others take it.
func (v *View) SplitAnswer(l *Line, a Answer, shares map[string]int64) Answer {
	funds := slices.DeleteFunc(LabelsOf(v.Funds), func(fund string) bool { return shares[fund] == 0 })
	slices.SortStableFunc(funds, func(x, y string) int { return cmp.Compare(shares[y], shares[x]) })

	parts := make([]Answer, len(funds))
	for i, fund := range funds {
		parts[i] = a
		parts[i].Fund = fund
		parts[i].Amount = v.Account.Asset.Text(shares[fund] * (l.Units / l.Size()))
	}
	return parts[0].And(parts[1:]...)
}
