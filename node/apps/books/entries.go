package books

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/record"
	"pyvnode/node/core/records"
)

// TransactionsQuestion requests the transactions of a book.
type TransactionsQuestion struct {
	BookQuestion
	// People filters by donor or recipient, as stored in the ledger: a private ID or a public name.
	// If it is empty, all transactions are returned.
	People []string `json:"people,omitempty"`
	Newest int      `json:"newest,omitempty"` // limit to the latest n transactions; 0 means all
	Traced bool     `json:"traced,omitempty"` // also fill in Used and Left of each transaction

	// Imported, if not nil, selects only some of the transactions that were booked from statement lines.
	Imported *ImportedFilter `json:"imported,omitempty"`
}

// ImportedFilter selects the lines that have one of some amounts, or are not older than a day. It also
// selects all lines that are split, because their amounts are sums.
type ImportedFilter struct {
	Units []int64   `json:"units"`           // without a sign, in ascending order
	Since book.Date `json:"since,omitempty"` // 0 selects no line for its date
	Refs  []string  `json:"refs,omitempty"`  // further entries
}

// selects reports whether a transaction passes the filter, which may be nil.
func (f *ImportedFilter) selects(t *book.Transaction, hasRef func(string) bool) bool {
	if f == nil {
		return true
	}
	if !report.IsImported(t.Ref) || len(t.Moves) == 0 {
		return false
	}
	_, hasAmount := slices.BinarySearch(f.Units, t.Moves[0].Units)
	isSplit := len(t.Moves) > 1 || strings.Contains(t.Ref, "+")
	for version := t.Ref; version != "" && !isSplit; version = previousVersion(version) {
		isSplit = hasRef(version + "+2")
	}
	return hasAmount || isSplit || slices.Contains(f.Refs, t.Ref) || (f.Since != 0 && t.Date >= f.Since)
}

// BookTransaction is a valid transaction of a book.
type BookTransaction struct {
	// Ended is the network that holds the transaction, if the parties have changed since.
	Ended     ledger.Hash      `json:"ended,omitzero"`
	ID        record.ContentID `json:"id"`
	Place     records.Place    `json:"place"`
	Ref       string           `json:"ref"`
	Date      book.Date        `json:"date"`
	Type      book.Type        `json:"type"`
	Income    book.Earning     `json:"income,omitempty"`  // income type, for a donation that is not a gift
	Moves     []BookMove       `json:"moves"`             // the postings; empty for a correction
	Target    string           `json:"target,omitempty"`  // reference of the transaction that it refunds or corrects
	Settles   string           `json:"settles,omitempty"` // reference of the transaction that created the debt being paid
	Category  string           `json:"category,omitempty"`
	Purpose   string           `json:"purpose,omitempty"`
	Donor     string           `json:"donor,omitempty"`
	Recipient string           `json:"recipient,omitempty"`
	Commits   []ledger.Hash    `json:"commits,omitempty"`
	Reversed  bool             `json:"reversed,omitempty"`
	Given     []AssetBalance   `json:"given,omitempty"` // gifts only
	Refunded  []AssetBalance   `json:"refunded,omitempty"`
	Used      []BookPart       `json:"used,omitempty"` // as in a [BookTrace], if requested
	Left      []BookPart       `json:"left,omitempty"` // likewise

	// Attached are the commitments to its receipts, including those of its proposal and of the
	// transactions that it replaces.
	Attached []ledger.Hash `json:"attached,omitempty"`
	// Replaces are the references of its earlier, corrected versions, newest first.
	Replaces []string `json:"replaces,omitempty"`
	// NameFrom are those of Replaces whose corrected name and donor's details apply to it too.
	NameFrom []string `json:"name_from,omitempty"`
	// Happened is the date on which the money moved, if a closed period forced a later Date.
	Happened book.Date `json:"happened,omitempty"`
	// Cleared has the clearing dates that were noted for it, by account. An empty date means that it
	// has not cleared.
	Cleared map[record.ContentID]book.Date `json:"cleared,omitempty"`
	// Allocated is set if a note has confirmed or changed the debts that it settles. SettledFirst is then
	// the debt that it named when it was written, if any.
	Allocated    bool   `json:"allocated,omitempty"`
	SettledFirst string `json:"settled_first,omitempty"`
	// Motion is the vote that a payment cites. [BookCheck] says whether it holds.
	Motion *book.Citation `json:"motion,omitempty"`
	Payout *PayoutStatus  `json:"payout,omitempty"` // as in a [BookTrace], if requested
}

// Day returns the date on which the money moved. Donors' statements and tax claims use it, whereas
// the accounts use Date.
func (t *BookTransaction) Day() book.Date { return cmp.Or(t.Happened, t.Date) }

// Kept returns the part of a gift that was neither refunded nor reversed.
func (t *BookTransaction) Kept(a book.Asset) string { return a.Text(t.KeptUnits(a)) }

// KeptUnits is like Kept but returns the amount in the asset's smallest units.
func (t *BookTransaction) KeptUnits(a book.Asset) (units int64) {
	if t.Reversed {
		return 0
	}
	for _, given := range t.Given {
		if given.Asset == a {
			units += given.Units
		}
	}
	for _, refunded := range t.Refunded {
		if refunded.Asset == a {
			units -= refunded.Units
		}
	}
	return units
}

// BookMove is a double-entry posting: an amount moved from one account to another.
type BookMove struct {
	From   string     `json:"from"`
	To     string     `json:"to"`
	Fund   string     `json:"fund"`
	Asset  book.Asset `json:"asset"`
	Amount string     `json:"amount"`
	Units  int64      `json:"units"`
}
