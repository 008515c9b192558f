package books

import (
	"net/url"
	"slices"
	"strings"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/operations"
)

// reconcileData is the data of the page "reconcile".
type reconcileData struct {
	bookData
	*treasury.Comparison
	Account books.BookAccount
	Form    *web.Form
	Problem *problem.Problem
}

// Gap returns the size of the difference.
func (d *reconcileData) Gap() int64 { return max(d.Difference(), -d.Difference()) }

// UnclearedItems returns the entries that are not on the statement.
func (d *reconcileData) UnclearedItems() []treasury.OpenItem {
	return slices.DeleteFunc(slices.Clone(d.Items), func(item treasury.OpenItem) bool { return item.Cleared })
}

// Choices returns the entries that a person can tick.
func (d *reconcileData) Choices() []treasury.OpenItem {
	return slices.DeleteFunc(slices.Clone(d.Items), func(item treasury.OpenItem) bool { return item.ClearedOn != 0 })
}

// disagreement is a reconciliation that differs or has changed.
type disagreement struct {
	books.BookAssertion
	Book bookData
	Link string
}

// Disagreement returns a reconciliation with its links.
func (b bookData) Disagreement(a books.BookAssertion) disagreement {
	return disagreement{a, b, b.ReconcileLink(a)}
}

// ReconcileLink returns the path at which a reconciliation can be repeated, or "" if it cannot.
func (b bookData) ReconcileLink(a books.BookAssertion) string {
	account := b.AccountID(a.Account, a.Asset)
	if !b.Own || account == "" {
		return ""
	}
	return b.Path() + "/reconcile/" + account + "?" + url.Values{"date": {a.Date.String()}, "balance": {a.Asserted}}.Encode()
}

// shownGap is a gap with the links to what may close it.
type shownGap struct {
	treasury.BalanceGap
	Book bookData
	Link string // of the reconciliation for that day
}

// ShownGap returns a gap with its links.
func (b bookData) ShownGap(g treasury.BalanceGap) shownGap {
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

// readReconciling reads the account from the path, and the rest from the form or the query.
func (h *Handlers) readReconciling(x *web.Exchange) (data *reconcileData, in treasury.Reconciling, err error) {
	b, err := h.ownBook(x, "reconcile")
	if err != nil {
		return nil, in, err
	}
	at := slices.IndexFunc(b.Accounts, func(a books.BookAccount) bool { return a.ID.String() == x.PathValue("account") })
	if at < 0 {
		return nil, in, web.ErrNoPage
	}
	if h.Treasuries.NamesLocked() { // the vault knows which entries the statements had
		return nil, in, vault.ErrLocked
	}

	in = treasury.Reconciling{
		BookQuestion: b.question(),
		Account:      b.Accounts[at].ID,
		Date:         x.FormValue("date"),
		Balance:      x.FormValue("balance"),
		Ticks:        map[string]bool{},
		Digest:       x.PostFormValue("digest"),
	}
	if x.PostFormValue("ticked-for") == in.Date { // another day needs a new proposal
		for _, ref := range x.PostForm["offered"] {
			in.Ticks[ref] = false
		}
		for _, ref := range x.PostForm["cleared"] {
			in.Ticks[ref] = true
		}
	}
	return &reconcileData{bookData: b, Account: b.Accounts[at]}, in, nil
}

func (h *Handlers) showReconcile(x *web.Exchange) error {
	data, in, err := h.readReconciling(x)
	if err != nil {
		return err
	}
	return h.showComparison(x, data, in)
}

func (h *Handlers) showComparison(x *web.Exchange, data *reconcileData, in treasury.Reconciling) error {
	err := h.Treasuries.WithNames(x, func(t *treasury.Treasury) (err error) {
		data.Comparison, err = treasury.Compare(x.Context(), t, in)
		return err
	})
	if err != nil {
		if data.Comparison == nil || !isInputError(err) {
			return err
		}
		data.Problem = explain.Error(err)
	}

	if data.Checked, err = h.checkBook(x, data.bookData); err != nil {
		return err
	}
	if err := h.nameEntries(x, data.bookData); err != nil {
		return err
	}

	if data.Imported {
		in.Date = data.Date.String()
		in.Balance = data.Account.Asset.Text(data.Closing)
	}
	data.Form = web.NewForm("date", in.Date, "balance", in.Balance)
	return x.ShowPageAs(statusOf(data.Problem), "reconcile", data)
}

// reconcile compares again, or confirms the comparison that was shown.
func (h *Handlers) reconcile(x *web.Exchange) error {
	data, in, err := h.readReconciling(x)
	if err != nil {
		return err
	}
	if in.Digest == "" {
		return h.showComparison(x, data, in)
	}

	err = h.Treasuries.WithNames(x, func(t *treasury.Treasury) error {
		return operations.Reconcile.Do(x.Context(), h.Caller(x), t, in)
	})
	switch {
	case err == nil:
		return x.Redirect(data.Path() + "/register?account=" + in.Account.String())
	case !isInputError(err):
		return err
	}
	data.Problem = explain.Error(err)
	return h.showComparison(x, data, in)
}
