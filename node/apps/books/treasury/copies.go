package treasury

import (
	"slices"
	"strings"

	"pyvnode/ledger/book"
)

// copyQuestion marks a line that resembled a waiting line of another file when it was imported.
// Release 0.3.0 stored longer questions that begin with these words.
const copyQuestion = "another file had a waiting line"

func (l *line) mayBeCopy() bool { return strings.HasPrefix(l.Question, copyQuestion) }

func (l *line) markAsCopy(of *line) {
	l.Resembles = of.ref
	l.Question = copyQuestion
}

func (l *line) unmarkAsCopy() {
	l.Resembles = ""
	l.Question = ""
}

// pairWaiting pairs those of a file's lines that are not stored yet with waiting lines of other files.
func pairWaiting(lines, waiting []*line) map[*line]match[*line] {
	if len(waiting) == 0 {
		return nil
	}

	unstored := slices.DeleteFunc(slices.Clone(lines), func(l *line) bool { return l.notes != nil })
	return linesByDay(waiting).pair(unstored, func(*line) bool { return true })
}

// pair finds the eligible line that each of a file's lines may repeat. Each eligible line takes one,
// and better evidence chooses first.
func (index lineIndex) pair(lines []*line, eligible func(*line) bool) map[*line]match[*line] {
	pairs := map[*line]match[*line]{}
	taken := map[*line]bool{}
	for _, least := range []grade{sameID, exact, likely, doubtful} {
		for _, l := range lines {
			if taken[l] {
				continue
			}

			m := index.closest(l, func(other *line) bool { return !taken[other] && eligible(other) })
			l.score = m.score
			if m.grade >= least {
				pairs[l] = m
				taken[l] = true
				taken[m.found[0]] = true
			}
		}
		if least <= exact { // the passes that follow are inexact
			lines = closestFirst(lines)
		}
	}
	return pairs
}

// lineIndex holds waiting lines by date and amount.
type lineIndex map[dayAmount][]*line

func linesByDay(lines []*line) lineIndex {
	index := lineIndex{}
	for _, l := range lines {
		key := dayAmount{l.Date, l.Units}
		index[key] = append(index[key], l)
	}
	return index
}

// closest returns the eligible line that l most likely repeats.
func (index lineIndex) closest(l *line, eligible func(*line) bool) match[*line] {
	var candidates []*line
	for _, date := range slices.Concat([]book.Date{l.Date}, l.inOtherZones(), l.Dates[:]) {
		candidates = append(candidates, index[dayAmount{date, l.Units}]...)
	}

	gradeOf := func(other *line) grade {
		if !eligible(other) {
			return unrelated
		}
		return gradeWaiting(other, l)
	}
	return closest(l, candidates, gradeOf, func(other *line) phrase { return other.said })
}

// prefersWaitingLine reports whether a line is more likely the copy of a waiting line than of an
// imported entry, which it resembles with the given score.
func (s *statement) prefersWaitingLine(l *line, score int) bool {
	if original := s.account.stored[l.Resembles]; original != nil {
		return resemblance(l.said, original.said) >= score
	}
	if l.Guarded {
		return false
	}

	// Release 0.3.0 did not store its pairs, so look for two lines that choose each other.
	other := s.closestInOtherFiles(l)
	return other != nil && resemblance(l.said, other.said) > score && s.closestInOtherFiles(other) == l
}

func (s *statement) closestInOtherFiles(l *line) *line {
	m := s.waitingByDay().closest(l, func(other *line) bool { return other.Source.Import != l.Source.Import })
	if m.grade == unrelated {
		return nil
	}
	return m.found[0]
}

func (s *statement) waitingByDay() lineIndex {
	if s.byDay == nil {
		s.byDay = linesByDay(s.account.waiting)
	}
	return s.byDay
}

// pairAgain finds another copy for each waiting line whose supposed copy has matched an entry instead.
func (s *statement) pairAgain(lines []*line) {
	var unpaired, released []*line
	for _, l := range lines {
		original := s.account.stored[l.Resembles]
		switch {
		case l.twin.grade == unrelated && !l.mayBeCopy():
			unpaired = append(unpaired, l)
		case l.twin.grade != unrelated && original != nil && s.hasLine(l.twin.found[0]):
			released = append(released, original)
		}
	}

	for l, m := range pairWaiting(unpaired, released) {
		l.markAsCopy(m.found[0])
	}
}

// gradeWaiting compares a line with a waiting line of another file that has the same amount.
func gradeWaiting(stored, l *line) grade {
	hasSameID := stored.providerID().same(l.providerID())
	byName := gradeName(stored.subject(), l, "")

	if stored.Date != l.Date {
		sharesDate := slices.Contains(l.Dates[:], stored.Date) && (l.ID == "" || stored.ID == "")
		if hasSameID || sharesDate && byName != unrelated {
			return doubtful
		}
		return unrelated
	}

	switch {
	case hasSameID:
		return sameID
	case byName == unrelated: // two exports can describe a payment quite differently
		return doubtful
	}
	return max(byName, likely)
}

// gradeBookedCopy compares a waiting line with an imported entry. Release 0.3.0 offered both copies of
// a line as new, so the entry may be the copy from another file. Only a person can confirm that.
func (s *statement) gradeBookedCopy(e *entry, l *line, alias string) grade {
	source := e.record.source
	if l.Guarded || e.link != nil || source == nil || source.Import == l.Source.Import {
		return unrelated
	}
	if s.shares.has(e.key, l.Source) || s.shares.has(l.ref, source) { // one file has both, so they are two payments
		return unrelated
	}
	return min(s.gradeImported(e, l, alias), likely)
}

// hasUnguardedLines reports whether any waiting line needs [statement.gradeBookedCopy].
func (ix *bookIndex) hasUnguardedLines() bool {
	for _, a := range ix.own {
		if slices.ContainsFunc(a.waiting, func(l *line) bool { return !l.Guarded }) {
			return true
		}
	}
	return false
}

// askAboutCopy asks whether a line repeats one from another file. It reports false if that line is
// gone, for example because its import was undone.
func (s *statement) askAboutCopy(l *line) (d decision, ok bool) {
	if !l.mayBeCopy() || l.Distinct || l.twin.grade != unrelated {
		return d, false
	}

	ref, evidence := s.findOriginal(l)
	d.Answer = Answer{What: AsSkipped, Who: l.Party()}
	d.ask("another statement has a line with this date and amount. Skip this one if it is the same money")
	d.doubtAbout(DoubtDuplicate, ref, evidence)
	return d, ref != ""
}
