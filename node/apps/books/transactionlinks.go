package books

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// linkToOthers links a transaction to the promise that it settles, the book that it pays into, or
// the inbox item that it accepts, and fills in omitted fields from them. It returns the required
// asset, or "" if any is allowed.
func (v *bookView) linkToOthers(plan *BookActed, t *book.Transaction, n *NewTransaction) (book.Asset, error) {
	if n.Pays != "" {
		other, err := v.other(n.Pays)
		if err != nil {
			return "", err
		}
		t.Pays = &other.BookName.ID
	}
	switch {
	case n.Promise != "":
		return v.settlePromise(t, n)
	case n.Source != "":
		return v.acceptIncoming(plan, t, n)
	}
	return "", nil
}

// settlePromise links a transaction to the promise that it settles. The default type is a donation
// for a pledge and a payment for a commitment.
func (v *bookView) settlePromise(t *book.Transaction, n *NewTransaction) (book.Asset, error) {
	p, err := v.openPromise(n.Promise)
	if err != nil {
		return "", err
	}
	t.Promise = &p.ID
	if n.Proposal != "" { // the proposal supplies the type, amount, accounts and fund
		return "", nil
	}
	n.Fund = cmp.Or(n.Fund, p.Fund.String())
	asset := p.Asset
	if p.Account != nil {
		asset = v.asset(*p.Account)
		n.From = cmp.Or(n.From, p.Account.String())
	}
	if t.Type == "" {
		if t.Type = book.Donation; p.Account != nil {
			t.Type = book.Payment
		}
		if !n.hasAmount() {
			n.Units = p.Open
		}
	}
	if t.Type == book.Donation || t.Type == book.InKind {
		t.Donor = cmp.Or(t.Donor, p.Donor) // the link already reveals that the donor is the same
	}
	return asset, nil
}

// acceptIncoming links a transaction to the inbox item that it accepts, and copies the item's
// amount.
func (v *bookView) acceptIncoming(plan *BookActed, t *book.Transaction, n *NewTransaction) (book.Asset, error) {
	in, err := v.findIncoming(n.Source)
	if err != nil {
		return "", err
	}
	if !in.ended.IsZero() {
		t.Adopts = &in.content
		plan.MayBe = in.mayBe
		return v.adoptGift(in.Unbooked, n)
	}

	t.Source = &in.Place
	plan.cite(in.Place)
	if in.Unbooked != nil {
		return v.adoptGift(in.Unbooked, n)
	}
	for _, paid := range in.Paid {
		if paid.Units > 0 {
			n.Amount, n.Units = "", paid.Units
			return paid.Asset, nil
		}
	}
	return "", nil
}

// findIncoming returns the newest inbox item with the given name.
func (v *bookView) findIncoming(name string) (inboxItem, error) {
	for _, in := range slices.Backward(v.inbox()) {
		if in.isNamed(name) {
			return in, nil
		}
	}
	return inboxItem{}, problem.Refuse(problem.ClassNotFound, "no-such-payment", v.See("inbox"),
		"nothing is waiting for this book at %q", record.Shorten(name)).Try(problem.ShowInbox, v.Short())
}

// adoptGift fills in the amount of a gift recorded by an original-protocol client. The amount must
// be exact, and the book must have an income account in its currency.
func (v *bookView) adoptGift(u *book.Unbooked, n *NewTransaction) (book.Asset, error) {
	if n.hasAmount() {
		return "", nil
	}
	for _, id := range v.accounts("", book.Income) {
		if asset := v.asset(id); u.Amount != "" && strings.EqualFold(asset.Name(), u.Currency) {
			n.Amount = u.Amount
			return asset, nil
		}
	}
	what := "its program did not write an exact amount"
	if u.Amount != "" {
		what = fmt.Sprintf("it is of %s %s, and the book has no income account for that", u.Amount, u.Currency)
	}
	return "", problem.Refuse(problem.ClassUsage, "bad-amount", "say how much it is", "the gift cannot be taken over as it is: %s", what).Try(problem.AdoptGift, v.Short(), n.Source)
}
