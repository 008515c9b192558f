package model

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/banktext"
)

// Debt is an open bill, invoice, loan or credit, which a line may settle.
type Debt struct {
	Ref     string
	Date    book.Date
	Units   int64 // what is outstanding after the lines of this run, without a sign
	Account string
	Fund    string
	Who     string // the private name of the debtor or creditor

	Incoming bool // Incoming money settles the debt.
	IsCredit bool // The debt is an overpayment or a credit note that is to be refunded.
	// Guessed is set if the debt counts as paid only because reports guess which debt a payment settled.
	Guessed bool
	// covered is set with Guessed if the account owes too little for that guess to be wrong.
	covered bool

	position int // its index among the debts, sorted by date
}

// Answer returns the answer that settles a debt.
func (o *Debt) Answer(who string) Answer {
	return Answer{What: AsOwed, Who: who, Account: o.Account, Fund: o.Fund, Settles: o.Ref}
}

// IsOpenFor reports whether a line's money goes the way that would settle the debt.
func (o *Debt) IsOpenFor(l *Line) bool { return o.Units > 0 && o.Incoming == (l.Units > 0) }

// DebtIndex holds a book's open debts. Each list is oldest first.
type DebtIndex struct {
	All      []*Debt
	byRef    map[string][]*Debt
	byAmount map[int64][]*Debt  // by each amount that they have had in this run
	byWord   map[string][]*Debt // by the [wordKey] of each word of their names and references
}

// NewDebtIndex indexes the open debts of a report, and those that it only guesses to be paid.
func NewDebtIndex(open, guessed []books.ReportLine) *DebtIndex {
	type cell struct{ account, fund string }
	owed := map[cell]int64{}
	isOpen, isGuessed := map[string]bool{}, map[string]bool{}
	for _, l := range guessed {
		isGuessed[l.Ref] = true
	}
	lines := slices.Clone(guessed)
	for _, l := range open {
		owed[cell{l.Of, l.Fund}] += l.Units
		isOpen[l.Ref] = true
		if !isGuessed[l.Ref] { // The guessed amount is the larger.
			lines = append(lines, l)
		}
	}
	slices.SortStableFunc(lines, func(a, b books.ReportLine) int { return cmp.Compare(a.Since, b.Since) })

	x := &DebtIndex{
		byRef:    map[string][]*Debt{},
		byAmount: map[int64][]*Debt{},
		byWord:   map[string][]*Debt{},
	}
	for i, l := range lines {
		isCredit := l.Units < 0
		x.add(&Debt{
			Ref:      l.Ref,
			Date:     l.Since,
			Units:    max(l.Units, -l.Units),
			Account:  l.Of,
			Fund:     l.Fund,
			Who:      l.Who,
			Incoming: (l.What == string(report.Owed)) != isCredit,
			IsCredit: isCredit,
			Guessed:  isGuessed[l.Ref],
			covered:  !isOpen[l.Ref] && owed[cell{l.Of, l.Fund}] < l.Units,
			position: i,
		})
	}
	return x
}

func (x *DebtIndex) add(o *Debt) {
	x.All = append(x.All, o)
	x.byRef[o.Ref] = append(x.byRef[o.Ref], o)
	x.byAmount[o.Units] = append(x.byAmount[o.Units], o)
	for _, word := range append(books.PayeeWords(o.Who), banktext.PhraseOf(o.Ref).Words()...) {
		x.byWord[wordKey(word)] = append(x.byWord[wordKey(word)], o)
	}
}

// wordKey returns the start of a word, so that a long word is found even if a bank has cut it off.
func wordKey(word string) string {
	letters := []rune(word)
	return string(letters[:min(len(letters), books.MinCutName)])
}

// Reduce takes a payment off a debt.
func (x *DebtIndex) Reduce(o *Debt, units int64) {
	o.Units -= min(units, o.Units)
	x.byAmount[o.Units] = append(x.byAmount[o.Units], o)
}

// Named returns the debt that an answer names, or nil.
func (x *DebtIndex) Named(a Answer) *Debt {
	found := x.byRef[a.Settles]
	if a.What != AsOwed || len(found) == 0 {
		return nil
	}
	at := slices.IndexFunc(found, func(o *Debt) bool { return o.Account == a.Account && o.Fund == a.Fund })
	if at < 0 && len(found) > 1 { // the entry has debts in several accounts or funds
		return nil
	}
	return found[max(at, 0)]
}

// OpenFor returns the debts with a reference that a line can settle. An entry has several if it is owed in
// several accounts or funds.
func (x *DebtIndex) OpenFor(l *Line, ref string) []*Debt {
	return slices.DeleteFunc(slices.Clone(x.byRef[ref]), func(o *Debt) bool { return !o.IsOpenFor(l) })
}

// candidates returns the debts that a line may settle: those with its amount, those whose references it
// quotes, and those with a name like its own or one of some others.
func (x *DebtIndex) candidates(l *Line, names []string) []*Debt {
	if len(x.All) == 0 {
		return nil
	}
	found := slices.DeleteFunc(slices.Clone(x.byAmount[l.Size()]), func(o *Debt) bool { return o.Units != l.Size() })
	for _, ref := range l.Raised {
		found = append(found, x.byRef[ref]...)
	}

	// The fee of a gift has the donor's name, but pays none of the donor's debts.
	if slices.Contains([]string{bank.KindPayment, bank.KindRefund, bank.KindAsk}, l.Kind) {
		var sharing []*Debt
		for _, word := range books.PayeeWords(strings.Join(append([]string{l.Party(), l.Text}, names...), " ")) {
			sharing = append(sharing, x.byWord[wordKey(word)]...)
		}
		for _, o := range distinctDebts(sharing) {
			if o.IsOpenFor(l) && !o.covered && (l.MayName(o.Who, names...) || l.Quotes(o.Ref)) {
				found = append(found, o)
			}
		}
	}
	return slices.DeleteFunc(distinctDebts(found), func(o *Debt) bool { return !o.IsOpenFor(l) })
}

// distinctDebts sorts debts by age, and removes the repeated ones.
func distinctDebts(debts []*Debt) []*Debt {
	slices.SortFunc(debts, func(a, b *Debt) int { return a.position - b.position })
	return slices.Compact(debts)
}
