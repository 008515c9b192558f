package model

import (
	"cmp"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/banktext"
)

// OpenDebt is a bill, an invoice, a loan or a refund that is due, which a line may settle.
type OpenDebt struct {
	Ref     string    `json:"ref"`
	Date    book.Date `json:"date"`
	Amount  string    `json:"amount"` // what is outstanding, without a sign
	Units   int64     `json:"units"`  // Amount in the asset's smallest units
	Account string    `json:"account"`
	Fund    string    `json:"fund"`
	Who     string    `json:"-"` // the private name of the debtor or creditor
}

// Debt is an [OpenDebt] whose Units are reduced as the lines of this run settle it.
type Debt struct {
	OpenDebt
	Incoming  bool  // Incoming money settles the debt.
	IsCredit  bool  // The debt is an overpayment or a credit note that is to be refunded.
	Suggested int64 // the part of Units that waiting lines would settle
	IsGuess   bool  // A waiting line is guessed to settle the debt.
	position  int   // its index among the debts, sorted by date
}

// Available returns the part of the debt that no waiting line would settle.
func (o *Debt) Available() int64 { return o.Units - o.Suggested }

// IsDueBy reports whether a line can be the debt's payment, judging by their dates. A bill is often dated a
// few days after its direct debit, and a line that quotes its reference may pay it in advance.
func (o *Debt) IsDueBy(l *Line) bool {
	return o.Date <= l.Date.AddDays(bankfeed.DaysApart) || l.Said.Has(banktext.PhraseOf(o.Ref))
}

// PreferEarlier returns those of some debts that are not dated after a line, or else those that are due by it.
func PreferEarlier(debts []*Debt, l *Line) []*Debt {
	if earlier := slices.DeleteFunc(slices.Clone(debts), func(o *Debt) bool { return o.Date > l.Date }); len(earlier) > 0 {
		return earlier
	}
	return slices.DeleteFunc(slices.Clone(debts), func(o *Debt) bool { return !o.IsDueBy(l) })
}

// ExceedsAll reports whether a line has more money than some debts together, so that it is no part payment.
func ExceedsAll(l *Line, debts []*Debt) bool {
	rest := l.Size()
	for _, o := range debts {
		rest -= o.Units
	}
	return rest > 0
}

// Answer returns the answer that settles a debt.
func (o OpenDebt) Answer(who string) Answer {
	return Answer{What: AsOwed, Who: who, Account: o.Account, Fund: o.Fund, Settles: o.Ref}
}

// DebtIndex holds a book's open debts. Each list is oldest first.
type DebtIndex struct {
	Lines    []books.ReportLine // the debts before this run's lines
	byRef    map[string][]*Debt
	ByAmount map[int64][]*Debt  // by their amounts before this run's lines
	byWord   map[string][]*Debt // by the [wordKey] of each word of their names
	Exact    map[*Line]*Debt    // the debts that the classifier has reserved for their exact matches

	// Guessed holds the debts that count as paid only because reports guess which debt a payment
	// settled. They are offered to the user, but never suggested.
	Guessed *DebtIndex
}

func newDebtIndex(lines []books.ReportLine) *DebtIndex {
	x := &DebtIndex{
		Lines:    lines,
		byRef:    map[string][]*Debt{},
		ByAmount: map[int64][]*Debt{},
		byWord:   map[string][]*Debt{},
		Exact:    map[*Line]*Debt{},
	}
	byDate := func(a, b books.ReportLine) int { return cmp.Compare(a.Since, b.Since) }
	for i, l := range slices.SortedStableFunc(slices.Values(lines), byDate) {
		o := &Debt{IsCredit: l.Units < 0, position: i}
		o.Incoming = (l.What == string(report.Owed)) != o.IsCredit
		o.OpenDebt = OpenDebt{
			Ref:     l.Ref,
			Date:    l.Since,
			Units:   max(l.Units, -l.Units),
			Account: l.Of,
			Fund:    l.Fund,
			Who:     l.Who,
		}

		x.byRef[o.Ref] = append(x.byRef[o.Ref], o)
		x.ByAmount[o.Units] = append(x.ByAmount[o.Units], o)
		for _, word := range banktext.NameWords(o.Who).Words() {
			x.byWord[wordKey(word)] = append(x.byWord[wordKey(word)], o)
		}
	}
	return x
}

// wordKey returns the start of a word, so that a long word is found even if a bank has cut it off.
func wordKey(word string) string {
	letters := []rune(word)
	return string(letters[:min(len(letters), books.MinCutName)])
}

// Named returns the debt that an answer names, or nil.
func (x *DebtIndex) Named(a Answer) *Debt {
	found := x.byRef[a.Settles]
	if len(found) == 0 && x.Guessed != nil {
		return x.Guessed.Named(a)
	}
	if a.What != AsOwed || len(found) == 0 {
		return nil
	}
	at := slices.IndexFunc(found, func(o *Debt) bool { return o.Account == a.Account && o.Fund == a.Fund })
	if at < 0 && len(found) > 1 { // the entry has debts in several accounts or funds
		return nil
	}
	return found[max(at, 0)]
}

// MayBeUnpaid returns the guessed debts whose account and fund still owe at least their amount. The
// payment that reports match with such a debt may be for one of those that seem open.
func (x *DebtIndex) MayBeUnpaid(guessed []*Debt) []*Debt {
	return slices.DeleteFunc(slices.Clone(guessed), func(o *Debt) bool {
		var owed int64
		for _, l := range x.Lines {
			if l.Of == o.Account && l.Fund == o.Fund {
				owed += l.Units
			}
		}
		return owed < o.Units
	})
}

// IsOpenFor reports whether a line's money goes the way that would settle the debt.
func (o *Debt) IsOpenFor(l *Line) bool { return o.Units > 0 && o.Incoming == (l.Units > 0) }

// OfPayee returns the open debts of a line's payee. alias is the name that a rule gives the payee.
func (x *DebtIndex) OfPayee(l *Line, alias string) []*Debt {
	return x.find(l, alias, func(name string) bool { return GradeName(name, l, alias) >= Likely })
}

// OfCutName returns the open debts that fit a line only if the bank has cut a name off. They may be
// somebody else's, so they are offered to the user, but never suggested.
func (x *DebtIndex) OfCutName(l *Line, alias string) []*Debt {
	return x.find(l, alias, func(name string) bool { return GradeName(name, l, alias) < Likely && l.MayName(name, alias) })
}

// find returns the open debts whose names fit, among those that share a [wordKey] with a line or alias.
func (x *DebtIndex) find(l *Line, alias string, fits func(name string) bool) (found []*Debt) {
	if len(x.byWord) == 0 {
		return nil
	}
	for _, word := range slices.Concat(l.Said.Words(), banktext.NameWords(alias).Words()) {
		found = append(found, x.byWord[wordKey(word)]...)
	}
	return slices.DeleteFunc(JoinDebts(found), func(o *Debt) bool { return !o.IsOpenFor(l) || !fits(o.Who) })
}

// OfEither returns the open debts of the payees of two lines, oldest first. alias applies to l.
func (x *DebtIndex) OfEither(l *Line, alias string, other *Line) []*Debt {
	return JoinDebts(x.OfPayee(l, alias), x.OfPayee(other, ""))
}

// JoinDebts returns the distinct debts of some lists, oldest first.
func JoinDebts(lists ...[]*Debt) []*Debt {
	found := slices.Concat(lists...)
	slices.SortFunc(found, func(a, b *Debt) int { return a.position - b.position })
	return slices.Compact(found)
}

// Choose picks the debt for an answer that names none, as [books.ChooseDebt] does, and deducts the
// payment from it. It returns the debt's reference, or "" if reports are to guess. It returns
// [books.NoDebt] if they might guess another payee's debt.
func (x *DebtIndex) Choose(a Answer, date book.Date, units int64) string {
	var open []books.ReportLine
	for _, l := range x.Lines {
		o := x.Named(Answer{What: AsOwed, Account: l.Of, Fund: l.Fund, Settles: l.Ref})
		if l.Of == a.Account && l.Fund == a.Fund && l.Units > 0 && o.Units > 0 {
			l.Units = o.Units
			open = append(open, l)
		}
	}
	if open == nil { // an earlier line of the statement may create the debt
		return ""
	}

	// The index has no payable accounts, and the other classes are treated alike.
	a.Settles = books.ChooseDebt(open, book.Liability, a.Who, date, units)
	if o := x.Named(a); o != nil {
		o.Units -= units
	}

	isOthers := func(o books.ReportLine) bool { return books.DifferentPayees(books.Creditor(&o), a.Who) }
	lacksName := func(o books.ReportLine) bool { return books.Creditor(&o) == "" }
	if a.Settles == "" && slices.ContainsFunc(open, isOthers) && !slices.ContainsFunc(open, lacksName) {
		return books.NoDebt
	}
	return a.Settles
}
