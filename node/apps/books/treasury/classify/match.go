package classify

import (
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/apps/books/treasury/model"
)

// best returns the first of the candidates with the highest grade.
func best[T any](candidates []T, gradeOf func(T) model.Grade) (m model.Match[T]) {
	for i, c := range candidates {
		if g := gradeOf(c); g > m.Grade {
			m = model.Match[T]{Found: candidates[i : i+1], Grade: g}
		} else if g == m.Grade && g != model.Unrelated {
			m.Tied = true
		}
	}
	return m
}

// matchEntries matches lines with manual entries and transfers. Each entry is matched with at most
// one line, and stronger matches are assigned first.
func (c *Classifier) matchEntries(lines []*model.Line) {
	if len(c.Free) == 0 {
		return
	}
	var byHand []*model.Entry
	for _, e := range c.Account.Entries {
		if !model.DerivedRef.MatchString(e.Key) && !e.Taken && slices.Contains(model.EntriesWithin(c.Free[e.Units], e.Date, e.Date), e) {
			byHand = append(byHand, e)
		}
	}

	for _, least := range []model.Grade{model.Exact, model.Likely, model.Doubtful} {
		for _, l := range lines {
			if l.Twin.Grade != model.Unrelated {
				continue
			}
			first, last := l.Date.AddDays(-model.DaysToClear), l.Date.AddDays(model.DaysToClear)
			m := c.matchEntry(l, model.EntriesWithin(c.Free[l.Units], first, last))
			if m.Grade == model.Unrelated && least == model.Doubtful {
				m = c.matchDeposit(l, model.EntriesWithin(byHand, first, l.Date.AddDays(bankfeed.DaysApart)))
			}
			if m.Grade == model.Unrelated && least == model.Doubtful {
				m = c.matchPayingIn(l, byHand)
			}
			l.Score = m.Score
			if m.Grade >= least {
				l.Take(m)
			}
		}
		if least <= model.Exact { // the passes that follow are inexact, so the closest lines choose first
			lines = slices.SortedStableFunc(slices.Values(lines), func(a, b *model.Line) int { return b.Score - a.Score })
		}
	}
}

func (c *Classifier) matchEntry(l *model.Line, candidates []*model.Entry) model.Match[*model.Entry] {
	if len(candidates) == 0 {
		return model.Match[*model.Entry]{}
	}
	ruled := c.applyRules(c.ruleSet, l)
	c.repeatTransfer(l, &ruled)
	gradeOf := func(e *model.Entry) model.Grade {
		if e.Taken {
			return model.Unrelated
		}
		return c.GradeEntry(e, l, ruled.Answer)
	}

	m := c.closestEntry(l, candidates, gradeOf)
	if m.Tied && (m.Found[0].Crosses || m.Found[0].Date == l.Date) { // such entries are interchangeable
		m.Tied = false
	}
	return m
}

// twinSharesWord reports whether an entry that resembles a line has a word of its name in the line.
func (c *Classifier) twinSharesWord(l *model.Line) bool {
	return slices.ContainsFunc(l.Twin.Found, func(e *model.Entry) bool { return books.ShareWord(c.Describe(e).Who, l.Subject()) })
}

// twinNamesOthers reports whether the entries that resemble a line all name somebody other than its
// payee.
func (c *Classifier) twinNamesOthers(l *model.Line, payee string) bool {
	said := &books.PrivateDetails{Who: payee, Text: l.Text}
	mayBePayees := func(e *model.Entry) bool { return !model.NamesOtherPayee(c.Describe(e).Who, said) }
	return l.Twin.Grade == model.Doubtful && !slices.ContainsFunc(l.Twin.Found, mayBePayees)
}

// matchDeposit finds two entries of one day, or all of them, that add up to a line.
func (c *Classifier) matchDeposit(l *model.Line, byHand []*model.Entry) model.Match[*model.Entry] {
	const most = 100 // days with more entries are skipped
	for len(byHand) > 0 {
		day := model.EntriesWithin(byHand, byHand[0].Date, byHand[0].Date)
		byHand = byHand[len(day):]
		if len(day) < 2 || len(day) > most || !l.Near(day[0].Date) {
			continue
		}
		day = slices.DeleteFunc(slices.Clone(day), func(e *model.Entry) bool { return e.Taken || e.Units == 0 || (e.Units < 0) != (l.Units < 0) })
		found := addingUpTo(day, l.Units)
		switch {
		case len(found) < 2:
		case l.Party() == "", slices.ContainsFunc(found, func(e *model.Entry) bool { return model.GradeName(c.Describe(e).Who, l, "") >= model.Likely }):
			return model.Match[*model.Entry]{Found: found, Grade: model.Likely}
		default:
			return model.Match[*model.Entry]{Found: found, Grade: model.Doubtful}
		}
	}
	return model.Match[*model.Entry]{}
}

// matchPayingIn finds entries of several days that add up to a deposit without a name, such as cheques
// that were banked together. Amounts can add up by chance, so only a review asks about them.
func (c *Classifier) matchPayingIn(l *model.Line, byHand []*model.Entry) model.Match[*model.Entry] {
	if !c.in.Review || l.Units < 0 || l.Party() != "" {
		return model.Match[*model.Entry]{}
	}
	recent := slices.Clone(model.EntriesWithin(byHand, l.Date.AddDays(-bankfeed.DaysToSend), l.Date))
	recent = slices.DeleteFunc(recent, func(e *model.Entry) bool {
		return e.Taken || e.Units <= 0 || e.Kind == book.Opening
	})
	found := model.SubsetAddingUpTo(recent, func(e *model.Entry) int64 { return e.Units }, l.Units)
	if len(found) < 2 {
		return model.Match[*model.Entry]{}
	}
	return model.Match[*model.Entry]{Found: found, Grade: model.Doubtful}
}

func addingUpTo(entries []*model.Entry, units int64) []*model.Entry {
	var sum int64
	for i, a := range entries {
		sum += a.Units
		for _, b := range entries[i+1:] {
			if a.Units+b.Units == units {
				return []*model.Entry{a, b}
			}
		}
	}
	if sum != units {
		return nil
	}
	return entries
}

// closestEntry is like [best], but among inexact candidates it prefers the one that resembles the
// line most.
func (c *Classifier) closestEntry(l *model.Line, candidates []*model.Entry, gradeOf func(*model.Entry) model.Grade) (m model.Match[*model.Entry]) {
	for i, e := range candidates {
		next := model.Match[*model.Entry]{Found: candidates[i : i+1], Grade: gradeOf(e)}
		if next.Grade == model.Unrelated || next.Grade < m.Grade {
			continue
		}
		if next.Grade < model.Exact {
			next.Score = banktext.Resemblance(l.Said, c.entryText(e))
		}

		tied := next.Grade == m.Grade
		if !tied || next.Score > m.Score {
			m = next
		}
		m.Tied = tied
	}
	return m
}

// entryText returns an entry's counterparty and the bank's text.
func (c *Classifier) entryText(e *model.Entry) banktext.Phrase {
	if e.Said == "" {
		details := c.Describe(e)
		e.Said = banktext.PhraseOf(details.Who, details.Text)
	}
	return e.Said
}
