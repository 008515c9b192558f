package bookpage

import (
	"net/url"
	"slices"
	"strings"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/balances"
)

// otherWarnings returns the number of warnings besides the one about waiting lines, which pages count themselves.
func (b View) otherWarnings() int { return len(b.Checked.Warnings) - min(b.WaitingLines, 1) }

// EntryLink returns a link to an entry that a warning names.
func (b View) EntryLink(ref string) entryLink {
	return entryLink{b.Path(), ref, b.Checked.Entries[ref]}
}

// entryLink is the data of the part "entry-link".
type entryLink struct{ Path, Ref, Text string }

// disagreement is a reconciliation that differs or has changed.
type disagreement struct {
	books.BookAssertion
	Book View
	Link string
}

// Disagreement returns a reconciliation with its links.
func (b View) Disagreement(a books.BookAssertion) disagreement {
	return disagreement{a, b, b.ReconcileLink(a)}
}

// ReconcileLink returns the path at which a reconciliation can be repeated, or "" if it cannot.
func (b View) ReconcileLink(a books.BookAssertion) string {
	account := b.AccountID(a.Account, a.Asset)
	if !b.Own || account == "" {
		return ""
	}
	return b.Path() + "/reconcile/" + account + "?" + url.Values{"date": {a.Date.String()}, "balance": {a.Asserted}}.Encode()
}

// shownGap is a gap with the links to what may close it.
type shownGap struct {
	balances.BalanceGap
	Book View
	Link string // of the reconciliation for that day
}

// ShownGap returns a gap with its links.
func (b View) ShownGap(g balances.BalanceGap) shownGap {
	closing := books.BookAssertion{Account: g.Account, Asset: g.Asset, Date: g.Date, Asserted: g.Bank}
	isDebt := func(a books.BookAccount) bool { return a.Label == g.Account && books.SignOf(a.Class) < 0 }
	if units, err := books.ParseBalance(g.Asset, g.Bank); err == nil && slices.ContainsFunc(b.Accounts, isDebt) {
		closing.Asserted = g.Asset.Text(-units)
	}
	return shownGap{g, b, b.ReconcileLink(closing)}
}

// BankHasMore reports the direction of the gap.
func (g shownGap) BankHasMore() bool { return !strings.HasPrefix(g.Off, "-") }

// Size returns the gap without its sign.
func (g shownGap) Size() string { return strings.TrimPrefix(g.Off, "-") }

// Reconciliation is the data of the part "reconciliation".
type Reconciliation struct{ books.BankReconciliation }

// Rows returns the labels and amounts of the sum.
func (r Reconciliation) Rows() [][2]string { return r.BankReconciliation.Rows() }

// Reconciliations prepares some reconciliations for a page.
func Reconciliations(all []books.BankReconciliation) (shown []Reconciliation) {
	for _, r := range all {
		shown = append(shown, Reconciliation{r})
	}
	return shown
}

// RestateLink returns the path of the form that corrects the balance which was stated for a fund.
func (b View) RestateLink(s books.StatedBalance) string {
	query := url.Values{"account": {b.AccountID(s.Account, s.Asset)}, "date": {s.Date.String()}, "amount": {s.Amount}}
	for _, f := range b.Funds {
		if f.Label == s.Fund {
			query.Set("fund", f.ID.String())
		}
	}
	return b.Path() + "/do/restate-opening?" + query.Encode()
}
