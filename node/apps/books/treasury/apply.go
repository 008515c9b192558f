package treasury

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// booker books rows, and decides nothing. It books a row as written, or leaves its line waiting with a
// reason. It sees the book as it is at that moment, but no rules, earlier answers, options or marks.
//
// [booker.apply] builds a row's transactions, and [booker.try] then has the book simulate all of them.
type booker struct {
	*accountView
	access  access
	bookID  string
	reports *[]ImportedLine

	acts       []bankAct // the lines that are to be booked
	shortfalls []string  // the shortfalls that the acts would cause
}

// access is all that a [booker] has of the vault and the ledger.
type access struct {
	// Keys derives the IDs and salts of vault entries.
	Keys *vault.Deriver

	// Network returns the network for which commitments to vault entries are made.
	Network func() ledger.Hash

	// Simulate makes the dry run of an act.
	Simulate func(context.Context, books.BookAct, problem.Progress) (*books.BookActed, error)
}

// newBooker returns a booker for the lines of a view. The caller must add each line's report to reports, at
// the index [line.at], before it applies the line's row. The booker records its results there.
func newBooker(v *accountView, reports *[]ImportedLine, access access) *booker {
	return &booker{accountView: v, access: access, bookID: v.balance.ID.String(), reports: reports}
}

// report returns the report of a line.
func (b *booker) report(l *line) *ImportedLine { return &(*b.reports)[l.at] }

// apply books a row. The result has the row with its implied cells, and the reason if the line waits.
func (b *booker) apply(l *line, r row) outcome {
	d := outcome{Answer: b.withSettledDetails(l, r.Answer), after: r.after}
	switch {
	case d.What == AsSkipped:
		b.skip(l, r, &d)
	case l.isBookedTransfer(d.Answer):
		b.matchTransfer(l, &d)
	default:
		b.post(l, r, &d)
	}
	return d
}

// Reasons for which a row waits.
const (
	showAgain      = ". To see that, write a new plan, or answer the line in the register"
	unseenEntry    = "the book has an entry that may be the same money, which its row did not show" + showAgain
	unseenRepeat   = "another statement has a line that may be the same money, which its row did not show" + showAgain
	unseenDebt     = "it may pay a debt which its row did not show. Name that debt as what it settles, or write a new plan"
	unseenOtherEnd = "its other end may be booked as a gift or a payment, which its row did not show" + showAgain
	lostMatch      = "its row skips it as the same money as an entry, which no longer fits" + showAgain
)

// skip matches a line with the entries that it resembles, or else leaves it out.
func (b *booker) skip(l *line, r row, d *outcome) {
	isUnseen := func(e *entry) bool { return !r.seen.hasEntry(e.key) }
	switch {
	case l.twin.grade == unrelated && r.seen.list.has(seenMatch, ""):
		d.ask(lostMatch)
	case l.twin.grade == unrelated:
	case !l.twin.certain() && slices.ContainsFunc(l.twin.found, isUnseen):
		d.ask(unseenEntry)
		d.doubtAbout(DoubtDuplicate, refsOf(l.twin.found), "")
	default:
		d.match(l)
	}
}

// reserveTransfer assigns to a line the transfer that its row describes, if the other end has booked it
// already. It must be called before any line is matched by weaker evidence.
func (b *booker) reserveTransfer(l *line, a Answer) {
	if l.Distinct || l.Matched != nil || l.Repeats != "" {
		return
	}
	for _, e := range within(b.free[l.Units], l.Date.AddDays(-bankfeed.DaysToSend), l.Date.AddDays(bankfeed.DaysToSend)) {
		if !e.taken && a.describesTransfer(e) && gradeTransfer(e, l, a) == exact {
			l.take(match[*entry]{found: []*entry{e}, grade: sameID})
			return
		}
	}
}

// describesTransfer reports whether an entry has the kind and the other account of a transfer or an
// exchange that is answered with a.
func (a Answer) describesTransfer(e *entry) bool {
	differs := func(part Answer) bool {
		if e.kind == book.Exchange {
			return part.What != AsExchange
		}
		return part.What != AsTransfer || !strings.EqualFold(cmp.Or(part.Account, e.other), e.other)
	}
	return e.crosses && !slices.ContainsFunc(a.parts(), differs)
}

// isBookedTransfer reports whether a line is assigned to the transfer that an answer describes.
func (l *line) isBookedTransfer(a Answer) bool {
	return l.twin.grade == sameID && a.describesTransfer(l.twin.found[0])
}

// matchTransfer matches a line with the transfer that its other end has booked.
func (b *booker) matchTransfer(l *line, d *outcome) {
	e := l.twin.found[0]
	hasOneFund := !d.isSplit() && d.Fund != "" && e.partRefs == nil && !e.severalMoves
	if hasOneFund && b.label(d.Fund) != e.fund {
		d.warn("the transfer is booked from its other end already, in the fund " + e.fund)
	}
	d.match(l)
}

// post builds the transactions of a row that adds its line to the book.
func (b *booker) post(l *line, r row, d *outcome) {
	if b.checkEntries(l, r, d); d.why != "" {
		return
	}
	b.fillEmptyCells(l, d)
	b.warnOfDebtsFund(r, d)
	if r.confirmed {
		b.checkCardBill(l, d)
	}
	b.checkDebts(l, r, d)
	b.checkPayout(l, d)
	b.checkIncome(d)
	if d.why == "" {
		d.why = b.addAct(l, r, d)
	}
	if d.why != "" {
		return
	}

	// The row has seen these matches, and says that the line is a separate payment.
	l.twin = match[*entry]{}
	l.Matched = nil
	if r.seen.list != "" {
		l.Repeats = ""
	}
}

// checkEntries makes a row wait if the book may have its money already, in a form that it has not seen.
func (b *booker) checkEntries(l *line, r row, d *outcome) {
	if r.seen.allEntries {
		return
	}
	if _, otherFormWaits := b.account.batchOf(l); otherFormWaits {
		d.follow("another statement seems to list its batch in another form, so answer that statement's lines first")
		return
	}
	if l.Repeats != "" && !r.seen.hasEntry(l.Repeats) {
		d.ask(unseenRepeat)
		d.doubtAbout(DoubtDuplicate, l.Repeats, "")
		return
	}

	unseen := slices.DeleteFunc(b.fittingEntries(l), func(e *entry) bool { return r.seen.hasEntry(e.key) })
	if len(unseen) > 0 {
		d.ask(unseenEntry)
		d.doubtAbout(DoubtDuplicate, refsOf(unseen), "")
		if l.Matched == nil && l.twin.certain() { // Otherwise the next run would match the line, against its row.
			l.Question = answeredBeforeMatch
		}
		return
	}
	b.checkOtherEnd(l, r, d)
}

// answeredBeforeMatch is the [lineState.Question] that stops a line from being matched without an answer.
const answeredBeforeMatch = "an entry has appeared since it was answered, so answer it again"

// checkOtherEnd looks for the other end of a transfer among the gifts and payments of its other account.
func (b *booker) checkOtherEnd(l *line, r row, d *outcome) {
	if d.What != AsTransfer {
		return
	}
	ends := b.otherEnds(l, true)
	at := slices.IndexFunc(ends, func(end otherEnd) bool {
		return end.account == b.otherAccount(d.Account) && (d.Settles == "" || d.Settles == end.ref())
	})
	if at < 0 || ends[at].entry == nil { // Waiting lines come first, and are the likelier ends.
		return
	}

	switch e := ends[at].entry; {
	case !r.seen.hasEntry(e.key):
		d.ask(unseenOtherEnd)
		d.doubtAbout(DoubtTransfer, e.ref, "")
	case d.Settles == "":
		d.warn("entry " + e.ref + " in " + ends[at].account.Label + " has the opposite amount. If it is this transfer, cancel it")
	}
}

// checkDebts makes new spending or income wait if it may pay a debt that its row has not seen.
func (b *booker) checkDebts(l *line, r row, d *outcome) {
	isNewMoney := func(part Answer) bool {
		return slices.Contains([]string{AsGift, AsIncome, AsPayment}, part.What)
	}
	if r.seen.allExpected || d.why != "" || !slices.ContainsFunc(d.parts(), isNewMoney) {
		return
	}

	debts := slices.DeleteFunc(b.possibleDebts(l, b.debts), func(o *openDebt) bool { return !o.isDueBy(l) && o.Units != l.size() })
	fitting := slices.DeleteFunc(slices.Clone(debts), func(o *openDebt) bool { return o.Units < l.size() })
	for _, o := range append(fitting, debtsAddingUpTo(debts, l.size())...) {
		if !r.seen.hasDebt(o) {
			d.ask(unseenDebt)
			d.doubtAbout(DoubtSettles, o.Ref, "")
			return
		}
	}
}

// checkIncome makes a row wait that would count earned income as a gift.
func (b *booker) checkIncome(d *outcome) {
	for _, part := range d.parts() {
		if part.What != AsIncome {
			continue
		}
		isRowsAccount := func(label string) bool { return strings.EqualFold(label, b.label(part.Account)) }
		earnings := b.income(book.Earnings...)
		if len(earnings) > 0 && slices.ContainsFunc(b.income(""), isRowsAccount) {
			d.ask("it says income, but " + part.Account + " is an account for gifts. Call it a gift, or name one of: " +
				strings.Join(earnings, ", "))
		}
	}
}
