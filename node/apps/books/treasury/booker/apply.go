package booker

import (
	"context"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// Booker books rows, and decides nothing. It books a row as written, or leaves its line waiting with a
// reason. It sees the book as it is at that moment, but no rules, earlier answers, options or marks.
//
// [Booker.Apply] builds a row's transactions, and [Booker.Try] then has the book simulate all of them.
type Booker struct {
	*model.View
	access  Access
	bookID  string
	reports *[]model.ImportedLine

	Acts       []Act    // the lines that are to be booked
	Shortfalls []string // the shortfalls that the acts would cause
}

// Access is all that a [Booker] has of the vault and the ledger.
type Access struct {
	// Keys derives the IDs and salts of vault entries.
	Keys *vault.Deriver

	// Network returns the network for which commitments to vault entries are made.
	Network func() ledger.Hash

	// Simulate makes the dry run of an act.
	Simulate func(context.Context, books.BookAct, problem.Progress) (*books.BookActed, error)
}

// New returns a booker for the lines of a view. The caller must add each line's report to reports, at
// the index [model.Line.At], before it applies the line's row. The booker records its results there.
func New(v *model.View, reports *[]model.ImportedLine, access Access) *Booker {
	return &Booker{View: v, access: access, bookID: v.Balance.ID.String(), reports: reports}
}

// report returns the report of a line.
func (b *Booker) report(l *model.Line) *model.ImportedLine { return &(*b.reports)[l.At] }

// Apply books a row. The result has the row with its implied cells, and the reason if the line waits.
func (b *Booker) Apply(l *model.Line, r Row) model.Outcome {
	d := model.Outcome{Answer: b.WithSettledDetails(l, r.Answer), After: r.After}
	switch {
	case d.What == model.AsSkipped:
		b.skip(l, r, &d)
	case l.IsBookedTransfer(d.Answer):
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
func (b *Booker) skip(l *model.Line, r Row, d *model.Outcome) {
	isUnseen := func(e *model.Entry) bool { return !r.Seen.HasEntry(e.Key) }
	switch {
	case l.Twin.Grade == model.Unrelated && r.Seen.List.Has(model.SeenMatch, ""):
		d.Ask(lostMatch)
	case l.Twin.Grade == model.Unrelated:
	case !l.Twin.Certain() && slices.ContainsFunc(l.Twin.Found, isUnseen):
		d.Ask(unseenEntry)
		d.DoubtAbout(model.DoubtDuplicate, model.RefsOf(l.Twin.Found), "")
	default:
		d.Match(l)
	}
}

// ReserveTransfer assigns to a line the transfer that its row describes, if the other end has booked it
// already. It must be called before any line is matched by weaker evidence.
func (b *Booker) ReserveTransfer(l *model.Line, a model.Answer) {
	if l.Distinct || l.Matched != nil || l.Repeats != "" {
		return
	}
	for _, e := range model.EntriesWithin(b.Free[l.Units], l.Date.AddDays(-bankfeed.DaysToSend), l.Date.AddDays(bankfeed.DaysToSend)) {
		if !e.Taken && a.DescribesTransfer(e) && model.GradeTransfer(e, l, a) == model.Exact {
			l.Take(model.Match[*model.Entry]{Found: []*model.Entry{e}, Grade: model.SameID})
			return
		}
	}
}

// matchTransfer matches a line with the transfer that its other end has booked.
func (b *Booker) matchTransfer(l *model.Line, d *model.Outcome) {
	e := l.Twin.Found[0]
	hasOneFund := !d.Answer.IsSplit() && d.Fund != "" && e.PartRefs == nil && (!e.SeveralMoves || e.Kind == book.Exchange)
	if hasOneFund && b.Label(d.Fund) != e.Fund {
		d.Warn("the transfer is booked from its other end already, in the fund " + e.Fund)
	}
	d.Match(l)
}

// post builds the transactions of a row that adds its line to the book.
func (b *Booker) post(l *model.Line, r Row, d *model.Outcome) {
	if b.checkEntries(l, r, d); d.Why != "" {
		return
	}
	b.fillEmptyCells(l, r, d)
	b.warnOfDebtsFund(r, d)
	if r.Confirmed {
		b.checkCardBill(l, r, d)
	}
	b.checkDebts(l, r, d)
	b.checkPayout(l, r, d)
	b.checkIncome(d)
	if d.Why == "" {
		d.Why = b.addAct(l, r, d)
	}
	if d.Why != "" {
		return
	}

	// The row has seen these matches, and says that the line is a separate payment.
	l.Twin = model.Match[*model.Entry]{}
	l.Matched = nil
	if r.Seen.List != "" {
		l.Repeats = ""
	}
}

// checkEntries makes a row wait if the book may have its money already, in a form that it has not seen.
func (b *Booker) checkEntries(l *model.Line, r Row, d *model.Outcome) {
	if r.Seen.AllEntries {
		return
	}
	if _, otherFormWaits := b.Account.BatchOf(l); otherFormWaits {
		d.Follow("another statement seems to list its batch in another form, so answer that statement's lines first")
		return
	}
	if l.Repeats != "" && !r.Seen.HasEntry(l.Repeats) {
		d.Ask(unseenRepeat)
		d.DoubtAbout(model.DoubtDuplicate, l.Repeats, "")
		return
	}

	unseen := slices.DeleteFunc(b.FittingEntries(l), func(e *model.Entry) bool { return r.Seen.HasEntry(e.Key) })
	if len(unseen) > 0 {
		d.Ask(unseenEntry)
		d.DoubtAbout(model.DoubtDuplicate, model.RefsOf(unseen), "")
		if l.Matched == nil && l.Twin.Certain() { // Otherwise the next run would match the line, against its row.
			l.Question = model.AnsweredBeforeMatch
		}
		return
	}
	b.checkOtherEnd(l, r, d)
}

// checkOtherEnd looks for the other end of a transfer among the gifts and payments of its other account.
func (b *Booker) checkOtherEnd(l *model.Line, r Row, d *model.Outcome) {
	if d.What != model.AsTransfer {
		return
	}
	ends := b.OtherEnds(l, true)
	at := slices.IndexFunc(ends, func(end model.OtherEnd) bool {
		return end.Account == b.OtherAccount(d.Account) && (d.Settles == "" || d.Settles == end.Ref())
	})
	if at < 0 || ends[at].Entry == nil { // Waiting lines come first, and are the likelier ends.
		return
	}

	switch e := ends[at].Entry; {
	case !r.Seen.HasEntry(e.Key):
		d.Ask(unseenOtherEnd)
		d.DoubtAbout(model.DoubtTransfer, e.Ref, "")
	case d.Settles == "":
		d.Warn("entry " + e.Ref + " in " + ends[at].Account.Label + " has the opposite amount. If it is this transfer, cancel it")
	}
}

// checkDebts makes new spending or income wait if it may pay a debt that its row has not seen.
func (b *Booker) checkDebts(l *model.Line, r Row, d *model.Outcome) {
	isNewMoney := func(part model.Answer) bool {
		return slices.Contains([]string{model.AsGift, model.AsIncome, model.AsPayment}, part.What)
	}
	if r.Seen.AllExpected || d.Why != "" || !slices.ContainsFunc(d.Answer.Parts(), isNewMoney) {
		return
	}

	debts := slices.DeleteFunc(b.PossibleDebts(l, b.Debts), func(o *model.Debt) bool { return !o.IsDueBy(l) && o.Units != l.Size() })
	fitting := slices.DeleteFunc(slices.Clone(debts), func(o *model.Debt) bool { return o.Units < l.Size() })
	for _, o := range append(fitting, model.DebtsAddingUpTo(debts, l.Size())...) {
		if !r.Seen.HasDebt(o) {
			d.Ask(unseenDebt)
			d.DoubtAbout(model.DoubtSettles, o.Ref, "")
			return
		}
	}
}

// checkIncome makes a row wait that would count earned income as a gift.
func (b *Booker) checkIncome(d *model.Outcome) {
	for _, part := range d.Answer.Parts() {
		if part.What != model.AsIncome {
			continue
		}
		isRowsAccount := func(label string) bool { return strings.EqualFold(label, b.Label(part.Account)) }
		earnings := b.Income(book.Earnings...)
		if len(earnings) > 0 && slices.ContainsFunc(b.Income(""), isRowsAccount) {
			d.Ask("it says income, but " + part.Account + " is an account for gifts. Call it a gift, or name one of: " +
				strings.Join(earnings, ", "))
		}
	}
}

// Row is the instruction to book one statement line. Plans, the register, accepted groups and the
// classifier all produce rows, and [Booker.Apply] books them.
type Row struct {
	model.Answer             // without tags
	Seen         model.Sight // what was shown to the person who answered

	// Confirmed is set if a person gave or accepted the row.
	Confirmed bool

	// Unattended is set if nobody will answer the waiting lines of other statements, so that the row
	// must not wait for them.
	Unattended bool

	// After is the line that must be booked first, or nil. The row's own cells can imply one too.
	After *model.Line
}
