package book

import (
	"cmp"
	"container/heap"
	"slices"

	"pyvnode/ledger/record"
)

// Trace attributes spending to the gifts that funded it, first in, first out (FIFO) per fund and
// asset. That is only a convention, since money is fungible. Reversed transactions are excluded, so
// a later correction can shift other slices: a trace describes the book as of one entry.
//
// Transactions are numbered as in [Book.Transaction].
type Trace struct {
	Credits []Credit // in the order of tracing
	Slices  []Slice  // in order of creation
	Rests   []Rest   // unspent remainders of credits
}

// Credit is an inflow to a fund's holding accounts.
type Credit struct {
	Transaction int
	Fund        record.ContentID
	Asset       Asset
	Units       int64
}

// Slice is a part of an outflow from a fund's holding accounts, attributed to one credit.
type Slice struct {
	Transaction int // the outflow's transaction
	Fund        record.ContentID
	Asset       Asset
	Units       int64
	// Credit is the index of the credit that funded it, or −1 if it is not covered yet.
	Credit int
	// Moved reports that the amount was not spent but moved to another fund, where it belongs to
	// the same credit.
	Moved bool
}

// Rest is the unspent remainder of a credit in a fund.
type Rest struct {
	Credit int
	Fund   record.ContentID
	Units  int64
}

// pool is a fund's holdings of one asset. It never has both unspent credits and uncovered slices.
type pool struct {
	usageKey
	moved map[int]*int64 // remainders of credits moved in from other funds
	order creditHeap     // credits with a remainder; may include exhausted ones
	owed  []Slice        // uncovered slices, oldest first
}

// lot is the remainder of a credit in its original fund.
type lot struct {
	*pool
	units int64
}

// creditHeap is a min-heap of credit indexes.
type creditHeap []int

func (h creditHeap) Len() int           { return len(h) }
func (h creditHeap) Less(i, j int) bool { return h[i] < h[j] }
func (h creditHeap) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *creditHeap) Push(credit any)   { *h = append(*h, credit.(int)) }
func (h *creditHeap) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}

// tracer builds a Trace.
type tracer struct {
	*Trace
	pools map[usageKey]*pool
	list  []*pool // in order of first use
	lots  []lot   // by credit

	firstCredit []int // by transaction
}

// left returns a pointer to a credit's remainder in a pool.
func (t *tracer) left(p *pool, credit int) *int64 {
	if t.lots[credit].pool == p {
		return &t.lots[credit].units
	}
	units := p.moved[credit]
	if units == nil {
		units = new(int64)
		p.moved[credit] = units
	}
	return units
}

// trace builds the Trace of all the book's transactions: by date in the funds of dated, and in log
// order in the others. No money may move between the two groups.
func (s *state) trace(dated map[record.ContentID]bool) *Trace {
	room := len(s.journal) // a capacity estimate
	t := &tracer{Trace: &Trace{Credits: make([]Credit, 0, room), Slices: make([]Slice, 0, room)}, pools: map[usageKey]*pool{}, lots: make([]lot, 0, room)}
	t.firstCredit = make([]int, len(s.journal))
	for i := range s.journal {
		t.add(s, i, func(fund record.ContentID) bool { return !dated[fund] })
	}
	if len(dated) > 0 {
		for _, i := range s.byDay() {
			t.add(s, i, func(fund record.ContentID) bool { return dated[fund] })
		}
	}
	for _, p := range t.list {
		t.Slices = append(t.Slices, p.owed...)
		for len(p.order) > 0 {
			credit := heap.Pop(&p.order).(int)
			if left := t.left(p, credit); *left > 0 {
				t.Rests = append(t.Rests, Rest{credit, p.fund, *left})
				*left = 0
			}
		}
	}
	return t.Trace
}

// byDay returns the numbers of all transactions, sorted by the day on which their money moved.
func (s *state) byDay() []int {
	all := make([]int, len(s.journal))
	for i := range all {
		all[i] = i
	}
	day := func(i int) Date { return cmp.Or(s.journal[i].Happened, s.journal[i].Date) }
	slices.SortFunc(all, func(a, b int) int { return cmp.Or(cmp.Compare(day(a), day(b)), a-b) })
	return all
}

// add traces the moves of transaction i in some of its funds.
func (t *tracer) add(s *state, i int, includes func(fund record.ContentID) bool) {
	p := &s.journal[i]
	if p.reversed || p.Type == Correction {
		return
	}
	t.firstCredit[i] = len(t.Credits)
	gift := -1
	if p.Type == Refund {
		gift = int(s.posted[*p.Target])
	}
	var moved []Slice // for a fund change, the slices taken from the old fund
	for j := range p.Moves {
		m := &p.Moves[j]
		if !includes(m.Fund) {
			continue
		}
		from, to := s.accounts[m.From], s.accounts[m.To]
		switch {
		case from.Class == Holding && to.Class != Holding:
			moved = t.take(t.pool(m.Fund, from.Asset), i, m.Units, gift, p.Type == FundChange)
		case from.Class == Holding || to.Class != Holding:
		case p.Type == FundChange:
			t.carry(t.pool(m.Fund, from.Asset), i, moved)
		default:
			t.credit(t.pool(m.Fund, from.Asset), i, m.Units)
		}
	}
}

func (t *tracer) pool(fund record.ContentID, asset Asset) *pool {
	key := usageKey{fund, asset}
	p := t.pools[key]
	if p == nil {
		p = &pool{usageKey: key, moved: map[int]*int64{}}
		t.pools[key], t.list = p, append(t.list, p)
	}
	return p
}

// credit starts a new lot, which first covers the fund's oldest uncovered slices.
func (t *tracer) credit(p *pool, transaction int, units int64) {
	credit := len(t.Credits)
	t.Credits = append(t.Credits, Credit{transaction, p.fund, p.asset, units})
	t.lots = append(t.lots, lot{pool: p})
	t.put(p, credit, units)
}

// put adds a part of a credit to a pool.
func (t *tracer) put(p *pool, credit int, units int64) {
	for units > 0 && len(p.owed) > 0 {
		debt := &p.owed[0]
		covered := *debt
		covered.Credit, covered.Units = credit, min(units, debt.Units)
		t.Slices = append(t.Slices, covered)
		units -= covered.Units
		if debt.Units -= covered.Units; debt.Units == 0 {
			p.owed = p.owed[1:]
		}
	}
	if units == 0 {
		return
	}
	left := t.left(p, credit)
	if *left == 0 {
		heap.Push(&p.order, credit)
	}
	*left += units
}

// take withdraws an amount from a pool and returns the slices. A refund draws on the refunded gift
// first; otherwise the oldest credits go first.
func (t *tracer) take(p *pool, transaction int, units int64, gift int, moves bool) (slices []Slice) {
	cut := func(credit int) {
		left := t.left(p, credit)
		part := min(units, *left)
		if part == 0 {
			return
		}
		units -= part
		*left -= part
		slices = append(slices, Slice{transaction, p.fund, p.asset, part, credit, moves})
	}
	if gift >= 0 {
		for credit := t.firstCredit[gift]; credit < len(t.Credits) && t.Credits[credit].Transaction == gift; credit++ {
			cut(credit)
		}
	}
	for units > 0 && len(p.order) > 0 {
		if cut(p.order[0]); *t.left(p, p.order[0]) == 0 {
			heap.Pop(&p.order)
		}
	}
	t.Slices = append(t.Slices, slices...)
	if units > 0 {
		uncovered := Slice{transaction, p.fund, p.asset, units, -1, false}
		p.owed, slices = append(p.owed, uncovered), append(slices, uncovered)
	}
	return slices
}

// carry moves slices from one fund into another. Each credit keeps its FIFO position; an uncovered
// slice becomes a new credit of the fund change itself.
func (t *tracer) carry(p *pool, transaction int, moved []Slice) {
	for _, s := range moved {
		if s.Credit < 0 {
			t.credit(p, transaction, s.Units)
		} else {
			t.put(p, s.Credit, s.Units)
		}
	}
}
