package book

import (
	"bytes"
	"cmp"
	"fmt"
	"iter"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// UnknownBookError reports that a book does not exist.
type UnknownBookError struct{ Book record.ContentID }

func (e *UnknownBookError) Error() string { return fmt.Sprintf("there is no book %s", e.Book) }

// Book is a read-only view of a book in a domain. It is valid until the next event is added to its
// [Books].
type Book struct {
	ID     record.ContentID
	books  *Books
	domain *Domain
	*state
	history *history // nil unless the book is joined with an earlier one
}

// All returns the IDs of the books created in a domain, oldest first.
func (b *Books) All(d *Domain) []record.ContentID {
	var creates []uint32
	for _, of := range b.books {
		if i := slices.IndexFunc(of.creates, func(i uint32) bool { return d.Counts(b.events[i].id) }); i >= 0 {
			creates = append(creates, of.creates[i])
		}
	}
	slices.Sort(creates)
	all := make([]record.ContentID, len(creates))
	for i, at := range creates {
		all[i] = b.events[at].content
	}
	return all
}

// Book returns a book as of its writer's newest entry that counts in d. The error is an
// [*UnknownBookError].
func (b *Books) Book(d *Domain, id record.ContentID) (*Book, error) {
	of := b.books[id]
	if of == nil {
		return nil, &UnknownBookError{id}
	}
	for _, i := range slices.Backward(of.events) {
		e := &b.events[i]
		if !b.inWritersLog(e) || !d.Counts(e.id) || !b.createdBy(of, e.id) {
			continue
		}
		s := of.branches[b.g.Chain(e.id)]
		if s == nil || !d.Counts(b.events[s.last].id) { // the branch's state includes entries that do not count here
			s = b.stateAsOf(of, e.id)
		}
		return &Book{ID: id, books: b, domain: d, state: s}, nil
	}
	return nil, &UnknownBookError{id}
}

// Definition returns the book's definition.
func (v *Book) Definition() *Definition { return v.def }

// Newest returns the newest entry that changed the book. Reports cite it as their cut-off.
func (v *Book) Newest() Place { return v.books.place(v.last) }

func (b *Books) place(i uint32) Place {
	e := &b.events[i]
	return Place{b.g.Origin(e.id), b.g.Seq(e.id), e.hash}
}

// Balance is an account's balance for one fund: debits minus credits, or Σ to − Σ from. Holding and
// spending accounts are positive; income, payable and equity accounts are negative.
type Balance struct {
	Units     int64 `json:"units"`
	Committed int64 `json:"committed"` // the part that is set aside
}

// Available returns the balance less the amount set aside.
func (b Balance) Available() int64 { return b.Units - b.Committed }

// Balance returns an account's balance for a fund, or zero if either does not exist.
func (v *Book) Balance(account, fund record.ContentID) Balance {
	c := v.cells[Cell{account, fund}]
	return Balance{c.balance, c.committed}
}

// Balances yields every account's balance for every fund, sorted by their IDs.
func (v *Book) Balances() iter.Seq2[Cell, Balance] {
	return func(yield func(Cell, Balance) bool) {
		for _, at := range sorted(v.cells, func(a, b Cell) int {
			return cmp.Or(bytes.Compare(a.Account[:], b.Account[:]), bytes.Compare(a.Fund[:], b.Fund[:]))
		}) {
			if !yield(at, v.Balance(at.Account, at.Fund)) {
				return
			}
		}
	}
}

func sorted[K comparable, V any](m map[K]V, compare func(a, b K) int) []K {
	keys := make([]K, 0, len(m))
	for k := range m {
		keys = append(keys, k)
	}
	slices.SortFunc(keys, compare)
	return keys
}

func compareIDs(a, b record.ContentID) int { return bytes.Compare(a[:], b[:]) }

// Account returns an account; nil if there is none.
func (v *Book) Account(id record.ContentID) *Account { return v.accounts[id] }

// Accounts yields the accounts, in the order of their IDs.
func (v *Book) Accounts() iter.Seq2[record.ContentID, *Account] { return inOrder(v.accounts) }

// Funds yields the funds, in the order of their IDs.
func (v *Book) Funds() iter.Seq2[record.ContentID, *Fund] { return inOrder(v.funds) }

// Fund returns a fund; nil if there is none.
func (v *Book) Fund(id record.ContentID) *Fund { return v.funds[id] }

// Spent returns the amount of an asset spent from a fund. It is tracked only for funds with terms.
func (v *Book) Spent(fund record.ContentID, a Asset) int64 { return v.usage[usageKey{fund, a}].spent }

// Made returns the accounts and funds in creation order.
func (v *Book) Made() []record.ContentID { return v.made }

func inOrder[V any](m map[record.ContentID]V) iter.Seq2[record.ContentID, V] {
	return func(yield func(record.ContentID, V) bool) {
		for _, id := range sorted(m, compareIDs) {
			if !yield(id, m[id]) {
				return
			}
		}
	}
}

// Label returns the current label of an account or fund.
func (v *Book) Label(id record.ContentID) string {
	if label, ok := v.labels[id]; ok {
		return label
	}
	if a := v.accounts[id]; a != nil {
		return a.Label
	}
	if f := v.funds[id]; f != nil {
		return f.Label
	}
	return ""
}

// Earns returns an account's current type of income. It is "" for gifts and for accounts that are
// not income accounts.
func (v *Book) Earns(id record.ContentID) Earning { return v.EarnedBy(len(v.journal), id) }

// EarnedBy is like Earns, as of the transaction with the given number. A transaction booked as a
// gift stays a gift, even if its account is reclassified later.
func (v *Book) EarnedBy(transaction int, id record.ContentID) Earning {
	a := v.accounts[id]
	if a == nil || a.Class != Income {
		return ""
	}
	if later, ok := v.earns[id]; ok && later.since <= transaction {
		return later.Earning
	}
	return a.Income
}

// Retired reports whether an account or fund has been retired.
func (v *Book) Retired(id record.ContentID) bool { return v.retired[id] }

// Closed returns the last day of the closed period; 0 if there is none.
func (v *Book) Closed() Date { return v.closed }

// Posted is an accepted transaction.
type Posted struct {
	*Transaction
	ID       record.ContentID
	Place    Place
	Reversed bool
	Refunded []Amount
	// Ended is the ID of the transaction's network if that is an earlier one, as it can be in a
	// joined book.
	Ended ledger.Hash
}

// Transactions returns the number of accepted transactions.
func (v *Book) Transactions() int { return len(v.journal) }

// Transaction returns the i-th accepted transaction in log order, counting from 0.
func (v *Book) Transaction(i int) Posted {
	p := &v.journal[i]
	id, at, ended := v.eventAt(p.event)
	return Posted{p.Transaction, id, at, p.reversed, p.refunded, ended}
}

// Body is like [Book.Transaction], but does not look up the entry. It is much faster in a scan of the
// whole book.
func (v *Book) Body(i int) *Transaction { return v.journal[i].Transaction }

// Find returns the number of a transaction by its reference.
func (v *Book) Find(ref string) (int, bool) {
	i, ok := v.refs[ref]
	return int(i), ok
}

// FindID returns the number of a transaction by its content ID.
func (v *Book) FindID(id record.ContentID) (int, bool) {
	i, ok := v.posted[id]
	return int(i), ok
}

// Trace attributes the book's outflows to its inflows, in log order. See also [Payouts.Trace].
func (v *Book) Trace() *Trace { return v.trace(nil) }

// Promised is a pledge or a commitment.
type Promised struct {
	*Promise
	ID       record.ContentID
	Open     int64
	Released bool
}

// Promises yields the pledges and commitments, in the order of their IDs.
func (v *Book) Promises() iter.Seq[Promised] {
	return func(yield func(Promised) bool) {
		for id, p := range inOrder(v.promises) {
			if !yield(Promised{p.Promise, id, p.open, p.released}) {
				return
			}
		}
	}
}

// Proposed is a transaction that the writer proposed.
type Proposed struct {
	*Proposal
	ID    record.ContentID
	Place Place
	Used  bool // a transaction has used it
	// Approval is the approval's content ID, or nil if there is none. Approved is its entry.
	Approval *record.ContentID
	Approved Place
	// Rejection is the approver's rejection if there is no approval, or nil.
	Rejection *Rejection
}

// Proposals returns the writer's proposals in log order.
func (v *Book) Proposals() (all []Proposed) {
	b := v.books
	for id, p := range v.proposed {
		one := Proposed{Proposal: p, ID: id, Used: v.used[id]}
		for _, i := range b.agreed[id] {
			if e := &b.events[i]; b.inWritersLog(e) && e.book.id == v.ID {
				one.Place = b.place(i)
			}
		}
		for _, i := range b.approved[id] {
			if e := &b.events[i]; v.domain.Has(e.id) && e.book.id == v.ID {
				one.Approval, one.Approved = &e.content, b.place(i)
				break
			}
		}
		if one.Approval == nil {
			one.Rejection = v.rejection(id)
		}
		all = append(all, one)
	}
	slices.SortFunc(all, func(a, b Proposed) int { return cmp.Compare(a.Place.Seq, b.Place.Seq) })
	return all
}

// rejection returns the approver's newest rejection of a proposal, or nil.
func (v *Book) rejection(id record.ContentID) *Rejection {
	b := v.books
	for _, i := range slices.Backward(b.rejected[id]) {
		if e := &b.events[i]; v.domain.Counts(e.id) && b.g.Origin(e.id) == v.def.Approver {
			return e.body.(*Rejection)
		}
	}
	return nil
}

// BreachKind is the type of a breach.
type BreachKind string

// Kinds of breach. The transaction still counts, and reports mark it.
const (
	Overdrawn     BreachKind = "overdrawn" // an account is below its limit for a fund
	WrongCategory BreachKind = "category"
	WrongPurpose  BreachKind = "purpose"
	OverBudget    BreachKind = "budget"
	OverCap       BreachKind = "cap" // administration costs exceed their share
)

// Breach is an overdraft or a violation of a fund's terms.
type Breach struct {
	Transaction int // the number of the transaction
	Kind        BreachKind
	Account     *record.ContentID // nil for a violation of terms
	Fund        record.ContentID
	Asset       Asset
}

// Breaches yields all breaches, in the order of the log.
func (v *Book) Breaches() iter.Seq[Breach] {
	return func(yield func(Breach) bool) {
		for _, b := range v.breaches {
			if !yield(b.report()) {
				return
			}
		}
	}
}

func (b breach) report() Breach {
	out := Breach{b.transaction, b.kind, nil, b.cell.Fund, b.asset}
	if b.kind == Overdrawn {
		out.Account = &b.cell.Account
	}
	return out
}

// WithinLimit reports whether a fund is now within the budget or the cap that it once breached. It
// reports false for other kinds of breach, which do not concern totals.
func (v *Book) WithinLimit(b Breach) bool {
	terms := &v.Fund(b.Fund).Terms
	now := v.usage[usageKey{b.Fund, b.Asset}]
	switch b.Kind {
	case OverBudget:
		return now.spent <= unitsOf(terms.Budget, b.Asset)
	case OverCap:
		return !terms.exceeded(now)
	}
	return false
}

// Accepted is a payment from another book that this book has accepted.
type Accepted struct {
	Transaction int
	Source      Place
	// Doubtful reports that the source payment no longer counts in its own book, or was corrected.
	// That does not affect this book, but reports show it.
	Doubtful bool
}

// Accepted returns the accepted payments from other books.
func (v *Book) Accepted() (all []Accepted) {
	if v.history != nil {
		all = slices.DeleteFunc(slices.Clone(v.history.accepted), func(a Accepted) bool { return v.journal[a.Transaction].reversed })
	}
	for i := range v.journal {
		p := &v.journal[i]
		if p.Source == nil || p.reversed || p.event < v.offset() {
			continue
		}
		id, _ := v.books.g.Find(p.Source.Origin, p.Source.Seq, p.Source.Hash)
		at := v.books.at[id] - 1
		if _, ok := v.books.events[at].body.(*Transaction); ok {
			all = append(all, Accepted{i, *p.Source, !v.domain.Counts(id) || v.books.isUndone(v.domain, at, newestRules)})
		}
	}
	return all
}

// Incoming is an item in the writer's inbox that is not in any balance yet: a payment from another
// book, or a gift recorded by an original client.
type Incoming struct {
	Place    Place
	Book     record.ContentID // the paying book; zero for a gift
	Payment  *Transaction     // nil for a gift
	Paid     []Amount
	Unbooked *Unbooked // nil for a payment
	Backed   bool      // it can be accepted
}

// Inbox returns the incoming payments and gifts that have not been accepted or adopted.
func (v *Book) Inbox() (all []Incoming) {
	b := v.books
	for _, i := range b.incoming {
		e := &b.events[i]
		if !v.domain.Counts(e.id) || v.booked[e.content] {
			continue
		}
		in := Incoming{Place: b.place(i), Backed: v.domain.Backed(e.id)}
		switch body := e.body.(type) {
		case *Unbooked:
			in.Unbooked = body
		case *Transaction:
			if *body.Pays != v.ID || e.verdict.refused() || e.book.rules() > v.def.RulesOf() || b.isUndone(v.domain, i, v.def.RulesOf()) {
				continue
			}
			in.Book, in.Payment, in.Paid = e.book.id, body, slices.Clone(b.paid(e))
		}
		all = append(all, in)
	}
	return all
}

// Successors returns the books that continue this one. More than one is cause for alarm: the
// trustees approved two takeovers.
func (v *Book) Successors() (all []record.ContentID) {
	for i, from := range v.books.heirs {
		if e := &v.books.events[i]; from.from.id == v.ID && !v.books.verdictIn(v.domain, e).refused() {
			all = append(all, e.content)
		}
	}
	slices.SortFunc(all, compareIDs)
	return slices.Compact(all)
}

// Predecessors returns the chain of books that this one continues, most recent first.
func (v *Book) Predecessors() (all []record.ContentID) {
	for b := v.books.books[v.ID]; ; {
		from, ok := v.books.heirs[b.creates[0]]
		if !ok {
			return all
		}
		b = from.from
		all = append(all, b.id)
	}
}

// Outcome is the predicted result of an event.
type Outcome struct {
	Words             // the verdict
	Changes  []Moved  // for a transaction
	Breaches []Breach // for a transaction; Breach.Transaction is 0
}

// Moved is the predicted change to one balance.
type Moved struct {
	Cell
	Before, After Balance
	Least         int64 // the limit of a holding account
}

// Try predicts the outcome of an event if the book's writer wrote it next, having seen every entry
// in the domain. It changes nothing.
func (v *Book) Try(e Event) Outcome {
	if e.Body == nil {
		return Outcome{Words: Catalogue[malformed]}
	}
	if v.history == nil {
		return v.try(e)
	}
	own := v.history.own.try(e) // the ledger judges the unjoined book
	e.Body = v.resolve(e.Body, v.offset())
	if joined := v.try(e); joined.Class == Refused || own.Class != Refused {
		return joined
	}
	return own
}

func (v *Book) try(e Event) Outcome {
	out := v.judge(&evalContext{Books: v.books, book: v.ID, content: e.Content, past: func() *Domain { return v.domain }}, e.Body)
	t, ok := e.Body.(*Transaction)

	// A transaction that only lacks money or an approval still shows what it would change.
	showsEffect := !out.refused() || out == insufficient || out == notApproved
	if !ok || !showsEffect {
		return Outcome{Words: Catalogue[out]}
	}
	o := Outcome{}
	w := v.effect(t)
	for i := range w.changes {
		c := &w.changes[i]
		m := Moved{Cell: c.Cell, Before: v.Balance(c.Account, c.Fund)}
		m.After = m.Before
		m.After.Units += c.units
		if c.account.Class == Holding {
			m.Least = c.account.limit(c.Fund).Least
		}
		o.Changes = append(o.Changes, m)
	}
	for _, b := range append(v.overdraws(w), v.breaks(t, v.uses(w))...) {
		o.Breaches = append(o.Breaches, b.report())
	}
	if out == counted && len(o.Breaches) > 0 {
		out = breaches
	}
	o.Words = Catalogue[out]
	return o
}
