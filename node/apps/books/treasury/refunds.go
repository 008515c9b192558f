package treasury

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/base/vault"
)

// originals indexes the entries, including those of this run, to which a refund, fee or hold can belong.
// Most statements have no such line, so each index is filled on demand.
type originals struct {
	all          []*entry
	byID, byName lazyIndex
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
func (c *classifier) related(l *line) (found []*entry) {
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
		for _, e := range c.originals.byID.get(key, c.originals.all, keysOf) {
			if len(found) < maxRelated && !slices.Contains(found, e) {
				found = append(found, e)
			}
		}
	}
	return found
}

// addOriginal makes a line of this run available to later refunds and fees, as an entry with the
// reference ref.
func (c *classifier) addOriginal(l *line, d *decision, ref string) {
	a := d.Answer
	if d.refunds != nil {
		a.Fund = d.refunds.fund
	}
	c.originals.all = append(c.originals.all, &entry{
		ref:     ref,
		date:    l.Date,
		units:   l.Units,
		other:   a.Account,
		fund:    a.Fund,
		simple:  a.more == nil && slices.Contains([]string{AsGift, AsIncome, AsPayment, ""}, a.What),
		details: &books.PrivateDetails{Who: a.Who},
		from:    l,
	})
}

// dependOn makes a line wait for, and be booked after, the line of an entry.
func (c *classifier) dependOn(e *entry, d *decision) {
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

// followRelated gives a fee, a hold or a reinstated gift the fund of its payment. A reinstated gift
// becomes a new gift, since a correction of its refund could not be undone.
func (c *classifier) followRelated(l *line, d *decision) {
	found := c.related(l)
	if at := slices.IndexFunc(found, func(e *entry) bool { return e.isFromRowOf(l) }); at >= 0 {
		found = found[at:]
	}
	at := slices.IndexFunc(found, func(e *entry) bool { return e.simple })
	if l.Kind == bank.KindReinstated && d.What == AsGift {
		if at < 0 || found[at].units < 0 {
			d.What = ""
			d.ask("a refund or chargeback came back, but its donation was not found. Import that first, or say what the line is")
			return
		}
		d.Who = cmp.Or(c.describe(found[at]).Who, d.Who)
		d.Account = cmp.Or(d.Account, found[at].other)
	}
	if len(found) > 0 {
		e := found[max(at, 0)]
		d.Fund = cmp.Or(d.Fund, e.fund)
		d.fundKnown = d.Fund != ""
		c.dependOn(e, d)
	}
}

func (e *entry) refundable() bool { return e.simple || e.parts != nil }

// refundDays is the age above which an entry with the same name and amount may be a coincidence.
const refundDays = 90

// matchRefund finds the gift or payment that a line gives back. It proposes only refunds that the
// book accepts. The cases are:
//
//   - No entry fits. The line waits, and money in is suggested as income.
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
		d.ask("it looks like a refund, but no matching payment was found by its name or ID. " +
			"Book it as income, or say what it is")
		return
	case m.grade == unrelated:
		d.ask("it looks like a refund, but its donation was not found. " +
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

	named := c.originals.byName.get(vault.PersonKey(who), c.originals.all, func(e *entry) []string {
		return []string{vault.PersonKey(c.describe(e).Who)}
	})
	for _, e := range slices.Backward(named) {
		if c.canRefund(l, e) {
			candidates = append(candidates, e)
		}
	}
	return candidates
}

// canRefund reports whether the book would accept a line as a refund of an entry.
func (c *classifier) canRefund(l *line, e *entry) bool {
	if !e.refundable() || c.isCard() {
		return false
	}
	goesBack := (e.units < 0) != (l.Units < 0)
	enoughRemains := max(e.units, -e.units)-e.refunded >= l.size()
	if !goesBack || !enoughRemains || e.date > l.Date.AddDays(daysApart) {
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
	d.refunds = e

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
	c.dependOn(e, d)
}

// refundParts suggests refunding each part of a split entry. Only a person can divide a partial refund.
func (c *classifier) refundParts(l *line, e *entry, d *decision) {
	var parts []Answer
	var choices []string
	rest := l.Units
	for _, p := range e.parts {
		parts = append(parts, Answer{What: AsRefund, Who: d.Who, Fund: p.fund, Settles: p.ref, Amount: c.account.Asset.Text(-p.units)})
		choices = append(choices, p.ref+" ("+p.fund+")")
		rest += p.units
	}
	if rest == 0 && e.refunded == 0 {
		d.Answer = parts[0].And(parts[1:]...)
		d.ask("it seems to refund a split entry, so confirm its parts")
		e.refunded = l.size()
	} else {
		d.ask("it seems to refund part of a split entry, so say which part it settles: " + strings.Join(choices, ", "))
	}
	d.doubtAbout(DoubtSettles, e.ref, c.summary(c.account, e))
}

// summary describes an entry for a person who compares a line with it.
func (ix *bookIndex) summary(a *ownAccount, e *entry) string {
	about := ix.describe(e)
	return describeLine(cmp.Or(about.Who, about.Text, e.other), e.date, a.Asset, e.units)
}

func describeLine(text string, date book.Date, asset book.Asset, units int64) string {
	return text + ", " + asset.Text(max(units, -units)) + ", " + date.String()
}
