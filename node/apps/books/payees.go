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

// foldedWords returns the words of a name, in lower case and without accents. It returns none for a
// private ID. The vault has a fuller comparison of names, but the public pages import this package,
// and must not reach the vault.
func foldedWords(name string) []string {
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
	return strings.Fields(folded)
}

// PayeeWords returns the folded words that identify a payee.
func PayeeWords(name string) []string {
	return slices.DeleteFunc(foldedWords(name), func(word string) bool {
		return utf8.RuneCountInString(word) == 1 || slices.Contains(commonWords, word)
	})
}

// samePayee reports whether one name has all words of the other, as "Dora Finch Cleaning" and
// "D Finch" do.
func samePayee(a, b string) bool {
	short, long := PayeeWords(a), PayeeWords(b)
	if len(short) > len(long) {
		short, long = long, short
	}
	return len(short) > 0 && !slices.ContainsFunc(short, func(word string) bool { return !slices.Contains(long, word) })
}

// StartsName reports whether start may be a payee's name as a bank has cut it off. Words such as "The"
// and "Ltd" may be missing from either.
func StartsName(start, name string) bool {
	const shortestField = 18 // The name in a BACS payment has this many characters.
	if utf8.RuneCountInString(strings.TrimSpace(start)) < shortestField {
		return false
	}
	return startsWords(foldedWords(start), foldedWords(name)) || startsWords(PayeeWords(start), PayeeWords(name))
}

// MinCutName is the number of letters that a cut-off name has at least.
const MinCutName = 8

func startsWords(start, name []string) bool {
	const minSingleWord = 12 // A shorter word is often a surname or a town, which many payees share.

	letters := strings.Join(start, "")
	length := utf8.RuneCountInString(letters)
	isLongEnough := length >= minSingleWord || (length >= MinCutName && len(start) > 1)
	return isLongEnough && strings.HasPrefix(strings.Join(name, ""), letters)
}

// DifferentPayees reports whether two names are both readable, and seem to name different payees.
func DifferentPayees(a, b string) bool {
	areReadable := len(PayeeWords(a)) > 0 && len(PayeeWords(b)) > 0
	return areReadable && !samePayee(a, b) && !StartsName(a, b) && !StartsName(b, a)
}

// ShareWord reports whether two names have a word in common, apart from words such as "Ltd".
func ShareWord(a, b string) bool {
	words := PayeeWords(b)
	return slices.ContainsFunc(PayeeWords(a), func(word string) bool { return slices.Contains(words, word) })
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
