package booker

import (
	"cmp"
	"slices"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/model"
)

// splitTransfer divides a transfer among all funds. The answer's own fund pays what the account lacks.
func (b *Booker) splitTransfer(l *model.Line, d *model.Outcome) {
	source := b.SplitAccount(l, b.OtherAccount(b.Label(d.Account)))
	if b.AwaitsEarlierLines(l, source) {
		d.Follow("its funds depend on earlier lines of " + source.Label + " that are waiting, and it will follow them")
		return
	}

	shares, lacking := b.Shares(l, source)
	if lacking > 0 {
		rest := b.Fund(b.Label(d.Fund))
		if rest == nil {
			d.AskAbout(model.DoubtFund, "the book has "+b.Account.Asset.Text(lacking)+" too little in "+source.Label+
				". Import that statement, or name the fund for the rest")
			return
		}
		shares[rest.Label] += lacking
	}
	d.Answer = b.SplitAnswer(l, d.Answer, shares)
}

// correctOtherEnd handles a transfer whose answer names its other end, which was booked as something
// else. It adds the reversal of that entry, and has that entry's line matched with the transfer.
func (b *Booker) correctOtherEnd(act *Act, d *model.Outcome) {
	if d.What != model.AsTransfer || d.Settles == "" {
		return
	}
	other := b.OtherAccount(b.Label(d.Account))
	e, _ := b.EntryByRef(d.Settles)
	if other != nil && e != nil {
		e = other.ByKey[e.Key] // A transfer has an entry in both of its accounts.
	}
	if other == nil || e == nil || !b.MayBeMistakenEnd(other, e) || e.Units != -act.Line.Units {
		d.Ask("what it settles is not a line of its amount in its other account that can still be corrected")
		return
	}

	day := books.CorrectionDate(e.Date, b.Balance.Closed, b.Balance.YearStart)
	if e.Date <= b.Balance.Closed { // no day may count both the transfer and the entry that it replaces
		day = min(day, act.Line.Date)
	}
	for _, ref := range slices.Backward(e.Refs()) {
		act.Posts = append(act.Posts, model.Reversal(ref, day))
	}
	b.Withdraw(other, e)

	act.End = e.Link
	if act.End == nil && model.DerivedRef.MatchString(e.Key) {
		act.End = &model.Line{
			Line:   b.BankLineOf(e),
			Source: cmp.Or(e.Source, &bankfeed.Source{Account: other.StableID.String()}),
			Ref:    e.Key,
		}
	}
}
