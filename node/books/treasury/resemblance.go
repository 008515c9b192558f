package treasury

import (
	"cmp"
	"slices"
	"strings"
)

// Two exports can word a payment so differently that several lines of one day and amount get the same
// grade. Pairing those in the files' order would leave the real copy unquestioned, so the number of
// words in common decides.

// commonWords counts the words of p, other than initials, that other has too.
func (p phrase) commonWords(other phrase) (n int) {
	for word := range strings.FieldsSeq(string(p)) {
		if len(word) > 1 && other.has(phrase(" "+word+" ")) {
			n++
		}
	}
	return n
}

// closest is like [best], but among inexact candidates it prefers the one that has the most words in
// common with the line.
func closest[T any](l *line, candidates []T, gradeOf func(T) grade, textOf func(T) phrase) (m match[T]) {
	for i, c := range candidates {
		next := match[T]{found: candidates[i : i+1], grade: gradeOf(c)}
		if next.grade == unrelated || next.grade < m.grade {
			continue
		}
		if next.grade < exact {
			next.common = l.said.commonWords(textOf(c))
		}

		tied := next.grade == m.grade
		if !tied || next.common > m.common {
			m = next
		}
		m.tied = tied
	}
	return m
}

// closestFirst returns the lines in descending order of [line.common].
func closestFirst(lines []*line) []*line {
	return slices.SortedStableFunc(slices.Values(lines), func(a, b *line) int { return cmp.Compare(b.common, a.common) })
}

func lineText(l *line) phrase { return l.said }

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
