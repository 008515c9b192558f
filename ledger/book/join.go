package book

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"reflect"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// When a network's parties change, a book is brought forward into the successor network: a new book
// opens with the old one's balances. If the two match, readers see them as one book. That is only a
// view, and no verdict depends on it.

// Carried reports whether balances of the class are brought forward. Income and spending start from
// zero in the new book.
func (c Class) Carried() bool { return c == Holding || c.Owed() }

// OpeningRef returns the reference of the i-th transaction that brings balances forward: "opening",
// "opening-2" and so on.
func OpeningRef(i int) string {
	if i == 0 {
		return "opening"
	}
	return fmt.Sprintf("opening-%d", i+1)
}

// history holds the data that a joined book keeps in addition to its state.
type history struct {
	own, earlier *Book
	network      ledger.Hash // the network of earlier
	// offset is added to the positions of own's events, so that they follow those of earlier.
	offset uint32
	// notes holds the notes of earlier, changed to name the accounts and funds of own.
	notes    []placedNote
	accepted []Accepted // the payments that earlier accepted
	// former maps the ID of each account, fund and promise that was brought forward to its ID in earlier.
	former map[record.ContentID]record.ContentID
}

// placedNote is a note with its content ID and its position among a book's events.
type placedNote struct {
	position uint32
	id       record.ContentID
	body     any
}

// Join returns v and the book that it was brought forward from as one book. Its transactions are
// those of earlier and then those of v, without the opening that was brought forward. Tracing
// therefore follows the unspent credits of earlier, oldest first.
//
// If v's accounts, limits, funds, terms, opening balances, promises or closing date differ from
// those of earlier, Join returns nil and describes the differences. It does not compare roles.
// The earlier book must not change any more.
func (v *Book) Join(earlier *Book) (joined *Book, differences []string) {
	f := v.Forward()
	if f == nil || f.Book != earlier.ID {
		return nil, []string{"it was not brought forward from that book"}
	}
	if earlier.Newest() != f.UpTo || len(earlier.Successors()) > 0 {
		return nil, []string{"the earlier book goes on after the entry from which it was brought forward"}
	}
	if last := v.books.joined[v.ID]; last != nil && last.last == v.last {
		return v.withHistory(last.state, *last.history), nil
	}
	if joined, differences = v.join(earlier, f.Network); joined != nil {
		if v.books.joined == nil {
			v.books.joined = map[record.ContentID]*Book{}
		}
		v.books.joined[v.ID] = joined
	}
	return joined, differences
}

func (v *Book) withHistory(s *state, h history) *Book {
	h.own = v
	return &Book{ID: v.ID, books: v.books, domain: v.domain, state: s, history: &h}
}

// Unjoined returns the part of a joined book that is in its own network, with the opening that was
// brought forward. For any other book it returns v.
func (v *Book) Unjoined() *Book {
	if v.history == nil {
		return v
	}
	return v.history.own
}

// Earlier returns the IDs that a joined book had in earlier networks, newest first.
func (v *Book) Earlier() (all []record.ContentID) {
	for h := v.history; h != nil; h = h.earlier.history {
		all = append(append(all, h.earlier.ID), h.earlier.Predecessors()...)
	}
	return all
}

// Aliases returns every ID that the book, or one of its accounts, funds or promises, has had, given the
// current one. They are oldest first. The first is the stable ID, which no change of parties or writer
// alters.
func (v *Book) Aliases(id record.ContentID) []record.ContentID {
	all := []record.ContentID{id}
	if id == v.ID {
		all = slices.Concat(all, v.Predecessors(), v.Earlier())
	}
	for h := v.history; h != nil; h = h.earlier.history {
		if former, ok := h.former[id]; ok { // a retired one keeps its ID
			id = former
			all = append(all, id)
		}
	}
	slices.Reverse(all)
	return all
}

// offset returns the position of the first event in the book's own network.
func (v *Book) offset() uint32 {
	if v.history == nil {
		return 0
	}
	return v.history.offset
}

// eventAt returns the content ID and place of the event at a position, and its network if that is an
// earlier one.
func (v *Book) eventAt(position uint32) (id record.ContentID, at Place, ended ledger.Hash) {
	for position < v.offset() {
		v, ended = v.history.earlier, v.history.network
	}
	i := position - v.offset()
	return v.books.events[i].content, v.books.place(i), ended
}

// earlierNotes yields a joined book's notes from earlier networks.
func (v *Book) earlierNotes() iter.Seq[placedNote] {
	if v.history == nil {
		return slices.Values([]placedNote(nil))
	}
	return slices.Values(v.history.notes)
}

// joiner compares a book with the one it was brought forward from, and merges them (rule B16).
type joiner struct {
	now, old *Book
	// ids maps the ID of each account, fund and promise in old to its ID in now.
	ids         map[record.ContentID]record.ContentID
	openings    []int          // the transactions of now that bring balances forward
	opening     map[Cell]int64 // the amounts that the openings book
	differences []string
}

func (v *Book) join(earlier *Book, network ledger.Hash) (*Book, []string) {
	j := &joiner{now: v, old: earlier, ids: map[record.ContentID]record.ContentID{}, opening: map[Cell]int64{}}
	if j.matchFundsAndAccounts(); len(j.differences) == 0 {
		j.compareBalances()
		j.comparePromises()
		if v.closed < earlier.closed {
			j.differ("the earlier book is closed up to %v", earlier.closed)
		}
	}
	if len(j.differences) > 0 {
		return nil, j.differences
	}
	h := history{earlier: earlier, network: network, offset: earlier.offset() + uint32(len(earlier.books.events)), notes: j.notes(), accepted: earlier.Accepted()}
	h.former = make(map[record.ContentID]record.ContentID, len(j.ids))
	for old, now := range j.ids {
		h.former[now] = old
	}
	return v.withHistory(j.merge(h.offset), h), nil
}

func (j *joiner) differ(format string, args ...any) {
	j.differences = append(j.differences, fmt.Sprintf(format, args...))
}

// id returns the ID in the new book of an old account or fund. Retired ones keep theirs.
func (j *joiner) id(old record.ContentID) record.ContentID {
	if id, ok := j.ids[old]; ok {
		return id
	}
	return old
}

func (j *joiner) optionalID(old *record.ContentID) *record.ContentID {
	if old == nil {
		return nil
	}
	return new(j.id(*old))
}

func (j *joiner) cell(old Cell) Cell { return Cell{j.id(old.Account), j.id(old.Fund)} }

func (j *joiner) moves(old []Move) []Move {
	all := slices.Clone(old)
	for i, m := range all {
		all[i] = Move{j.id(m.From), j.id(m.To), j.id(m.Fund), m.Units}
	}
	return all
}

// matchFundsAndAccounts pairs the funds and accounts of the two books by the labels that they had
// when the book was brought forward, and compares their terms and limits.
func (j *joiner) matchFundsAndAccounts() {
	type name struct {
		label string
		asset Asset // empty for a fund
	}
	made := map[name]record.ContentID{}
	for _, id := range slices.Backward(j.now.made) { // the first of each name wins
		if a := j.now.accounts[id]; a != nil {
			made[name{strings.ToLower(a.Label), a.Asset}] = id
		} else {
			made[name{label: strings.ToLower(j.now.funds[id].Label)}] = id
		}
	}
	for _, id := range j.old.made {
		n := name{label: strings.ToLower(j.old.Label(id))}
		if a := j.old.accounts[id]; a != nil {
			n.asset = a.Asset
		}
		if to, ok := made[n]; ok && !j.old.retired[id] {
			j.ids[id] = to
			delete(made, n)
		} else if !j.old.retired[id] {
			j.differ("%q is missing", j.old.Label(id))
		}
	}
	payouts := j.old.Payouts()
	for _, id := range j.old.made {
		to, ok := j.ids[id]
		switch {
		case !ok:
		case j.old.accounts[id] != nil && !j.sameAccount(id, j.now.accounts[to]):
			j.differ("the account %q has another class or limit", j.old.Label(id))
		case j.old.funds[id] != nil && !j.sameFund(id, j.now.funds[to], payouts.Days(id)):
			j.differ("the fund %q has other terms", j.old.Label(id))
		}
	}
}

func (j *joiner) sameAccount(id record.ContentID, now *Account) bool {
	old := j.old.accounts[id]
	except := map[record.ContentID]Limit{}
	for fund, limit := range old.Except {
		if !j.old.retired[fund] {
			except[j.id(fund)] = limit
		}
	}
	return now.Class == old.Class && now.Limit == old.Limit && maps.Equal(now.Except, except) && now.Income == j.old.Earns(id)
}

// sameFund reports whether a new fund has the terms of an old one, with its budget reduced by the
// amount spent. Only spending in the old book's own network counts, because some nodes lack earlier
// ledgers.
func (j *joiner) sameFund(id record.ContentID, now *Fund, payout int) bool {
	old := j.old.Unjoined()
	want := *old.funds[id]
	want.Label, want.Payout, want.Terms.Budget = now.Label, payout, slices.Clone(want.Terms.Budget)
	for i, most := range want.Terms.Budget {
		want.Terms.Budget[i].Units = max(0, most.Units-old.Spent(id, most.Asset))
	}
	return reflect.DeepEqual(&want, now)
}

func (j *joiner) compareBalances() {
	for i := 0; ; i++ {
		n, ok := j.now.Find(OpeningRef(i))
		if !ok || j.now.journal[n].Type != Opening {
			break
		}
		if j.now.journal[n].reversed {
			j.differ("its opening was reversed")
		}
		j.openings = append(j.openings, n)
		for _, m := range j.now.journal[n].Moves {
			j.opening[Cell{m.From, m.Fund}] -= m.Units
			j.opening[Cell{m.To, m.Fund}] += m.Units
		}
	}
	slices.Sort(j.openings)
	off := maps.Clone(j.opening)
	maps.DeleteFunc(off, func(at Cell, _ int64) bool { return j.now.accounts[at.Account].Class == Equity })
	for at, c := range j.old.cells {
		if j.old.accounts[at.Account].Class.Carried() {
			off[j.cell(at)] -= c.balance
		}
	}
	for _, units := range off {
		if units != 0 {
			j.differ("its opening balances are not the final balances of the earlier book")
			return
		}
	}
}

// CarriedPromises yields the pledges and commitments that must be made again when the book is
// brought forward. One whose fund or account is retired lapses, because the new book has neither.
func (v *Book) CarriedPromises() iter.Seq[Promised] {
	return func(yield func(Promised) bool) {
		for p := range v.Promises() {
			lapses := v.retired[p.Fund] || (p.Account != nil && v.retired[*p.Account])
			if p.Open > 0 && !lapses && !yield(p) {
				return
			}
		}
	}
}

// comparePromises pairs each carried pledge or commitment with its copy. Equal ones pair in order.
func (j *joiner) comparePromises() {
	type terms struct {
		at    Cell
		asset Asset
		units int64
		due   Date
		donor string
	}
	termsOf := func(p *Promise, units int64) terms {
		t := terms{Cell{Fund: p.Fund}, p.Asset, units, p.Due, p.Donor}
		if p.Account != nil {
			t.at.Account = *p.Account
		}
		return t
	}
	made := map[terms][]record.ContentID{}
	for p := range j.now.Promises() {
		t := termsOf(p.Promise, p.Units)
		made[t] = append(made[t], p.ID)
	}
	for p := range j.old.CarriedPromises() {
		want := termsOf(p.Promise, p.Open)
		want.at = j.cell(want.at)
		if len(made[want]) == 0 {
			j.differ("an open pledge or commitment is missing")
			return
		}
		j.ids[p.ID] = made[want][0]
		made[want] = made[want][1:]
	}
}

// notes returns the old book's notes, with the IDs of the new accounts and funds.
func (j *joiner) notes() (all []placedNote) {
	for n := range j.old.allNotes() {
		switch body := n.body.(type) {
		case *BroughtForward, *OpeningCompared:
			continue
		case *Template:
			t := *body
			t.Moves, n.body = j.moves(t.Moves), &t
		case *Plan:
			p := *body
			p.Fund, p.Account, n.body = j.id(p.Fund), j.optionalID(p.Account), &p
		case *Booking:
			b := *body
			b.Holder, n.body = j.id(b.Holder), &b
		case *Cleared:
			n.body = &Cleared{j.id(body.Account), body.Of, body.Date}
		case *Held:
			n.body = &Held{j.id(body.Account), j.id(body.Fund), body.Date, body.Units, body.Total}
		case *Payout:
			n.body = &Payout{j.id(body.Fund), body.Days}
		}
		all = append(all, n)
	}
	return all
}

// number returns the number in the joined book of the new book's i-th transaction.
func (j *joiner) number(i int) int {
	omitted, _ := slices.BinarySearch(j.openings, i)
	return len(j.old.journal) + i - omitted
}

// merge returns the joined state. It shares nothing mutable with either book, so that a rehearsal can
// change it.
func (j *joiner) merge(offset uint32) *state {
	now := j.now.state
	s := newState(now.def)
	s.last, s.closed = now.last, now.closed
	s.done, s.booked, s.proposed, s.used = maps.Clone(now.done), maps.Clone(now.booked), maps.Clone(now.proposed), maps.Clone(now.used)
	s.sums = maps.Clone(now.sums)
	for id, p := range now.promises {
		s.promises[id] = new(*p)
	}
	j.mergeAccounts(s)
	j.mergeBalances(s)
	j.mergeJournals(s, offset)
	s.applyAdjustments(offset)
	j.judgeTerms(s)
	return s
}

// judgeTerms finds the new book's breaches of the funds' terms, using the totals of all networks.
// The counting rules use the current network alone, so they miss some breaches and report false
// ones. The counted outcomes do not change.
func (j *joiner) judgeTerms(s *state) {
	for key, total := range j.old.usage {
		s.usage[usageKey{j.id(key.fund), key.asset}] = total
	}

	for i := len(j.old.journal); i < len(s.journal); i++ {
		t := s.journal[i].Transaction
		uses := s.uses(s.effect(t))
		for _, b := range s.breaks(t, uses) {
			b.transaction = i
			s.breaches = append(s.breaches, b)
		}
		s.addUsage(uses)
	}
	slices.SortStableFunc(s.breaches, func(a, b breach) int { return cmp.Compare(a.transaction, b.transaction) })
}

func (j *joiner) mergeAccounts(s *state) {
	now, old := j.now.state, j.old.state
	s.accounts, s.funds, s.labels, s.retired = maps.Clone(now.accounts), maps.Clone(now.funds), maps.Clone(now.labels), maps.Clone(now.retired)
	for _, id := range old.made {
		to, carried := j.ids[id]
		if !carried {
			to = id
			s.labels[id], s.retired[id] = j.old.Label(id), true
		}
		s.made = append(s.made, to)
		// Later changes of the type of income and of the payout period come from the old book's history.
		switch a, f := old.accounts[id], old.funds[id]; {
		case a != nil && carried:
			s.accounts[to] = new(*now.accounts[to])
			s.accounts[to].Income = a.Income
		case a != nil:
			s.accounts[to] = a
		case carried:
			s.funds[to] = new(*now.funds[to])
			s.funds[to].Payout = f.Payout
			// The old terms have the whole budget, whereas the new ones have only its unspent
			// part.
			s.funds[to].Terms = f.Terms
		default:
			s.funds[to] = f
		}
		if change, ok := old.earns[id]; ok {
			s.earns[to] = change
		}
	}

	carried := make(map[record.ContentID]bool, len(j.ids))
	for _, id := range j.ids {
		carried[id] = true
	}
	for _, id := range now.made {
		if !carried[id] {
			s.made = append(s.made, id)
		}
	}

	for id, change := range now.earns {
		s.earns[id] = incomeChange{change.Earning, j.number(change.since)}
	}
}

func (j *joiner) mergeBalances(s *state) {
	for at, c := range j.now.cells {
		if c.balance -= j.opening[at]; c != (cell{}) || j.opening[at] == 0 {
			s.cells[at] = c
		}
	}
	for at, old := range j.old.cells {
		c := s.cells[j.cell(at)]
		c.balance += old.balance
		s.cells[j.cell(at)] = c
	}
}

func (j *joiner) mergeJournals(s *state, offset uint32) {
	now, old := j.now.state, j.old.state
	s.journal = make([]journalEntry, 0, len(old.journal)+len(now.journal))
	s.posted, s.refs = maps.Clone(old.posted), maps.Clone(old.refs)
	for _, p := range old.journal {
		t := *p.Transaction
		t.Moves, p.Transaction, p.refunded = j.moves(t.Moves), &t, slices.Clone(p.refunded)
		s.journal = append(s.journal, p)
	}
	for i, p := range now.journal {
		if !slices.Contains(j.openings, i) {
			n := uint32(len(s.journal))
			s.posted[j.now.books.events[p.event].content], s.refs[p.Ref] = n, n
			p.event, p.refunded = p.event+offset, slices.Clone(p.refunded)
			s.journal = append(s.journal, p)
		}
	}
	for _, b := range old.breaches {
		b.cell = j.cell(b.cell)
		s.breaches = append(s.breaches, b)
	}
	for _, b := range now.breaches {
		if b.kind == Overdrawn && !slices.Contains(j.openings, b.transaction) { // judgeTerms recomputes the other kinds of breach
			b.transaction = j.number(b.transaction)
			s.breaches = append(s.breaches, b)
		}
	}
	for _, a := range old.asserted {
		a.Assertion = new(*a.Assertion)
		a.Account = j.id(a.Account)
		s.asserted = append(s.asserted, a)
	}
	for _, a := range now.asserted {
		s.asserted = append(s.asserted, loggedAssertion{a.Assertion, a.event + offset, j.number(a.before)})
	}
	s.seals = slices.Clone(old.seals)
	for _, later := range now.seals {
		s.seals = append(s.seals, seal{later.event + offset, max(later.until, s.sealedBefore(afterTakeover))})
	}
}
