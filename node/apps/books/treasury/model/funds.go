package model

import (
	"slices"
	"strings"
	"sync"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/base/vault"
)

// FundName is an active fund with the words by which a statement line can name it.
type FundName struct {
	*books.BookFund
	Words []string // the label's folded words, without generic ones
}

// genericFundWords occur in the labels of many funds, so they identify none. They are folded.
var genericFundWords = strings.Fields(`fund funds appeal project campaign account restricted donation donations gift gifts
	the for and of fonds projekt aktion spende spenden fur und der die das pour les des projet don dons fondo para`)

// FundNames returns the funds that are not retired, with the words that name them.
func FundNames(funds []books.BookFund) (names []FundName) {
	for i := range funds {
		all := FoldedWords(funds[i].Label)
		words := slices.DeleteFunc(slices.Clone(all), func(word string) bool { return slices.Contains(genericFundWords, word) })
		if len(words) == 0 {
			words = all
		}
		if !funds[i].Retired {
			names = append(names, FundName{&funds[i], words})
		}
	}
	return names
}

// ZakatSpellings are folded.
var ZakatSpellings = sync.OnceValue(func() []string { return banktext.PhraseOf(books.ZakatWords()...).Words() })

// FoldedWords returns the words of a text, with one spelling of Zakat.
func FoldedWords(text string) []string {
	words := strings.Fields(vault.Fold(text))
	for i := range words {
		for _, spelling := range ZakatSpellings()[1:] {
			words[i] = strings.Replace(words[i], spelling, ZakatSpellings()[0], 1)
		}
	}
	return words
}

// LabelsOf returns the labels of some funds.
func LabelsOf(funds []FundName) (labels []string) {
	for _, f := range funds {
		labels = append(labels, f.Label)
	}
	return labels
}

// NeedsFund reports whether the user chooses the answer's fund. A refund or the payment of a debt
// has the fund of the original transaction.
func (a Answer) NeedsFund() bool {
	switch a.What {
	case "", AsSkipped, AsRefund:
		return false
	case AsOwed:
		return a.Settles == "" || a.Settles == None
	}
	return true
}

// OnlyUnrestricted returns the label of the book's only fund, or of its only unrestricted one, or "".
func (v *View) OnlyUnrestricted() string {
	if len(v.Funds) == 1 {
		return v.Funds[0].Label
	}
	free := slices.DeleteFunc(slices.Clone(v.Funds), func(f FundName) bool { return f.Restricted })
	if len(free) != 1 {
		return ""
	}
	return free[0].Label
}
