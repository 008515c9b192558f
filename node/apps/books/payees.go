package books

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"pyvnode/ledger/book"
)

// commonWords occur in the names of unrelated payees.
var commonWords = strings.Fields("the and of mr mrs ms miss dr co company ltd limited llp llc plc inc gmbh ag sa bv son sons")

// payeeWords returns the words that identify a payee, in lower case and without accents. It returns none
// for a private ID. The vault has a fuller comparison of names, but the public pages import this package,
// and must not reach the vault.
func payeeWords(name string) []string {
	if IsPrivateID(name) {
		return nil
	}
	folded := strings.Map(func(r rune) rune {
		switch {
		case unicode.Is(unicode.Mn, r), r == '\'', r == '’':
			return -1
		case unicode.IsLetter(r), unicode.IsDigit(r), unicode.IsMark(r):
			return unicode.ToLower(r)
		}
		return ' '
	}, norm.NFKD.String(name))

	return slices.DeleteFunc(strings.Fields(folded), func(word string) bool {
		return utf8.RuneCountInString(word) == 1 || slices.Contains(commonWords, word)
	})
}

// samePayee reports whether one name has all words of the other, as "Dora Finch Cleaning" and
// "D Finch" do.
func samePayee(a, b string) bool {
	short, long := payeeWords(a), payeeWords(b)
	if len(short) > len(long) {
		short, long = long, short
	}
	return len(short) > 0 && !slices.ContainsFunc(short, func(word string) bool { return !slices.Contains(long, word) })
}

// DifferentPayees reports whether two names are both readable, and seem to name different payees.
func DifferentPayees(a, b string) bool {
	return len(payeeWords(a)) > 0 && len(payeeWords(b)) > 0 && !samePayee(a, b)
}

func shareWord(a, b string) bool {
	words := payeeWords(b)
	return slices.ContainsFunc(payeeWords(a), func(word string) bool { return slices.Contains(words, word) })
}

// Creditor returns the other party to an open item, or "" if that is unknown.
func Creditor(o *ReportLine) string {
	if o.Withheld {
		return ""
	}
	return o.Who
}

// isWithheld reports whether only a part of a transaction is owed. That part is usually not owed to the
// transaction's recipient: wages name the employee, but the withheld tax is owed to the state.
func (v *bookView) isWithheld(debt *book.Transaction) bool {
	return slices.ContainsFunc(debt.Moves, func(m book.Move) bool { return !v.touchesDebt(m) })
}

// creditorOf is like [Creditor], for the transaction that created a debt.
func (v *bookView) creditorOf(debt *book.Transaction) string {
	if v.isWithheld(debt) {
		return ""
	}
	return debt.Recipient
}
