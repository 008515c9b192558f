package booker

import (
	"cmp"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/treasury/model"
)

// The counting rules let a card only buy something, and be paid from a holding account. So money that comes
// back to a card passes through the bank account, and a bill that a card pays is closed by a credit note.

// payingAccount returns the label of the holding account that last paid the card, or else of the first one.
func (b *Booker) payingAccount() string {
	banks := b.Accounts(book.Holding)
	for _, e := range slices.Backward(b.Account.Entries) {
		if e.Crosses && slices.Contains(banks, e.Other) {
			return e.Other
		}
	}
	if len(banks) == 0 {
		return ""
	}
	return banks[0]
}

// addCardCredit books a refund or income on a card: the money reaches the bank account, which pays the card.
// The fund of the credit makes that payment as far as it owes money on the card, and the default fund pays
// the rest. It returns why that is impossible, or "".
func (b *Booker) addCardCredit(act *Act, r Row, part linePart, ref string) (why string) {
	l := act.Line
	through := b.OtherAccount(b.payingAccount())
	if through == nil {
		return "the book has no bank account through which money can return to a card"
	}

	fund := b.Label(part.Fund)
	if part.What == model.AsRefund {
		_, original := b.EntryByRef(part.Settles)
		fund = original.Fund
	}
	if through.ByKey[l.Ref] == nil { // An interrupted import may have written it already.
		credit := b.transaction(l.Date, part.units, &part.Answer, b.PartRef(act.ref))
		credit.To = through.Label
		b.addPost(act, credit, part.Answer)
	}

	pay := func(fund string, units int64, ref string) {
		payment := model.Answer{What: model.AsTransfer, Account: through.Label, Fund: fund}
		b.addPost(act, b.transaction(l.Date, units, &payment, ref), payment)
	}
	owed := min(max(b.FundBalance(b.Account, fund, l.Date), 0), part.units)
	other := b.Label(cmp.Or(r.DefaultFund, fund))
	switch rest := part.units - owed; {
	case rest == 0 || other == fund:
		pay(fund, part.units, ref)
	default:
		if owed > 0 {
			pay(fund, owed, b.PartRef(act.ref))
		}
		pay(other, rest, ref)

		// The view counts the whole line for the credit's fund.
		b.Pending.Add(b.Account, fund, l.Date, -rest)
		b.Pending.Add(b.Account, other, l.Date, rest)
	}
	act.units += part.units
	return ""
}

// payBillByCard turns a part that pays a bill with a card into the same spending, and adds a credit note for
// the bill. It returns why that is impossible, or "".
func (b *Booker) payBillByCard(act *Act, part *linePart) (why string) {
	debt := b.Debts.Named(part.Answer)
	spending, ok := b.spendingOf(debt, *part)
	if !ok {
		return "a card can pay only a bill that has a single amount, and no more than is owed"
	}
	b.addCreditNote(act, debt, part.units, "paid by card")
	*part = spending
	return ""
}
