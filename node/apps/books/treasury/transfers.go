package treasury

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/apps/books/treasury/bookvault"
)

// A transfer is one transaction with a line in each of two accounts. Whichever line comes first books
// it, and the other is matched with it.

// gradeTransfer compares a line with a transfer whose end in this account has no line yet.
func gradeTransfer(e *entry, l *line, ruled Answer) grade {
	apart := l.Date.Sub(e.date)
	isTransfer := ruled.What == AsTransfer || ruled.What == AsExchange
	switch {
	case max(apart, -apart) > bankfeed.DaysToSend, l.Kind == bank.KindFee, l.Kind == bank.KindRefund:
		return unrelated
	case ruled.What == AsTransfer && ruled.Account != "" && !strings.EqualFold(ruled.Account, e.other):
		return doubtful
	case !isTransfer && !l.said.Has(banktext.PhraseOf(e.other)):
		if l.near(e.date) && ruled.What == "" {
			return likely
		}
		return doubtful
	case l.Units > 0 && apart < -bankfeed.DaysApart, l.Units < 0 && apart > bankfeed.DaysApart && derivedRef.MatchString(e.key):
		return doubtful // it would have arrived long before it was sent
	}
	return exact
}

// transferAccount finds the other account of a transfer, if its rule does not name one. The line
// waits unless a person or the file names the account, or it pays a card from the only bank account.
func (c *classifier) transferAccount(l *line, d *decision) {
	if a := c.otherAccount(cmp.Or(l.TransferWith, l.Account)); a != nil {
		d.Account = a.Label
		return
	}
	banks := slices.DeleteFunc(c.accounts(book.Holding), func(label string) bool { return label == heldAccount })
	if len(banks) > 1 && (c.isCard() || l.Kind == bank.KindTransfer) {
		banks = slices.DeleteFunc(banks, isCash)
	}
	if c.isCard() && l.Units > 0 && len(banks) == 1 {
		d.Account = banks[0]
		return
	}

	d.ask("it looks like a transfer between your accounts, so say with which")
	if at := slices.IndexFunc(c.others, func(a *ownAccount) bool { return l.said.Has(banktext.PhraseOf(a.Label)) }); at >= 0 {
		d.Account = c.others[at].Label
	} else if len(banks) == 1 {
		d.Account = banks[0]
	}
}

// transferFunds chooses the funds of a transfer from those that the paying account holds, or that owe
// money on the card that it pays.
func (c *classifier) transferFunds(l *line, d *decision) {
	if card := c.paidCard(l, &d.outcome); card != nil && c.cardBillFunds(l, d, card) {
		return
	}

	from, to := c.transferEnds(l, &d.outcome)
	if from == nil || from.Class != book.Holding {
		return
	}
	held, total := c.fundBalances(from, l.Date)

	// A payout empties an account, whereas other transfers leave restricted money where it is.
	isPayout := l.isPayout() && c.in.Review
	usual := c.usualFund(l)
	switch {
	case d.Fund == "" && c.awaitsPayout(l, from):
		d.follow(followsMoney)
		return
	case total < l.size():
		if from != c.account && slices.ContainsFunc(from.waiting, func(w *line) bool { return w.Units > 0 && w.Date <= l.Date && w.Kind == bank.KindPayment }) {
			d.follow(followsMoney)
		} else if from != c.account && c.in.Review {
			d.ask(from.Label + " does not hold this much yet, so import its statement first")
		}
		return
	case d.Fund != "", held[usual] >= l.size() && !isPayout:
		return
	case !isPayout && c.openingMayCover(from, to, usual, l.Date):
		c.assume(d, "it precedes the stated balance of "+from.Label+", so check which fund it came from")
		if usual != "" || c.in.Review { // an unattended import without a default fund needs the split below
			return
		}
	}

	c.splitByFund(l, &d.outcome, held)
	if len(held) > 1 {
		d.ask(from.Label + " holds several funds, so confirm how the transfer is split between them")
	}
}

// followsBalances reports whether a transfer is a payout or a card's bill, and the book has the money that
// decides its funds, or will have it once the waiting lines are booked.
func (c *classifier) followsBalances(l *line, d *decision) bool {
	if !c.in.Review || len(c.funds) < 2 {
		return false
	}
	source, _, total := c.transferShares(l, &d.outcome)
	if source == nil {
		return false
	}
	isPayoutOrBill := source.Class == book.Payable || c.payoutLine(l, source).isPayout()
	return isPayoutOrBill && (total >= l.size() || c.sharesMayChange(l, source))
}

// awaitsPayout reports whether a line receives a payout whose own line still waits in the provider's
// account. The user confirms the split between funds on that line.
func (c *classifier) awaitsPayout(l *line, from *ownAccount) bool {
	isPayout := func(end otherEnd) bool { return end.account == from && end.line.Kind == bank.KindTransfer }
	return c.in.Review && len(c.funds) > 1 && l.Units > 0 && slices.ContainsFunc(c.otherEnds(l, false), isPayout)
}

// awaitPurchases makes the payment of a card's bill follow the card's waiting purchases, which decide its
// funds. A new line of the paying account is booked on a guess, because its import would fail otherwise.
func (c *classifier) awaitPurchases(l *line, d *decision) {
	if d.why != "" || !d.fundImplied || d.What != AsTransfer {
		return
	}
	card := c.paidCard(l, &d.outcome)
	if card == nil || !c.sharesMayChange(l, card) {
		return
	}

	isNew := c.in.FromFile && l.earlier == nil
	if isNew && card != c.account {
		d.addTask(precedesPurchases)
	} else {
		d.follow(followsMoney)
	}
}

// cardBillFunds splits the payment of a card's bill by what each fund owes on the card. It reports
// false, and leaves the decision alone, if the line's usual fund can account for the payment.
func (c *classifier) cardBillFunds(l *line, d *decision, card *ownAccount) bool {
	usual := cmp.Or(d.Fund, c.usualFund(l))
	owed, total := c.cardBill(l, card)

	if f := c.fund(usual); f != nil {
		usual = f.Label
		owed[usual] += max(l.size()-total, 0) // The excess pays for purchases that are not in the book yet.
	} else if total < l.size() {
		return false
	}
	if owed[usual] >= l.size() {
		return false
	}

	c.splitByFund(l, &d.outcome, owed)
	if d.isSplit() {
		d.ask("several funds owe money on " + card.Label + ", so confirm how the payment is split between them")
	} else if usual != "" {
		c.assume(d, "it is paid from "+d.Fund+", which owes this amount on "+card.Label)
	}
	return true
}

// openingMayCover reports whether a fund may have paid for a transfer, although the book shows too
// little money in that fund on the day. That is possible if the fund's balance in the paying
// account was stated for a later day, because its opening entry is provisional until the earlier
// lines are booked.
//
// It reports false if the balances stated for the receiving account show that only other funds have
// money there. The receiving account may be nil, and an empty fund means any fund.
func (c *classifier) openingMayCover(from, to *ownAccount, fund string, day book.Date) bool {
	statedLater := func(a *ownAccount, fund string) bool {
		return a != nil && slices.ContainsFunc(c.in.Stated(), func(s books.StatedBalance) bool {
			includesFund := s.Fund == "" || fund == "" || strings.EqualFold(s.Fund, fund)
			return s.Account == a.Label && s.Asset == a.Asset && s.Date > day && includesFund
		})
	}
	return statedLater(from, fund) && (statedLater(to, fund) || !statedLater(to, ""))
}

// isTopUp reports whether a line's words suggest that the account's owner paid the money in.
func (l *line) isTopUp() bool {
	return l.Units > 0 && slices.ContainsFunc([]banktext.Phrase{" top up ", " topup "}, l.said.Has)
}

// transferKey returns the words by which a regular transfer is recognised. If they name nothing, as in
// "TRANSFER TO 12345678", account numbers count too. It reports whether there is a name or a number.
func transferKey(units int64, party, text string) (key payeeKey, specific bool) {
	const minAccountDigits = 6
	text = party + " " + text
	words := banktext.StableWords(text)
	if specific = banktext.NamingWords(text) != nil; !specific {
		for _, w := range banktext.PhraseOf(text).Words() {
			if len(w) >= minAccountDigits && strings.Trim(w, "0123456789") == "" {
				words = append(words, w)
				specific = true
			}
		}
	}
	slices.Sort(words)
	return payeeKey{units > 0, strings.Join(slices.Compact(words), " ")}, specific
}

// learnTransfers maps the wordings of earlier transfers to their other accounts. A wording is
// dropped if a later line with it was not a transfer. Matched lines count too, so a transfer is
// recognised in both of its accounts.
func (c *classifier) learnTransfers() map[payeeKey]string {
	learned := map[payeeKey]string{}
	recent := c.account.entries[max(0, len(c.account.entries)-entriesLearned):]
	first := slices.IndexFunc(recent, func(e *entry) bool { return e.crosses })
	if first < 0 {
		return learned
	}

	c.describeAll(recent[first:])
	for _, e := range recent[first:] {
		key, _ := transferKey(e.units, c.describe(e).Who, c.describe(e).Text)
		if e.link != nil {
			key, _ = transferKey(e.units, e.link.Party(), e.link.Text)
		} else if e.crosses {
			key, _ = transferKey(e.units, "", strings.Replace(e.kept, bookvault.ColumnsSeparator, "", 1))
		}
		isFromOtherStatement := e.source != nil && !c.account.hasLine(e) // It then has the other end's words.
		switch {
		case !e.crosses:
			delete(learned, key)
		case key.words != "" && c.otherAccount(e.other) != nil && !isFromOtherStatement:
			learned[key] = e.other
		}
	}
	return learned
}

// repeatTransfer makes a line a transfer if it is worded like an earlier one, and no rule says otherwise.
func (c *classifier) repeatTransfer(l *line, d *decision) {
	unclassified := d.What == "" && l.Kind == bank.KindPayment
	lacksAccount := d.What == AsTransfer && d.Account == "" && !c.isCard() // transferAccount handles cards.
	if !unclassified && !lacksAccount {
		return
	}
	if l.Distinct || l.Account != "" || l.Parts != nil { // A person or the file has said what it is.
		return
	}
	if c.transfers == nil {
		c.transfers = c.learnTransfers()
	}
	if len(c.transfers) == 0 {
		return
	}

	// Commands book without review, and a person who withdraws cash may also be repaid for expenses.
	key, specific := transferKey(l.Units, l.Party(), l.Text)
	other := c.transfers[key]
	if other == "" {
		return
	}
	if c.in.Review || (specific && !isCash(other)) {
		d.What = AsTransfer
		d.Account = other
		d.by = ByRule
		d.learned = true
	}
}
