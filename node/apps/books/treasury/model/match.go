package model

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/base/vault"
)

// Grade is the strength of the evidence that a line belongs to a candidate: an entry, a refunded gift,
// a pledge, a bill or an approved payment. Amounts and dates only find candidates.
type Grade int

// Match holds the best candidate for a line. It has several only if they add up to one deposit.
type Match[T any] struct {
	Found []T   // empty if Grade is [Unrelated]
	Grade Grade // the strength of the evidence for Found
	Tied  bool  // another candidate has the same grade
	Score int   // the resemblance of an inexact match
}

// DescribesTransfer reports whether an entry has the kind and the other account of a transfer or an
// exchange that is answered with a.
func (a Answer) DescribesTransfer(e *Entry) bool {
	differs := func(part Answer) bool {
		if e.Kind == book.Exchange {
			return part.What != AsExchange
		}
		return part.What != AsTransfer || !strings.EqualFold(cmp.Or(part.Account, e.Other), e.Other)
	}
	return e.Crosses && !slices.ContainsFunc(a.Parts(), differs)
}

// IsBookedTransfer reports whether a line is assigned to the transfer that an answer describes.
func (l *Line) IsBookedTransfer(a Answer) bool {
	return l.Twin.Grade == SameID && a.DescribesTransfer(l.Twin.Found[0])
}

// AnsweredBeforeMatch is the [LineState.Question] that stops a line from being matched without an answer.
const AnsweredBeforeMatch = "an entry has appeared since it was answered, so answer it again"

// NamesOtherPayee reports whether a payment's name, or else the bank's text, names somebody other than
// a creditor.
func NamesOtherPayee(creditor string, payment *books.PrivateDetails) bool {
	name := banktext.NameWords(creditor)
	text := banktext.PhraseOf(payment.Text)
	joined := strings.Join(banktext.PhraseOf(creditor).Words(), "") // as in BRITISHGAS
	switch {
	case creditor == "", text.HasWords(name), text.HasWord(joined):
		return false
	case payment.Who != "":
		return books.DifferentPayees(creditor, payment.Who)
	}
	isShared := func(word string) bool { return banktext.IsNameWord(word) && text.HasWord(word) }
	return banktext.NamingWords(payment.Text) != nil && !slices.ContainsFunc(name.Words(), isShared)
}

// The grades, weakest first.
const (
	Unrelated Grade = iota // The line does not belong to the candidate.
	Doubtful               // Something contradicts the match, so the line waits.
	Likely                 // Nothing contradicts it. A review asks, and other imports take it with a warning.
	Exact                  // The full names agree, or for a transfer the accounts do.
	SameID                 // An ID, a stored match or a row identifies the candidate.
)

// Certain reports whether the match needs no person.
func (m Match[T]) Certain() bool { return m.Grade >= Exact && !m.Tied }

// GradeName compares a candidate's counterparty with a line. alias is the name that a rule gives the
// line's counterparty.
func GradeName(name string, l *Line, alias string) Grade {
	if name == "" || l.Said.Empty() {
		return Likely
	}
	full := banktext.NameWords(name)
	if alias != "" && banktext.NameWords(alias) == full {
		return Exact
	}
	if l.Said.HasWords(full) {
		if party := banktext.NameWords(l.Party()); l.Units > 0 && party.HasWords(full) && !full.HasWords(party) {
			return Likely // Mary Ann Lee need not be Ann Lee
		}
		return Exact
	}
	if !slices.ContainsFunc(full.Words(), func(w string) bool { return len(w) > 1 && l.Said.Has(banktext.PhraseOf(w)) }) {
		return Unrelated
	}
	if party := strings.Fields(vault.PersonKey(l.Party())); banktext.Shortens(party, full.Words()) || banktext.Shortens(full.Words(), party) {
		return Likely
	}
	return Doubtful
}

// MayName reports whether a line may be to or from a payee, even if the bank has shortened the name or
// cut it off. That is enough to offer a debt or to follow a person's answer, but not to suggest or
// book a match. alias is the name that a rule or an answer gives.
func (l *Line) MayName(payee, alias string) bool {
	if payee == "" {
		return false
	}
	if !l.Said.Empty() && GradeName(payee, l, alias) >= Likely {
		return true
	}
	for _, name := range []string{l.Party(), alias} {
		if books.StartsName(name, payee) || books.StartsName(payee, name) {
			return true
		}
	}
	return banktext.NameWords(alias) == banktext.NameWords(payee) || (l.Party() == "" && hasStartOfName(l.Said, payee))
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

// DaysToClear is the maximum number of days between a cheque and its line. A cheque is valid for six months.
const DaysToClear = 190

var chequeWords = []banktext.Phrase{" cheque ", " cheques ", " check ", " chq ", " scheck "}

// chequeTypes are the codes for a cheque in tables, in MT940 and in camt.
var chequeTypes = []banktext.Phrase{" chk ", " ck ", " nchk ", " cchq ", " bchq ", " ichq "}

// isCheque reports whether a line's text or type says that it is a cheque.
func (l *Line) isCheque() bool {
	kind := banktext.PhraseOf(l.Type)
	return slices.ContainsFunc(chequeWords, l.Said.Has) || slices.ContainsFunc(chequeWords, kind.Has) ||
		slices.ContainsFunc(chequeTypes, kind.Has)
}

// Near reports whether a typed entry with this date is close enough to be the same money as the line.
func (l *Line) Near(date book.Date) bool {
	late, most := l.Date.Sub(date), bankfeed.DaysApart
	switch {
	case l.Units > 0:
	case l.isCheque():
		most = DaysToClear
	default:
		most = bankfeed.DaysToSend
	}
	return -bankfeed.DaysApart <= late && late <= most
}

// ListFree fills in [View.Free].
func (v *View) ListFree() {
	v.Free = map[int64][]*Entry{}
	for _, e := range v.Account.Entries {
		precedesAllLines := e.Kind == book.Opening && v.Account.HeldMoneyAtStart()
		if !e.Taken && !v.Account.HasLine(e) && !precedesAllLines {
			v.Free[e.Units] = append(v.Free[e.Units], e)
		}
	}
}

// Take assigns some entries to a line.
func (l *Line) Take(m Match[*Entry]) {
	l.Twin = m
	for _, e := range m.Found {
		e.Taken = true
		e.claimed = e.claimed || m.Certain()
	}
}

// GradeEntry grades how well a line matches an entry of the same amount. ruled is the line's answer so
// far, and may be empty.
func (v *View) GradeEntry(e *Entry, l *Line, ruled Answer) Grade {
	switch {
	case e.Cleared == 0 && l.Date > e.Date && !l.Near(e.Date): // The entry is marked as not cleared.
		return v.gradeLate(e, l, ruled)
	case e.Crosses:
		return GradeTransfer(e, l, ruled)
	case !l.Near(e.Date):
		return Unrelated
	}

	g := GradeName(v.Describe(e).Who, l, ruled.Who)
	// A different name does not rule out a payment, because a shop may have several names.
	if l.Party() == "" || l.Units < 0 {
		g = max(g, Doubtful)
	}
	return g
}

// gradeLate compares a line with an older entry that has not cleared. Only a person can match them,
// unless they are the ends of a transfer.
func (v *View) gradeLate(e *Entry, l *Line, ruled Answer) Grade {
	switch {
	case e.Crosses:
		return max(GradeTransfer(e, l, ruled), Doubtful)
	case l.Party() == "" || l.Units < 0:
		return Doubtful
	}
	return min(GradeName(v.Describe(e).Who, l, ruled.Who), Doubtful)
}

// SubsetAddingUpTo returns some items whose amounts add up to units, or nil. It prefers the first items.
func SubsetAddingUpTo[T any](items []T, amount func(T) int64, units int64) []T {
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

// GradeTransfer compares a line with a transfer whose end in this account has no line yet.
func GradeTransfer(e *Entry, l *Line, ruled Answer) Grade {
	apart := l.Date.Sub(e.Date)
	isTransfer := ruled.What == AsTransfer || ruled.What == AsExchange
	switch {
	case max(apart, -apart) > bankfeed.DaysToSend, l.Kind == bank.KindFee, l.Kind == bank.KindRefund:
		return Unrelated
	case ruled.What == AsTransfer && ruled.Account != "" && !strings.EqualFold(ruled.Account, e.Other):
		return Doubtful
	case !isTransfer && !l.Said.Has(banktext.PhraseOf(e.Other)):
		if l.Near(e.Date) && ruled.What == "" {
			return Likely
		}
		return Doubtful
	case l.Units > 0 && apart < -bankfeed.DaysApart, l.Units < 0 && apart > bankfeed.DaysApart && DerivedRef.MatchString(e.Key):
		return Doubtful // it would have arrived long before it was sent
	}
	return Exact
}
