package treasury

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"
)

// Two exports can word a payment so differently that several lines of one day and amount get the same
// grade. Pairing those in the files' order would leave the real copy unquestioned, so the words that
// they share decide.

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
			if word == initial || strings.HasPrefix(word, initial) && !short.hasWord(word) {
				n++
				break
			}
		}
	}
	return n
}

func isInitial(word string) bool { return utf8.RuneCountInString(word) == 1 }

// closest is like [best], but among inexact candidates it prefers the one that resembles the line most.
func closest[T any](l *line, candidates []T, gradeOf func(T) grade, textOf func(T) phrase) (m match[T]) {
	for i, c := range candidates {
		next := match[T]{found: candidates[i : i+1], grade: gradeOf(c)}
		if next.grade == unrelated || next.grade < m.grade {
			continue
		}
		if next.grade < exact {
			next.score = resemblance(l.said, textOf(c))
		}

		tied := next.grade == m.grade
		if !tied || next.score > m.score {
			m = next
		}
		m.tied = tied
	}
	return m
}

// closestFirst returns the lines in descending order of [line.score].
func closestFirst(lines []*line) []*line {
	return slices.SortedStableFunc(slices.Values(lines), func(a, b *line) int { return cmp.Compare(b.score, a.score) })
}

// entryText returns an entry's counterparty and the bank's text.
func (ix *bookIndex) entryText(e *entry) phrase {
	if e.said == "" {
		details := ix.describe(e)
		e.said = phraseOf(details.Who, details.Text)
	}
	if e.link != nil {
		return e.said + e.link.said
	}
	return e.said
}
