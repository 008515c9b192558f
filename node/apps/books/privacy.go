package books

import (
	"slices"

	"github.com/google/uuid"

	"pyvnode/ledger/book"
)

// IsPrivateID reports whether who is a random ID rather than the public name of a donor or
// recipient.
func IsPrivateID(who string) bool { return uuid.Validate(who) == nil }

// amountIndex indexes a book's transactions by the amount of their first posting. It is
// incremental, so a large batch reads each transaction only once.
type amountIndex struct {
	newest map[int64]int // amount → 1 + number of the latest transaction with that amount
	before []int         // transaction number → 1 + number of the previous one with the same amount
}

// update indexes the transactions added since the last call.
func (s *amountIndex) update(v *bookView) {
	if s.newest == nil {
		s.newest = make(map[int64]int, v.Transactions())
	}
	for i := len(s.before); i < v.Transactions(); i++ {
		units := int64(0)
		if moves := v.Transaction(i).Moves; len(moves) > 0 {
			units = moves[0].Units
		}
		s.before = append(s.before, s.newest[units])
		s.newest[units] = i + 1
	}
}

// hasUniqueAmount reports whether no other transaction of the same type has t's amount.
func (v *bookView) hasUniqueAmount(t *book.Transaction) bool {
	v.alike.update(v)
	for i := v.alike.newest[t.Moves[0].Units]; i > 0; i = v.alike.before[i-1] {
		if other := v.Transaction(i - 1); other.Type == t.Type && !other.Reversed && v.asset(other.Moves[0].From) == v.asset(t.Moves[0].From) {
			return false
		}
	}
	return true
}

// privacyWarnings returns warnings about ways to identify a person whom a transaction names only by
// a private ID.
func (v *bookView) privacyWarnings(t *book.Transaction) (warnings []string) {
	if (!IsPrivateID(t.Donor) && !IsPrivateID(t.Recipient)) || len(t.Moves) == 0 {
		return nil
	}
	if v.hasUniqueAmount(t) {
		warnings = append(warnings, "no other entry has this amount: anybody who knows it, and the day, can find out whose it is")
	}
	if t.Promise == nil {
		return warnings
	}
	ids := v.Aliases(*t.Promise)
	for i := v.Transactions() - 1; i >= 0; i-- {
		if other := v.Transaction(i); other.Type == t.Type && !other.Reversed && other.Promise != nil && slices.Contains(ids, *other.Promise) {
			return append(warnings, "it settles the same promise as "+other.Ref+": every reader can see that both are from one person")
		}
	}
	return warnings
}

// StatementChecksDir is the directory with the saved checks of the bank statements that the vault holds. It is
// set aside together with the vault.
const StatementChecksDir = "waiting-lines"
