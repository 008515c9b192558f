package booker

import (
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/model"
)

// fillTransferFunds gives a transfer with an empty fund the funds that the balances before it imply. A card's
// bill and a provider's payout are split by those balances. Other transfers leave restricted money where it is,
// and so are split only if the unrestricted fund has too little.
func (b *Booker) fillTransferFunds(l *model.Line, d *model.Outcome) {
	if d.What != model.AsTransfer || d.Fund != "" || d.Why != "" || len(b.Funds) < 2 {
		return
	}
	source, shares, total := b.TransferShares(l, d)
	if source == nil {
		return
	}

	free := b.OnlyUnrestricted()
	isOrdinary := source.Class != book.Payable && !b.IsPayoutOf(source, l)
	couldPay := func(f model.FundName) bool { return !f.Restricted && shares[f.Label] >= l.Size() }
	leavesChoice := free == "" && len(shares) > 1 && slices.ContainsFunc(b.Funds, couldPay)
	switch {
	case isOrdinary && b.Covers(source, free, l):
		d.Fund = free
	case isOrdinary && leavesChoice: // The row waits, because several unrestricted funds fit.
	case b.SharesMayChange(l, source):
		d.Follow(model.FollowsMoney)
	case total >= l.Size():
		b.SplitByFund(l, d, shares)
		d.FundImplied = true
		if total > l.Size() { // A transfer that empties its account has no choice of funds.
			b.WarnOfRestrictedMoney(l, d)
		}
	case isOrdinary && free != "": // The account may lack its opening balance, which is mostly unrestricted.
		d.Fund = free
		d.Warn("the book has less than this in " + source.Label + ", so it is paid from " + free)
	default:
		d.Ask("the book has less than this in " + source.Label + ", so import its statement first, or say which fund it is")
		d.DoubtAbout(model.DoubtFund, "", "")
	}
}

// checkPayout handles a transfer that takes more from a fund than that fund holds in the paying account. It
// follows any waiting money that may cover it. It waits if it empties the account, because another fund's money
// would stay behind in an account that holds nothing. Otherwise it gets a warning.
//
// Scripts rely on their transfers being booked. So an older call waits only if a statement calls the line a
// payout, and is warned only if it empties a provider's account.
func (b *Booker) checkPayout(l *model.Line, r Row, d *model.Outcome) {
	if d.What != model.AsTransfer || d.Why != "" || len(b.Funds) < 2 {
		return
	}
	from, shares, total := b.TransferShares(l, d)
	if from == nil || from.Class != book.Holding {
		return
	}

	// A hold has its original's fund, and the balances still include an entry that the transfer replaces.
	replaced, _ := b.EntryByRef(d.Settles)
	isCheckedRow := r.Seen.IsListed() && !l.FollowsPayment() && replaced == nil
	isPayout := b.IsPayoutOf(from, l)
	if !isCheckedRow && !isPayout {
		return
	}

	balance, overdrawn := b.balanceBefore(l, from)
	empties := total == l.Size() || (isCheckedRow && balance == l.Size())
	mayWait := isCheckedRow || b.IsStatedPayout(from, l)

	// The statement's own account has too little in all funds until its opening balance is entered.
	mayLackOpening := from == b.Account && total < l.Size()

	// Another account's rows may be booked after this one, and spend the same money.
	fund := b.ExceededFund(l, d.Answer, shares)
	mayBeSpent := isCheckedRow && from != b.Account && !d.Answer.IsSplit() && !b.Covers(from, b.Label(d.Fund), l)

	switch {
	case fund == "" && mayBeSpent:
		d.Follow(model.FollowsMoney)
		return
	case fund == "":
	case empties && mayWait && b.SharesMayChange(l, from), isCheckedRow && b.SharesMayGrow(l, from):
		d.Follow(model.FollowsMoney)
		return
	case empties && mayWait:
		d.Ask("it empties " + from.Label + ", which holds less than this for " + fund +
			`. To split it by the balances, give it a single row with an empty fund, or choose "All funds"`)
		d.DoubtAbout(model.DoubtFund, "", "")
		return
	case empties, isCheckedRow && !mayLackOpening:
		d.Warn("it takes more from " + fund + " than that fund holds in " + from.Label + ", so check its funds")
	}

	// A fund is below zero after the refund of a gift that was paid out. No split of the payout can settle that.
	if isPayout && balance == l.Size() && overdrawn != nil {
		d.Warn("it empties " + from.Label + ", but " + strings.Join(overdrawn, " and ") + " stays below zero there. " +
			"Enter a transfer to that account for that fund, and one back for the fund that has money left")
	}
}

// balanceBefore returns the balance of a transfer's paying account, and the funds that are below zero there.
func (b *Booker) balanceBefore(l *model.Line, from *model.Account) (balance int64, overdrawn []string) {
	day := b.PayoutLine(l, from).Date
	for _, f := range b.Funds {
		units := b.FundBalance(from, f.Label, day)
		balance += units
		if units < 0 {
			overdrawn = append(overdrawn, f.Label)
		}
	}
	return balance, overdrawn
}

// checkCardBill handles a user's answer that pays a card's bill from one fund although other
// funds owe part of it. The user may not have chosen that fund, because forms require one and fill in
// the default. If the payment equals the total that the funds owe, it is split among them. Otherwise a
// split would be a guess, so the answer is kept. Both cases set a warning.
//
// Waiting purchases may decide which case applies, so a row follows them. An older call does not.
func (b *Booker) checkCardBill(l *model.Line, r Row, d *model.Outcome) {
	if d.What != model.AsTransfer || d.Answer.IsSplit() || d.Why != "" {
		return
	}
	card := b.PaidCard(l, d)
	fund := b.Fund(b.Label(d.Fund))
	if card == nil || fund == nil {
		return
	}

	owed, total := b.CardBill(l, card)

	// In the card's own run, the total includes the waiting purchases, with funds that are only suggested.
	mayCoverWaiting := total < l.Size() || card == b.Account
	own := owed[fund.Label]
	awaitsLines := (mayCoverWaiting && b.SharesMayGrow(l, card)) || (own < l.Size() && b.SharesMayChange(l, card))
	switch {
	case r.Seen.IsListed() && awaitsLines:
		d.Follow(model.FollowsMoney)
	case r.Seen.IsListed() && own == total && total < l.Size():
		d.Warn("it pays more than the book owes on " + card.Label + ", so check its fund once that statement is imported")
	case own >= l.Size(), own == total:
	case total == l.Size():
		b.SplitByFund(l, d, owed)
		d.Warn("the bill of " + card.Label + " is paid from the funds that owe it, instead of from " + fund.Label + " alone")
	default:
		d.Warn(books.CardOverpaidWarning(card.Label, fund.Label))
	}
}

// joinOtherEnd matches a transfer with its other end, which a.Settles names. If that end was booked
// as a gift or payment, it adds a reversal of that entry. It returns why it failed, or "".
func (b *Booker) joinOtherEnd(act *Act, a model.Answer) (why string) {
	if a.What != model.AsTransfer || a.Settles == "" {
		return ""
	}
	ends := b.OtherEnds(act.Line, true)
	at := slices.IndexFunc(ends, func(end model.OtherEnd) bool {
		return end.Ref() == a.Settles && end.Account == b.OtherAccount(a.Account)
	})
	if at < 0 {
		return "the transfer's other end is not in that account, or no longer open; clear what it settles"
	}
	e := ends[at].Entry
	if e == nil {
		act.End = ends[at].Line
		return ""
	}

	day := books.CorrectionDate(e.Date, b.Balance.Closed, b.Balance.YearStart)
	if e.Date <= b.Balance.Closed { // no day may count both the transfer and the entry that it replaces
		day = min(day, act.Line.Date)
	}
	act.Posts = append(act.Posts, model.Reversal(e.Ref, day))
	act.End = e.Link
	if act.End == nil && model.DerivedRef.MatchString(e.Key) {
		about := b.Describe(e)
		act.End = &model.Line{
			Line:   &bank.Line{Date: e.Date, Units: e.Units, Who: about.Who, Text: about.Text},
			Source: e.Source,
			Ref:    e.Key,
		}
		if act.End.Source == nil {
			act.End.Source = &bankfeed.Source{Account: ends[at].Account.StableID.String()}
		}
	}
	return ""
}
