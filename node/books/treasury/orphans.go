package treasury

import "slices"

// A copy can lose its original, which a person may skip or whose import may be undone, and release 0.3.0
// did not store the pairs at all. The copy must then not take the original of another line in its file:
// skipping both lines would lose a payment.

// pairKey identifies a waiting line or an entry within one import, where only one line can stand for it.
type pairKey struct {
	importID string
	key      string
}

// pairs returns the reference of the line that stands for each waiting line or entry, in each import.
func (s *statement) pairs() map[pairKey]string {
	if s.pairedWith != nil {
		return s.pairedWith
	}

	s.pairedWith = map[pairKey]string{}
	add := func(l *line, keys ...string) {
		for _, key := range keys {
			s.pairedWith[pairKey{l.Source.Import, key}] = l.ref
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
	return s.pairedWith
}

// pairOrphans pairs the copies whose original is unknown with waiting lines that are still unpaired.
func (s *statement) pairOrphans(lines []*line) {
	orphans := map[string][]*line{} // by import
	for _, l := range lines {
		known := s.account.stored[l.Resembles] != nil || s.account.byKey[l.Resembles] != nil
		if l.mayBeCopy() && l.twin.grade == unrelated && !known {
			orphans[l.Source.Import] = append(orphans[l.Source.Import], l)
		}
	}

	for importID, copies := range orphans {
		pairs := s.pairs()
		eligible := func(other *line) bool {
			return other.Source.Import != importID && !other.mayBeCopy() && pairs[pairKey{importID, other.ref}] == ""
		}
		for l, m := range s.waitingByDay().pair(copies, eligible) {
			l.markAsCopy(m.found[0])
		}
	}
}

// findOriginal returns the waiting line or the entry that a copy may repeat.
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
		if s.out.Lines[l.at].State == LineSkipped {
			skipped = append(skipped, l)
		}
	}
	if len(skipped) == 0 {
		return nil
	}

	states := map[string]string{} // by reference
	for _, l := range s.lines {
		states[l.ref] = s.out.Lines[l.at].State
	}

	copies := map[string][]*line{} // by the original's reference
	for _, l := range s.account.waiting {
		if l.mayBeCopy() && !l.Distinct && states[l.ref] != LineSkipped {
			copies[l.Resembles] = append(copies[l.Resembles], l)
		}
	}

	for _, original := range skipped {
		all := copies[original.ref]
		if len(all) == 0 {
			continue
		}

		booked := slices.IndexFunc(all, func(l *line) bool { return states[l.ref] == LineBooked })
		heir := all[max(0, booked)]
		for _, l := range all {
			l.markAsCopy(heir)
			if states[l.ref] == "" {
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
	l.Resembles = ""
	l.Question = ""
}
