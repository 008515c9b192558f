package balances

import (
	"fmt"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/treasury/model"
)

// DroppedEntry is an entry for a pending row that the bank never posted. The balance check allows for it,
// so it causes no gap, but it is a finding until it is cancelled.
type DroppedEntry struct {
	Account string    `json:"account"`
	Ref     string    `json:"ref"`
	Date    book.Date `json:"date"`
	Text    string    `json:"text"` // its date, amount and public text
}

// String names the entry, and says what to do about it.
func (d DroppedEntry) String() string {
	return fmt.Sprintf("entry %s in %s (%s) was only pending, and the bank has dropped it. Cancel it", d.Ref, d.Account, d.Text)
}

// droppedBetween returns the entries whose rows were only ever pending, although the next file leaves no
// room for them. It considers the files from the position first up to, but not including, end.
func (c *Check) droppedBetween(first, end int) (dropped []*balanceItem) {
	for i := range c.items {
		item := &c.items[i]
		p := item.place
		if item.entry == nil || p == nil || p.posted < len(c.files) || p.last < first || p.last >= end {
			continue
		}
		if (c.continued[p.last] || c.overlapped[p.last]) && !mayBeDoubled(c.account, item.entry) {
			dropped = append(dropped, item)
		}
	}
	return dropped
}

// mayBeDoubled reports whether the inbox asks if an entry and another one are the same payment. No
// other finding may then suggest cancelling the entry, or a treasurer could cancel both copies.
func mayBeDoubled(a *model.Account, e *model.Entry) bool {
	return slices.ContainsFunc(a.Doubled, func(l *model.Line) bool { return l.Repeats == e.Key || l.Ref == e.Key })
}

// DroppedEntries returns the entries that the balance lacks because the bank has dropped their rows.
func (r *Result) DroppedEntries() (all []DroppedEntry) {
	a := r.check.account
	for _, item := range r.dropped {
		e := item.entry
		all = append(all, DroppedEntry{Account: a.Label, Ref: e.Ref, Date: e.Date, Text: a.PublicText(e)})
	}
	return all
}
