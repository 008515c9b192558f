package treasury

import (
	"slices"
	"strings"
	"unicode/utf8"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/bank"
)

// resemblance scores two texts: two points for each word in common and, if there is one, a point for
// each initial that fits another word. So "SMITH P" is closer to Pat Smith than to Sam Smith.
func resemblance(a, b phrase) int {
	common := 0
	for word := range strings.FieldsSeq(string(a)) {
		if !isInitial(word) && b.hasWord(word) {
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
func fittingInitials(short, full phrase) (n int) {
	initials := slices.DeleteFunc(short.words(), func(word string) bool { return !isInitial(word) })
	slices.Sort(initials)

	for _, initial := range slices.Compact(initials) {
		for word := range strings.FieldsSeq(string(full)) {
			if word == initial || (strings.HasPrefix(word, initial) && !short.hasWord(word)) {
				n++
				break
			}
		}
	}
	return n
}

func isInitial(word string) bool { return utf8.RuneCountInString(word) == 1 }

// closestEntry is like [best], but among inexact candidates it prefers the one that resembles the
// line most.
func (ix *bookIndex) closestEntry(l *line, candidates []*entry, gradeOf func(*entry) grade) (m match[*entry]) {
	for i, e := range candidates {
		next := match[*entry]{found: candidates[i : i+1], grade: gradeOf(e)}
		if next.grade == unrelated || next.grade < m.grade {
			continue
		}
		if next.grade < exact {
			next.score = resemblance(l.said, ix.entryText(e))
		}

		tied := next.grade == m.grade
		if !tied || next.score > m.score {
			m = next
		}
		m.tied = tied
	}
	return m
}

// entryText returns an entry's counterparty and the bank's text.
func (ix *bookIndex) entryText(e *entry) phrase {
	if e.said == "" {
		details := ix.describe(e)
		e.said = phraseOf(details.Who, details.Text)
	}
	return e.said
}

// wording is the private part of a row or a feed line.
type wording struct {
	who, text  string
	otherDates [3]book.Date

	all  phrase   // see said
	name []string // the words that may name its counterparty
}

func wordingOf(l *bank.Line) wording {
	return wording{who: l.Party(), text: l.Text, otherDates: l.Dates}
}

func (w *wording) said() phrase {
	if w.all == "" {
		w.all = phraseOf(w.who, w.text)
		if w.name = namingWords(w.who); w.name == nil {
			w.name = namingWords(w.text)
		}
	}
	return w.all
}

// has reports whether w contains all parts of a name, some of which may be initials. Each word
// matches only once, so "Smith" alone does not contain "Smith S".
func (w *wording) has(name []string) bool {
	rest := slices.DeleteFunc(slices.Clone(name), w.said().hasWord)
	spare := slices.DeleteFunc(slices.Clone(w.name), func(word string) bool { return slices.Contains(name, word) })
	return len(name) > 1 && (len(rest) == 0 || shortens(rest, spare))
}

// namingWords returns a text's words without those that banks add, or nil if the rest can name nobody.
func namingWords(text string) []string {
	words := slices.DeleteFunc(stableWords(text), isGeneric)
	if !slices.ContainsFunc(words, isNameWord) {
		return nil
	}
	return words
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
func compareWords(row, line *wording) likeness {
	storedWithoutName := line.who == "" && line.text != ""
	if row.text == line.text && (row.who == line.who || storedWithoutName) {
		return identical
	}

	rowSaid, lineSaid := row.said(), line.said()
	shared := slices.ContainsFunc(row.name, func(word string) bool { return isNameWord(word) && lineSaid.hasWord(word) }) ||
		slices.ContainsFunc(line.name, func(word string) bool { return isNameWord(word) && rowSaid.hasWord(word) })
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
func numbersDiffer(a, b *wording) bool {
	x, y := a.said(), b.said()
	return x != y && len(x.words()) == len(y.words()) && slices.Equal(stableWords(string(x)), stableWords(string(y)))
}
