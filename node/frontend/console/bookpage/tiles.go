package bookpage

import (
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
)

// AccountTiles is the row of accounts above a register.
type AccountTiles struct {
	Path        string // of the book
	Accounts    []accountTile
	Held        []books.HeldAmount
	HasFindings bool

	Current record.ContentID // zero on the page of all accounts
	Waiting map[record.ContentID]int
}

type accountTile struct {
	books.BookAccount
	ReconciledTo book.Date
	Disagrees    bool // a reconciliation differs or has changed
}

// ShowsAll reports whether the page lists the entries of all accounts.
func (t *AccountTiles) ShowsAll() bool { return t.Current == record.ContentID{} }

// HasRegister reports whether an account is an active bank, cash or card account.
func HasRegister(a books.BookAccount) bool {
	return (a.Class == book.Holding || a.Class == book.Payable) && !a.Retired
}

// HasRegister reports whether the book has an account with a register.
func (b View) HasRegister() bool { return slices.ContainsFunc(b.Accounts, HasRegister) }

// AccountTiles returns a tile for each account with a register. It needs [View.Checked].
func (b View) AccountTiles() *AccountTiles {
	tiles := &AccountTiles{Path: b.Path(), Held: b.Held, HasFindings: b.otherWarnings() > 0}
	for _, a := range b.Accounts {
		if !HasRegister(a) {
			continue
		}
		tile := accountTile{BookAccount: a}
		for _, done := range b.Checked.BookCheck.ReconciliationsOf(&a) {
			if done.Unexplained() {
				tile.Disagrees = true
			} else {
				tile.ReconciledTo = max(tile.ReconciledTo, done.Date)
			}
		}
		tiles.Accounts = append(tiles.Accounts, tile)
	}
	return tiles
}

// ReconciledTo returns the latest day on which the current account agrees with a statement, or 0.
func (t *AccountTiles) ReconciledTo() book.Date {
	for _, a := range t.Accounts {
		if a.ID == t.Current {
			return a.ReconciledTo
		}
	}
	return 0
}
