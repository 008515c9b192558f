package books

import (
	"fmt"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// RepeatedOpening is an account and a fund with more than one opening balance.
type RepeatedOpening struct {
	Account string     `json:"account"`
	Fund    string     `json:"fund"`
	Asset   book.Asset `json:"asset"`
	Refs    []string   `json:"refs"` // in log order
}

// openingKey identifies a balance that should be opened only once.
type openingKey struct {
	book.Cell
	// debit is the direction. A stored amount in the other direction is an adjustment, and no repeat.
	debit bool
	debt  string // tells apart the bills or loans that share an account
}

// openingKeys returns the balances that a transaction opens. Adjustments, balances that are brought
// forward and issues of a resource have the same type, but open nothing.
func (v *bookView) openingKeys(t *book.Transaction) (keys []openingKey) {
	if t.Type != book.Opening || t.Adjusts != nil || report.BringsForward(v.Book, t) {
		return nil
	}
	for _, m := range t.Moves {
		if v.Label(m.From) == ResourceIssued || v.Label(m.To) == ResourceIssued {
			continue
		}
		for _, account := range []record.ContentID{m.From, m.To} {
			key := openingKey{Cell: book.Cell{Account: account, Fund: m.Fund}, debit: account == m.To}
			class := v.Account(account).Class
			if class == book.Liability || class == book.Receivable {
				key.debt = t.Donor + t.Recipient + t.Purpose
			}
			if class.Carried() && !slices.Contains(keys, key) {
				keys = append(keys, key)
			}
		}
	}
	return keys
}

// openings returns the references of the opening balances that are not reversed, and the keys that
// have several.
func (v *bookView) openings() (refs map[openingKey][]string, repeated []openingKey) {
	refs = map[openingKey][]string{}
	for i := range v.Transactions() {
		for _, key := range v.openingKeys(v.Body(i)) {
			if v.Transaction(i).Reversed {
				break
			}
			refs[key] = append(refs[key], v.Body(i).Ref)
			if len(refs[key]) == 2 {
				repeated = append(repeated, key)
			}
		}
	}
	return refs, repeated
}

func (v *bookView) repeatedOpenings() (all []RepeatedOpening) {
	refs, repeated := v.openings()
	for _, key := range repeated {
		all = append(all, RepeatedOpening{
			Account: v.Label(key.Account),
			Fund:    v.Label(key.Fund),
			Asset:   v.asset(key.Account),
			Refs:    refs[key],
		})
	}
	return all
}

// refuseSecondOpening refuses a new transaction that opens a balance for the second time, because the
// count would add the two.
func (v *bookView) refuseSecondOpening(t *book.Transaction) error {
	if v.hasRef(t.Ref) { // the count tells a repeated request from a conflict
		return nil
	}
	keys := v.openingKeys(t)
	if len(keys) > 0 && t.Replaces != nil {
		replaced, _ := v.FindID(*t.Replaces)
		kept := v.openingKeys(v.Body(replaced))
		keys = slices.DeleteFunc(keys, func(key openingKey) bool {
			return slices.ContainsFunc(kept, func(was openingKey) bool { return was.Cell == key.Cell && was.debt == key.debt })
		})
	}
	if len(keys) == 0 {
		return nil
	}

	refs, _ := v.openings()
	for _, key := range keys {
		opposite := key
		opposite.debit = !key.debit
		if earlier := slices.Concat(refs[key], refs[opposite]); len(earlier) > 0 {
			return problem.Refuse(problem.ClassFailure, "second-opening", "change that balance instead",
				"%s already has an opening balance for %s: entry %s (%s)",
				v.Label(key.Account), v.Label(key.Fund), earlier[0], v.describeEntry(earlier[0])).
				Try(problem.CorrectOpening, v.Short(), v.Label(key.Account))
		}
	}
	return nil
}

// laterOpenings warns of the opening balances that are dated within a year after the end of a period. An
// import opens an account just before its first movement, which can be months late for a savings account.
func (v *bookView) laterOpenings(end book.Date) (warnings []string) {
	for _, o := range v.openingsDuring(Days{Since: end.AddDays(1), Until: end.AddMonths(12)}) {
		text := fmt.Sprintf("%s has an opening balance dated %s, which this period leaves out", o.account, inEnglish().Day(o.date))
		if end > v.Closed() {
			text += ". If the money was there earlier, correct that date before you close the period"
		}
		warnings = append(warnings, text)
	}
	return warnings
}

// firstDayOfFlows returns the day from which an annual report counts a period's income and
// spending, and before which money is brought forward. That is the period's first day, except in a
// book's first year: if the book begins with opening balances, it is the day after the last opening
// balance that precedes every other entry.
func (v *bookView) firstDayOfFlows(period Days) book.Date {
	firstOther := endOfDays
	var openings []book.Date
	cancelled := v.cancelledOnTheirDate()
	for i := range v.Transactions() {
		if cancelled[i] {
			continue
		}
		t := v.Body(i)
		date := t.Date
		if date < period.Since {
			return period.Since
		}
		if t.Type == book.Correction {
			target, _ := v.FindID(*t.Target) // an accepted correction's target exists
			t = v.Body(target)
		}
		if len(v.openingKeys(t)) > 0 {
			openings = append(openings, date)
		} else {
			firstOther = min(firstOther, date)
		}
	}

	first := period.Since
	// Without other entries up to the period's end, the opening balances belong to a later year.
	if firstOther > period.Until {
		return first
	}
	for _, date := range openings {
		if date < firstOther {
			first = max(first, date.AddDays(1))
		}
	}
	return first
}

// cancelledOnTheirDate returns the transactions whose reversal has the same date, and those reversals.
// Such a pair changes no day's balance.
func (v *bookView) cancelledOnTheirDate() map[int]bool {
	cancelled := map[int]bool{}
	for i := range v.Transactions() {
		t := v.Body(i)
		if t.Type != book.Correction {
			continue
		}
		if target, _ := v.FindID(*t.Target); v.Body(target).Date == t.Date {
			cancelled[i] = true
			cancelled[target] = true
		}
	}
	return cancelled
}

// openingsWithin returns a note for each opening balance that is dated within a period, and is not
// brought forward. It returns none once the day before the period is closed.
func (v *bookView) openingsWithin(period Days) (notes []string) {
	eve := period.Since.AddDays(-1)
	if eve <= v.Closed() {
		return nil
	}
	for _, o := range v.openingsDuring(Days{Since: v.firstDayOfFlows(period), Until: period.Until}) {
		notes = append(notes, fmt.Sprintf("The opening balance of %s is dated %s, so it is not under “Brought forward”. "+
			"If the money was there on %s, give it that date before you close any month.",
			o.account, inEnglish().Day(o.date), inEnglish().Day(eve)))
	}
	return notes
}

// openingDay is a day on which a holding account has an opening balance, for one fund or several.
type openingDay struct {
	account string
	date    book.Date
}

func (v *bookView) openingsDuring(period Days) (all []openingDay) {
	for i := range v.Transactions() {
		t := v.Body(i)
		if !period.contains(t.Date) {
			continue
		}
		for _, key := range v.openingKeys(t) {
			o := openingDay{v.Label(key.Account), t.Date}
			holdsMoney := key.debit && v.Account(key.Account).Class == book.Holding
			if holdsMoney && !v.Transaction(i).Reversed && !slices.Contains(all, o) {
				all = append(all, o)
			}
		}
	}
	return all
}
