package model

import (
	"iter"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bankfeed"
)

// OtherEnd is a line or an entry of another account that may be the other end of a transfer.
type OtherEnd struct {
	Account *Account // the account that has Line or Entry
	Line    *Line    // waiting
	Entry   *Entry   // or booked as a gift or payment
}

// TransferShares returns the account whose balances decide the funds of a transfer, with each fund's
// share and their total. That account is the card that the transfer pays, or else the paying account. It is
// nil if it is not known.
func (v *View) TransferShares(l *Line, d *Outcome) (source *Account, shares map[string]int64, total int64) {
	if card := v.PaidCard(l, d); card != nil {
		shares, total = v.CardBill(l, card)
		return card, shares, total
	}

	from, _ := v.TransferEnds(l, d)
	if from == nil || from.Class != book.Holding {
		return nil, nil, 0
	}
	shares, total = v.FundBalances(from, v.PayoutLine(l, from).Date)
	return from, shares, total
}

// PayoutLine returns the waiting payout of a provider whose money l receives, or else l itself.
func (v *View) PayoutLine(l *Line, provider *Account) *Line {
	for _, end := range v.OtherEnds(l, false) {
		if end.Account == provider && end.Line.IsPayout() {
			return end.Line
		}
	}
	return l
}

// IsPayoutOf reports whether a line is either end of a payout from an account. Some providers' exports list
// no payouts, so a line also counts if it receives money from an account that only collects.
func (v *View) IsPayoutOf(from *Account, l *Line) bool {
	return v.IsStatedPayout(from, l) || (from != v.Account && from.OnlyCollects())
}

// IsStatedPayout reports whether either statement says that a line is a payout from an account.
func (v *View) IsStatedPayout(from *Account, l *Line) bool {
	return v.PayoutLine(l, from).IsPayout() || l.Said.HasWord("payout")
}

// OnlyCollects reports whether an account is used like a provider's: it receives gifts or income, pays for
// nothing but fees and refunds, and gets no money from a bank account.
func (a *Account) OnlyCollects() bool {
	receives := false
	for _, e := range a.Entries {
		isTopUp := e.Crosses && e.Units > 0 && e.Other != HeldAccount
		if e.Kind == book.Payment || isTopUp {
			return false
		}
		receives = receives || e.Kind == book.Donation
	}
	for _, l := range a.Waiting {
		if l.Kind == bank.KindPayment && l.Units < 0 {
			return false
		}
		receives = receives || l.Kind == bank.KindPayment
	}
	return receives
}

// SharesMayChange reports whether a line waits whose answer can change how a transfer from an account, or
// to a card, is split.
func (v *View) SharesMayChange(l *Line, source *Account) bool {
	return v.anyWaits(source, v.PayoutLine(l, source).ChangesShares)
}

// SharesMayGrow is like [View.SharesMayChange], but counts only money into the account, or purchases
// on the card.
func (v *View) SharesMayGrow(l *Line, source *Account) bool {
	payout := v.PayoutLine(l, source)
	return v.anyWaits(source, func(other *Line) bool {
		addsToShares := other.Units*books.SignOf(source.Class) > 0
		return addsToShares && payout.ChangesShares(other)
	})
}

// MoneyFollows reports whether the statement lists money into a transfer's paying account after the transfer,
// but on the same day. Banks do not list the lines of one day in the order of events.
func (v *View) MoneyFollows(l *Line, source *Account) bool {
	return source == v.Account && slices.ContainsFunc(v.Lines, func(other *Line) bool {
		isLaterIncome := other.Date == l.Date && other.At > l.At && other.Units > 0
		return isLaterIncome && other.Twin.Grade == Unrelated && !v.Known[v.PostingRef(other.Ref)]
	})
}

// anyWaits reports whether one of an account's waiting lines satisfies f.
func (v *View) anyWaits(a *Account, f func(*Line) bool) bool {
	for l := range v.waitingIn(a) {
		if f(l) {
			return true
		}
	}
	return false
}

// waitingIn returns an account's waiting lines. For the run's own account, those are the lines that it has
// left waiting so far.
func (v *View) waitingIn(a *Account) iter.Seq[*Line] {
	if a != v.Account {
		return slices.Values(a.Waiting)
	}
	return func(yield func(*Line) bool) {
		for _, l := range v.Lines {
			if l.waits && !yield(l) {
				return
			}
		}
	}
}

// ChangesShares reports whether the answer to another line can change how a transfer is split. The transfers
// of one day do not count, because they could wait for each other.
func (l *Line) ChangesShares(other *Line) bool {
	isTransfer := other.Kind == bank.KindTransfer || other.Kind == bank.KindHold
	isSameDayTransfer := other.HasTransferRow && other.Date == l.Date
	mayBeOtherEnd := other.Units == -l.Units && other.Source.Account != l.Source.Account
	return other != l && other.Date <= l.Date && !isTransfer && !isSameDayTransfer && !mayBeOtherEnd
}

// WarnOfRestrictedMoney warns if a transfer, whose funds nobody has chosen, moves restricted money. That is
// expected only of a card's bill and a stated payout.
func (v *View) WarnOfRestrictedMoney(l *Line, d *Outcome) {
	source, _, _ := v.TransferShares(l, d)
	if source == nil || source.Class != book.Holding || v.IsStatedPayout(source, l) {
		return
	}

	for _, part := range d.Answer.Parts() {
		if f := v.Fund(v.Label(part.Fund)); f != nil && f.Restricted {
			d.Warn("it takes money of " + f.Label + " out of " + source.Label + ", so check its funds")
		}
	}
}

// ExceededFund returns a fund from which an answer takes more than its share, or "".
func (v *View) ExceededFund(l *Line, a Answer, shares map[string]int64) string {
	amounts, _ := v.PartUnits(l, a)
	taken := map[string]int64{}
	for i, units := range amounts {
		part := a.Parts()[i]
		fund := v.Label(part.Fund)
		taken[fund] += max(units, -units)
		if part.What == AsTransfer && taken[fund] > shares[fund] {
			return fund
		}
	}
	return ""
}

// IsPayout reports whether a provider's statement marks the line as a transfer out of the account.
func (l *Line) IsPayout() bool { return l.Kind == bank.KindTransfer && l.Units < 0 }

// PaysOut reports whether a payout may include another line of its account: a gift or a fee that is
// not dated after it. Held money that the provider releases is neither.
func (l *Line) PaysOut(other *Line) bool {
	isGift := other.Units > 0 && other.Kind != bank.KindHold
	return other.Date <= l.Date && (isGift || other.Kind == bank.KindFee)
}

// Ref returns the reference of the end's line or entry.
func (end OtherEnd) Ref() string {
	if end.Line != nil {
		return end.Line.Ref
	}
	return end.Entry.Ref
}

// OtherEnds returns the candidates with the opposite amount, waiting lines first.
func (v *View) OtherEnds(l *Line, booked bool) (ends []OtherEnd) {
	first, last := l.Date.AddDays(-bankfeed.DaysApart), l.Date.AddDays(bankfeed.DaysToSend)
	if l.Units > 0 {
		first, last = l.Date.AddDays(-bankfeed.DaysToSend), l.Date.AddDays(bankfeed.DaysApart)
	}
	for _, a := range v.Others {
		for _, other := range a.Pairable[-l.Units] {
			mayBeTransfer := other.Kind == bank.KindPayment || other.Kind == bank.KindTransfer
			if first <= other.Date && other.Date <= last && mayBeTransfer {
				ends = append(ends, OtherEnd{Account: a, Line: other})
			}
		}
	}
	for _, a := range v.Others {
		for _, e := range EntriesWithin(a.ByAmount[-l.Units], first, last) {
			if booked && e.Simple && e.Refunded == 0 {
				ends = append(ends, OtherEnd{Account: a, Entry: e})
			}
		}
	}
	return ends
}
