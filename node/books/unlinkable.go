package books

import (
	"github.com/google/uuid"

	"pyvnode/ledger/book"
)

// IsPrivateID reports whether the ledger names a donor or recipient by a random ID only.
func IsPrivateID(who string) bool { return uuid.Validate(who) == nil }

// sameUnits finds the transactions of a book whose first move is of so many units. It reads each once, also for a batch of
// many records.
type sameUnits struct {
	newest map[int64]int // one more than the number of the newest transaction of so many units
	before []int         // by number: the same of the one before it
}

// readOn reads the transactions that were added to the book.
func (s *sameUnits) readOn(v *bookFound) {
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

// standsOut reports whether no other transaction of its type has the amount of a transaction.
func (v *bookFound) standsOut(t *book.Transaction) bool {
	v.alike.readOn(v)
	for i := v.alike.newest[t.Moves[0].Units]; i > 0; i = v.alike.before[i-1] {
		if other := v.Transaction(i - 1); other.Type == t.Type && !other.Reversed && v.asset(other.Moves[0].From) == v.asset(t.Moves[0].From) {
			return false
		}
	}
	return true
}

// givesAway says by what people can be found out whom a transaction has by a private ID.
func (v *bookFound) givesAway(t *book.Transaction) (warnings []string) {
	if !IsPrivateID(t.Donor) && !IsPrivateID(t.Recipient) || len(t.Moves) == 0 {
		return nil
	}
	if v.standsOut(t) {
		warnings = append(warnings, "no other entry has this amount: anybody who knows it, and the day, can find out whose it is")
	}
	if t.Promise == nil {
		return warnings
	}
	for i := v.Transactions() - 1; i >= 0; i-- {
		if other := v.Transaction(i); other.Type == t.Type && !other.Reversed && other.Promise != nil && *other.Promise == *t.Promise {
			return append(warnings, "it settles the same promise as "+other.Ref+": everybody can see that both are from one person")
		}
	}
	return warnings
}
