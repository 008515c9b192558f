package statements

import (
	"slices"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/frontend/console/bookpage"
	"pyvnode/node/frontend/web"
)

// reconcileData is the data of the page "reconcile".
type reconcileData struct {
	bookpage.View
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

// readReconciling reads the account from the path, and the rest from the form or the query.
func (h *Handlers) readReconciling(x *web.Exchange) (data *reconcileData, in treasury.Reconciling, err error) {
	b, err := h.Treasuries.LoadOwn(x, "reconcile")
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
		BookQuestion: b.Question(),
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
	return &reconcileData{View: b, Account: b.Accounts[at]}, in, nil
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
		data.Comparison, err = t.Compare(x.Context(), in)
		return err
	})
	if err != nil {
		if data.Comparison == nil || !bookpage.IsInputError(err) {
			return err
		}
		data.Problem = explain.Error(err)
	}

	if data.Checked, err = h.Treasuries.Check(x, data.View); err != nil {
		return err
	}
	if err := h.Treasuries.NameEntries(x, data.View); err != nil {
		return err
	}

	if data.Imported {
		in.Date = data.Date.String()
		in.Balance = data.Account.Asset.Text(data.Closing)
	}
	data.Form = web.NewForm("date", in.Date, "balance", in.Balance)
	return x.ShowPageAs(bookpage.StatusOf(data.Problem), "reconcile", data)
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
		return bookops.Reconcile.Do(x.Context(), h.Caller(x), t, in)
	})
	switch {
	case err == nil:
		return x.Redirect(data.Path() + "/register?account=" + in.Account.String())
	case !bookpage.IsInputError(err):
		return err
	}
	data.Problem = explain.Error(err)
	return h.showComparison(x, data, in)
}
