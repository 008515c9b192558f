package classify

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/model"
)

// A transfer is one transaction with a line in each of two accounts. Whichever line comes first books
// it, and the other is matched with it.

// transferAccount finds the other account of a transfer, if its rule does not name one. The line
// waits unless a person or the file names the account, or it pays a card from the only bank account.
func (c *Classifier) transferAccount(l *model.Line, d *Decision) {
	if a := c.OtherAccount(cmp.Or(l.TransferWith, l.Account)); a != nil {
		d.Account = a.Label
		return
	}
	banks := slices.DeleteFunc(c.Accounts(book.Holding), func(label string) bool { return label == model.HeldAccount })
	if len(banks) > 1 && (c.IsCard() || l.Kind == bank.KindTransfer) {
		banks = slices.DeleteFunc(banks, isCash)
	}
	if c.IsCard() && l.Units > 0 && len(banks) == 1 {
		d.Account = banks[0]
		return
	}

	d.Ask("it looks like a transfer between your accounts, so say with which")
	if at := slices.IndexFunc(c.Others, func(a *model.Account) bool { return l.Said.Has(banktext.PhraseOf(a.Label)) }); at >= 0 {
		d.Account = c.Others[at].Label
	} else if len(banks) == 1 {
		d.Account = banks[0]
	}
}

// transferFunds chooses the funds of a transfer from those that the paying account holds, or that owe
// money on the card that it pays.
func (c *Classifier) transferFunds(l *model.Line, d *Decision) {
	if card := c.PaidCard(l, &d.Outcome); card != nil && c.cardBillFunds(l, d, card) {
		return
	}

	from, to := c.TransferEnds(l, &d.Outcome)
	if from == nil || from.Class != book.Holding {
		return
	}
	held, total := c.FundBalances(from, l.Date)

	// A payout empties an account, whereas other transfers leave restricted money where it is.
	isPayout := l.IsPayout() && c.in.Review
	usual := c.usualFund(l)
	switch {
	case d.Fund == "" && c.awaitsPayout(l, from):
		d.Follow(model.FollowsMoney)
		return
	case total < l.Size():
		if from != c.Account && slices.ContainsFunc(from.Waiting, func(w *model.Line) bool { return w.Units > 0 && w.Date <= l.Date && w.Kind == bank.KindPayment }) {
			d.Follow(model.FollowsMoney)
		} else if from != c.Account && c.in.Review {
			d.Ask(from.Label + " does not hold this much yet, so import its statement first")
		}
		return
	case d.Fund != "", held[usual] >= l.Size() && !isPayout:
		return
	case !isPayout && c.openingMayCover(from, to, usual, l.Date):
		c.assume(d, "it precedes the stated balance of "+from.Label+", so check which fund it came from")
		if usual != "" || c.in.Review { // an unattended import without a default fund needs the split below
			return
		}
	}

	c.SplitByFund(l, &d.Outcome, held)
	if len(held) > 1 {
		d.Ask(from.Label + " holds several funds, so confirm how the transfer is split between them")
	}
}

// followsBalances reports whether a transfer's row leaves its fund to the booker, which knows the balances
// once the other rows are booked. A row is booked as written, so it shows the unrestricted fund only if that
// has the money whatever the answers to the other lines are.
func (c *Classifier) followsBalances(l *model.Line, d *Decision) bool {
	if !c.in.Review || len(c.Funds) < 2 {
		return false
	}
	source, _, total := c.TransferShares(l, &d.Outcome)
	if source == nil {
		return false
	}
	if source.Class == book.Payable || c.PayoutLine(l, source).IsPayout() {
		return total >= l.Size() || c.SharesMayChange(l, source)
	}

	free := c.OnlyUnrestricted()
	if free == "" { // Only the paying end's suggestion counts the lines that wait before it.
		isPayingEnd := func(end model.OtherEnd) bool { return end.Account == source }
		return c.SharesMayChange(l, source) && slices.ContainsFunc(c.OtherEnds(l, false), isPayingEnd)
	}
	if !strings.EqualFold(c.usualFund(l), free) || c.SurelyCovers(source, free, l) {
		return false
	}
	_, to := c.TransferEnds(l, &d.Outcome)
	hasMoney := total >= l.Size() || c.SharesMayGrow(l, source) || c.MoneyFollows(l, source)
	return hasMoney && !c.openingMayCover(source, to, free, l.Date)
}

// awaitsPayout reports whether a line receives a payout whose own line still waits in the provider's
// account. The user confirms the split between funds on that line.
func (c *Classifier) awaitsPayout(l *model.Line, from *model.Account) bool {
	isPayout := func(end model.OtherEnd) bool { return end.Account == from && end.Line.Kind == bank.KindTransfer }
	return c.in.Review && len(c.Funds) > 1 && l.Units > 0 && slices.ContainsFunc(c.OtherEnds(l, false), isPayout)
}

// awaitPurchases makes the payment of a card's bill follow the card's waiting purchases, which decide its
// funds. A new line of the paying account is booked on a guess, because its import would fail otherwise.
func (c *Classifier) awaitPurchases(l *model.Line, d *Decision) {
	if d.Why != "" || !d.FundImplied || d.What != model.AsTransfer {
		return
	}
	card := c.PaidCard(l, &d.Outcome)
	if card == nil || !c.SharesMayChange(l, card) {
		return
	}

	isNew := c.in.FromFile && l.Earlier == nil
	if isNew && card != c.Account {
		d.addTask(precedesPurchases)
	} else {
		d.Follow(model.FollowsMoney)
	}
}

// cardBillFunds splits the payment of a card's bill by what each fund owes on the card. It reports
// false, and leaves the decision alone, if the line's usual fund can account for the payment.
func (c *Classifier) cardBillFunds(l *model.Line, d *Decision, card *model.Account) bool {
	usual := cmp.Or(d.Fund, c.usualFund(l))
	owed, total := c.CardBill(l, card)

	if f := c.Fund(usual); f != nil {
		usual = f.Label
		owed[usual] += max(l.Size()-total, 0) // The excess pays for purchases that are not in the book yet.
	} else if total < l.Size() {
		return false
	}
	if owed[usual] >= l.Size() {
		return false
	}

	c.SplitByFund(l, &d.Outcome, owed)
	if d.Answer.IsSplit() {
		d.Ask("several funds owe money on " + card.Label + ", so confirm how the payment is split between them")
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
func (c *Classifier) openingMayCover(from, to *model.Account, fund string, day book.Date) bool {
	statedLater := func(a *model.Account, fund string) bool {
		return a != nil && slices.ContainsFunc(c.in.Stated(), func(s books.StatedBalance) bool {
			includesFund := s.Fund == "" || fund == "" || strings.EqualFold(s.Fund, fund)
			return s.Account == a.Label && s.Asset == a.Asset && s.Date > day && includesFund
		})
	}
	return statedLater(from, fund) && (statedLater(to, fund) || !statedLater(to, ""))
}

// isTopUp reports whether a line's words suggest that the account's owner paid the money in.
func isTopUp(l *model.Line) bool {
	return l.Units > 0 && slices.ContainsFunc([]banktext.Phrase{" top up ", " topup "}, l.Said.Has)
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
func (c *Classifier) learnTransfers() map[payeeKey]string {
	learned := map[payeeKey]string{}
	recent := c.Account.Entries[max(0, len(c.Account.Entries)-EntriesLearned):]
	first := slices.IndexFunc(recent, func(e *model.Entry) bool { return e.Crosses })
	if first < 0 {
		return learned
	}

	c.DescribeAll(recent[first:])
	for _, e := range recent[first:] {
		key, _ := transferKey(e.Units, c.Describe(e).Who, c.Describe(e).Text)
		if e.Link != nil {
			key, _ = transferKey(e.Units, e.Link.Party(), e.Link.Text)
		} else if e.Crosses {
			key, _ = transferKey(e.Units, "", strings.Replace(e.Kept, bookvault.ColumnsSeparator, "", 1))
		}
		isFromOtherStatement := e.Source != nil && !c.Account.HasLine(e) // It then has the other end's words.
		switch {
		case !e.Crosses:
			delete(learned, key)
		case key.words != "" && c.OtherAccount(e.Other) != nil && !isFromOtherStatement:
			learned[key] = e.Other
		}
	}
	return learned
}

// repeatTransfer makes a line a transfer if it is worded like an earlier one, and no rule says otherwise.
func (c *Classifier) repeatTransfer(l *model.Line, d *Decision) {
	unclassified := d.What == "" && l.Kind == bank.KindPayment
	lacksAccount := d.What == model.AsTransfer && d.Account == "" && !c.IsCard() // transferAccount handles cards.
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
		d.What = model.AsTransfer
		d.Account = other
		d.By = model.ByRule
		d.learned = true
	}
}
