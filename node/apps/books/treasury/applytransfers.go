package treasury

import (
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bankfeed"
)

// fillTransferFunds splits a transfer with an empty fund by the balances that are booked before it. That is
// implied for a card's bill, for a provider's payout, and if the paying account has no other money.
func (b *booker) fillTransferFunds(l *line, d *outcome) {
	if d.What != AsTransfer || d.Fund != "" || d.why != "" || len(b.funds) < 2 {
		return
	}
	source, shares, total := b.transferShares(l, d)
	if source == nil {
		return
	}

	isPayoutOrBill := source.Class == book.Payable || b.isPayoutOf(source, l)
	switch {
	case isPayoutOrBill && b.sharesMayChange(l, source):
		d.follow(followsMoney)
	case !isPayoutOrBill && len(shares) != 1 && total != l.size():
	case total >= l.size():
		b.splitByFund(l, d, shares)
		d.fundImplied = true
	default:
		d.ask("the book has less than this in " + source.Label + ", so import its statement first, or say which fund it is")
		d.doubtAbout(DoubtFund, "", "")
	}
}

// transferShares returns the account whose balances decide the funds of a transfer, with each fund's
// share and their total. That account is the card that the transfer pays, or else the paying account. It is
// nil if it is not known.
func (v *accountView) transferShares(l *line, d *outcome) (source *ownAccount, shares map[string]int64, total int64) {
	if card := v.paidCard(l, d); card != nil {
		shares, total = v.cardBill(l, card)
		return card, shares, total
	}

	from, _ := v.transferEnds(l, d)
	if from == nil || from.Class != book.Holding {
		return nil, nil, 0
	}
	shares, total = v.fundBalances(from, v.payoutLine(l, from).Date)
	return from, shares, total
}

// payoutLine returns the waiting payout of a provider whose money l receives, or else l itself.
func (v *accountView) payoutLine(l *line, provider *ownAccount) *line {
	for _, end := range v.otherEnds(l, false) {
		if end.account == provider && end.line.isPayout() {
			return end.line
		}
	}
	return l
}

// isPayoutOf reports whether a line is either end of a payout from an account.
func (v *accountView) isPayoutOf(from *ownAccount, l *line) bool {
	return v.payoutLine(l, from).isPayout() || l.said.HasWord("payout")
}

// sharesMayChange reports whether a line waits whose answer can change how a transfer from an account, or
// to a card, is split.
func (v *accountView) sharesMayChange(l *line, source *ownAccount) bool {
	payout := v.payoutLine(l, source)
	if source != v.account {
		return slices.ContainsFunc(source.waiting, payout.changesShares)
	}
	return slices.ContainsFunc(v.lines, func(other *line) bool { return other.waits && payout.changesShares(other) })
}

// changesShares reports whether the answer to another line can change how a transfer is split.
func (l *line) changesShares(other *line) bool {
	isTransfer := other.Kind == bank.KindTransfer || other.Kind == bank.KindHold
	mayBeOtherEnd := other.Units == -l.Units && other.Source.Account != l.Source.Account
	return other != l && other.Date <= l.Date && !isTransfer && !mayBeOtherEnd
}

// checkPayout makes a payout wait that would empty its provider's account, but overdraw a fund there.
// Another fund's money would then stay behind in an account that holds nothing.
func (b *booker) checkPayout(l *line, d *outcome) {
	if d.What != AsTransfer || d.why != "" || len(b.funds) < 2 {
		return
	}
	from, shares, total := b.transferShares(l, d)
	if from == nil || from.Class != book.Holding || !b.isPayoutOf(from, l) {
		return
	}
	if total != l.size() {
		b.warnOfRemainder(l, d, from)
		return
	}

	switch fund := b.exceededFund(l, d.Answer, shares); {
	case fund == "":
	case b.sharesMayChange(l, from):
		d.follow(followsMoney)
	default:
		d.ask("it empties " + from.Label + ", which holds less than this for " + fund +
			`. To split it by the balances, give it a single row with an empty fund, or choose "All funds"`)
		d.doubtAbout(DoubtFund, "", "")
	}
}

// warnOfRemainder warns if a payout empties an account in which a fund is below zero already, as it is after
// the refund of a gift that was paid out. No split of the payout can settle that.
func (b *booker) warnOfRemainder(l *line, d *outcome, from *ownAccount) {
	var held int64
	var overdrawn []string
	for _, f := range b.funds {
		units := b.fundBalance(from, f.Label, b.payoutLine(l, from).Date)
		held += units
		if units < 0 {
			overdrawn = append(overdrawn, f.Label)
		}
	}
	if held == l.size() && overdrawn != nil {
		d.warn("it empties " + from.Label + ", but " + strings.Join(overdrawn, " and ") + " stays below zero there. " +
			"Enter a transfer to that account for that fund, and one back for the fund that has money left")
	}
}

// exceededFund returns a fund from which an answer takes more than its share, or "".
func (v *accountView) exceededFund(l *line, a Answer, shares map[string]int64) string {
	amounts, _ := v.partUnits(l, a)
	taken := map[string]int64{}
	for i, units := range amounts {
		part := a.parts()[i]
		fund := v.label(part.Fund)
		taken[fund] += max(units, -units)
		if part.What == AsTransfer && taken[fund] > shares[fund] {
			return fund
		}
	}
	return ""
}

// checkCardBill handles a user's answer that pays a card's bill from one fund although other
// funds owe part of it. The user may not have chosen that fund, because forms require one and fill in
// the default. If the payment equals the total that the funds owe, it is split among them. Otherwise a
// split would be a guess, so the answer is kept. Both cases set a warning.
func (b *booker) checkCardBill(l *line, d *outcome) {
	if d.What != AsTransfer || d.isSplit() || d.why != "" {
		return
	}
	card := b.paidCard(l, d)
	fund := b.fund(b.label(d.Fund))
	if card == nil || fund == nil {
		return
	}

	owed, total := b.cardBill(l, card)
	switch own := owed[fund.Label]; {
	case own >= l.size(), own == total:
	case total == l.size():
		b.splitByFund(l, d, owed)
		d.warn("the bill of " + card.Label + " is paid from the funds that owe it, instead of from " + fund.Label + " alone")
	default:
		d.warn(books.CardOverpaidWarning(card.Label, fund.Label))
	}
}

// joinOtherEnd matches a transfer with its other end, which a.Settles names. If that end was booked
// as a gift or payment, it adds a reversal of that entry. It returns why it failed, or "".
func (b *booker) joinOtherEnd(act *bankAct, a Answer) (why string) {
	if a.What != AsTransfer || a.Settles == "" {
		return ""
	}
	ends := b.otherEnds(act.line, true)
	at := slices.IndexFunc(ends, func(end otherEnd) bool { return end.ref() == a.Settles && end.account == b.otherAccount(a.Account) })
	if at < 0 {
		return "the transfer's other end is not in that account, or no longer open; clear what it settles"
	}
	e := ends[at].entry
	if e == nil {
		act.end = ends[at].line
		return ""
	}

	day := books.CorrectionDate(e.date, b.balance.Closed, b.balance.YearStart, true)
	if e.date <= b.balance.Closed { // no day may count both the transfer and the entry that it replaces
		day = min(day, act.line.Date)
	}
	act.posts = append(act.posts, reversal(e.ref, day))
	act.end = e.link
	if act.end == nil && derivedRef.MatchString(e.key) {
		about := b.describe(e)
		act.end = &line{Line: &bank.Line{Date: e.date, Units: e.units, Who: about.Who, Text: about.Text}, Source: e.source, ref: e.key}
		if act.end.Source == nil {
			act.end.Source = &bankfeed.Source{Account: ends[at].account.id.String()}
		}
	}
	return ""
}
