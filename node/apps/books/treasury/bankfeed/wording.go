package bankfeed

import (
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/banktext"
)

// Wording is the private part of a row or a feed line.
type Wording struct {
	Who, Text  string
	otherDates [3]book.Date

	all  banktext.Phrase // see said
	name []string        // the words that may name its counterparty
}

// WordingOf returns the wording of a statement line.
func WordingOf(l *bank.Line) Wording {
	return Wording{Who: l.Party(), Text: l.Text, otherDates: l.Dates}
}

func (w *Wording) said() banktext.Phrase {
	if w.all == "" {
		w.all = banktext.PhraseOf(w.Who, w.Text)
		if w.name = banktext.NamingWords(w.Who); w.name == nil {
			w.name = banktext.NamingWords(w.Text)
		}
	}
	return w.all
}

// has reports whether w contains all parts of a name, some of which may be initials. Each word
// matches only once, so "Smith" alone does not contain "Smith S".
func (w *Wording) has(name []string) bool {
	rest := slices.DeleteFunc(slices.Clone(name), w.said().HasWord)
	spare := slices.DeleteFunc(slices.Clone(w.name), func(word string) bool { return slices.Contains(name, word) })
	return len(name) > 1 && (len(rest) == 0 || banktext.Shortens(rest, spare))
}

// likeness is how well two wordings agree.
type likeness int

const (
	otherName   likeness = iota
	similarName          // such as Ann Reed and Tom Reed
	nameless             // one of them names nobody
	sameName             // perhaps shortened
	identical
)

func (l likeness) conflicts() bool { return l < nameless }

// compareWords compares a row with a feed line. A transfer is stored without its name.
func compareWords(row, line *Wording) likeness {
	storedWithoutName := line.Who == "" && line.Text != ""
	if row.Text == line.Text && (row.Who == line.Who || storedWithoutName) {
		return identical
	}

	rowSaid, lineSaid := row.said(), line.said()
	shared := slices.ContainsFunc(row.name, func(word string) bool { return banktext.IsNameWord(word) && lineSaid.HasWord(word) }) ||
		slices.ContainsFunc(line.name, func(word string) bool { return banktext.IsNameWord(word) && rowSaid.HasWord(word) })
	switch {
	case row.name == nil || line.name == nil:
		return nameless
	case !shared:
		return otherName
	case slices.Equal(row.name, line.name), line.has(row.name), row.has(line.name):
		return sameName
	}
	return similarName
}

// numbersDiffer reports whether two wordings differ only in a number, as "Member 12" and "Member 13" do.
func numbersDiffer(a, b *Wording) bool {
	x, y := a.said(), b.said()
	return x != y && len(x.Words()) == len(y.Words()) && slices.Equal(banktext.StableWords(string(x)), banktext.StableWords(string(y)))
}
