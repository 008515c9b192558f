package books

import (
	"fmt"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/record"
)

// MisdatedEntry is an entry that the bank dates in an earlier financial year, which is still open.
type MisdatedEntry struct {
	Ref     string    `json:"ref"`
	Account string    `json:"account"`
	Date    book.Date `json:"date"`
	// Cleared is the bank's date, which the entry should have.
	Cleared book.Date `json:"cleared"`
}

// Describe names a misdated entry, and says what to do about it.
func (e MisdatedEntry) Describe() string {
	return fmt.Sprintf("entry %s is dated %v, but cleared in %s in an earlier year. Amend its date to %v",
		e.Ref, e.Date, e.Account, e.Cleared)
}

func (v *bookView) misdatedEntries(review *report.Review) (all []MisdatedEntry) {
	start := v.YearStart()
	positions := map[int]int{} // both ends of a transfer may be misdated
	for _, id := range v.Made() {
		for _, p := range review.Misdated(id, start) {
			e := MisdatedEntry{Ref: v.Body(p.Transaction).Ref, Account: v.Label(id), Date: p.Day, Cleared: p.Cleared}
			if at, seen := positions[p.Transaction]; !seen {
				positions[p.Transaction] = len(all)
				all = append(all, e)
			} else if e.Cleared < all[at].Cleared {
				all[at] = e
			}
		}
	}
	return all
}

// keptClearings returns the clearing notes to write when a transfer is moved back to the date on
// which it cleared in one of its accounts. The notes keep the old date for the other account, where
// the transfer would otherwise seem to have cleared on the new date too.
//
// A closed entry that moves to an open day keeps its clearing date too, if the bank has confirmed it.
func (v *bookView) keptClearings(replacement *book.Transaction) (notes []*book.Cleared) {
	if replacement.Replaces == nil {
		return nil
	}
	number, _ := v.FindID(*replacement.Replaces)
	of := v.Transaction(number)

	var accounts []record.ContentID
	takesBankDate := false
	for _, m := range of.Moves {
		for _, account := range []record.ContentID{m.From, m.To} {
			if cleared, noted := v.clearing().Date(number, account); noted {
				takesBankDate = takesBankDate || cleared == replacement.Date
			} else if v.Account(account).Class.Carried() && !slices.Contains(accounts, account) {
				accounts = append(accounts, account)
			}
		}
	}
	if of.Date <= v.Closed() && replacement.Happened == 0 {
		return v.confirmedClearings(&of, accounts)
	}
	if !takesBankDate || replacement.Date >= of.Date {
		return nil
	}

	for _, account := range accounts {
		if report.IsImported(of.Ref) || v.hasStatementLines(account) {
			notes = append(notes, &book.Cleared{Account: account, Of: of.ID, Date: of.Date})
		}
	}
	return notes
}

// confirmedClearings returns notes that keep an entry's clearing date in each of the given accounts
// where a statement or a reconciliation has confirmed that date.
func (v *bookView) confirmedClearings(of *book.Posted, accounts []record.ContentID) (notes []*book.Cleared) {
	review := report.ReviewOf(v.Book)
	day := dayOf(of.Transaction)
	for _, account := range accounts {
		isImported := report.IsImported(of.Ref) && v.hasStatementLines(account)
		if isImported || review.AgreesUntil(account) >= day {
			notes = append(notes, &book.Cleared{Account: account, Of: of.ID, Date: day})
		}
	}
	return notes
}

// hasStatementLines reports whether an account has entries that were imported from its own
// statements. A cash box, for example, has none.
func (v *bookView) hasStatementLines(account record.ContentID) bool {
	touches := func(m book.Move) bool { return m.From == account || m.To == account }
	for i := range v.Transactions() {
		if t := v.Body(i); report.IsImported(t.Ref) && t.Type != book.Transfer && slices.ContainsFunc(t.Moves, touches) {
			return true
		}
	}
	return false
}
