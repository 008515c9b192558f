package bank

import "pyvnode/ledger/book"

// Total is a number of rows, and the money in them.
type Total struct {
	Rows    int
	In, Out int64 // neither is negative
}

// Add adds an amount to In or Out.
func (t *Total) Add(units int64) {
	t.In += max(units, 0)
	t.Out += max(-units, 0)
}

// Omission is a group of rows that yield no lines, all for one reason and in one currency.
type Omission struct {
	Total
	Reason string
	Asset  book.Asset
	Lines  []int
}

// Values of [Omission.Reason].
const (
	OmitZero     = "moved nothing"
	OmitSummary  = "balance or total"
	OmitUnmoved  = "pending, failed or memo"
	OmitOther    = "other account or currency"
	OmitInvalid  = "cannot be read"
	OmitWithheld = "file is inconsistent"
)
