package report

import (
	"slices"
	"sort"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
)

// The states of a [Reconciliation].
const (
	Agrees  = "agrees"
	Differs = "differs"
	Changed = "changed" // it agreed, but its cleared entries have been altered since
)

// These bound the work and the output that another party's book can cause.
const (
	maxDetailed = 240 // an account's newest assertions, for which entries are compared and listed
	maxListed   = 200 // entries in one list
)

// Reconciliation compares a balance assertion with today's book, by clearing date.
type Reconciliation struct {
	*book.Assertion
	State      string
	Difference int64 // the asserted balance minus the cleared balance
	Superseded bool  // a newer assertion has the same account and day
	// Uncleared lists the postings that are dated up to the assertion's day, but had not cleared
	// by then.
	Uncleared []Posting
	ChangedBy []int // the transactions that were added, reversed or cleared differently

	before int // the number of transactions that precede the assertion
}

// Review examines a book by date. Verdicts follow the order of the log, which depends on the order in
// which statements happened to be imported.
type Review struct {
	*Clearing
	Reconciliations []Reconciliation              // one for each assertion, in log order
	Openings        map[record.ContentID]*Opening // by account

	postings    map[record.ContentID][]Posting
	cleared     map[record.ContentID]*dailyBalances
	agreesUntil map[record.ContentID]book.Date
}

// ReviewOf reconciles a book's assertions.
func ReviewOf(v *book.Book) *Review {
	r := &Review{
		Clearing:    ClearingOf(v),
		cleared:     map[record.ContentID]*dailyBalances{},
		agreesUntil: map[record.ContentID]book.Date{},
	}
	asserted := map[record.ContentID]bool{}
	for a, before := range v.LoggedAssertions() {
		r.Reconciliations = append(r.Reconciliations, Reconciliation{Assertion: a, before: before})
		asserted[a.Account] = true
	}

	r.postings = r.Postings(func(id record.ContentID) bool { return asserted[id] || v.Account(id).Class.Carried() })
	for account, postings := range r.postings {
		changes := map[book.Date]int64{}
		for _, p := range postings {
			if !p.Reversed() && p.Cleared != 0 {
				changes[p.Cleared] += p.Units
			}
		}
		r.cleared[account] = balancesOf(changes)
	}

	r.Openings = r.Clearing.Openings(nil)
	r.reconcile()
	return r
}

func (r *Review) reconcile() {
	seen := map[book.Assertion]bool{}
	newer := map[record.ContentID]int{}
	for i := range slices.Backward(r.Reconciliations) {
		a := &r.Reconciliations[i]
		subject := book.Assertion{Account: a.Account, Date: a.Date}
		a.Superseded = seen[subject]
		seen[subject] = true

		a.Difference = a.Units - r.cleared[a.Account].on(a.Date)
		a.State = Agrees
		if a.Difference != 0 {
			a.State = Differs
		}
		if newer[a.Account] < maxDetailed {
			r.compareEntries(i)
		}
		newer[a.Account]++

		if a.State == Agrees && !a.Superseded {
			r.agreesUntil[a.Account] = max(r.agreesUntil[a.Account], a.Date)
		}
	}
}

// compareEntries compares the entries that an assertion covered when it was written with those that
// it covers now.
func (r *Review) compareEntries(assertion int) {
	a := &r.Reconciliations[assertion]
	var balanceThen int64
	var added, removed []Posting
	start := a.Date // the date of the oldest movement that the assertion covered

	for _, p := range r.postings[a.Account] {
		existed := p.Transaction < a.before && (!p.Reversed() || p.reversedBy >= a.before)
		then := existed && clearedBy(r.clearedBefore(assertion, &p), a.Date)
		now := !p.Reversed() && clearedBy(p.Cleared, a.Date)
		if then {
			balanceThen += p.Units
		}
		if then && !r.isOpening(p) {
			start = min(start, p.Day)
		}

		switch {
		case now && !then:
			added = append(added, p)
		case then && !now:
			removed = append(removed, p)
		}
		if !now && !p.Reversed() && p.Day <= a.Date && len(a.Uncleared) < maxListed {
			a.Uncleared = append(a.Uncleared, p)
		}
	}
	if balanceThen != a.Units {
		return
	}

	reopened := slices.ContainsFunc(added, r.isOpening) || slices.ContainsFunc(removed, r.isOpening)

	// An entry that was replaced by another version, or by another entry that cleared on the same
	// day, leaves the bank's view unchanged. Ignore such pairs.
	added, removed = cancelPairs(added, removed, func(p Posting) int { return r.Original(p.Transaction) })
	added, removed = cancelPairs(added, removed, func(p Posting) int { return int(p.Cleared) })
	changes := append(removed, added...)

	// An earlier statement whose lines cancel out extends the book without a new opening balance.
	onlyEarlier := start < a.Date && !slices.ContainsFunc(added, func(p Posting) bool { return p.Day >= start })
	// Old bank statements can be imported in any order. So a movement that was added after the
	// reconciliation may have a date among the reconciled movements, instead of before them all. If
	// the opening entries were adjusted too, accept added movements up to the latest date of an
	// opening balance, but not beyond the date of the reconciliation.
	if o := r.Openings[a.Account]; o != nil && o.Noted && reopened {
		start = max(start, min(o.horizon, a.Date))
	}
	mayExtendBook := reopened || onlyEarlier
	if mayExtendBook && a.Difference == 0 && r.extendsBackwards(added, removed, start) {
		return
	}
	for _, p := range changes[:min(len(changes), maxListed)] {
		a.State = Changed
		a.ChangedBy = append(a.ChangedBy, p.Transaction)
	}
}

func (r *Review) isOpening(p Posting) bool { return r.v.Body(p.Transaction).Type == book.Opening }

// extendsBackwards reports whether the only change is that an opening balance was replaced by the
// movements before start. The dates on two successive statements can overlap by some days.
func (r *Review) extendsBackwards(added, removed []Posting, start book.Date) bool {
	return !slices.ContainsFunc(removed, func(p Posting) bool { return !r.isOpening(p) }) &&
		!slices.ContainsFunc(added, func(p Posting) bool { return p.Day.Sub(start) > depositDays })
}

// clearedBefore returns the clearing date that a posting had when an assertion was written.
func (r *Review) clearedBefore(assertion int, p *Posting) book.Date {
	if !p.noted {
		return p.Day
	}
	notes := r.notes[clearingKey{r.Reconciliations[assertion].Account, r.Original(p.Transaction)}]
	if n := sort.Search(len(notes), func(i int) bool { return notes[i].assertions > assertion }); n > 0 {
		return notes[n-1].date
	}
	return p.Day
}

// cancelPairs removes the postings that have a partner in the other list, with the same amount and key.
func cancelPairs(a, b []Posting, keyOf func(Posting) int) (restOfA, restOfB []Posting) {
	type pairing struct {
		key   int
		units int64
	}
	without := func(list, partners []Posting) (rest []Posting) {
		free := map[pairing]int{}
		for _, p := range partners {
			free[pairing{keyOf(p), p.Units}]++
		}
		for _, p := range list {
			if k := (pairing{keyOf(p), p.Units}); free[k] > 0 {
				free[k]--
			} else {
				rest = append(rest, p)
			}
		}
		return rest
	}
	return without(a, b), without(b, a)
}

// The numbers of days within which an entry should clear. A cheque is valid for six months.
const (
	depositDays = 10
	paymentDays = 190
)

// Stale returns an account's postings that should have cleared by today.
func (r *Review) Stale(account record.ContentID, today book.Date) (stale []Posting) {
	for _, p := range r.postings[account] {
		if p.Reversed() || p.Cleared != 0 {
			continue
		}
		if age := today.Sub(p.Day); age > paymentDays || (p.Units > 0 && age > depositDays) {
			stale = append(stale, p)
		}
	}
	return stale
}

// AgreesUntil returns the latest day on which an account agrees with an assertion, or 0.
func (r *Review) AgreesUntil(account record.ContentID) book.Date { return r.agreesUntil[account] }
