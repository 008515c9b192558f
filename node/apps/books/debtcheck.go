package books

import (
	"cmp"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
)

// DebtPayment is a payment whose debt the treasurer should confirm or change, with a [NewAllocation].
type DebtPayment struct {
	Ref   string    `json:"ref"`
	Date  book.Date `json:"date"`
	Debts []string  `json:"debts,omitempty"` // the references of the debts that reports match it with
	// Doubt is no-debt, other-payee, later-debt or guessed. It is empty if the only open question is
	// whether the private names agree, which is no finding.
	Doubt string `json:"doubt,omitempty"`
	// Entries describes the payment and its debts by reference if Doubt is empty. Otherwise they are in
	// [BookCheck.Entries].
	Entries map[string]string `json:"entries,omitempty"`
}

// Values of a [DebtPayment]'s Doubt.
const (
	DoubtNoDebt     = "no-debt"
	DoubtOtherPayee = "other-payee"
	DoubtLaterDebt  = "later-debt"
	DoubtGuessed    = "guessed"
)

// Describe says why a payment is doubtful.
func (p DebtPayment) Describe() string {
	payment := "entry " + p.Ref
	switch p.Doubt {
	case DoubtNoDebt:
		return payment + " settles no debt, so it is listed as its payee's credit"
	case DoubtOtherPayee:
		return payment + " settles somebody else's debt: " + listRefs(p.Debts)
	case DoubtLaterDebt:
		return payment + " settles a debt that is dated after it: " + listRefs(p.Debts)
	}
	return payment + " names no debt, so reports guess that it settles " + listRefs(p.Debts)
}

// debtPayments returns the payments that are doubtful, or that have private names to compare.
func (v *bookView) debtPayments() (all []DebtPayment) {
	for _, p := range report.Payments(v.Book, endOfDays) {
		t := v.Body(p.Transaction)
		if !v.needsReview(t, &p) {
			continue
		}

		one := DebtPayment{Ref: t.Ref, Date: dayOf(t), Debts: v.refsOf(p.Settled), Doubt: v.doubtAbout(t, &p)}
		if one.Doubt == "" {
			if !v.hasPrivateNames(t, &p) {
				continue
			}
			one.Entries = map[string]string{t.Ref: v.describeEntry(t.Ref)}
			for _, ref := range one.Debts {
				one.Entries[ref] = v.describeEntry(ref)
			}
		}
		all = append(all, one)
	}
	return all
}

// needsReview reports whether the book's check looks at a payment's debts.
func (v *bookView) needsReview(t *book.Transaction, p *report.Payment) bool {
	return !p.Confirmed && (t.Settles != nil || v.shouldNameDebt(t))
}

// hasPrivateNames reports whether only the vault can compare the names of a payment and its debts.
func (v *bookView) hasPrivateNames(t *book.Transaction, p *report.Payment) bool {
	// The vault has the bank's text of an imported entry, which may name the payee.
	hasName := t.Recipient != "" || report.IsImported(t.Ref)
	return hasName && slices.ContainsFunc(p.Settled, func(debt int) bool {
		creditor := v.creditorOf(v.Body(debt))
		return creditor != "" && (t.Recipient == "" || IsPrivateID(t.Recipient) || IsPrivateID(creditor))
	})
}

// doubtAbout returns the doubt that the ledger alone raises about a payment, or "".
func (v *bookView) doubtAbout(t *book.Transaction, p *report.Payment) string {
	namesNone := p.Debts == nil
	anyDebt := func(is func(debt *book.Transaction) bool) bool {
		return slices.ContainsFunc(p.Settled, func(i int) bool { return is(v.Body(i)) })
	}
	isOthers := func(debt *book.Transaction) bool { return DifferentPayees(v.creditorOf(debt), t.Recipient) }
	isLater := func(debt *book.Transaction) bool { return debt.Type != book.Opening && dayOf(debt) > dayOf(t) }
	lacksName := func(debt *book.Transaction) bool {
		if t.Recipient != "" {
			return debt.Recipient == ""
		}
		// The vault has the bank's text of an imported entry, which may name the payee.
		return v.creditorOf(debt) != "" && !report.IsImported(t.Ref)
	}
	hasOtherAmount := func(debt *book.Transaction) bool { return v.debtChange(debt) != -v.debtChange(t) }
	isUnsure := p.Ambiguous || p.OnAccount || anyDebt(lacksName) || anyDebt(hasOtherAmount)

	switch {
	case namesNone && p.Settled == nil:
		return DoubtNoDebt
	case anyDebt(isOthers):
		return DoubtOtherPayee
	case anyDebt(isLater) && (namesNone || !p.Guessed):
		return DoubtLaterDebt
	case namesNone && isUnsure:
		return DoubtGuessed
	}
	return ""
}

// debtChange returns the amount by which a transaction increases the debts.
func (v *bookView) debtChange(t *book.Transaction) (units int64) {
	changes := map[book.Cell]int64{}
	v.addDebts(changes, t)
	for _, change := range changes {
		units += change
	}
	return units
}

// dayOf returns the day on which a transaction's money moved.
func dayOf(t *book.Transaction) book.Date {
	return cmp.Or(t.Happened, t.Date)
}

// guessedPayments returns the references of the payments whose debts a report on some days guesses.
func (v *bookView) guessedPayments(days Days) (refs []string) {
	for _, p := range report.Payments(v.Book, days.Until) {
		inPeriod := func(i int) bool { return days.contains(v.Body(i).Date) }
		if p.Guessed && (inPeriod(p.Transaction) || slices.ContainsFunc(p.Settled, inPeriod)) {
			refs = append(refs, v.Body(p.Transaction).Ref)
		}
	}
	return refs
}

// guessNotes returns the note that tells a report's reader about its guesses, if it has any.
func (r *BookReport) guessNotes() []string {
	if r.Guessed == nil {
		return nil
	}
	return []string{"This report guessed which debts are settled by " + listRefs(r.Guessed) + ": those with the same public name, or else the oldest."}
}
