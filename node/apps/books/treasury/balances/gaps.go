package balances

import (
	"cmp"
	"fmt"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/model"
)

// BalanceGap is a period in which the book differs from the bank's closing balances. Date, Bank and
// Off describe the first balance that differs.
type BalanceGap struct {
	Account string     `json:"account"`
	Asset   book.Asset `json:"asset"`
	Date    book.Date  `json:"date"`
	Bank    string     `json:"bank"` // with the bank's sign

	// Off is Bank minus the book's balance, after allowing for waiting and skipped lines.
	Off string `json:"off"`

	Agreed   book.Date `json:"agreed,omitempty"`    // the latest earlier balance that agrees
	Since    book.Date `json:"since,omitempty"`     // the first day on which book and bank may differ
	ClosedOn book.Date `json:"closed_on,omitempty"` // the next balance that agrees, if there is one

	// The following fields give the likely cause, if it is known.

	Opening bool `json:"opening,omitempty"` // the book has nothing from before the statement

	LateOpening bool   `json:"late_opening,omitempty"` // an opening balance is dated after imported lines
	Dropped     string `json:"dropped,omitempty"`      // the reference of an entry that the bank no longer lists
	DroppedText string `json:"dropped_text,omitempty"` // the date, amount and public text of that entry
}

// String describes the gap, and what to do about it.
func (g BalanceGap) String() string {
	advice := "Look for a statement that was not imported, or an entry that is missing or there twice"
	switch {
	case g.ClosedOn != 0:
		advice = fmt.Sprintf("They agree again on %v, so an entry may be in the wrong period", g.ClosedOn)
	case g.Opening:
		advice = "Book what the account held before as an opening balance"
	case g.LateOpening:
		advice = "An opening balance is dated after imported lines, so it may already include them"
	case g.Dropped != "":
		advice = fmt.Sprintf("The bank no longer lists entry %s (%s). Cancel it if it was only pending", g.Dropped, g.DroppedText)
	case g.Agreed != 0:
		advice += ", after " + g.Agreed.String()
	case g.Since != 0: // No balance has ever agreed. A gap saved by release 0.5.0 has no Since.
		advice = "Check the amount of the opening balance first. " + advice
	}
	return fmt.Sprintf("%s had %s %s at the bank on %v, and the book is off by %s. %s", g.Account, g.Bank, g.Asset.Name(), g.Date, g.Off, advice)
}

// Affects reports whether a gap can change the figures of a period, whose ends are open if they are zero.
// A closed gap does so only if the period begins or ends within it.
func (g BalanceGap) Affects(period books.Days) bool {
	if g.ClosedOn == 0 {
		return period.Until == 0 || cmp.Or(g.Since, g.Agreed+1) <= period.Until // release 0.5.0 saved no Since
	}
	endsWithin := g.Since <= period.Until && period.Until < g.ClosedOn
	beginsWithin := g.Since < period.Since && period.Since <= g.ClosedOn
	return endsWithin || beginsWithin
}

// Reconciliation is a balance that a person has recorded in the book.
type Reconciliation struct {
	Date   book.Date // the day of the balance
	Units  int64     // with the bank's sign
	Agrees bool      // The book agrees with the balance.
}

// StatementOf returns the result for the file whose balance the reconciliation records, or nil. The
// reconciliation may be dated at the end of the statement's period, after the file's last line.
func (one Reconciliation) StatementOf(results []*Result) *Result {
	const daysInStatement = 31
	for _, r := range slices.Backward(results) {
		if r.Statement.Balance == one.Units && r.Date <= one.Date && one.Date.Sub(r.Date) < daysInStatement {
			return r
		}
	}
	return nil
}

// Gaps returns an account's gaps, oldest first, and the last day on which book and bank agreed. Only
// the last gap can be open. A gap is closed by an imported balance or a reconciliation that agrees.
func (c *Check) Gaps(results []*Result, done []Reconciliation) (gaps []BalanceGap, agreed book.Date) {
	var open *BalanceGap
	agree := func(day book.Date) {
		if open != nil && open.Date < day {
			open.ClosedOn = day
			gaps = append(gaps, *open)
		}
		open = nil
		agreed = day
	}

	done = slices.DeleteFunc(slices.Clone(done), func(one Reconciliation) bool { return !one.Agrees || one.Date < c.opened })
	for _, r := range results {
		for ; len(done) > 0; done = done[1:] {
			of := done[0].StatementOf(results)
			if done[0].Date >= r.Date && (of == nil || of.Position >= r.Position) {
				break
			}
			agree(done[0].Date)
		}
		if r.Explained() {
			agree(r.Date)
		} else if open == nil {
			open = r.gap(agreed)
		}
	}
	for _, one := range done {
		agree(one.Date)
	}

	if open != nil {
		gaps = append(gaps, *open)
	}
	return gaps, agreed
}

// gap describes a balance that the book does not account for.
func (r *Result) gap(agreed book.Date) *BalanceGap {
	c := r.check
	g := &BalanceGap{
		Account:     c.account.Label,
		Asset:       c.account.Asset,
		Date:        r.Date,
		Bank:        r.File,
		Off:         cmp.Or(r.Unexplained, r.Off),
		Agreed:      agreed,
		Since:       c.account.FirstDay(),
		Opening:     r.Why == OffByOpening,
		LateOpening: agreed == 0 && c.opened > c.account.FirstDay(),
	}
	if agreed != 0 {
		g.Since = min(agreed.AddDays(1), r.Date)
	}

	// Nothing moved at the bank between two successive files, so only a typed entry can differ there.
	isBetween := func(item balanceItem) bool {
		return item.place == nil && agreed < item.date && item.date < r.Statement.First
	}
	if r.Position > 0 && r.Statement.Continues(c.files[r.Position-1].Import) && !slices.ContainsFunc(c.items, isBetween) {
		g.Since = max(g.Since, r.Statement.First)
	}

	for _, item := range c.items {
		p := item.place
		if item.entry != nil && p != nil && p.last == r.Position-1 && p.isDropped(c.files) && g.Asset.Text(-item.units) == g.Off {
			g.Since = min(g.Since, item.entry.Date)
			if !mayBeDoubled(c.account, item.entry) {
				g.Dropped = item.entry.Ref
				g.DroppedText = c.account.PublicText(item.entry)
			}
		}
	}
	return g
}

// ProvesDistinct reports whether the bank's balance matches the book exactly while including both a
// booked line and the entry that it may repeat. If so, they are two payments.
func (r *Result) ProvesDistinct(l *model.Line) bool {
	if r.Off != "" {
		return false
	}
	found := 0
	for i := range r.check.items {
		item := &r.check.items[i]
		if item.entry == nil {
			continue
		}
		isOneOfPair := item.entry.Key == l.Ref || item.entry.Key == l.Repeats
		if isOneOfPair && r.includes(item) {
			found++
		}
	}
	return found == 2
}
