package classify

import (
	"slices"
	"strings"
	"unicode"

	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/apps/books/treasury/model"
)

// purposeWords stand beside a donor's name in a description, and are not in [banktext.GenericWords].
const purposeWords banktext.Phrase = " payments receipt automated inward incoming sepa ach zelle via by bp mandate giving donations " +
	"gifts aid tithe offering collection appeal fund subs subscription membership regular items thank you anonymous " +
	"gutschrift uberweisung dauerauftrag spende virement vir "

// donorOf returns the known donor whose full name appears in a line's description, or "" if there is
// not exactly one. If one name contains another, as "Mary Ann Lee" contains "Ann Lee", the longer one
// wins. If the line names a counterparty, that name must begin with the donor's name.
func (p *payees) donorOf(l *model.Line) string {
	said := banktext.PhraseOf(l.Subject())
	found := map[banktext.Phrase]string{}
	for _, word := range said.Words() {
		for _, key := range p.byWord[word] {
			donor := p.byName[key][0].Who
			name := banktext.NameWords(donor)
			begins := l.Party() == "" || strings.HasPrefix(string(said), string(banktext.PhraseOf(donor)))
			if key.in && begins && len(name.Words()) > 1 && hasRun(said, name) {
				found[name] = donor
			}
		}
	}

	var longest banktext.Phrase
	for name := range found {
		if len(name) > len(longest) {
			longest = name
		}
	}
	for name := range found {
		if !longest.HasWords(name) {
			return ""
		}
	}
	return found[longest]
}

// hasRun reports whether a text has all words of a name side by side, in any order.
func hasRun(text, name banktext.Phrase) bool {
	words, n := text.Words(), len(name.Words())
	for i := 0; i+n <= len(words); i++ {
		if banktext.PhraseOf(words[i : i+n]...).HasWords(name) {
			return true
		}
	}
	return false
}

// donorIn proposes a donor's name from a description such as "FPI ANN REED REF 1234". The name is the
// first run of two to four words that are neither banking terms, numbers nor the labels of funds. It returns
// "" if there is no such run before the payment's reference.
func donorIn(description string, funds banktext.Phrase) string {
	const minWords, maxWords = 2, 4
	isName := func(word string) bool {
		folded := banktext.PhraseOf(word)
		isKnown := func(list banktext.Phrase) bool { return list.Has(folded) }
		return !folded.Empty() && !strings.ContainsFunc(word, unicode.IsDigit) &&
			!slices.ContainsFunc([]banktext.Phrase{banktext.GenericWords, banktext.MonthWords, purposeWords, funds}, isKnown)
	}

	var name []string
	for word := range strings.FieldsSeq(fieldSeparators.Replace(description)) {
		if isName(word) || (word == "&" && name != nil) {
			name = append(name, word)
			continue
		}
		if len(name) >= minWords || banktext.Phrase(" ref reference ").Has(banktext.PhraseOf(word)) {
			break
		}
		name = nil
	}
	if len(name) < minWords || len(name) > maxWords || !slices.ContainsFunc(name, banktext.IsNameWord) {
		return ""
	}
	return capitalised(strings.TrimRight(strings.Join(name, " "), " &"))
}

// fieldSeparators puts spaces around the punctuation that separates the fields of a bank's description.
// Splitting at spaces then yields each mark as a word of its own, which ends a name.
var fieldSeparators = strings.NewReplacer(",", " , ", ";", " ; ", ":", " : ", "/", " / ", "*", " * ")

// capitalised turns "ANN O'NEIL" into "Ann O'Neil". A name with any small letter stays as it is.
func capitalised(name string) string {
	if strings.ContainsFunc(name, unicode.IsLower) {
		return name
	}
	inWord := false
	return strings.Map(func(r rune) rune {
		if inWord {
			r = unicode.ToLower(r)
		}
		inWord = unicode.IsLetter(r)
		return r
	}, name)
}
