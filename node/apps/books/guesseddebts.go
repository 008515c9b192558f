package books

import (
	"maps"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
)

// guessedDebts returns the debts that reports match with a payment only by a guess that may be wrong.
// Each has the amount that would be outstanding without any guess.
func (v *bookView) guessedDebts() (all []report.Open) {
	payments := report.Payments(v.Book, endOfDays)
	doubted := map[int]bool{}
	for _, p := range payments {
		if p.Guessed && v.mayBeMisallocated(&p) {
			for _, debt := range p.Settled[len(v.namedDebts(&p)):] {
				doubted[debt] = true
			}
		}
	}

	unpaid := v.unpaidByLinks(payments)
	for _, debt := range slices.Sorted(maps.Keys(doubted)) {
		cells := slices.Compact(v.debtCells(v.Body(debt), 1))
		if len(cells) != 1 || unpaid[debt] <= 0 { // a payment cannot tell several accounts or funds apart
			continue
		}
		all = append(all, report.Open{
			Account:     cells[0].Account,
			Fund:        cells[0].Fund,
			Transaction: debt,
			Units:       unpaid[debt],
			Class:       v.Account(cells[0].Account).Class,
		})
	}
	return all
}

// mayBeMisallocated reports whether the book's check asks about a payment, or compares its private names.
func (v *bookView) mayBeMisallocated(p *report.Payment) bool {
	t := v.Body(p.Transaction)
	return v.needsReview(t, p) && (v.doubtAbout(t, p) != "" || v.hasPrivateNames(t, p))
}

// namedDebts returns the debts that a payment settles for certain, and not by a guess. They are at
// the start of p.Settled.
func (v *bookView) namedDebts(p *report.Payment) []int {
	if !p.Guessed {
		return p.Settled
	}
	named := p.Debts
	if debt, ok := v.linkedDebt(p.Transaction, endOfDays); ok && named == nil {
		named = []int{debt}
	}

	versions := v.clearing()
	for i, debt := range p.Settled {
		if !slices.ContainsFunc(named, func(n int) bool { return versions.Original(n) == versions.Original(debt) }) {
			return p.Settled[:i]
		}
	}
	return p.Settled
}

// unpaidByLinks returns the amount of each matched debt, less the payments that name it.
func (v *bookView) unpaidByLinks(payments []report.Payment) map[int]int64 {
	unpaid := map[int]int64{}
	for _, p := range payments {
		for _, debt := range p.Settled {
			unpaid[debt] = v.debtChange(v.Body(debt))
		}
	}

	for _, p := range payments {
		rest := -v.debtChange(v.Body(p.Transaction))
		for _, debt := range v.namedDebts(&p) {
			share := min(rest, unpaid[debt])
			unpaid[debt] -= share
			rest -= share
		}
	}
	return unpaid
}

// payableItems returns the open items of any version of a transaction, for a payment that names it. If the
// payment needs more than is open, they include the amount that only a guess settles, with a warning.
func (v *bookView) payableItems(plan *BookActed, named int, n *NewTransaction) []report.Open {
	versions := v.clearing()
	isOther := func(o report.Open) bool { return versions.Original(o.Transaction) != versions.Original(named) }
	open := slices.DeleteFunc(report.Owing(v.Book, endOfDays), isOther)

	coversAmount := func(o report.Open) bool {
		units, err := n.units(v.asset(o.Account))
		return n.hasAmount() && (err != nil || units <= o.Units)
	}
	if slices.ContainsFunc(open, coversAmount) || n.Debt == DebtBorrow || n.Debt == DebtLend {
		return open
	}

	guessed := slices.DeleteFunc(v.guessedDebts(), isOther)
	if len(guessed) == 0 {
		return open
	}

	const advice = `. Check that payment under "To do"`
	ref := v.Body(named).Ref
	if !n.hasAmount() && len(open) > 0 {
		plan.Warnings = append(plan.Warnings,
			"this pays only the rest of entry "+ref+", because reports guessed that another payment settles a part of it"+advice)
		return open
	}
	plan.Warnings = append(plan.Warnings, "reports guessed that another payment settles entry "+ref+advice)
	return guessed
}

// payInPlaceOf accepts a payment for a debt that is already paid, if the earlier payment may have been an
// instalment of an older debt. It fills in n, but names no debt, so that reports give the money to the
// older debt and the book's check asks about it. It reports whether it has accepted the payment.
func (v *bookView) payInPlaceOf(plan *BookActed, debt int, n *NewTransaction, account *string) bool {
	cells := slices.Compact(v.debtCells(v.Body(debt), 1))
	if len(cells) != 1 || (n.Debt != DebtRepay && n.Debt != DebtCollect) {
		return false
	}
	at := cells[0]
	if !v.fitsName(at.Account, *account) || !v.fitsName(at.Fund, n.Fund) {
		return false
	}

	refs, linked := v.linkedByPayee(debt)
	units := linked
	if n.hasAmount() {
		var err error
		if units, err = n.units(v.asset(at.Account)); err != nil {
			return false
		}
	}
	if refs == nil || units > min(linked, v.owedBefore(debt, at)) {
		return false
	}

	*account = at.Account.String()
	n.Fund = at.Fund.String()
	if !n.hasAmount() {
		n.Units = units
	}
	plan.Warnings = append(plan.Warnings, "entry "+v.Body(debt).Ref+" is already settled by "+listRefs(refs)+
		", which may have been meant for an older debt. Check that you are not booking the same payment twice")
	return true
}

// linkedByPayee returns the references and the sum of the payments that [ChooseDebt] may have linked to a
// debt. The ledger does not record who made a link, so these are the unconfirmed payments with a payee.
func (v *bookView) linkedByPayee(debt int) (refs []string, units int64) {
	versions := v.clearing()
	for _, p := range report.Payments(v.Book, endOfDays) {
		t := v.Body(p.Transaction)
		namesDebt := len(p.Debts) == 1 && versions.Original(p.Debts[0]) == versions.Original(debt)
		if namesDebt && !p.Confirmed && t.Recipient != "" && !report.IsImported(t.Ref) {
			refs = append(refs, t.Ref)
			units -= v.debtChange(t)
		}
	}
	return refs, units
}

// owedBefore returns the outstanding amount of the debts in an account and fund that are no newer than
// a debt, and may have its creditor.
func (v *bookView) owedBefore(debt int, at book.Cell) (units int64) {
	named := v.Body(debt)
	for _, o := range report.Owing(v.Book, endOfDays) {
		other := v.Body(o.Transaction)
		inCell := o.Account == at.Account && o.Fund == at.Fund
		if inCell && dayOf(other) <= dayOf(named) && !DifferentPayees(v.creditorOf(other), v.creditorOf(named)) {
			units += o.Units
		}
	}
	return units
}
