package book

import (
	"math"
	"slices"

	"pyvnode/ledger/record"
)

// evalContext is the context, besides the book's state, for evaluating one of the writer's events.
type evalContext struct {
	*Books
	book    record.ContentID
	content record.ContentID
	past    func() *Domain // returns the causal past of the event's entry
}

// judge returns the verdict for an event in the writer's log, without applying it.
func (s *state) judge(j *evalContext, body any) verdictCode {
	if t, ok := body.(*Transaction); ok {
		return s.judgePost(j, t)
	}
	out := s.judgeOther(body)
	if s.done[j.content] && (!out.refused() || out > duplicate) {
		return duplicate
	}
	return out
}

// account returns an account, or nil if it is unknown or retired.
func (s *state) account(id record.ContentID) *Account {
	if s.retired[id] {
		return nil
	}
	return s.accounts[id]
}

func (s *state) hasFund(id record.ContentID) bool { return s.funds[id] != nil && !s.retired[id] }

// judgeOther evaluates events other than transactions (rule B8).
func (s *state) judgeOther(body any) verdictCode {
	switch body := body.(type) {
	case *Account:
		for fund := range body.Except {
			if !s.hasFund(fund) {
				return unknownFund
			}
		}
	case *Rename:
		if s.accounts[body.Of] == nil && s.funds[body.Of] == nil {
			return unknownAccount
		}
	case *Retire:
		return s.judgeRetire(body.Of)
	case *Promise:
		return s.judgePromise(body)
	case *Release:
		if s.promises[body.Promise] == nil {
			return unknownPromise
		}
	case *Proposal:
		if out := s.checkReferences(body.Type, body.Moves, body.Target); out.refused() {
			return out
		}
		return proposes
	case *Assertion:
		if s.accounts[body.Account] == nil {
			return unknownAccount
		}
		return asserts
	}
	return counted
}

// judgeRetire refuses to retire an account or fund with a non-zero balance. A fund's balance is the
// total in its holding accounts.
func (s *state) judgeRetire(id record.ContentID) verdictCode {
	account, fund := s.account(id), s.hasFund(id)
	if account == nil && !fund {
		return unknownAccount
	}
	held := map[Asset]int64{}
	for at, c := range s.cells {
		switch {
		case at.Account == id && c.balance != 0:
			return unknownAccount
		case at.Fund == id && s.accounts[at.Account].Class.needsOwedRules() && c.balance != 0:
			return unknownFund
		case at.Fund == id && s.accounts[at.Account].Class == Holding:
			held[s.accounts[at.Account].Asset] += c.balance
		}
	}
	for _, units := range held {
		if units != 0 {
			return unknownFund
		}
	}
	return counted
}

func (s *state) judgePromise(p *Promise) verdictCode {
	if p.Account == nil {
		if !s.hasFund(p.Fund) {
			return unknownFund
		}
		return pledges
	}
	account := s.account(*p.Account)
	switch {
	case account == nil || account.Class != Holding:
		return unknownAccount
	case !s.hasFund(p.Fund):
		return unknownFund
	case s.sums[account.Asset] > math.MaxInt64-p.Units:
		return overflow
	}
	l, now := account.limit(p.Fund), s.cells[Cell{*p.Account, p.Fund}]
	if l.Refuse && now.balance-now.committed-p.Units < l.Least {
		return insufficient
	}
	return counted
}

// allowed reports whether move i of a transaction type may go from one account class to another. A
// refund is further restricted by its target; see state.returns.
func allowed(t Type, i int, from, to Class) bool {
	// Liabilities and receivables are allowed wherever a holding account is.
	gives := from == Holding || from.needsOwedRules()
	gets := to == Holding || to.needsOwedRules()

	spends := gives && to == Spending
	transfers := gives && gets
	changesDebt := transfers && (from.needsOwedRules() || to.needsOwedRules())

	switch t {
	case Donation, InKind:
		receivesGift := from == Income && gets
		return receivesGift || spends || changesDebt // Spending here is a fee.
	case Payment:
		entersBill := from == Payable && to == Spending
		paysBill := gives && to == Payable
		return spends || entersBill || paysBill || changesDebt
	case Fee:
		return spends
	case Transfer:
		return transfers
	case Opening:
		return from == Equity || to == Equity
	case Refund:
		returnsGift := gives && to == Income
		recoversSpending := from == Spending && gets
		return returnsGift || recoversSpending
	case Exchange, FundChange:
		entersEquity := i == 0 && from == Holding && to == Equity
		leavesEquity := i == 1 && from == Equity && to == Holding
		return entersEquity || leavesEquity
	}
	return t == Correction
}

// checkReferences checks that a transaction's accounts, funds and target exist and suit its type
// (rule B9).
func (s *state) checkReferences(t Type, moves []Move, target *record.ContentID) verdictCode {
	var of *journalEntry
	if target != nil {
		if of = s.posting(*target); of != nil && t == Correction {
			moves = of.Moves
		}
	}
	gives, assets := false, [2]Asset{}
	for i := range moves {
		m := &moves[i]
		from, to := s.account(m.From), s.account(m.To)
		if from == nil || to == nil || from.Asset != to.Asset || !allowed(t, i, from.Class, to.Class) {
			return unknownAccount
		}
		if t == Refund && of != nil && !s.returns(of, m) {
			return unknownAccount
		}
		gives = gives || from.Class == Income
		assets[i%2] = from.Asset
	}
	giftWithoutIncome := (t == Donation || t == InKind) && !gives
	exchangeOfOneAsset := t == Exchange && assets[0] == assets[1]
	if giftWithoutIncome || exchangeOfOneAsset {
		return unknownAccount
	}
	for i := range moves {
		if !s.hasFund(moves[i].Fund) {
			return unknownFund
		}
	}
	if target != nil && of == nil {
		return unknownTarget
	}
	return counted
}

// returns reports whether a refund's move reverses the flow of its target: into one of a gift's
// income accounts, or out of a payment's spending.
func (s *state) returns(of *journalEntry, m *Move) bool {
	switch of.Type {
	case Donation, InKind:
		return slices.ContainsFunc(of.Moves, func(gift Move) bool { return gift.From == m.To && s.accounts[gift.From].Class == Income })
	case Payment:
		return s.accounts[m.From].Class == Spending
	}
	return true // not refundable at all, which judgeTarget reports
}

// judgePost evaluates a transaction, checking the refusal reasons in their fixed order (rule B10).
func (s *state) judgePost(j *evalContext, t *Transaction) verdictCode {
	if out := s.checkReferences(t.Type, t.Moves, t.Target); out.refused() {
		return out
	}
	source := j.source(s, t)
	if source == unknownTarget {
		return source
	}
	if t.Promise != nil && s.promises[*t.Promise] == nil {
		return unknownPromise
	}
	if i, ok := s.refs[t.Ref]; ok {
		if s.journal[i].packed == t.packed {
			return duplicate
		}
		return refConflict
	}
	if t.Date <= s.closed || (t.Type == Correction && t.Date < s.posting(*t.Target).Date) {
		return closedPeriod
	}
	if source.refused() {
		return source
	}
	w := s.effect(t)
	if out := s.judgeTarget(t, w); out.refused() {
		return out
	}
	if s.needsApproval(w) && !s.approved(j, t) {
		return notApproved
	}
	for _, sum := range w.sums {
		if s.sums[sum.Asset] > math.MaxInt64-sum.Units {
			return overflow
		}
	}
	if !s.covers(w, t) {
		return insufficient
	}
	return counted
}

// judgeTarget checks that a correction's target can be reversed, or a refund's target refunded
// (rule B12).
func (s *state) judgeTarget(t *Transaction, w *effect) verdictCode {
	if t.Target == nil {
		return counted
	}
	of := s.posting(*t.Target)
	if t.Type == Correction {
		switch {
		case of.Type == Correction, slices.ContainsFunc(of.refunded, func(a Amount) bool { return a.Units > 0 }):
			return notReversible
		case of.reversed:
			return alreadyReversed
		}
		return counted
	}
	isGiftOrPayment := of.Type == Donation || of.Type == InKind || of.Type == Payment
	if of.reversed || !isGiftOrPayment {
		return notRefundable
	}
	var given []Amount
	for i := range of.Moves {
		m := &of.Moves[i]
		if from, to := s.accounts[m.From], s.accounts[m.To]; from.Class == Income || (of.Type == Payment && to.Class == Spending) {
			add(&given, from.Asset, m.Units)
		}
	}
	for _, sum := range w.sums {
		if unitsOf(of.refunded, sum.Asset)+sum.Units > unitsOf(given, sum.Asset) {
			return exceedsGift
		}
	}
	return counted
}

// needsApproval reports whether the outflow from the holding accounts exceeds an approval
// threshold.
func (s *state) needsApproval(w *effect) bool {
	return slices.ContainsFunc(s.def.Above, func(most Amount) bool { return unitsOf(w.out, most.Asset) > most.Units })
}

// approved reports whether a transaction matches an approved proposal that has not been used yet
// (rule B13).
func (s *state) approved(j *evalContext, t *Transaction) bool {
	if t.Proposal == nil || t.Approval == nil || s.used[*t.Proposal] {
		return false
	}
	p := s.proposed[*t.Proposal]
	if p == nil || p.Type != t.Type || !slices.Equal(p.Moves, t.Moves) || !sameTarget(p.Target, t.Target) {
		return false
	}
	return j.agreement(j.past(), *t.Approval, func(e *event) bool {
		a, ok := e.body.(*Approval)
		return ok && a.Proposal == *t.Proposal && e.book.id == j.book
	}) != nil
}

// sameTarget reports whether two optional targets are both absent, or are equal.
func sameTarget(a, b *record.ContentID) bool {
	if a == nil || b == nil {
		return a == b
	}
	return *a == *b
}

// source checks a transaction's Source (rule B11). It must be a gift recorded by an original client,
// or another book's payment that counts, has not been reversed, and pays this amount into this book.
func (j *evalContext) source(s *state, t *Transaction) verdictCode {
	if t.Source == nil {
		return counted
	}
	past := j.past()
	id, ok := j.g.Find(t.Source.Origin, t.Source.Seq, t.Source.Hash)
	if !ok || !past.Has(id) {
		return notSeen
	}
	if int(id) >= len(j.at) || j.at[id] == 0 {
		return unknownTarget
	}
	e := &j.events[j.at[id]-1]
	t.source = e.content
	switch body := e.body.(type) {
	case *Unbooked:
		if !j.g.Sound(id) {
			return unknownTarget
		}
	case *Transaction:
		if body.Pays == nil || *body.Pays != j.book || e.verdict.refused() || e.book.rules() > s.def.RulesOf() || !past.Counts(id) ||
			j.isUndone(past, j.at[id]-1, s.def.RulesOf()) || !s.accepts(t, j.paid(e)) {
			return unknownTarget
		}
	default:
		return unknownTarget
	}
	switch {
	case t.Source.Origin != s.def.Writer && !past.Backed(id):
		return notBacked
	case s.booked[e.content]:
		return alreadyBooked
	}
	return counted
}

// isUndone reports whether a transaction is reversed in a domain, considering only books up to the
// given rule version.
func (b *Books) isUndone(d *Domain, i uint32, rules int) bool {
	return slices.ContainsFunc(b.undone[i], func(correction uint32) bool {
		e := &b.events[correction]
		return e.book.rules() <= rules && d.Counts(e.id)
	})
}

// paid returns a payment's outflow from its book's holding accounts.
func (b *Books) paid(e *event) []Amount {
	return b.stateAt(e.book, e.id).effect(e.body.(*Transaction)).out
}

// accepts reports whether a transaction's income equals the amounts paid.
func (s *state) accepts(t *Transaction, paid []Amount) bool {
	var taken []Amount
	for i := range t.Moves {
		if from := s.accounts[t.Moves[i].From]; from.Class == Income {
			add(&taken, from.Asset, t.Moves[i].Units)
		}
	}
	for _, a := range slices.Concat(taken, paid) {
		if unitsOf(taken, a.Asset) != max(0, unitsOf(paid, a.Asset)) {
			return false
		}
	}
	return len(taken) > 0
}
