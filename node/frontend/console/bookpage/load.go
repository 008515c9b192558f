package bookpage

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/frontend/web"
)

// Load reads the book in the request's path, for the page with the given name.
func (ts *Treasuries) Load(x *web.Exchange, page string) (View, error) {
	b, err := ts.Books(x).Balance(x.Context(), books.BookQuestion{Book: x.PathValue("book")}, nil)
	if err != nil {
		return View{}, err
	}
	slices.SortStableFunc(b.Funds, func(a, b books.BookFund) int { // so that forms do not start with a restricted fund
		last := map[bool]int{true: 1}
		return cmp.Or(last[a.Restricted]-last[b.Restricted], strings.Compare(a.Label, b.Label))
	})
	own, _ := ts.Reader().Own()
	return View{BookBalance: b, Here: page, Own: b.Writer == own && len(b.After) == 0 && !b.Ended}, nil
}

// LoadOwn is like Load, for the pages that only the book's writer has.
func (ts *Treasuries) LoadOwn(x *web.Exchange, page string) (View, error) {
	b, err := ts.Load(x, page)
	if err == nil && !b.Own {
		err = web.ErrNoPage
	}
	return b, err
}

// LoadWithTabs is like Load, for the pages that have the book's tabs.
func (ts *Treasuries) LoadWithTabs(x *web.Exchange, page string) (View, error) {
	b, err := ts.LoadWithToDo(x, page)
	if err != nil {
		return b, err
	}
	b.NoReceipt, err = books.CountMissingReceipts(x.Context(), ts.LocalBooks(x), b.Question())
	return b, err
}

// LoadWithToDo is like LoadWithTabs without NoReceipt, for a page that scans the entries anyway.
func (ts *Treasuries) LoadWithToDo(x *web.Exchange, page string) (View, error) {
	b, err := ts.Load(x, page)
	if err != nil {
		return b, err
	}
	incoming, err := ts.Books(x).Inbox(x.Context(), b.Question(), nil)
	if err != nil {
		return b, err
	}
	if b.Checked, err = ts.Check(x, b); err != nil {
		return b, err
	}

	b.WaitingLines = b.Checked.Backlog.Lines
	b.ToDo = len(incoming) + b.WaitingLines + b.otherWarnings()
	for i := range b.Checked.Proposed {
		if p := &b.Checked.Proposed[i]; p.Yours || (b.Own && p.State == books.ProposalApproved && !p.SetAside) {
			b.ToDo++
		}
	}
	return b, nil
}

// Check returns a book's warnings. After an upgrade, it first reads the statements if the vault is unlocked.
func (ts *Treasuries) Check(x *web.Exchange, b View) (*treasury.Checked, error) {
	checker := ts.Checker(x)
	checked, err := checker.Review(x.Context(), b.Question(), books.Days{})
	if err != nil || !checked.Unchecked || ts.Vault.Locked() || ts.IsRunning(ImportJob(b.ID)) {
		return checked, err
	}
	if _, err := ts.CheckStatements(x, b); err != nil {
		return nil, err
	}
	return checker.Review(x.Context(), b.Question(), books.Days{})
}

// CheckStatements renews the findings about imported statements, if the vault is unlocked. It returns the
// entries that may be doubled.
func (ts *Treasuries) CheckStatements(x *web.Exchange, b View) (doubled []treasury.DoubledEntry, err error) {
	if !b.Own || b.BookBalance.RequireHistory() != nil {
		return nil, nil
	}
	err = ts.WithNames(x, func(t *treasury.Treasury) (err error) {
		if t.Vault != nil {
			_, doubled, err = t.CheckStatements(x.Context(), b.Question(), nil)
		}
		return err
	})
	return doubled, err
}

// NameEntries adds names to the entries in a book's warnings, if the vault is unlocked.
func (ts *Treasuries) NameEntries(x *web.Exchange, b View) error {
	return ts.WithNames(x, func(t *treasury.Treasury) error {
		return t.Revealer().NameEntries(x.Context(), b.BookBalance, b.Checked.BookCheck)
	})
}
