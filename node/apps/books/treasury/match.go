package treasury

import (
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/base/vault"
)

// grade is the strength of the evidence that a line belongs to a candidate: an entry, a refunded gift,
// a pledge, a bill or an approved payment. Amounts and dates only find candidates.
type grade int

const (
	unrelated grade = iota
	doubtful        // Something contradicts the match, so the line waits.
	likely          // Nothing contradicts it. A review asks, and other imports take it with a warning.
	exact           // The full names agree, or for a transfer the accounts do.
	sameID
)

// match holds the best candidate for a line. It has several only if they add up to one deposit.
type match[T any] struct {
	found []T
	grade grade
	tied  bool // another candidate has the same grade
	score int  // the resemblance of an inexact match
}

// best returns the first of the candidates with the highest grade.
func best[T any](candidates []T, gradeOf func(T) grade) (m match[T]) {
	for i, c := range candidates {
		if g := gradeOf(c); g > m.grade {
			m = match[T]{found: candidates[i : i+1], grade: g}
		} else if g == m.grade && g != unrelated {
			m.tied = true
		}
	}
	return m
}

// certain reports whether the match needs no person.
func (m match[T]) certain() bool { return m.grade >= exact && !m.tied }

// gradeName compares a candidate's counterparty with a line. alias is the name that a rule gives the
// line's counterparty.
func gradeName(name string, l *line, alias string) grade {
	if name == "" || l.said.Empty() {
		return likely
	}
	full := banktext.NameWords(name)
	if alias != "" && banktext.NameWords(alias) == full {
		return exact
	}
	if l.said.HasWords(full) {
		if party := banktext.NameWords(l.Party()); l.Units > 0 && party.HasWords(full) && !full.HasWords(party) {
			return likely // Mary Ann Lee need not be Ann Lee
		}
		return exact
	}
	if !slices.ContainsFunc(full.Words(), func(w string) bool { return len(w) > 1 && l.said.Has(banktext.PhraseOf(w)) }) {
		return unrelated
	}
	if party := strings.Fields(vault.PersonKey(l.Party())); banktext.Shortens(party, full.Words()) || banktext.Shortens(full.Words(), party) {
		return likely
	}
	return doubtful
}

// mayName reports whether a line may be to or from a payee, even if the bank has shortened the name or
// cut it off. That is enough to offer a debt or to follow a person's answer, but not to suggest or
// book a match. alias is the name that a rule or an answer gives.
func (l *line) mayName(payee, alias string) bool {
	if payee == "" {
		return false
	}
	if !l.said.Empty() && gradeName(payee, l, alias) >= likely {
		return true
	}
	for _, name := range []string{l.Party(), alias} {
		if books.StartsName(name, payee) || books.StartsName(payee, name) {
			return true
		}
	}
	return banktext.NameWords(alias) == banktext.NameWords(payee) || (l.Party() == "" && hasStartOfName(l.said, payee))
}

// hasStartOfName reports whether some consecutive words of a text are the start of a payee's name.
func hasStartOfName(text banktext.Phrase, payee string) bool {
	const maxWords = 4
	words := text.Words()
	for first := range words {
		for end := first + 1; end <= min(len(words), first+maxWords); end++ {
			if books.StartsName(strings.Join(words[first:end], " "), payee) {
				return true
			}
		}
	}
	return false
}

// daysToClear is the maximum number of days between a cheque and its line. A cheque is valid for six months.
const daysToClear = 190

var chequeWords = []banktext.Phrase{" cheque ", " cheques ", " check ", " chq ", " scheck "}

// chequeTypes are the codes for a cheque in tables, in MT940 and in camt.
var chequeTypes = []banktext.Phrase{" chk ", " ck ", " nchk ", " cchq ", " bchq ", " ichq "}

// isCheque reports whether a line's text or type says that it is a cheque.
func (l *line) isCheque() bool {
	kind := banktext.PhraseOf(l.Type)
	return slices.ContainsFunc(chequeWords, l.said.Has) || slices.ContainsFunc(chequeWords, kind.Has) ||
		slices.ContainsFunc(chequeTypes, kind.Has)
}

// near reports whether a typed entry with this date is close enough to be the same money as the line.
func (l *line) near(date book.Date) bool {
	late, most := l.Date.Sub(date), bankfeed.DaysApart
	switch {
	case l.Units > 0:
	case l.isCheque():
		most = daysToClear
	default:
		most = bankfeed.DaysToSend
	}
	return -bankfeed.DaysApart <= late && late <= most
}

// listFree fills in v.free.
func (v *accountView) listFree() {
	v.free = map[int64][]*entry{}
	for _, e := range v.account.entries {
		precedesAllLines := e.kind == book.Opening && v.account.heldMoneyAtStart()
		if !e.taken && !v.account.hasLine(e) && !precedesAllLines {
			v.free[e.units] = append(v.free[e.units], e)
		}
	}
}

// take assigns some entries to a line.
func (l *line) take(m match[*entry]) {
	l.twin = m
	for _, e := range m.found {
		e.taken = true
		e.claimed = e.claimed || m.certain()
	}
}

// matchEntries matches lines with manual entries and transfers. Each entry is matched with at most
// one line, and stronger matches are assigned first.
func (c *classifier) matchEntries(lines []*line) {
	if len(c.free) == 0 {
		return
	}
	var byHand []*entry
	for _, e := range c.account.entries {
		if !derivedRef.MatchString(e.key) && !e.taken && slices.Contains(within(c.free[e.units], e.date, e.date), e) {
			byHand = append(byHand, e)
		}
	}

	for _, least := range []grade{exact, likely, doubtful} {
		for _, l := range lines {
			if l.twin.grade != unrelated {
				continue
			}
			first, last := l.Date.AddDays(-daysToClear), l.Date.AddDays(daysToClear)
			m := c.matchEntry(l, within(c.free[l.Units], first, last))
			if m.grade == unrelated && least == doubtful {
				m = c.matchDeposit(l, within(byHand, first, l.Date.AddDays(bankfeed.DaysApart)))
			}
			if m.grade == unrelated && least == doubtful {
				m = c.matchPayingIn(l, byHand)
			}
			l.score = m.score
			if m.grade >= least {
				l.take(m)
			}
		}
		if least <= exact { // the passes that follow are inexact, so the closest lines choose first
			lines = slices.SortedStableFunc(slices.Values(lines), func(a, b *line) int { return b.score - a.score })
		}
	}
}

func (c *classifier) matchEntry(l *line, candidates []*entry) match[*entry] {
	if len(candidates) == 0 {
		return match[*entry]{}
	}
	ruled := c.applyRules(c.ruleSet, l)
	c.repeatTransfer(l, &ruled)
	gradeOf := func(e *entry) grade {
		if e.taken {
			return unrelated
		}
		return c.gradeEntry(e, l, ruled.Answer)
	}

	m := c.closestEntry(l, candidates, gradeOf)
	if m.tied && (m.found[0].crosses || m.found[0].date == l.Date) { // such entries are interchangeable
		m.tied = false
	}
	return m
}

// gradeEntry compares a line with an entry of its amount. ruled is what is known of the line, and may be empty.
func (v *accountView) gradeEntry(e *entry, l *line, ruled Answer) grade {
	switch {
	case e.cleared == 0 && l.Date > e.date && !l.near(e.date): // The entry is marked as not cleared.
		return v.gradeLate(e, l, ruled)
	case e.crosses:
		return gradeTransfer(e, l, ruled)
	case !l.near(e.date):
		return unrelated
	}

	g := gradeName(v.describe(e).Who, l, ruled.Who)
	// A different name does not rule out a payment, because a shop may have several names.
	if l.Party() == "" || l.Units < 0 {
		g = max(g, doubtful)
	}
	return g
}

// twinSharesWord reports whether an entry that resembles a line has a word of its name in the line.
func (c *classifier) twinSharesWord(l *line) bool {
	return slices.ContainsFunc(l.twin.found, func(e *entry) bool { return books.ShareWord(c.describe(e).Who, l.subject()) })
}

// twinNamesOthers reports whether the entries that resemble a line all name somebody other than its
// payee.
func (c *classifier) twinNamesOthers(l *line, payee string) bool {
	said := &books.PrivateDetails{Who: payee, Text: l.Text}
	mayBePayees := func(e *entry) bool { return !namesOtherPayee(c.describe(e).Who, said) }
	return l.twin.grade == doubtful && !slices.ContainsFunc(l.twin.found, mayBePayees)
}

// gradeLate compares a line with an older entry that has not cleared. Only a person can match them,
// unless they are the ends of a transfer.
func (v *accountView) gradeLate(e *entry, l *line, ruled Answer) grade {
	switch {
	case e.crosses:
		return max(gradeTransfer(e, l, ruled), doubtful)
	case l.Party() == "" || l.Units < 0:
		return doubtful
	}
	return min(gradeName(v.describe(e).Who, l, ruled.Who), doubtful)
}

// matchDeposit finds two entries of one day, or all of them, that add up to a line.
func (c *classifier) matchDeposit(l *line, byHand []*entry) match[*entry] {
	const most = 100 // days with more entries are skipped
	for len(byHand) > 0 {
		day := within(byHand, byHand[0].date, byHand[0].date)
		byHand = byHand[len(day):]
		if len(day) < 2 || len(day) > most || !l.near(day[0].date) {
			continue
		}
		day = slices.DeleteFunc(slices.Clone(day), func(e *entry) bool { return e.taken || e.units == 0 || (e.units < 0) != (l.Units < 0) })
		found := addingUpTo(day, l.Units)
		switch {
		case len(found) < 2:
		case l.Party() == "", slices.ContainsFunc(found, func(e *entry) bool { return gradeName(c.describe(e).Who, l, "") >= likely }):
			return match[*entry]{found: found, grade: likely}
		default:
			return match[*entry]{found: found, grade: doubtful}
		}
	}
	return match[*entry]{}
}

// matchPayingIn finds entries of several days that add up to a deposit without a name, such as cheques
// that were banked together. Amounts can add up by chance, so only a review asks about them.
func (c *classifier) matchPayingIn(l *line, byHand []*entry) match[*entry] {
	if !c.in.Review || l.Units < 0 || l.Party() != "" {
		return match[*entry]{}
	}
	recent := slices.DeleteFunc(slices.Clone(within(byHand, l.Date.AddDays(-bankfeed.DaysToSend), l.Date)), func(e *entry) bool {
		return e.taken || e.units <= 0 || e.kind == book.Opening
	})
	found := subsetAddingUpTo(recent, func(e *entry) int64 { return e.units }, l.Units)
	if len(found) < 2 {
		return match[*entry]{}
	}
	return match[*entry]{found: found, grade: doubtful}
}

// subsetAddingUpTo returns some items whose amounts add up to units, or nil. It prefers the first items.
func subsetAddingUpTo[T any](items []T, amount func(T) int64, units int64) []T {
	const maxItems = 10 // among more, some combination would fit by chance
	if len(items) > maxItems {
		return nil
	}

	for set := range 1 << len(items) {
		var chosen []T
		rest := units
		for i, item := range items {
			if set&(1<<i) != 0 {
				chosen = append(chosen, item)
				rest -= amount(item)
			}
		}
		if rest == 0 {
			return chosen
		}
	}
	return nil
}

func addingUpTo(entries []*entry, units int64) []*entry {
	var sum int64
	for i, a := range entries {
		sum += a.units
		for _, b := range entries[i+1:] {
			if a.units+b.units == units {
				return []*entry{a, b}
			}
		}
	}
	if sum != units {
		return nil
	}
	return entries
}
