package treasury

import (
	"cmp"
	"fmt"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/base/problem"
)

// The balance check allows for skipped lines, so they cause no gap. But their money has moved at the
// bank. This file finds the days on which the book may lack it.

// SkippedLine is a skipped statement line whose money the book may lack for some days.
type SkippedLine struct {
	Account string     `json:"account"`
	Asset   book.Asset `json:"asset"`
	Date    book.Date  `json:"date"`
	Units   int64      `json:"units"` // with the bank's sign
	// Settled is the first day on which the book is known to have the money, or to agree with the bank
	// without it. It is zero if there is no such day.
	Settled book.Date `json:"settled,omitempty"`
	// Proven means that an imported balance shows the money to be missing, which makes it a finding.
	Proven bool `json:"proven,omitempty"`
}

// affects reports whether the line can change the figures of a period, as [BalanceGap.affects] does.
func (l SkippedLine) affects(period books.Days) bool {
	return BalanceGap{Since: l.Date, ClosedOn: l.Settled}.affects(period)
}

// SkippedFindings describes the skipped lines whose money is proven to be missing. An account has one
// finding for the lines that are settled, and one for the others.
func (n Backlog) SkippedFindings() (all []string) {
	type group struct {
		accountKey
		settled bool
	}
	var order []group
	lines := map[group][]SkippedLine{}
	for _, l := range n.Skipped {
		if !l.Proven {
			continue
		}
		g := group{accountKey{l.Account, l.Asset}, l.Settled != 0}
		if lines[g] == nil {
			order = append(order, g)
		}
		lines[g] = append(lines[g], l)
	}

	for _, g := range order {
		all = append(all, describeSkipped(lines[g]))
	}
	return all
}

// describeSkipped describes some lines of one account, which are sorted by date.
func describeSkipped(lines []SkippedLine) string {
	var units int64
	var settled book.Date
	for _, l := range lines {
		units += l.Units
		settled = max(settled, l.Settled)
	}

	first := lines[0]
	text := fmt.Sprintf("%s differs from its imported balance because of %s of %s %s in all, the oldest from %v. ",
		first.Account, problem.Plural(len(lines), "skipped line", "skipped lines"),
		first.Asset.Text(units), first.Asset.Name(), first.Date)
	if settled != 0 {
		return text + fmt.Sprintf("The book has caught up by %v, so that money may be in the wrong period", settled)
	}
	return text + "Enter that money by hand, unless you have done so already. Then reconcile the account to a later day"
}

// skippedLines returns the skipped lines whose money the book may lack at the end of some day,
// oldest first.
func (c *balanceCheck) skippedLines(results []*balanceResult, done []reconciliation) (all []SkippedLine) {
	typed := map[int64][]book.Date{} // the clearing dates of the entries without a line, by amount
	for _, item := range c.items {
		if item.entry != nil && !item.opening && !c.account.hasLine(item.entry) {
			typed[item.units] = append(typed[item.units], item.date)
		}
	}

	for i := range c.items {
		item := &c.items[i]
		if !item.skipped {
			continue
		}
		lacked, settled := item.evidence(results)
		if lacked == 0 && c.mayNeedNoEntry(item) {
			continue
		}
		settle := func(day book.Date) { settled = min(cmp.Or(settled, day), day) }

		// A reconciliation or an entry cannot overrule an imported balance of the same or a later day.
		for _, one := range done {
			if one.agrees && one.date >= item.date && one.date > lacked {
				settle(one.date)
			}
		}
		dates := typed[item.units]
		mayBeIt := func(day book.Date) bool { return day > lacked && item.date.Sub(day) <= bankfeed.DaysToSend }
		if at := slices.IndexFunc(dates, mayBeIt); at >= 0 {
			settle(dates[at])
			typed[item.units] = slices.Delete(dates, at, at+1)
		}

		if settled == 0 || settled > item.date {
			all = append(all, SkippedLine{
				Account: c.account.Label,
				Asset:   c.account.Asset,
				Date:    item.date,
				Units:   item.units,
				Settled: settled,
				Proven:  lacked != 0,
			})
		}
	}
	return all
}

// mayNeedNoEntry reports whether a line is part of the opening balance, or the bank may never have
// posted it.
func (c *balanceCheck) mayNeedNoEntry(item *balanceItem) bool {
	if item.date <= c.opened {
		return true
	}
	p := item.place
	return p != nil && (p.posted == len(c.files) || p.isDropped(c.files))
}

// evidence returns two days for a skipped line. lacked is the last day on which a bank balance
// shows that the line's money is missing from the book. agreed is the first later day on which the
// book matches the bank without the line. Either is zero if there is no such balance.
func (item *balanceItem) evidence(results []*balanceResult) (lacked, agreed book.Date) {
	for _, r := range results {
		switch {
		case !r.Explained() || !r.includes(item):
		case r.lacks(item):
			lacked = r.Date
		default:
			return lacked, r.Date
		}
	}
	return lacked, 0
}

// lacks reports whether a balance is explained only if the book lacks the money of a skipped line. It
// tells apart the explanations that [balanceSums.explain] accepts.
func (r *balanceResult) lacks(item *balanceItem) bool {
	s := r.sums
	rest := r.file.balance - s.booked - s.unbooked
	if s.explain(r.file.balance) == OffByUncleared {
		rest += s.unseen
	}
	switch {
	case r.Off == "": // The book agrees with the bank as it is.
		return false
	case rest == -s.doubtful: // The book has the money of the doubtful lines already.
		return false
	case rest == 0: // The book lacks all unbooked lines.
		return true
	}
	return item.date > r.check.opened // The opening balance includes the earlier lines.
}
