package recount

import (
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/book/bookshelf"
	"pyvnode/ledger/record"
)

// Book is a book that was computed from its records, together with its parts in earlier networks.
// A recount can compare only the opening balances after a change of parties, because a book's
// writer signs no other totals.
type Book struct {
	ID           record.ContentID
	Earlier      []record.ContentID // the IDs of its parts in earlier networks
	Title        string
	Writer       ledger.Origin
	Newest       ledger.Hash // the last entry that changed it
	Transactions int
	Held         map[book.Asset]book.Balance // the totals of its holding accounts

	Agreeing int    // openings that match the earlier book
	Skipped  string // why an opening was not compared
	Failures []string
}

// Books computes the official books of all networks, newest network first. A book that was brought
// forward appears once. If the argument is not zero, Books computes just that book, official or not.
func (l *Ledger) Books(only record.ContentID) (all []Book) {
	now := l.networks[0].shelf
	for s := now; s != nil; s = s.Before {
		for _, b := range s.All() {
			if b.ID == only {
				return []Book{recountBook(s.Link(b))}
			}
			official := s.Genesis.Names(b.Definition().Writer)
			if only != (record.ContentID{}) || !official {
				continue
			}
			if replaced := s != now && now.Replaced(b, s); !replaced {
				all = append(all, recountBook(s.Link(b)))
			}
		}
	}
	return all
}

func recountBook(link *bookshelf.Link) Book {
	whole := link.Shown()
	b := Book{
		ID:           link.Own.ID,
		Title:        link.Own.Definition().Title,
		Writer:       link.Own.Definition().Writer,
		Newest:       whole.Newest().Hash,
		Transactions: whole.Transactions(),
		Held:         bookshelf.Held(whole),
	}

	for older := link.Older; older != nil; older = older.Older {
		b.Earlier = append(b.Earlier, older.Own.ID)
	}

	for ; link.Joined != nil; link = link.Older {
		b.Agreeing++
	}
	switch mismatches := bookshelf.Mismatches(link.Differences); {
	case link.Own.Forward() == nil:
	case slices.Contains(link.Differences, bookshelf.NoEarlierLedger):
		b.Skipped = bookshelf.NoEarlierLedger
	case len(mismatches) == 0:
		b.Agreeing++
	default:
		b.Failures = []string{"it does not continue the earlier book: " + strings.Join(mismatches, "; ")}
	}
	return b
}
