package books

import (
	"fmt"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/record"
)

const alreadyImported = "the book already has this amount from a bank statement"

// IsDuplicateWarning reports whether a warning says that an entry may have been imported already.
func IsDuplicateWarning(warning string) bool { return strings.HasPrefix(warning, alreadyImported) }

// duplicateWarnings warns if a transaction that was typed in looks like one from a bank statement. An
// import matches only the entries that precede it, and a later duplicate would pass as uncleared.
func (v *bookView) duplicateWarnings(t *book.Transaction) []string {
	const (
		maxSearched = 5000 // keeps the time for a large batch linear
		// The bank's date may precede the typed one by this many days.
		daysEarlier = 4
		daysLater   = 10
	)
	if report.IsImported(t.Ref) || t.Type == book.Opening || len(t.Moves) != 1 {
		return nil
	}

	first := t.Date.AddDays(-daysEarlier)
	last := t.Date.AddDays(daysLater)
	alike := func(m book.Move) bool { return v.sameAtBank(m, t.Moves[0]) }
	for i := v.Transactions() - 1; i >= max(0, v.Transactions()-maxSearched); i-- {
		other := v.Body(i)
		if !report.IsImported(other.Ref) || other.Date < first || other.Date > last {
			continue
		}
		if slices.ContainsFunc(other.Moves, alike) && !v.Transaction(i).Reversed {
			return []string{fmt.Sprintf("%s: entry %s (%s). If that is the same money, it counts twice",
				alreadyImported, other.Ref, v.describeEntry(other.Ref))}
		}
	}
	return nil
}

// sameAtBank reports whether two moves change a bank, cash or card account by the same amount.
func (v *bookView) sameAtBank(a, b book.Move) bool {
	if a.Units != b.Units {
		return false
	}
	sameBankAccount := func(x, y record.ContentID) bool { return x == y && v.Account(x).Class.Carried() }
	return sameBankAccount(a.From, b.From) || sameBankAccount(a.To, b.To)
}
