package treasury

import (
	"maps"
	"slices"
)

// An orphan is a copy without a known original. A person skipped the original or undid its import, or
// release 0.3.0 stored the copy without naming it. An orphan must not take the original of another
// line in its file, because skipping both lines would lose a payment.

// pairKey identifies a waiting line or an entry within one import, where only one line can stand for it.
type pairKey struct {
	importID string
	key      string
}

// pairs returns the reference of the line that stands for each waiting line or entry, in each import.
func (s *statement) pairs() map[pairKey]string {
	if s.copyPairs != nil {
		return s.copyPairs
	}

	s.copyPairs = map[pairKey]string{}
	add := func(l *line, keys ...string) {
		for _, key := range keys {
			s.copyPairs[pairKey{l.Source.Import, key}] = l.ref
		}
	}

	// Better evidence comes later, and replaces a suspicion.
	for _, l := range s.lines {
		if l.Resembles != "" && !l.Distinct {
			add(l, l.Resembles)
		}
	}
	for _, l := range s.account.stored {
		add(l, l.Matched...)
	}
	for _, l := range s.lines {
		add(l, l.ref)
		for _, e := range l.twin.found {
			add(l, e.key)
		}
	}
	return s.copyPairs
}

// pairOrphans looks for a new original for each orphan. If there is none, the orphan becomes an ordinary
// line, so that it cannot take an original that becomes free later.
func (s *statement) pairOrphans(lines []*line) {
	orphans := s.findOrphans(lines)
	byImport := map[string][]*line{}
	firstCopy := map[string]*line{} // by the lost original's reference
	for _, l := range orphans {
		if first := firstCopy[l.Resembles]; first != nil && first.Source.Import != l.Source.Import {
			l.markAsCopy(first)
			continue
		}
		if l.Resembles != "" {
			firstCopy[l.Resembles] = l
		}
		byImport[l.Source.Import] = append(byImport[l.Source.Import], l)
	}

	for _, importID := range slices.Sorted(maps.Keys(byImport)) {
		pairs := s.pairs()
		eligible := func(other *line) bool {
			return other.Source.Import != importID && !other.mayBeCopy() && pairs[pairKey{importID, other.ref}] == ""
		}
		for l, m := range s.waitingByDay().pair(byImport[importID], eligible) {
			l.markAsCopy(m.found[0])
		}
	}

	for _, l := range orphans {
		if !l.mayBeCopy() {
			continue
		}
		if ref, _ := s.findOriginal(l); ref == "" {
			l.unmarkAsCopy()
		}
	}
}

// findOrphans returns the copies that have no known original.
func (s *statement) findOrphans(lines []*line) (orphans []*line) {
	for _, l := range lines {
		if !l.mayBeCopy() || l.twin.grade != unrelated || s.account.stored[l.Resembles] != nil {
			continue
		}

		if s.account.byKey[l.Resembles] != nil {
			if s.pairs()[pairKey{l.Source.Import, l.Resembles}] == l.ref {
				continue
			}
			l.Resembles = "" // another line of its file is a better match for that entry
		}
		orphans = append(orphans, l)
	}
	return orphans
}

// findOriginal returns the waiting line or the entry that a copy may repeat. It reserves an entry for
// the copy, so that no other line of its file gets the same one.
func (s *statement) findOriginal(l *line) (ref, evidence string) {
	if original := s.account.stored[l.Resembles]; original != nil {
		return original.ref, describeLine(original.subject(), original.Date, s.account.Asset, l.Units)
	}

	gradeOf := func(e *entry) grade {
		holder := s.pairs()[pairKey{l.Source.Import, e.key}]
		sameFile := e.record.source != nil && e.record.source.Import == l.Source.Import
		sameDay := e.date == l.Date || e.record.id.same(l.providerID())
		switch {
		case sameFile, !sameDay, holder != "" && holder != l.ref:
			return unrelated
		case holder == l.ref:
			return exact
		}
		return doubtful
	}
	candidates := within(s.account.byAmount[l.Units], l.Date.AddDays(-1), l.Date.AddDays(1))
	m := closest(l, candidates, gradeOf, s.entryText)
	if m.grade == unrelated {
		return "", ""
	}

	e := m.found[0]
	s.pairs()[pairKey{l.Source.Import, e.key}] = l.ref
	return e.ref, s.summary(e)
}

// promoteCopies lets a copy take the place of each line that this run skips, because the person may
// have meant to keep the copy instead. It returns the changed lines that are not part of this run.
func (s *statement) promoteCopies() (others []*line) {
	var skipped []*line
	for _, l := range s.lines {
		if s.out.Lines[l.at].leavesUnbooked() {
			skipped = append(skipped, l)
		}
	}
	if len(skipped) == 0 {
		return nil
	}

	results := map[string]*ImportedLine{} // by reference
	for _, l := range s.lines {
		results[l.ref] = &s.out.Lines[l.at]
	}
	isSkipped := func(l *line) bool { return results[l.ref] != nil && results[l.ref].leavesUnbooked() }
	isBooked := func(l *line) bool { return results[l.ref] != nil && results[l.ref].State == LineBooked }

	copies := map[string][]*line{} // by the original's reference
	for _, l := range s.account.waiting {
		if l.mayBeCopy() && !l.Distinct && !isSkipped(l) {
			copies[l.Resembles] = append(copies[l.Resembles], l)
		}
	}

	for _, original := range skipped {
		all := copies[original.ref]
		if len(all) == 0 {
			continue
		}

		heir := all[max(0, slices.IndexFunc(all, isBooked))]
		for _, l := range all {
			l.markAsCopy(heir)
			if results[l.ref] == nil {
				others = append(others, l)
			}
		}
		heir.takePlaceOf(original)
	}
	return others
}

// takePlaceOf makes a copy an original, unless its skipped original was itself a copy.
func (l *line) takePlaceOf(skipped *line) {
	if skipped.mayBeCopy() && !skipped.Distinct {
		l.Resembles = skipped.Resembles
		return
	}
	l.unmarkAsCopy()
}

// leavesUnbooked reports whether a line is skipped for good. A line that a plan merely omits is reported
// as skipped too, but stays in the inbox.
func (l *ImportedLine) leavesUnbooked() bool { return l.State == LineSkipped && l.By != "" }
