package report

import (
	"cmp"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
)

// Dates are the writer's word, so a backdated entry could hide that restricted money was misused.
// The log's order cannot be changed. Replaying it finds the shortfalls that the book once showed.

// fundFlow is a transaction's effect on a pool.
type fundFlow struct {
	pool        *pool
	step        int // shared by a correction and its adjacent replacement
	transaction int
	units       int64
	day         book.Date
	verifiedOn  book.Date // when it was available, if it is verified outside income; otherwise 0
	cell        book.Cell
	effect      flowEffect
}

// flowEffect says which balances a flow changes. See [fundReplay.advanceOpenings].
type flowEffect int

const (
	onBoth flowEffect = iota
	onPool
	onRestrictedTotal
)

type poolKey struct {
	fund  record.ContentID // zero for the unrestricted funds
	asset book.Asset
}

// fundReplay holds the state of replaying a book's funds.
type fundReplay struct {
	*Review
	pools     map[poolKey]*pool
	flows     []fundFlow                   // in log order
	cancelled map[deposit]record.ContentID // the funds of reversed deposits
}

// deposit is what a bank sees of money that comes in.
type deposit struct {
	account record.ContentID
	day     book.Date
	units   int64
}

// replayFunds returns the book's pools, with their final balances and their dips.
func (r *Review) replayFunds() map[poolKey]*pool {
	hasRestricted := false
	for _, f := range r.v.Funds() {
		hasRestricted = hasRestricted || f.Restricted
	}
	if !hasRestricted {
		return nil
	}

	replay := &fundReplay{Review: r, pools: map[poolKey]*pool{}, cancelled: map[deposit]record.ContentID{}}
	replay.collect()
	replay.advanceOpenings()
	replay.allocate()
	for rest := replay.flows; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].step == rest[0].step {
			n++
		}
		replay.apply(rest[:n])
		rest = rest[n:]
	}
	return replay.pools
}

// collect lists the flows into and out of the holding accounts.
func (r *fundReplay) collect() {
	r.flows = make([]fundFlow, 0, r.v.Transactions())
	for i := range r.v.Transactions() {
		step := i
		if i > 0 && (r.replaces(i, i-1) || r.replaces(i-1, i)) {
			step--
		}

		subject := r.subject(i)
		t := r.v.Body(subject)
		for j := range t.Moves {
			m := &t.Moves[j]
			f, ok := r.flowOf(subject, m)
			if !ok {
				continue
			}
			f.step = step
			f.transaction = i
			if subject != i {
				f.units = -f.units
			}
			if _, reversed := r.reversedBy[i]; reversed {
				key := deposit{m.To, f.day, m.Units}
				r.cancelled[key] = cmp.Or(r.cancelled[key], m.Fund)
			}
			r.flows = append(r.flows, f)
		}
	}
}

// replaces reports whether a transaction takes the place of the one that a correction reverses.
func (r *fundReplay) replaces(replacement, correction int) bool {
	t, c := r.v.Body(replacement), r.v.Body(correction)
	return c.Type == book.Correction && t.Replaces != nil && *t.Replaces == *c.Target
}

// flowOf returns the effect of a move on its fund, if it has one.
func (r *fundReplay) flowOf(transaction int, m *book.Move) (f fundFlow, ok bool) {
	from, to := r.v.Account(m.From), r.v.Account(m.To)
	if (from.Class == book.Holding) == (to.Class == book.Holding) {
		return f, false
	}

	f = fundFlow{pool: r.poolOf(m.Fund, from.Asset), day: dayOf(r.v.Body(transaction)), units: -m.Units}
	f.cell = book.Cell{Account: m.From, Fund: m.Fund}
	switch to.Class {
	case book.Holding:
		f.cell.Account = m.To
		f.units = m.Units
		f.verifiedOn = r.verifiedOn(transaction, m)
	case book.Payable: // a card's bill has the date of whichever statement was imported first
		cleared, _ := r.Date(transaction, m.From)
		f.day = cmp.Or(cleared, f.day)
	}
	return f, true
}

func (r *fundReplay) poolOf(fund record.ContentID, asset book.Asset) *pool {
	key, kind := poolKey{asset: asset}, Borrowed
	if r.v.Fund(fund).Restricted {
		key.fund = fund
		kind = Overspent
	}
	if r.pools[key] == nil {
		r.pools[key] = &pool{subject: Shortfall{Kind: kind, Of: key.fund, Asset: asset}, dips: map[book.Date]dip{}}
	}
	return r.pools[key]
}

// verifiedOn returns the day from which incoming money was available. It returns 0 unless the money
// came from outside and a reconciliation confirms it. It also returns 0 if a correction has changed
// the fund or the amount, or has changed the date to one that is not the bank's.
func (r *fundReplay) verifiedOn(transaction int, m *book.Move) book.Date {
	t := r.v.Body(transaction)
	cleared, noted := r.Date(transaction, m.To)
	if (t.Type != book.Donation && t.Type != book.Refund) || !clearedBy(cleared, r.agreesUntil[m.To]) {
		return 0
	}

	first := r.v.Body(r.Original(transaction))
	sameMoney := func(was book.Move) bool { return was.Fund == m.Fund && was.Units == m.Units }
	redated := dayOf(first) != dayOf(t) && (!noted || cleared != dayOf(t))
	if redated || !slices.ContainsFunc(first.Moves, sameMoney) {
		return 0
	}
	if fund, ok := r.cancelled[deposit{m.To, dayOf(t), m.Units}]; ok && fund != m.Fund {
		return 0
	}
	return max(cleared, dayOf(t))
}

// allocate gives each pool balances for the days on which they can change.
func (r *fundReplay) allocate() {
	days := map[*pool][]book.Date{}
	for _, f := range r.flows {
		for _, day := range []book.Date{f.day, f.verifiedOn} {
			if known := days[f.pool]; day != 0 && (len(known) == 0 || known[len(known)-1] != day) {
				days[f.pool] = append(known, day)
			}
		}
	}
	balancesFor := func(days []book.Date) *dailyBalances {
		return newDailyBalances(slices.Compact(slices.Sorted(slices.Values(days))))
	}

	restrictedDays := map[book.Asset][]book.Date{}
	for key, p := range r.pools {
		p.balances = balancesFor(days[p])
		p.income = newDailyBalances(p.balances.days)
		if p.subject.Kind == Overspent {
			restrictedDays[key.asset] = append(restrictedDays[key.asset], p.balances.days...)
		}
	}

	restricted := map[book.Asset]*dailyBalances{}
	for key, p := range r.pools {
		if restricted[key.asset] == nil {
			restricted[key.asset] = balancesFor(restrictedDays[key.asset])
		}
		p.restricted = restricted[key.asset]
	}
}

// apply adds the flows of one step, and then looks for days below zero.
func (r *fundReplay) apply(step []fundFlow) {
	for _, f := range step {
		if f.pool.subject.Kind == Overspent && f.effect != onPool {
			f.pool.restricted.add(f.day, f.units)
		}
		if f.effect == onRestrictedTotal {
			continue
		}
		f.pool.balances.add(f.day, f.units)
		if f.verifiedOn != 0 {
			f.pool.income.add(f.verifiedOn, f.units)
		}
	}
	if n := step[0].step; n == beforeLog || n == r.v.Transactions() {
		return
	}

	for i := range step {
		f := &step[i]
		undoes := func(other fundFlow) bool {
			return other.pool == f.pool && other.day == f.day && other.units == -f.units && other.effect == f.effect
		}
		if f.effect == onRestrictedTotal || slices.ContainsFunc(step, undoes) {
			continue
		}
		if f.units < 0 {
			f.pool.noteDips(f.step, f.day)
			continue
		}

		if len(f.pool.dips) > 0 {
			f.pool.inflows = append(f.pool.inflows, f)
		}
		if f.pool.subject.Kind != Overspent {
			continue
		}
		if general := r.pools[poolKey{asset: f.pool.subject.Asset}]; general != nil { // it may be spent already
			general.noteDips(f.step, f.day)
		}
	}
}
