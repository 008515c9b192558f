package report

import (
	"cmp"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
)

// debtPosting is a posting to a debt account.
type debtPosting struct {
	transaction int
	original    int       // the first version of the transaction
	day         book.Date // when it happened, even if a closed period forced a later date
	at          book.Cell
	contra      record.ContentID
	inflow      int64 // 1 if it brings cash in, −1 if it pays cash out, and otherwise 0
	units       int64 // positive if it increases the debt
	open        int64 // the part of units that is not matched yet
	party       string

	// earmarked marks a payment or credit note for one particular debt or party. Its excess is that
	// party's credit, and must not settle another party's debt.
	earmarked bool
	ambiguous bool // The posting names no debt, and several were open.
}

// debtMatch records that two postings offset each other by a positive amount.
type debtMatch struct {
	debt, payment *debtPosting
	units         int64
	guessed       bool // neither posting names the other
}

// debtMatcher matches debts with the postings that settle them (open-item accounting).
type debtMatcher struct {
	v        *book.Book
	versions *Clearing
	postings []*debtPosting // oldest first
	matches  []debtMatch
	// guessing is set once all links have been followed, so that every further match is a guess.
	guessing bool
}

// matchDebts matches the postings up to the end of a day. Transactions corrected by then are
// excluded, along with their corrections.
func matchDebts(v *book.Book, on book.Date) *debtMatcher {
	m := &debtMatcher{v: v}
	if !postsToDebts(v) {
		return m
	}

	m.versions = ClearingOf(v)
	for i := range v.Transactions() {
		correction, reversed := m.versions.reversedBy[i]
		if v.Body(i).Date <= on && (!reversed || v.Body(correction).Date > on) {
			m.postings = m.appendPostings(m.postings, i)
		}
	}
	slices.SortStableFunc(m.postings, func(a, b *debtPosting) int {
		return cmp.Or(cmp.Compare(a.day, b.day), cmp.Compare(a.original, b.original))
	})

	m.matchLinked(on)
	m.guessing = true
	m.matchByPartyAndAge()
	m.matchDeductedCredits()
	return m
}

// postsToDebts reports whether any transaction posts to a debt account. Many books have such accounts,
// and never use them.
func postsToDebts(v *book.Book) bool {
	if !hasDebts(v) {
		return false
	}
	isDebt := func(m book.Move) bool { return v.Account(m.From).Class.Owed() || v.Account(m.To).Class.Owed() }
	for i := range v.Transactions() {
		if slices.ContainsFunc(v.Body(i).Moves, isDebt) {
			return true
		}
	}
	return false
}

// appendPostings appends a transaction's postings to debt accounts.
func (m *debtMatcher) appendPostings(all []*debtPosting, transaction int) []*debtPosting {
	t := m.v.Body(transaction)
	add := func(move book.Move, account, contra record.ContentID, debit int64) {
		class := m.v.Account(account).Class
		if !class.Owed() {
			return
		}
		units := debit * move.Units
		if class != book.Receivable {
			units = -units
		}

		p := &debtPosting{
			transaction: transaction,
			original:    m.versions.Original(transaction),
			day:         dayOf(t),
			at:          book.Cell{Account: account, Fund: move.Fund},
			contra:      contra,
			units:       units,
			open:        units,
			party:       t.Recipient,
		}
		if m.v.Account(contra).Class == book.Holding {
			p.inflow = -debit
		}
		all = append(all, p)
	}

	for _, move := range t.Moves {
		add(move, move.To, move.From, 1)
		add(move, move.From, move.To, -1)
	}
	return all
}

// offset matches as much as possible of two postings, if their signs differ.
func (m *debtMatcher) offset(a, b *debtPosting) {
	if a.open < 0 {
		a, b = b, a
	}
	if a.open <= 0 || b.open >= 0 {
		return
	}

	units := min(a.open, -b.open)
	a.open -= units
	b.open += units
	m.matches = append(m.matches, debtMatch{a, b, units, m.guessing})
}

// matchLinked matches each payment with the debts that it names, and each credit note with its target.
// Then it matches returned money with the credit that it names. A link follows corrections of the
// debt, even to another fund, account or date.
func (m *debtMatcher) matchLinked(on book.Date) {
	byOriginal := map[int][]*debtPosting{}
	byDay := map[book.Date][]*debtPosting{}
	for _, p := range m.postings {
		byOriginal[p.original] = append(byOriginal[p.original], p)
		byDay[p.day] = append(byDay[p.day], p)
	}

	follow := func(p *debtPosting, named int) {
		candidates := byOriginal[m.versions.Original(named)]
		if len(candidates) == 0 {
			candidates = m.reentered(named, byDay[dayOf(m.v.Body(named))])
		}
		m.offsetLinked(p, candidates)
	}

	for _, p := range m.postings {
		if p.units > 0 {
			continue
		}
		link := m.versions.LinkOf(p.transaction, on)
		if target := m.v.Body(p.transaction).Target; target != nil && link.Debts == nil && !link.OnAccount {
			link.Debts = m.versions.numbers(*target)
		}

		p.earmarked = link.OnAccount
		for _, named := range link.Debts {
			debt := m.v.Body(named)
			p.party = cmp.Or(p.party, debt.Recipient)
			p.earmarked = debt.Type != book.Opening // an opening balance can cover many parties
			follow(p, named)
		}
	}

	for _, p := range m.postings {
		if p.units < 0 {
			continue
		}
		for _, credit := range m.versions.LinkOf(p.transaction, on).Debts {
			follow(p, credit)
		}
	}
}

// offsetLinked matches a payment with the postings of its debt, those in its own account and fund
// first.
func (m *debtMatcher) offsetLinked(p *debtPosting, debt []*debtPosting) {
	for _, other := range debt {
		if other.at == p.at {
			m.offset(p, other)
		}
	}

	own := m.v.Account(p.at.Account)
	for _, other := range debt {
		a := m.v.Account(other.at.Account)
		if a.Asset == own.Asset && (a.Class == book.Receivable) == (own.Class == book.Receivable) {
			m.offset(p, other)
		}
	}
}

// reentered returns the postings that repeat a cancelled debt: those of its day that have the same
// amount, and were entered after the cancellation. That is how a wrong name is corrected.
func (m *debtMatcher) reentered(cancelled int, sameDay []*debtPosting) (found []*debtPosting) {
	correction, ok := m.versions.reversedBy[cancelled]
	if !ok {
		return nil
	}

	for _, old := range m.appendPostings(nil, cancelled) {
		for _, p := range sameDay {
			if p.original > correction && p.units == old.units {
				found = append(found, p)
			}
		}
	}
	return found
}

// openItems holds the unmatched postings of one account and fund. Each list is oldest first, and
// its postings have the same sign.
type openItems struct {
	byParty   map[string][]*debtPosting
	earmarked []*debtPosting
	others    []*debtPosting
}

// matchByPartyAndAge matches the remaining postings within each account and fund: first those with
// the same party, and then the oldest.
func (m *debtMatcher) matchByPartyAndAge() {
	cells := map[book.Cell]*openItems{}
	for _, p := range m.postings {
		items := cells[p.at]
		if items == nil {
			items = &openItems{byParty: map[string][]*debtPosting{}}
			cells[p.at] = items
		}

		p.ambiguous = p.open < 0 && severalOpen(items.byParty[p.party])
		items.byParty[p.party] = m.offsetOldest(p, items.byParty[p.party])
		if p.inflow != 0 { // cash can return an overpayment
			items.earmarked = m.offsetOldest(p, items.earmarked)
		}
		if !p.earmarked {
			p.ambiguous = p.ambiguous || (p.open < 0 && severalOpen(items.others))
			items.others = m.offsetOldest(p, items.others)
		}
		if p.open == 0 {
			continue
		}

		if p.party != "" {
			items.byParty[p.party] = append(items.byParty[p.party], p)
		}
		if p.earmarked {
			items.earmarked = append(items.earmarked, p)
		} else {
			items.others = append(items.others, p)
		}
	}
}

// severalOpen reports whether a queue has more than one open debt.
func severalOpen(queue []*debtPosting) bool {
	isOpen := func(p *debtPosting) bool { return p.open > 0 }
	first := slices.IndexFunc(queue, isOpen)
	return first >= 0 && slices.ContainsFunc(queue[first+1:], isOpen)
}

// offsetOldest matches a posting with the front of a queue, and returns the rest of the queue.
func (m *debtMatcher) offsetOldest(p *debtPosting, queue []*debtPosting) []*debtPosting {
	for len(queue) > 0 {
		m.offset(p, queue[0])
		if queue[0].open != 0 {
			break
		}
		queue = queue[1:]
	}
	return queue
}

// matchDeductedCredits matches a party's credit with a later debt that was paid short by exactly
// that amount. Names are usually private, so nothing else shows that the party is the same.
func (m *debtMatcher) matchDeductedCredits() {
	type key struct {
		at    book.Cell
		units int64
	}
	credits := map[key][]*debtPosting{}
	for _, p := range m.postings {
		switch {
		case p.earmarked && p.open < 0:
			k := key{p.at, -p.open}
			credits[k] = append(credits[k], p)
		case p.open > 0 && p.open < p.units:
			k := key{p.at, p.open}
			credits[k] = m.offsetOldest(p, credits[k])
		}
	}
}
