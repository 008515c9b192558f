package book

import (
	"pyvnode/ledger/record"
)

// state is a book's state as of an entry in its writer's log. It is updated in place by each
// accepted event. Other states are rebuilt by replay, so it is never copied.
type state struct {
	def  *Definition
	last uint32 // the last applied event

	accounts map[record.ContentID]*Account
	funds    map[record.ContentID]*Fund
	made     []record.ContentID                // accounts and funds, in log order
	labels   map[record.ContentID]string       // new labels of renamed accounts and funds
	earns    map[record.ContentID]incomeChange // income accounts whose type of income was set later
	retired  map[record.ContentID]bool
	cells    map[Cell]cell

	journal []journalEntry              // transactions, in log order
	posted  map[record.ContentID]uint32 // journal index by content ID
	refs    map[string]uint32           // journal index by reference
	done    map[record.ContentID]bool   // accepted events other than transactions
	booked  map[record.ContentID]bool   // accepted payments and adopted gifts

	promises map[record.ContentID]*promise
	proposed map[record.ContentID]*Proposal
	used     map[record.ContentID]bool // proposals that a transaction has used

	sums     map[Asset]int64 // running totals of all amounts, to detect overflow
	usage    map[usageKey]usage
	closed   Date
	seals    []seal // in log order
	asserted []loggedAssertion
	breaches []breach

	work effect // scratch space for state.effect

	rehearsedNotes []uint32 // event indexes of the unwritten notes that [Book.Rehearse] has played
}

// Cell identifies the part of an account's balance that belongs to one fund.
type Cell struct{ Account, Fund record.ContentID }

type cell struct{ balance, committed int64 }

// journalEntry is an accepted transaction with its current status.
type journalEntry struct {
	*Transaction
	event    uint32
	reversed bool
	settled  int64    // amount of its promise that it settled
	refunded []Amount // net of corrected refunds
}

type promise struct {
	*Promise
	open     int64
	released bool
}

type usageKey struct {
	fund  record.ContentID
	asset Asset
}

// usage holds the totals that a fund's terms restrict.
type usage struct {
	spent          int64
	administration int64
	base           int64 // gifts and opening balances, less refunds
}

type loggedAssertion struct {
	*Assertion
	event  uint32
	before int // number of transactions that precede it
}

// incomeChange is an account's type of income from a given transaction on.
type incomeChange struct {
	Earning
	since int
}

// breach is an overdraft or a violation of a fund's terms.
type breach struct {
	transaction int // journal index
	kind        BreachKind
	cell        Cell // Account is zero for a violation of terms
	asset       Asset
}

func newState(d *Definition) *state {
	return &state{def: d, accounts: map[record.ContentID]*Account{}, funds: map[record.ContentID]*Fund{}, labels: map[record.ContentID]string{}, earns: map[record.ContentID]incomeChange{},
		retired: map[record.ContentID]bool{}, cells: map[Cell]cell{}, posted: map[record.ContentID]uint32{}, refs: map[string]uint32{},
		done: map[record.ContentID]bool{}, booked: map[record.ContentID]bool{}, promises: map[record.ContentID]*promise{},
		proposed: map[record.ContentID]*Proposal{}, used: map[record.ContentID]bool{}, sums: map[Asset]int64{}, usage: map[usageKey]usage{}}
}

// continuedBy turns s into the initial state of a successor book. The old book's proposals lapse.
func (s *state) continuedBy(d *Definition) *state {
	s.def = d
	clear(s.proposed)
	clear(s.used)
	return s
}

// posting returns the accepted transaction with the given content ID, or nil.
func (s *state) posting(id record.ContentID) *journalEntry {
	i, ok := s.posted[id]
	if !ok {
		return nil
	}
	return &s.journal[i]
}

// apply applies an accepted event and reports whether it causes a breach.
func (s *state) apply(i uint32, e *event) (breached bool) {
	s.last = i
	switch body := e.body.(type) {
	case *Transaction:
		return s.post(i, e, body)
	case *Account:
		s.accounts[e.content], s.made = body, append(s.made, e.content)
	case *Fund:
		s.funds[e.content], s.made = body, append(s.made, e.content)
	case *Rename:
		if s.labels[body.Of] = body.Label; body.Income != "" {
			s.earns[body.Of] = incomeChange{body.Income, len(s.journal)}
		}
	case *Retire:
		s.retired[body.Of] = true
	case *Promise:
		s.promises[e.content] = &promise{Promise: body, open: body.Units}
		if body.Account != nil {
			s.commit(body, body.Units)
			s.sums[s.accounts[*body.Account].Asset] += body.Units
		}
	case *Release:
		p := s.promises[body.Promise]
		s.commit(p.Promise, -p.open)
		p.open, p.released = 0, true
	case *Proposal:
		s.proposed[e.content] = body
	case *Assertion:
		s.asserted = append(s.asserted, loggedAssertion{body, i, len(s.journal)})
	case *Close:
		s.closed = max(s.closed, body.Date)
		if body.Seals {
			s.seals = append(s.seals, seal{i, max(body.Date, s.sealedBefore(i))})
		}
	}
	s.done[e.content] = true
	return false
}

// commit adds units to the amount set aside for a commitment. It does nothing for a pledge.
func (s *state) commit(p *Promise, units int64) {
	if p.Account == nil {
		return
	}
	at := Cell{*p.Account, p.Fund}
	c := s.cells[at]
	c.committed += units
	s.cells[at] = c
}

// post posts a transaction to the book.
func (s *state) post(i uint32, e *event, t *Transaction) (breached bool) {
	w := s.effect(t)
	uses := s.uses(w)
	broken := append(s.overdraws(w), s.breaks(t, uses)...)
	for j := range broken {
		broken[j].transaction = len(s.journal)
	}
	s.breaches = append(s.breaches, broken...)
	s.addUsage(uses)
	p := journalEntry{Transaction: t, event: i}
	if t.Promise != nil {
		promise := s.promises[*t.Promise]
		p.settled = w.settles(promise)
		s.reducePromise(promise, p.settled)
	}
	for j := range w.changes {
		c := &w.changes[j]
		now := s.cells[c.Cell]
		now.balance += c.units
		s.cells[c.Cell] = now
	}
	for _, sum := range w.sums {
		s.sums[sum.Asset] += sum.Units
	}
	if t.Source != nil {
		s.booked[t.source] = true
	}
	if t.Proposal != nil {
		s.used[*t.Proposal] = true
	}
	if t.Target != nil {
		s.undo(t, w)
	}
	s.posted[e.content], s.refs[t.Ref] = uint32(len(s.journal)), uint32(len(s.journal))
	s.journal = append(s.journal, p)
	return len(broken) > 0
}

// reducePromise reduces the open amount of a promise. Negative units reopen it.
func (s *state) reducePromise(p *promise, units int64) {
	p.open -= units
	s.commit(p.Promise, -units)
}

// undo records a refund or correction on its target. A correction also frees the source, promise or
// refund that the target had used.
func (s *state) undo(t *Transaction, w *effect) {
	target := s.posting(*t.Target)
	if t.Type == Refund {
		s.addRefunded(*t.Target, w)
		return
	}
	target.reversed = true
	if target.Source != nil {
		delete(s.booked, target.source)
	}
	if target.Promise != nil {
		if p := s.promises[*target.Promise]; p != nil && !p.released { // nil if it is in an earlier network
			s.reducePromise(p, -target.settled)
		}
	}
	if target.Type == Refund {
		s.addRefunded(*target.Target, w)
	}
}

// addRefunded applies the effect of a refund, or of its correction, to the refunded transaction.
func (s *state) addRefunded(id record.ContentID, w *effect) {
	of := s.posting(id)
	for _, sum := range w.sums {
		add(&of.refunded, sum.Asset, w.sign*sum.Units)
	}
}
