package treasury

import "pyvnode/node/apps/books/treasury/banktext"

// closestEntry is like [best], but among inexact candidates it prefers the one that resembles the
// line most.
func (ix *index) closestEntry(l *line, candidates []*entry, gradeOf func(*entry) grade) (m match[*entry]) {
	for i, e := range candidates {
		next := match[*entry]{found: candidates[i : i+1], grade: gradeOf(e)}
		if next.grade == unrelated || next.grade < m.grade {
			continue
		}
		if next.grade < exact {
			next.score = banktext.Resemblance(l.said, ix.entryText(e))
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
func (ix *index) entryText(e *entry) banktext.Phrase {
	if e.said == "" {
		details := ix.describe(e)
		e.said = banktext.PhraseOf(details.Who, details.Text)
	}
	return e.said
}
