package report

import (
	"cmp"
	"maps"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
)

// The kinds of [Shortfall].
const (
	Overdrawn = "overdrawn" // an account, across funds, by clearing date
	Overspent = "overspent" // a restricted fund, across accounts
	Borrowed  = "borrowed"  // the unrestricted funds together, while restricted funds hold money
)

// Shortfall is a period in which a balance ended each day below zero.
type Shortfall struct {
	Kind  string
	Of    record.ContentID // the account or fund; zero for Borrowed
	Asset book.Asset
	Since book.Date
	Until book.Date // its last day; 0 if it continues
	Units int64     // the largest amount that was missing
	Lows  []Low     // the days on which more was missing than ever before, starting with Since

	// Covered means that entries with earlier dates have since removed or reduced the shortfall.
	// CoveredBy is the first of them, or -1 if it is not known.
	Covered   bool
	CoveredBy int
	// Verified means that outside income covered it, and that a reconciliation confirms the dates.
	Verified bool
}

// Low is the amount that was missing at the end of a day.
type Low struct {
	Day   book.Date
	Units int64
}

// deepen notes the amount that was missing on a later day, if it is the largest so far.
func (s *Shortfall) deepen(day book.Date, units int64) {
	if units > s.Units {
		s.Units = units
		s.Lows = append(s.Lows, Low{day, units})
	}
}

// Shortfalls returns the book's shortfalls by date.
func (r *Review) Shortfalls() (all []Shortfall) {
	for id, a := range r.v.Accounts() {
		if a.Class == book.Holding && !HasOwnLimit(a) {
			balances := r.cleared[id]
			all = append(all, periods(Shortfall{Kind: Overdrawn, Of: id, Asset: a.Asset}, balances.days, balances.on)...)
		}
	}

	for _, p := range r.replayFunds() {
		all = append(all, periods(p.subject, p.days(), p.exposure)...)
		all = append(all, p.covered()...)
	}

	slices.SortStableFunc(all, func(a, b Shortfall) int {
		return cmp.Or(
			cmp.Compare(a.Since, b.Since),
			cmp.Compare(a.Kind, b.Kind),
			cmp.Compare(r.v.Label(a.Of), r.v.Label(b.Of)),
			cmp.Compare(a.Asset, b.Asset),
		)
	})
	return all
}

// HasOwnLimit reports whether an account has a limit other than zero. Its breaches are then reported
// instead of its shortfalls.
func HasOwnLimit(a *book.Account) bool { return a.Limit.Least != 0 || len(a.Except) > 0 }

// periods returns a copy of subject for each run of days with a negative balance.
func periods(subject Shortfall, days []book.Date, balanceOn func(book.Date) int64) (all []Shortfall) {
	var open *Shortfall
	for _, day := range days {
		switch balance := balanceOn(day); {
		case balance < 0 && open == nil:
			subject.Since = day
			all = append(all, subject)
			open = &all[len(all)-1]
			open.deepen(day, -balance)
		case balance < 0:
			open.deepen(day, -balance)
		case open != nil:
			open.Until = day.AddDays(-1)
			open = nil
		}
	}
	return all
}

// pool is the money of one restricted fund, or of all unrestricted funds, in one asset.
type pool struct {
	subject    Shortfall
	balances   *dailyBalances
	income     *dailyBalances // verified outside income, by the day on which it was available
	restricted *dailyBalances // all restricted funds in the asset together

	dips    map[book.Date]dip
	inflows []*fundFlow // the inflows that were entered since the first dip
}

// dip describes a day that was below zero at some point in the log.
type dip struct {
	step          int // the step in the log at which the day first fell below zero
	lowest        int64
	withoutIncome int64 // the lowest balance, less the verified income that was known at the time
}

// days returns the days on which the pool's exposure can change.
func (p *pool) days() []book.Date {
	if p.subject.Kind != Borrowed {
		return p.balances.days
	}
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(p.balances.days, p.restricted.days))))
}

// exposure returns a day's balance. Unrestricted funds cannot borrow more than the restricted ones
// hold: any further deficit is an overdraft.
func (p *pool) exposure(day book.Date) int64 {
	if p.subject.Kind != Borrowed {
		return p.balances.on(day)
	}
	return max(p.balances.on(day), -max(p.restricted.on(day), 0))
}

// noteDips remembers a day, and the lowest day after it, if they are below zero.
func (p *pool) noteDips(step int, from book.Date) {
	if !p.balances.everNegative() {
		return
	}
	for _, day := range []book.Date{from, p.balances.since(from).lowestOn} {
		balance := p.exposure(day)
		if balance >= 0 {
			continue
		}
		d, ok := p.dips[day]
		if !ok {
			d.step = step
		}
		d.lowest = min(d.lowest, balance)
		d.withoutIncome = min(d.withoutIncome, p.balances.on(day)-p.income.on(day))
		p.dips[day] = d
	}
}

// maxCovers bounds the searches for covering entries in one pool.
const maxCovers = 1000

// covered returns the dips that today's balances no longer show in full. Consecutive ones that the
// same entry covered are one shortfall.
func (p *pool) covered() (all []Shortfall) {
	searches := 0
	for _, day := range slices.Sorted(maps.Keys(p.dips)) {
		d := p.dips[day]
		if p.exposure(day) <= d.lowest {
			continue
		}

		s := p.subject
		s.Since, s.Until = day, day
		s.deepen(day, -d.lowest)
		s.Covered = true
		s.Verified = d.withoutIncome+p.income.on(day) >= min(p.balances.on(day), 0)
		s.CoveredBy = -1
		if searches < maxCovers {
			s.CoveredBy = p.cover(day, s.Verified)
			searches++
		}

		if last := len(all) - 1; last >= 0 && all[last].CoveredBy == s.CoveredBy && all[last].Verified == s.Verified {
			all[last].Until = day
			all[last].deepen(day, s.Units)
			continue
		}
		all = append(all, s)
	}
	return all
}

// cover returns the first transaction that raised a day's balance after its dip, and that is or is
// not verified income. It returns -1 if there is none.
func (p *pool) cover(day book.Date, verified bool) int {
	after := p.dips[day].step
	for _, f := range p.inflows {
		if f.step > after && f.day <= day && clearedBy(f.verifiedOn, day) == verified {
			return f.transaction
		}
	}
	return -1
}
