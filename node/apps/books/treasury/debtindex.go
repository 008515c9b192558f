package treasury

import (
	"cmp"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/banktext"
)

// OpenDebt is a bill, an invoice, a loan or a refund that is due, which a line may settle. It is an
// alias, because node/api must not grow.
type OpenDebt = struct {
	Ref     string    `json:"ref"`
	Date    book.Date `json:"date"`
	Amount  string    `json:"amount"` // what is outstanding, without a sign
	Units   int64     `json:"units"`  // Amount in the asset's smallest units
	Account string    `json:"account"`
	Fund    string    `json:"fund"`
	Who     string    `json:"-"`
}

// openDebt is an [OpenDebt] whose Units are reduced as the lines of this run settle it.
type openDebt struct {
	OpenDebt
	incoming  bool  // Incoming money settles the debt.
	isCredit  bool  // The debt is an overpayment or a credit note that is to be refunded.
	suggested int64 // the part of Units that waiting lines would settle
	isGuess   bool  // A waiting line is guessed to settle the debt.
	position  int   // its index among the debts, sorted by date
}

func (o *openDebt) available() int64 { return o.Units - o.suggested }

// isDueBy reports whether a line can be the debt's payment, judging by their dates. A bill is often dated a
// few days after its direct debit, and a line that quotes its reference may pay it in advance.
func (o *openDebt) isDueBy(l *line) bool {
	return o.Date <= l.Date.AddDays(bankfeed.DaysApart) || l.said.Has(banktext.PhraseOf(o.Ref))
}

// preferEarlier returns those of some debts that are not dated after a line, or else those that are due by it.
func preferEarlier(debts []*openDebt, l *line) []*openDebt {
	if earlier := slices.DeleteFunc(slices.Clone(debts), func(o *openDebt) bool { return o.Date > l.Date }); len(earlier) > 0 {
		return earlier
	}
	return slices.DeleteFunc(slices.Clone(debts), func(o *openDebt) bool { return !o.isDueBy(l) })
}

// exceedsAll reports whether a line has more money than some debts together, so that it is no part payment.
func exceedsAll(l *line, debts []*openDebt) bool {
	rest := l.size()
	for _, o := range debts {
		rest -= o.Units
	}
	return rest > 0
}

// debtAnswer returns the answer that settles a debt.
func debtAnswer(o OpenDebt, who string) Answer {
	return Answer{What: AsOwed, Who: who, Account: o.Account, Fund: o.Fund, Settles: o.Ref}
}

// debtIndex holds a book's open debts. Each list is oldest first.
type debtIndex struct {
	lines    []books.ReportLine // the debts before this run's lines
	byRef    map[string][]*openDebt
	byAmount map[int64][]*openDebt
	byWord   map[string][]*openDebt // by the [wordKey] of each word of their names
	exact    map[*line]*openDebt    // see classifier.reserveDebts

	// guessed holds the debts that count as paid only because reports guess which debt a payment
	// settled. They are offered to the user, but never suggested.
	guessed *debtIndex
}

func newDebtIndex(lines []books.ReportLine) *debtIndex {
	x := &debtIndex{
		lines:    lines,
		byRef:    map[string][]*openDebt{},
		byAmount: map[int64][]*openDebt{},
		byWord:   map[string][]*openDebt{},
		exact:    map[*line]*openDebt{},
	}
	byDate := func(a, b books.ReportLine) int { return cmp.Compare(a.Since, b.Since) }
	for i, l := range slices.SortedStableFunc(slices.Values(lines), byDate) {
		o := &openDebt{isCredit: l.Units < 0, position: i}
		o.incoming = (l.What == string(report.Owed)) != o.isCredit
		o.OpenDebt = OpenDebt{
			Ref:     l.Ref,
			Date:    l.Since,
			Units:   max(l.Units, -l.Units),
			Account: l.Of,
			Fund:    l.Fund,
			Who:     l.Who,
		}

		x.byRef[o.Ref] = append(x.byRef[o.Ref], o)
		x.byAmount[o.Units] = append(x.byAmount[o.Units], o)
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

// named returns the debt that an answer names, or nil.
func (x *debtIndex) named(a Answer) *openDebt {
	found := x.byRef[a.Settles]
	if len(found) == 0 && x.guessed != nil {
		return x.guessed.named(a)
	}
	if a.What != AsOwed || len(found) == 0 {
		return nil
	}
	at := slices.IndexFunc(found, func(o *openDebt) bool { return o.Account == a.Account && o.Fund == a.Fund })
	if at < 0 && len(found) > 1 { // the entry has debts in several accounts or funds
		return nil
	}
	return found[max(at, 0)]
}

// mayBeUnpaid returns the guessed debts whose account and fund still owe at least their amount. The
// payment that reports match with such a debt may be for one of those that seem open.
func (x *debtIndex) mayBeUnpaid(guessed []*openDebt) []*openDebt {
	return slices.DeleteFunc(slices.Clone(guessed), func(o *openDebt) bool {
		var owed int64
		for _, l := range x.lines {
			if l.Of == o.Account && l.Fund == o.Fund {
				owed += l.Units
			}
		}
		return owed < o.Units
	})
}

// isOpenFor reports whether a line's money goes the way that would settle the debt.
func (o *openDebt) isOpenFor(l *line) bool { return o.Units > 0 && o.incoming == (l.Units > 0) }

// ofPayee returns the open debts of a line's payee. alias is the name that a rule gives the payee.
func (x *debtIndex) ofPayee(l *line, alias string) []*openDebt {
	return x.find(l, alias, func(name string) bool { return gradeName(name, l, alias) >= likely })
}

// ofCutName returns the open debts that fit a line only if the bank has cut a name off. They may be
// somebody else's, so they are offered to the user, but never suggested.
func (x *debtIndex) ofCutName(l *line, alias string) []*openDebt {
	return x.find(l, alias, func(name string) bool { return gradeName(name, l, alias) < likely && l.mayName(name, alias) })
}

// find returns the open debts whose names fit, among those that share a [wordKey] with a line or alias.
func (x *debtIndex) find(l *line, alias string, fits func(name string) bool) (found []*openDebt) {
	if len(x.byWord) == 0 {
		return nil
	}
	for _, word := range slices.Concat(l.said.Words(), banktext.NameWords(alias).Words()) {
		found = append(found, x.byWord[wordKey(word)]...)
	}
	return slices.DeleteFunc(joinDebts(found), func(o *openDebt) bool { return !o.isOpenFor(l) || !fits(o.Who) })
}

// ofEither returns the open debts of the payees of two lines, oldest first. alias applies to l.
func (x *debtIndex) ofEither(l *line, alias string, other *line) []*openDebt {
	return joinDebts(x.ofPayee(l, alias), x.ofPayee(other, ""))
}

// joinDebts returns the distinct debts of some lists, oldest first.
func joinDebts(lists ...[]*openDebt) []*openDebt {
	found := slices.Concat(lists...)
	slices.SortFunc(found, func(a, b *openDebt) int { return a.position - b.position })
	return slices.Compact(found)
}

// choose picks the debt for an answer that names none, as [books.ChooseDebt] does, and deducts the
// payment from it. It returns the debt's reference, or "" if reports are to guess. It returns
// [books.NoDebt] if they might guess another payee's debt.
func (x *debtIndex) choose(a Answer, date book.Date, units int64) string {
	var open []books.ReportLine
	for _, l := range x.lines {
		o := x.named(Answer{What: AsOwed, Account: l.Of, Fund: l.Fund, Settles: l.Ref})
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
	if o := x.named(a); o != nil {
		o.Units -= units
	}

	isOthers := func(o books.ReportLine) bool { return books.DifferentPayees(books.Creditor(&o), a.Who) }
	lacksName := func(o books.ReportLine) bool { return books.Creditor(&o) == "" }
	if a.Settles == "" && slices.ContainsFunc(open, isOthers) && !slices.ContainsFunc(open, lacksName) {
		return books.NoDebt
	}
	return a.Settles
}
