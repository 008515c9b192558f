package treasury

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/base/vault"
)

// originals indexes the entries, including those of this run, to which a refund, fee or hold can belong.
// Most statements have no such line, so each index is filled on demand.
type originals struct {
	all                 []*entry
	byID, byName, byRef lazyIndex

	// elsewhere holds the entries of the other accounts. It is nil until it is needed.
	elsewhere map[string]*entry
}

type lazyIndex struct {
	entries map[string][]*entry
	done    int
}

func (x *lazyIndex) get(key string, all []*entry, keysOf func(*entry) []string) []*entry {
	if x.entries == nil {
		x.entries = map[string][]*entry{}
	}
	for _, e := range all[x.done:] {
		for _, key := range slices.Compact(keysOf(e)) {
			if key != "" {
				x.entries[key] = append(x.entries[key], e)
			}
		}
	}
	x.done = len(all)
	return x.entries[key]
}

// rowKey is equal for the lines from one row of a file.
func (l *line) rowKey() string { return l.Source.Import + "/" + strconv.Itoa(l.Line.Line) }

// maxRelated bounds the work for a file that gives all rows one ID.
const maxRelated = 100

// related returns the entries with the ID that a line refers to, or else those from its row.
func (v *accountView) related(l *line) (found []*entry) {
	keysOf := func(e *entry) []string {
		id, row := e.id, ""
		if of := cmp.Or(e.from, e.link); of != nil {
			id = of.providerID()
			row = of.rowKey()
		}
		return append(strings.Fields(id.Related), id.ID, row)
	}
	id := l.providerID()
	for key := range strings.FieldsSeq(cmp.Or(id.Related, id.ID, l.rowKey())) {
		for _, e := range v.originals.byID.get(key, v.originals.all, keysOf) {
			if len(found) < maxRelated && !slices.Contains(found, e) {
				found = append(found, e)
			}
		}
	}
	return found
}

// entryByRef returns the entry that has a transaction, and that transaction's part of it. It prefers this
// account's side of the transaction, and then that of another own account. The entry is nil if there is none.
func (v *accountView) entryByRef(ref string) (*entry, entryPart) {
	var e *entry
	if found := v.originals.byRef.get(ref, v.originals.all, (*entry).refs); len(found) > 0 {
		e = found[0]
	} else if e = v.entriesElsewhere()[ref]; e == nil {
		return nil, entryPart{}
	}

	if at := slices.IndexFunc(e.parts, func(part entryPart) bool { return part.ref == ref }); at >= 0 {
		return e, e.parts[at]
	}
	return e, entryPart{ref, e.fund, e.units}
}

func (e *entry) refs() []string { return append([]string{e.ref}, e.partRefs...) }

func (v *accountView) entriesElsewhere() map[string]*entry {
	if v.originals.elsewhere != nil {
		return v.originals.elsewhere
	}

	all := map[string]*entry{}
	for _, a := range v.own {
		if a == v.account {
			continue
		}
		for _, e := range a.entries {
			for _, ref := range e.refs() {
				if all[ref] == nil || isOwn(a.BookAccount) {
					all[ref] = e
				}
			}
		}
	}
	v.originals.elsewhere = all
	return all
}

// fundOf returns the fund of an answer's part. That of a refund is its original's.
func (v *accountView) fundOf(part Answer) string {
	if part.What != AsRefund || part.Settles == "" {
		return part.Fund
	}
	_, original := v.entryByRef(part.Settles)
	return original.fund
}

// addOriginal makes a line of this run available to later refunds and fees, as an entry with the
// reference ref.
func (v *accountView) addOriginal(l *line, d *outcome, ref string) {
	a := d.Answer
	var paysDebt bool
	if other := v.byLabel[accountKey{a.Account, v.account.Asset}]; other != nil && !a.isSplit() {
		paysDebt = reducesDebt(other.Class, l.Units)
	}
	v.originals.all = append(v.originals.all, &entry{
		ref:      ref,
		date:     l.Date,
		units:    l.Units,
		other:    a.Account,
		fund:     v.fundOf(a),
		paysDebt: paysDebt,
		simple:   !a.isSplit() && slices.Contains([]string{AsGift, AsIncome, AsPayment, ""}, a.What),
		details:  &books.PrivateDetails{Who: a.Who},
		from:     l,
	})
}

// dependOn makes a line wait for, and be booked after, the line of an entry.
func (d *outcome) dependOn(e *entry) {
	if e.from == nil {
		return
	}
	d.after = e.from
	if e.from.waits {
		d.follow(followsLine)
	}
}

// Reasons for [DoubtFollows].
const (
	followsLine  = "it belongs to a line that is waiting, and will follow it"
	followsMoney = "it needs money that is still waiting, and will follow it"
)

// followsPayment reports whether a line is a fee, a hold or a reinstated gift. Each of these belongs
// to an earlier payment.
func (l *line) followsPayment() bool {
	return l.Kind == bank.KindFee || l.Kind == bank.KindHold || l.Kind == bank.KindReinstated
}

// originalOf returns the entry to which a fee, a hold or a reinstated gift belongs, or nil. It prefers a
// gift or a payment.
func (v *accountView) originalOf(l *line) *entry {
	found := v.related(l)
	if at := slices.IndexFunc(found, func(e *entry) bool { return e.isFromRowOf(l) }); at >= 0 {
		found = found[at:]
	}
	if len(found) == 0 {
		return nil
	}
	return found[max(0, slices.IndexFunc(found, func(e *entry) bool { return e.simple }))]
}

// followRelated gives a fee, a hold or a reinstated gift the fund of its payment. A reinstated gift
// becomes a new gift, since a correction of its refund could not be undone.
func (c *classifier) followRelated(l *line, d *decision) {
	e := c.originalOf(l)
	if l.Kind == bank.KindReinstated && d.What == AsGift {
		if e == nil || !e.simple || e.units < 0 {
			d.What = ""
			d.ask("a refund or chargeback came back, but its donation was not found. Import that first, or say what the line is")
			return
		}
		d.Who = cmp.Or(c.describe(e).Who, d.Who)
		d.Account = cmp.Or(d.Account, e.other)
	}
	if e != nil {
		d.fundImplied = d.Fund == ""
		d.Fund = cmp.Or(d.Fund, e.fund)
		d.fundKnown = d.Fund != ""
		d.dependOn(e)
	}
}

func (e *entry) refundable() bool { return e.simple || (e.parts != nil && !e.paysDebt) }

// refundDays is the age above which an entry with the same name and amount may be a coincidence.
const refundDays = 90

// matchRefund finds the gift or payment that a line gives back. It proposes only refunds that the
// book accepts. The cases are:
//
//   - No entry fits. The line waits, and money in is suggested as income. Money out may be a customer's
//     payment that has bounced.
//   - The line's row has been refunded before, so its amount is a running total. The line waits.
//   - The entry is split. The line waits with a refund of each part.
//   - Otherwise the line refunds the entry. That needs a person if their IDs differ, and is an
//     assumption if the match is not certain.
//
// For example, "Ann Lee, refund, -5.00" refunds her gift of 5.00. If she made two such gifts and the
// line has no ID, the later one is assumed.
func (c *classifier) matchRefund(l *line, d *decision) {
	m, candidates := c.findRefunded(l, d)
	switch {
	case m.grade == unrelated && l.Units > 0:
		d.Answer = Answer{What: AsIncome, Who: d.Who, Account: incomeAccount(c.balance, refundsAccount)}
		if c.returnedBy(l, d.Who) != nil {
			d.ask("it has the amount of a bill that you paid. If that payment came back, call the line a refund, " +
				"which opens the bill again. Otherwise book it as income")
		}
		d.ask("it looks like a refund, but no matching payment was found by its name or ID. " +
			"Book it as income, or say what it is")
		return
	case m.grade == unrelated:
		c.matchBounce(l, d)
		d.ask("it looks like a refund, but the donation or payment that it gives back was not found. " +
			"Import that first, name its reference as what this line settles, or say what the line is")
		return
	}

	switch e := m.found[0]; {
	case e.refunded > 0 && e.isFromRowOf(l):
		d.What = ""
		d.ask("its column is a running total, and part of that is refunded already. " +
			"Skip the line, and refund the difference by hand")
	case e.parts != nil:
		c.refundParts(l, e, d)
	default:
		c.refundEntry(l, m, candidates, d)
	}
}

// findRefunded returns the entry that a line most likely refunds, and the number of candidates.
func (c *classifier) findRefunded(l *line, d *decision) (m match[*entry], count int) {
	related := c.related(l)
	candidates := c.refundCandidates(l, d.Who, related)

	// An entry of another amount is certain only if it is the sole candidate, and the provider or
	// the user's own rule says that the line is a refund.
	isKnownRefund := l.Kind == bank.KindRefund || (d.rule != nil && d.rule.isSpecific())
	m = best(candidates, func(e *entry) grade {
		switch {
		case slices.Contains(related, e):
			return sameID
		case l.Related != "" && e.hasProviderID(): // The line refers to another ID.
			return doubtful
		case l.Kind != bank.KindRefund && e.date.AddDays(refundDays) < l.Date:
			return likely
		case e.units == -l.Units, len(candidates) == 1 && isKnownRefund:
			return exact
		}
		return likely
	})

	if m.grade == sameID && l.Related != "" { // A gift and its reinstatement are interchangeable.
		m.tied = slices.ContainsFunc(candidates, func(e *entry) bool {
			return e.fund != m.found[0].fund || c.describe(e).Who != c.describe(m.found[0]).Who
		})
	}
	if l.Distinct && !m.certain() {
		m.grade = unrelated
	}
	return m, len(candidates)
}

// refundCandidates returns the related entries that a line can refund. If no related entry is a gift
// or a payment, it looks among the entries with the name who instead, newest first.
func (c *classifier) refundCandidates(l *line, who string, related []*entry) []*entry {
	candidates := slices.DeleteFunc(slices.Clone(related), func(e *entry) bool { return !c.canRefund(l, e) })
	if slices.ContainsFunc(related, (*entry).refundable) || l.Distinct {
		return candidates
	}

	for _, e := range slices.Backward(c.entriesNamed(who)) {
		if c.canRefund(l, e) {
			candidates = append(candidates, e)
		}
	}
	return candidates
}

// entriesNamed returns the account's entries with a counterparty, oldest first.
func (v *accountView) entriesNamed(who string) []*entry {
	return v.originals.byName.get(vault.PersonKey(who), v.originals.all, func(e *entry) []string {
		return []string{vault.PersonKey(v.describe(e).Who)}
	})
}

// matchBounce asks whether a line returns its payee's latest payment of that amount for an invoice.
func (c *classifier) matchBounce(l *line, d *decision) {
	e := c.returnedBy(l, d.Who)
	if e == nil || l.Distinct {
		return
	}

	d.Answer = Answer{What: AsRefund, Who: d.Who, Settles: e.ref}
	if e.parts != nil {
		d.Answer = c.refundOfParts(e, d.Who)
	}
	d.ask("it seems to return the payment of an invoice. Confirm that to open the invoice again")
	d.doubtAbout(DoubtSettles, e.ref, c.summary(c.account, e))
}

// isApprovedBounce reports whether a line seems to return the payment of an invoice, and has an approval for that.
func (c *classifier) isApprovedBounce(l *line, d *decision) bool {
	isApproved := slices.ContainsFunc(c.expected[l.Units], (*expectedItem).mayApproveReturn)
	return d.What == AsRefund && isApproved && c.returnedBy(l, d.Who) != nil
}

// canRefund reports whether the book would accept a line as a refund of an entry.
func (c *classifier) canRefund(l *line, e *entry) bool {
	if !e.refundable() || c.isCard() {
		return false
	}
	goesBack := (e.units < 0) != (l.Units < 0)
	enoughRemains := max(e.units, -e.units)-e.refunded >= l.size()
	if !goesBack || !enoughRemains || e.date > l.Date.AddDays(bankfeed.DaysApart) {
		return false
	}
	return e.fund == "" || c.fund(e.fund) != nil // The fund must not be retired.
}

// hasProviderID reports whether the entry, or the line of this run that books it, has an ID.
func (e *entry) hasProviderID() bool { return e.id.ID != "" || (e.from != nil && e.from.ID != "") }

// isFromRowOf reports whether the entry is booked from the same row of a file as l.
func (e *entry) isFromRowOf(l *line) bool { return e.from != nil && e.from.rowKey() == l.rowKey() }

// refundEntry makes a line a refund of the entry in m, which is the best of some candidates.
func (c *classifier) refundEntry(l *line, m match[*entry], candidates int, d *decision) {
	e := m.found[0]
	d.Answer = Answer{What: AsRefund, Who: d.Who, Settles: e.ref}
	d.by = ByMatch

	switch {
	case m.grade == doubtful:
		d.ask("it refunds a payment with an unknown ID, but there is one with the same name")
	case m.certain():
	case candidates == 1:
		c.assume(d, "only its name and a word suggest that it refunds an earlier entry")
	default:
		c.assume(d, "it could refund several entries with this name, of which the latest is taken")
	}
	d.doubtAbout(DoubtSettles, e.ref, c.summary(c.account, e))
	if m.grade > doubtful {
		e.refunded += l.size()
	}
	d.dependOn(e)
}

// refundParts suggests refunding each part of a split entry. Only a person can divide a partial refund.
func (c *classifier) refundParts(l *line, e *entry, d *decision) {
	var choices []string
	rest := l.Units
	for _, p := range e.parts {
		choices = append(choices, p.ref+" ("+p.fund+")")
		rest += p.units
	}
	if rest == 0 && e.refunded == 0 {
		d.Answer = c.refundOfParts(e, d.Who)
		d.ask("it seems to refund a split entry, so confirm its parts")
		e.refunded = l.size()
	} else {
		d.ask("it seems to refund part of a split entry, so say which part it settles: " + strings.Join(choices, ", "))
	}
	d.doubtAbout(DoubtSettles, e.ref, c.summary(c.account, e))
}

// refundOfParts returns the answer that gives back every part of a split entry.
func (v *accountView) refundOfParts(e *entry, who string) Answer {
	var parts []Answer
	for _, p := range e.parts {
		parts = append(parts, Answer{What: AsRefund, Who: who, Fund: p.fund, Settles: p.ref, Amount: v.account.Asset.Text(-p.units)})
	}
	return parts[0].And(parts[1:]...)
}

// summary describes an entry for a person who compares a line with it.
func (ix *index) summary(a *ownAccount, e *entry) string {
	about := ix.describe(e)
	return describeLine(cmp.Or(about.Who, about.Text, e.other), e.date, a.Asset, e.units)
}

func describeLine(text string, date book.Date, asset book.Asset, units int64) string {
	return text + ", " + asset.Text(max(units, -units)) + ", " + date.String()
}
