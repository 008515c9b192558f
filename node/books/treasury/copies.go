package treasury

import (
	"slices"
	"strings"
)

// copyQuestion marks a line that resembled a waiting line of another file when it was imported.
// Release 0.3.0 stored longer questions that begin with these words.
const copyQuestion = "another file had a waiting line"

func (l *line) mayBeCopy() bool { return strings.HasPrefix(l.Question, copyQuestion) }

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

// findOriginal returns the waiting line or the entry that a line may repeat. It also searches by date
// and amount, because release 0.3.0 did not store which line that was.
func (s *statement) findOriginal(l *line) (ref, evidence string) {
	original := s.account.stored[l.Resembles]
	if original == nil {
		gradeOf := func(other *line) grade {
			if other.Source.Import == l.Source.Import || other.mayBeCopy() {
				return unrelated
			}
			return gradeWaiting(other, l)
		}
		if m := closest(l, s.account.pairable[l.Units], gradeOf, lineText); m.grade != unrelated {
			original = m.found[0]
		}
	}
	if original != nil {
		return original.ref, describeLine(original.subject(), original.Date, s.account.Asset, l.Units)
	}

	for _, e := range within(s.account.byAmount[l.Units], l.Date.AddDays(-1), l.Date.AddDays(1)) {
		fromOtherFile := e.record.source == nil || e.record.source.Import != l.Source.Import
		if fromOtherFile && (e.date == l.Date || e.record.id.same(l.providerID())) {
			return e.ref, s.summary(e)
		}
	}
	return "", ""
}
