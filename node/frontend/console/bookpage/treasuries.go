package bookpage

import (
	"context"

	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/disclosure"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/letters"
	"pyvnode/node/base/vault"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/logo"
)

// Treasuries opens the treasury as the request's user.
type Treasuries struct {
	*site.Site
	Disclosures func() (*disclosure.Reader, error) // reads the payees and invoices of proposals
	Deriver     func() (vault.Deriver, error)      // derives private IDs, the same for a repeated import
	// HidesBook reports whether a book is hidden from donors.
	HidesBook func(context.Context, record.ContentID) bool
}

// WithVault calls do with the treasury. It fails if the vault is locked.
func (ts *Treasuries) WithVault(x *web.Exchange, do func(*treasury.Treasury) error) error {
	return ts.Vault.Use(func(open *vault.Vault) error { return ts.With(x, open, do) })
}

// WithNames is like WithVault, but does without the vault if it is locked.
func (ts *Treasuries) WithNames(x *web.Exchange, do func(*treasury.Treasury) error) error {
	if ts.Vault.Locked() {
		return ts.With(x, nil, do)
	}
	return ts.WithVault(x, do)
}

// With calls do with a treasury that uses the given vault, which may be nil.
func (ts *Treasuries) With(x *web.Exchange, open *vault.Vault, do func(*treasury.Treasury) error) (err error) {
	t := &treasury.Treasury{Books: ts.Books(x), Vault: open, Letterhead: letters.Letterhead{Public: ts.Status().Public}}
	if name := x.PathValue("book"); name != "" && ts.Reader().Genesis().Private {
		b, err := t.Books.Balance(x.Context(), books.BookQuestion{Book: name}, nil)
		t.Letterhead.MembersOnly = err != nil || ts.HidesBook(x.Context(), b.ID)
	}
	if t.Disclosed, err = ts.Disclosures(); err != nil {
		return err
	}
	png, err := logo.Read(ts.Data)
	if err != nil {
		return err
	}
	t.Letterhead.Logo = string(png)
	return do(t)
}

// NamesLocked reports whether unlocking the vault could show more.
func (ts *Treasuries) NamesLocked() bool { return ts.Vault.Locked() && vault.Exists(ts.Data) }

// Checker returns the source of all warnings about books.
func (ts *Treasuries) Checker(x *web.Exchange) treasury.Checker {
	return treasury.Checker{Books: ts.Books(x), Dir: ts.Data}
}
