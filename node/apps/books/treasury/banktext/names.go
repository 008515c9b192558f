package banktext

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"pyvnode/node/base/vault"
)

// NameWords returns the words of a name without titles.
func NameWords(name string) Phrase { return PhraseOf(vault.PersonKey(name)) }

// IsNameWord reports whether a word is neither an initial nor a number.
func IsNameWord(word string) bool {
	return len(word) > 1 && !strings.ContainsFunc(word, unicode.IsDigit)
}

// GenericWords say how money moved, but not who paid or was paid.
const GenericWords Phrase = " cheque cheques check chq cash deposit counter credit debit card payment transfer bank giro " +
	"tfr trf xfer bgc bacs cr faster fp fps fpi fpo direct dd standing order sto so pos atm online mobile ref reference no from to in at on " +
	"for the of paid received branch post office gift donation pledge monthly thanks invoice inv bill mr mrs ms miss dr "

// MonthWords vary between one payee's lines. Months that are also first names are left out.
const MonthWords Phrase = " january february feb march mar apr jun july jul aug september sept sep october oct november nov " +
	"december dec "

// IsGeneric reports whether a word is one of [GenericWords].
func IsGeneric(word string) bool { return GenericWords.Has(Phrase(" " + word + " ")) }

// StableWords returns the words of a text that stay the same from month to month.
func StableWords(text string) []string {
	return slices.DeleteFunc(PhraseOf(text).Words(), func(w string) bool {
		return strings.ContainsFunc(w, unicode.IsDigit) || MonthWords.Has(Phrase(" "+w+" "))
	})
}

// NamingWords returns a text's words without those that banks add, or nil if the rest can name nobody.
func NamingWords(text string) []string {
	words := slices.DeleteFunc(StableWords(text), IsGeneric)
	if !slices.ContainsFunc(words, IsNameWord) {
		return nil
	}
	return words
}

// Shortens reports whether each word of short is a word of full or its initial.
func Shortens(short, full []string) bool {
	return len(short) > 0 && !slices.ContainsFunc(short, func(word string) bool {
		return !slices.ContainsFunc(full, func(other string) bool {
			return other == word || (utf8.RuneCountInString(word) == 1 && strings.HasPrefix(other, word))
		})
	})
}

// Resemblance scores two texts: two points for each word in common and, if there is one, a point for
// each initial that fits another word. So "SMITH P" is closer to Pat Smith than to Sam Smith.
func Resemblance(a, b Phrase) int {
	common := 0
	for word := range strings.FieldsSeq(string(a)) {
		if !isInitial(word) && b.HasWord(word) {
			common++
		}
	}
	if common == 0 {
		return 0
	}
	return 2*common + fittingInitials(a, b) + fittingInitials(b, a)
}

// fittingInitials counts the distinct initials in short that full has too, or that begin a word which
// only full has.
func fittingInitials(short, full Phrase) (n int) {
	initials := slices.DeleteFunc(short.Words(), func(word string) bool { return !isInitial(word) })
	slices.Sort(initials)

	for _, initial := range slices.Compact(initials) {
		for word := range strings.FieldsSeq(string(full)) {
			if word == initial || (strings.HasPrefix(word, initial) && !short.HasWord(word)) {
				n++
				break
			}
		}
	}
	return n
}

func isInitial(word string) bool { return utf8.RuneCountInString(word) == 1 }
