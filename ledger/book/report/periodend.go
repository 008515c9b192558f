package report

import (
	"cmp"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
)

// The kinds of [OutstandingItem].
const (
	NotCleared    = "uncleared"      // the accounts have it, and the bank does not yet
	DatedLater    = "dated-later"    // the bank has it, and the accounts date it in a later period
	ReversedLater = "reversed-later" // the accounts have it until a later period reverses or corrects it
)

// OutstandingItem is an entry that the accounts and the bank count differently on a day.
type OutstandingItem struct {
	Kind        string
	Transaction int
	Units       int64     // the amount by which it makes the accounts exceed the bank's balance
	Other       book.Date // when it cleared or was reversed; 0 if it has not cleared
}

// PeriodEnd is a bank reconciliation. It explains the difference between a statement's balance and
// the figure in the accounts at the end of a period.
type PeriodEnd struct {
	// Statement is the first assertion on or after the period's last day, or else the latest, or nil.
	Statement *Reconciliation
	Between   int64 // the cleared balance on the period's last day, minus that on the statement's day
	Quiet     bool  // nothing cleared between the statement's day and the period's last day
	Items     []OutstandingItem
	Booked    int64     // the figure in the accounts
	LastEntry book.Date // the date of the newest entry up to the period's last day
}

// Difference returns the amount by which the accounts exceed the adjusted balance of the statement.
func (e *PeriodEnd) Difference() int64 {
	units := e.Booked - e.Statement.Units - e.Between
	for _, item := range e.Items {
		units -= item.Units
	}
	return units
}

// PeriodEnd reconciles an account at the end of a day.
func (r *Review) PeriodEnd(account record.ContentID, day book.Date) *PeriodEnd {
	e := &PeriodEnd{Statement: r.statementFor(account, day), Quiet: true}
	// positions maps the first version of a transaction to its index in Items. The bank sees all
	// versions of a transaction as one entry, so they share one item.
	positions := map[int]int{}

	for _, p := range r.postings[account] {
		item := OutstandingItem{Kind: NotCleared, Transaction: p.Transaction, Other: p.Cleared}
		if p.Reversed() {
			item.Kind = ReversedLater
			item.Other = r.v.Body(p.reversedBy).Date
		}
		date := r.v.Body(p.Transaction).Date
		inAccounts := date <= day && (!p.Reversed() || item.Other > day)
		atBank := !p.Reversed() && clearedBy(p.Cleared, day)
		if inAccounts {
			e.Booked += p.Units
			e.LastEntry = max(e.LastEntry, date)
		}
		if e.Statement != nil && !p.Reversed() && atBank != clearedBy(p.Cleared, e.Statement.Date) {
			e.Quiet = false
		}
		if inAccounts == atBank {
			continue
		}

		item.Units = p.Units
		if atBank {
			item.Kind = DatedLater
			item.Units = -p.Units
		}
		if at, ok := positions[r.Original(p.Transaction)]; ok {
			e.Items[at].Units += item.Units
			continue
		}
		positions[r.Original(p.Transaction)] = len(e.Items)
		e.Items = append(e.Items, item)
	}

	e.Items = slices.DeleteFunc(e.Items, func(item OutstandingItem) bool { return item.Units == 0 })
	slices.SortStableFunc(e.Items, func(a, b OutstandingItem) int {
		return cmp.Or(cmp.Compare(r.v.Body(a.Transaction).Date, r.v.Body(b.Transaction).Date), cmp.Compare(a.Units, b.Units))
	})
	if e.Statement != nil {
		e.Between = r.cleared[account].on(day) - r.cleared[account].on(e.Statement.Date)
	}
	return e
}

func (r *Review) statementFor(account record.ContentID, day book.Date) *Reconciliation {
	var before, after *Reconciliation
	for i := range r.Reconciliations {
		switch a := &r.Reconciliations[i]; {
		case a.Account != account || a.Superseded:
		case a.Date >= day && (after == nil || a.Date < after.Date):
			after = a
		case a.Date < day && (before == nil || a.Date > before.Date):
			before = a
		}
	}
	return cmp.Or(after, before)
}

// Misdated returns an account's postings that cleared in an earlier financial year than that of their
// date, on a day that is not closed.
func (r *Review) Misdated(account record.ContentID, start book.YearStart) (all []Posting) {
	for _, p := range r.postings[account] {
		if p.Reversed() || p.Cleared <= r.v.Closed() || p.Cleared >= p.Day {
			continue
		}
		if first, _ := start.Around(p.Day); p.Cleared < first {
			all = append(all, p)
		}
	}
	return all
}
