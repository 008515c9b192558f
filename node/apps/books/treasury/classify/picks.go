package classify

import (
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/model"
)

// Reserve lets the lines pick their candidates, before any line is booked as new money. A candidate that
// one line has picked then stops no other. The lines must be sorted by date.
func (c *Classifier) Reserve(lines []*model.Line) {
	var transfers, payments []*model.Line
	hasOpenItems := len(c.Debts.All) > 0 || slices.ContainsFunc(c.Account.Entries, c.IsOpen)
	for _, l := range lines {
		if !hasOpenItems && !namesAnything(c.in.Answers[l.Ref]) {
			continue
		}
		switch d := c.Read(l); {
		case d.isFinal, d.Why != "":
		case namesAnything(d.Answer):
			c.pickNamed(l, &d)
			c.picked[l] = &d
		case d.What == model.AsTransfer, d.What == model.AsExchange:
			transfers = append(transfers, l)
		case d.What == model.AsOwed && !d.saysNone && !d.IsSplit():
			payments = append(payments, l)
		}
	}

	for _, l := range transfers {
		if d := c.Read(l); c.pickTransfer(l, &d) {
			c.picked[l] = &d
		}
	}
	for _, l := range payments {
		if d := c.Read(l); c.pickOnlyDebt(l, &d) {
			c.picked[l] = &d
		}
	}
}

// namesAnything reports whether some part of an answer has a reference under "settles".
func namesAnything(a model.Answer) bool {
	return slices.ContainsFunc(a.Parts(), func(part model.Answer) bool {
		return part.Settles != "" && !strings.EqualFold(part.Settles, model.None) && part.What != model.AsExchange
	})
}

// pickNamed resolves the references in a person's answer, which imply its other cells.
func (c *Classifier) pickNamed(l *model.Line, d *Decision) {
	d.hasPicked = true
	c.listCandidates(l, d)
	refs := c.splitRefs(d.Settles)
	for _, part := range d.Parts()[1:] {
		refs = append(refs, part.Settles)
	}

	// The sums of entries change with every pick, so a new one does not outdate another line's pick.
	for _, one := range d.stopping() {
		if !d.seen.Has(one) && !c.isAmong(one, refs) && one.Kind != model.MayBeEntries {
			d.AskAbout(model.DoubtCandidates, unseenCandidate)
			return
		}
	}

	if !d.IsSplit() && (c.pickRepeat(l, d) || c.pickEntries(l, d, refs) || c.pickBooked(l, d)) {
		return
	}
	if e := c.Account.ByKey[d.Settles]; e != nil && e.Units == l.Units && e.Link != nil && !d.IsSplit() {
		d.Ask("another line is matched with entry " + e.Ref)
		return
	}
	if bill := c.billLeftOpen(l, refs); bill != nil {
		d.AskAbout(model.DoubtCandidates, "the approved payment is new spending, but its payee has the open debt "+bill.Ref+
			". Pick that debt if the line pays it. Otherwise first say none, and then pick the approval")
		return
	}
	if !d.IsSplit() {
		c.pickDebts(l, d, refs)
	}
	d.Answer = c.WithSettledDetails(l, d.Answer)
	c.takeDebts(l, d)
	if d.What == "" {
		d.Ask("what it settles is not open any more, or does not fit its amount")
	}
}

// billLeftOpen returns a debt that would count twice, because an answer picks only an approval of new spending
// to the same payee. It returns nil if there is none, or if the person has ruled it out.
func (c *Classifier) billLeftOpen(l *model.Line, refs []string) *model.Candidate {
	var approval *model.Approval
	for _, ref := range refs {
		if len(c.Debts.OpenFor(l, ref)) > 0 {
			return nil
		}
		if p := c.ApprovedNamed(ref); p != nil && slices.Contains(c.Accounts(book.Spending), p.Moves[0].To) {
			approval = p
		}
	}
	if approval == nil {
		return nil
	}

	// A picked approval is no candidate any more, so the line's own list lacks the debts of its payee.
	for _, one := range c.Candidates(l, model.Answer{Who: approval.Payee}, false) {
		hasPayee := one.Who == "" || approval.Payee == "" || l.MayName(one.Who, approval.Payee)
		if one.Kind == model.MayBeDebt && one.Stops && hasPayee {
			return &one
		}
	}
	return nil
}

// isAmong reports whether one of some references names a candidate, or the approval of its payment.
func (c *Classifier) isAmong(one *model.Candidate, refs []string) bool {
	return slices.ContainsFunc(refs, func(ref string) bool {
		approved := c.ApprovedNamed(ref)
		return ref == one.Ref || (approved != nil && approved.Settles == one.Ref)
	})
}

// splitRefs returns the references in a cell. A typed reference may itself contain a comma.
func (c *Classifier) splitRefs(cell string) (refs []string) {
	if c.Known[cell] {
		return []string{cell}
	}
	for ref := range strings.SplitSeq(cell, ",") {
		refs = append(refs, strings.TrimSpace(ref))
	}
	slices.Sort(refs)
	return slices.Compact(refs)
}

// named returns the candidate that an answer names, if it is of one of some kinds, and otherwise nil.
func (d *Decision) named(kinds ...string) *model.Candidate {
	for i := range d.Candidates {
		if one := &d.Candidates[i]; one.Ref == d.Settles && slices.Contains(kinds, one.Kind) {
			return one
		}
	}
	return nil
}

// pickRepeat handles an answer that names a line of another statement, or a batch in another form.
func (c *Classifier) pickRepeat(l *model.Line, d *Decision) bool {
	switch {
	case d.named(model.MayBeRepeat) != nil:
		l.Merges = true
		d.Answer = model.Answer{What: model.AsSkipped, Who: d.Who}
	case d.named(model.MayBeBatch) != nil:
		entries, _ := c.Account.BatchOf(l)
		d.Match(l, entries)
	default:
		return false
	}
	d.isFinal = true
	return true
}

// pickEntries matches a line with the open entries that its answer names. It reports false if the answer
// names something else.
func (c *Classifier) pickEntries(l *model.Line, d *Decision, refs []string) bool {
	var entries []*model.Entry
	var units int64
	for _, ref := range refs {
		e := c.OpenEntry(ref)
		if e == nil {
			return false
		}
		entries = append(entries, e)
		units += e.Units
	}

	switch {
	case units == l.Units:
		c.match(l, d, entries)
	case (units < 0) != (l.Units < 0): // The line gives that money back.
		return false
	default:
		d.AskAbout(model.DoubtCandidates, "the entries that it names add up to "+c.Account.Asset.Text(units)+
			". Name others, or amend them first")
	}
	return true
}

func (c *Classifier) match(l *model.Line, d *Decision, entries []*model.Entry) {
	d.Match(l, entries)
	d.isFinal = true
	l.Repeats = ""
	for _, e := range entries {
		c.Redate(e, l)
	}
}

// pickBooked handles an answer that names a transfer's other end, or the original of a refund.
func (c *Classifier) pickBooked(l *model.Line, d *Decision) bool {
	if d.named(model.MayBeBooked) != nil {
		return true
	}
	e, _ := c.EntryByRef(d.Settles)
	isOriginal := e != nil && c.Account.ByKey[e.Key] == e && c.CanRefund(l, e) && len(c.Debts.OpenFor(l, d.Settles)) == 0
	if !isOriginal && d.named(model.MayBeRefunded) == nil {
		return false
	}
	d.Answer = model.Answer{What: model.AsRefund, Who: d.Who, Settles: d.Settles}
	return true
}

// pickDebts makes a line pay the debts that its answer names. If it names several, the oldest is paid first.
func (c *Classifier) pickDebts(l *model.Line, d *Decision, refs []string) {
	var debts []*model.Debt
	for _, ref := range refs {
		open := c.Debts.OpenFor(l, ref)
		if len(open) == 0 {
			return
		}
		if named := c.Debts.Named(model.Answer{What: model.AsOwed, Account: d.Account, Fund: d.Fund, Settles: ref}); named != nil {
			open = []*model.Debt{named}
		}
		debts = append(debts, open...)
	}
	d.Answer = model.AnswerSettling(debts, l.Units, c.Account.Asset, d.Who)
}

// takeDebts deducts an answer's payments from their debts. The line waits instead if one of them is
// somebody else's debt that it was not offered, because that is usually a mistyped reference.
func (c *Classifier) takeDebts(l *model.Line, d *Decision) {
	for _, part := range d.Parts() {
		o := c.Debts.Named(part)
		isOffered := slices.ContainsFunc(d.Candidates, func(one model.Candidate) bool { return one.Debt == o })
		if o != nil && o.Who != "" && !isOffered && o.IsOpenFor(l) && !l.MayName(o.Who, part.Who) {
			d.AskAbout(model.DoubtCandidates, "the debt "+o.Ref+" has another name. If the line pays it all the same, give the line that name")
			return
		}
	}

	amounts, _ := c.PartUnits(l, d.Answer)
	for i, units := range amounts {
		if o := c.Debts.Named(d.Parts()[i]); o != nil {
			c.Debts.Reduce(o, max(units, -units))
		}
	}
}

// pickTransfer matches a transfer or an exchange with the one that its other end has booked, or that was
// typed in. It reports whether there is one.
func (c *Classifier) pickTransfer(l *model.Line, d *Decision) bool {
	e := c.OpenTransfer(l, d.Answer)
	if e == nil || l.Repeats != "" || c.Account.InBatch(l) {
		return false
	}

	c.listCandidates(l, d)
	if !mayTake(l, d, e) {
		return false
	}

	d.hasPicked = true
	if c.contradictsFund(l, d, e) {
		d.AskAbout(model.DoubtFund, "its other end is booked in the fund "+e.Fund+". Leave its fund empty, or amend entry "+e.Ref)
	} else {
		c.match(l, d, []*model.Entry{e})
	}
	return true
}

// mayTake reports whether a line's answer can mean an open transfer. The person may have said that it is a
// second one. A transfer that is weeks away may be another month's, so only a person who has seen it
// can take it. A wrong match would leave its true other end to be booked a second time.
func mayTake(l *model.Line, d *Decision, e *model.Entry) bool {
	at := slices.IndexFunc(d.Candidates, func(one model.Candidate) bool { return one.Entry == e })
	if at < 0 {
		return true
	}

	one := &d.Candidates[at]
	isKeptAnswer := l.TransferWith != "" // It was given before the row had this candidate.
	isSeen := d.By == model.ByPerson && d.seen.Has(one) && !isKeptAnswer
	if !isSeen && isWeeksAway(l, e) {
		return false
	}
	return one.Stops
}

func isWeeksAway(l *model.Line, e *model.Entry) bool {
	return bankfeed.DaysBetween(l.Date, e.Date) > bankfeed.DaysToSend
}

// contradictsFund reports whether a person's row names another fund than the transfer that it describes.
func (c *Classifier) contradictsFund(l *model.Line, d *Decision, e *model.Entry) bool {
	if other := c.OtherAccount(e.Other); other != nil && c.AlwaysSplits(l, other) {
		return false
	}
	named := c.Fund(c.Label(d.Fund))
	hasOneFund := !d.IsSplit() && e.PartRefs == nil && (!e.SeveralMoves || e.Kind == book.Exchange)
	return d.By == model.ByPerson && named != nil && hasOneFund && named.Label != e.Fund
}

// pickOnlyDebt lets the payment of a debt take its only candidate, if that is a debt with the payee's exact
// name. It reports whether it has.
func (c *Classifier) pickOnlyDebt(l *model.Line, d *Decision) bool {
	c.listCandidates(l, d)
	all := d.stopping()
	if len(all) != 1 || all[0].Debt == nil || all[0].Debt.Guessed || !all[0].SameName {
		return false
	}
	o := all[0].Debt
	if d.Account != "" && !strings.EqualFold(c.Label(d.Account), o.Account) {
		return false
	}

	d.hasPicked = true
	d.Answer = model.AnswerSettling([]*model.Debt{o}, l.Units, c.Account.Asset, d.Who)
	c.Debts.Reduce(o, l.Size())
	return true
}
