package book

import (
	"math/bits"
	"slices"
)

// effect is a transaction's net effect on the balances.
type effect struct {
	of      *Transaction // the source of the moves; for a correction, the reversed transaction
	sign    int64        // −1 for a correction
	changes []change
	out     []Amount // net outflow from the holding accounts; an inflow is negative
	sums    []Amount // totals of all moves, by asset
}

// change is the net change to one cell.
type change struct {
	Cell
	account *Account
	units   int64
}

func add(list *[]Amount, a Asset, units int64) {
	for i := range *list {
		if (*list)[i].Asset == a {
			(*list)[i].Units += units
			return
		}
	}
	*list = append(*list, Amount{a, units})
}

// unitsOf returns the amount of an asset in a list.
func unitsOf(list []Amount, a Asset) int64 {
	for i := range list {
		if list[i].Asset == a {
			return list[i].Units
		}
	}
	return 0
}

// effect computes the effect of a transaction whose accounts and target exist. The result is valid
// until the next call.
func (s *state) effect(t *Transaction) *effect {
	w := &s.work
	w.of, w.sign, w.changes, w.out, w.sums = t, 1, w.changes[:0], w.out[:0], w.sums[:0]
	if t.Type == Correction {
		w.of, w.sign = s.posting(*t.Target).Transaction, -1
	}
	for i := range w.of.Moves {
		m := &w.of.Moves[i]
		from, to := s.accounts[m.From], s.accounts[m.To]
		w.change(from, Cell{m.From, m.Fund}, -w.sign*m.Units)
		w.change(to, Cell{m.To, m.Fund}, w.sign*m.Units)
		add(&w.sums, from.Asset, m.Units)
	}
	for i := range w.changes {
		if c := &w.changes[i]; c.account.Class == Holding {
			add(&w.out, c.account.Asset, -c.units)
		}
	}
	return w
}

func (w *effect) change(account *Account, at Cell, units int64) {
	for i := range w.changes {
		if w.changes[i].Cell == at {
			w.changes[i].units += units
			return
		}
	}
	w.changes = append(w.changes, change{at, account, units})
}

// settles returns how much of a promise the transaction settles: its net flow in the promise's
// account or fund, capped at the open amount (rule B14).
func (w *effect) settles(p *promise) int64 {
	net := int64(0)
	for i := range w.changes {
		switch c := &w.changes[i]; {
		case c.Fund != p.Fund || c.account.Class != Holding:
		case p.Account == nil && c.account.Asset == p.Asset:
			net += c.units
		case p.Account != nil && c.Account == *p.Account:
			net -= c.units
		}
	}
	return max(0, min(p.open, net))
}

// covers reports whether every account with a hard limit stays within it (rule B14). Committed
// amounts are unavailable, except to the transaction that settles that commitment.
func (s *state) covers(w *effect, t *Transaction) bool {
	for i := range w.changes {
		c := &w.changes[i]
		l := c.account.limit(c.Fund)
		if c.account.Class != Holding || c.units >= 0 || !l.Refuse {
			continue
		}
		now := s.cells[c.Cell]
		if t.Promise != nil {
			if p := s.promises[*t.Promise]; p.Account != nil && (Cell{*p.Account, p.Fund}) == c.Cell {
				now.committed -= w.settles(p)
			}
		}
		if now.balance+c.units-now.committed < l.Least {
			return false
		}
	}
	return true
}

// usageDelta is a transaction's change to the totals that a fund's terms restrict.
type usageDelta struct {
	usageKey
	more usage
}

// uses computes those changes for the funds that have terms.
func (s *state) uses(w *effect) []usageDelta {
	var all []usageDelta
	for i := range w.of.Moves {
		m := &w.of.Moves[i]
		from, to := s.accounts[m.From], s.accounts[m.To]
		terms := &s.funds[m.Fund].Terms
		if terms.none() {
			continue
		}
		u := usageDelta{usageKey: usageKey{m.Fund, from.Asset}}
		units := w.sign * m.Units
		switch {
		case to.Class == Spending:
			u.more.spent = units
			if terms.administers(w.of.Category) {
				u.more.administration = units
			}
		case from.Class == Spending:
			u.more.spent = -units
		case to.Class == Holding && (from.Class == Income || w.of.Type == Opening), to.Class.needsOwedRules() && from.Class == Income:
			u.more.base = units
		case from.Class == Holding && (to.Class == Income || w.of.Type == Opening), from.Class.needsOwedRules() && to.Class == Income:
			u.more.base = -units
		default:
			continue
		}
		if j := slices.IndexFunc(all, func(other usageDelta) bool { return other.usageKey == u.usageKey }); j >= 0 {
			all[j].more.add(u.more)
		} else {
			all = append(all, u)
		}
	}
	return all
}

// addUsage applies a transaction's changes to the totals that the funds' terms restrict.
func (s *state) addUsage(uses []usageDelta) {
	for _, u := range uses {
		now := s.usage[u.usageKey]
		now.add(u.more)
		s.usage[u.usageKey] = now
	}
}

func (u *usage) add(more usage) {
	u.spent += more.spent
	u.administration += more.administration
	u.base += more.base
}

// breaks returns a transaction's breaches of its funds' terms (rule B15).
func (s *state) breaks(t *Transaction, uses []usageDelta) (all []breach) {
	for _, u := range uses {
		now, terms := s.usage[u.usageKey], &s.funds[u.fund].Terms
		now.add(u.more)
		mark := func(kind BreachKind, broken bool) {
			if broken {
				all = append(all, breach{kind: kind, cell: Cell{Fund: u.fund}, asset: u.asset})
			}
		}
		spends := u.more.spent > 0
		mark(WrongCategory, spends && t.Type != Correction && len(terms.Categories) > 0 && !terms.administers(t.Category) && !slices.Contains(terms.Categories, t.Category))
		mark(WrongPurpose, spends && t.Type != Correction && len(terms.Purposes) > 0 && !slices.Contains(terms.Purposes, t.Purpose))
		budgeted := slices.ContainsFunc(terms.Budget, func(a Amount) bool { return a.Asset == u.asset })
		mark(OverBudget, spends && budgeted && now.spent > unitsOf(terms.Budget, u.asset))
		mark(OverCap, (u.more.administration > 0 || u.more.base < 0) && terms.exceeded(now))
	}
	return all
}

// overdraws returns a transaction's overdrafts of accounts with soft limits.
func (s *state) overdraws(w *effect) (all []breach) {
	for i := range w.changes {
		c := &w.changes[i]
		if l := c.account.limit(c.Fund); c.account.Class == Holding && c.units < 0 && !l.Refuse && s.cells[c.Cell].balance+c.units < l.Least {
			all = append(all, breach{kind: Overdrawn, cell: c.Cell, asset: c.account.Asset})
		}
	}
	return all
}

func (t *Terms) none() bool {
	return len(t.Categories)+len(t.Purposes)+len(t.Budget) == 0 && t.Administration == ""
}

// administers reports whether category is the administration category.
func (t *Terms) administers(category string) bool {
	return t.Administration != "" && category == t.Administration
}

// exceeded reports whether administration costs exceed their capped share of the fund's income.
func (t *Terms) exceeded(u usage) bool {
	if t.Administration == "" || u.administration <= 0 {
		return false
	}
	if u.base <= 0 {
		return true
	}
	hi, lo := bits.Mul64(uint64(u.administration), uint64(t.Cap[1]))
	mostHi, mostLo := bits.Mul64(uint64(u.base), uint64(t.Cap[0]))
	return hi > mostHi || (hi == mostHi && lo > mostLo)
}
