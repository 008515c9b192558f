package model

import (
	"slices"
	"strings"
	"unicode"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/base/vault"
)

// LineNaming returns a line that has nothing but a payee's name.
func LineNaming(payee string) *Line {
	named := &Line{Line: &bank.Line{Who: payee}}
	named.Prepare()
	return named
}

// MayName reports whether a line may be to or from a payee, even if the bank has shortened the name or
// cut it off. That is enough to stop the line, but never to book it. aliases are the names that a rule,
// an answer or an approval gives the line.
func (l *Line) MayName(payee string, aliases ...string) bool {
	if payee == "" {
		return false
	}
	isLike := func(name string) bool { return areAlike(name, payee) }
	if l.Said.HasWords(banktext.NameWords(payee)) || isLike(l.Subject()) || slices.ContainsFunc(aliases, isLike) {
		return true
	}
	return l.Party() == "" && hasStartOfName(l.Said, payee)
}

// areAlike reports whether one name has all significant words of the other, or is the start of it.
func areAlike(a, b string) bool {
	if books.ShareWord(a, b) && !books.DifferentPayees(a, b) {
		return true
	}
	return books.StartsName(a, b) || books.StartsName(b, a)
}

// hasStartOfName reports whether some consecutive words of a text are the start of a payee's name.
func hasStartOfName(text banktext.Phrase, payee string) bool {
	const maxWords = 4
	words := text.Words()
	for first := range words {
		for end := first + 1; end <= min(len(words), first+maxWords); end++ {
			if books.StartsName(strings.Join(words[first:end], " "), payee) {
				return true
			}
		}
	}
	return false
}

// exactName returns a key that is equal for names with the same words. Titles count, because Mrs B Jones
// is not Mr B Jones.
func exactName(name string) string { return strings.Join(vault.SortedWords(name), " ") }

// Quotes reports whether a line's text has a reference. A number of up to three digits does not count,
// because the book numbers its entries in that way, and most texts have some such number.
func (l *Line) Quotes(ref string) bool {
	isSmallNumber := len(ref) <= 3 && strings.Trim(ref, "0123456789") == ""
	return !isSmallNumber && l.Said.Has(banktext.PhraseOf(ref))
}

// NamesOtherPayee reports whether a payment's name, or else the bank's text, names somebody other than
// a creditor.
func NamesOtherPayee(creditor string, payment *books.PrivateDetails) bool {
	name := banktext.NameWords(creditor)
	text := banktext.PhraseOf(payment.Text)
	joined := strings.Join(banktext.PhraseOf(creditor).Words(), "") // as in BRITISHGAS
	switch {
	case creditor == "", text.HasWords(name), text.HasWord(joined):
		return false
	case payment.Who != "":
		return books.DifferentPayees(creditor, payment.Who)
	}
	isShared := func(word string) bool { return banktext.IsNameWord(word) && text.HasWord(word) }
	return banktext.NamingWords(payment.Text) != nil && !slices.ContainsFunc(name.Words(), isShared)
}

var chequeWords = []banktext.Phrase{" cheque ", " cheques ", " check ", " chq ", " scheck "}

// IsRecognisable reports whether a line can be told from others without its numbers and months. A cheque
// cannot, and neither can "TRANSFER TO 12345678".
func (l *Line) IsRecognisable() bool {
	hasNumber := strings.ContainsFunc(l.Text, unicode.IsDigit)
	isCheque := slices.ContainsFunc(chequeWords, l.Said.Has)
	switch {
	case l.Party() != "":
		return true
	case isCheque && hasNumber: // Its other words are the bank's, such as "presented".
		return false
	}
	return banktext.NamingWords(l.Text) != nil || (!l.Said.Empty() && !hasNumber && !isCheque)
}
