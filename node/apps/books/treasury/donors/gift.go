package donors

import (
	"cmp"
	"slices"

	"github.com/google/uuid"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/vault"
)

// Gift is a gift with its donor.
type Gift struct {
	Ref    string       `json:"ref"`
	Date   book.Date    `json:"date"`
	Asset  book.Asset   `json:"asset"`
	Amount string       `json:"amount"`
	Donor  vault.Person `json:"donor"` // has no name if the donor is unknown
	Public bool         `json:"public,omitempty"`
	// Declared is the date on which the donor declared that tax can be claimed back on their gifts.
	Declared string `json:"declared,omitempty"`
	// DeclaredFrom and DeclaredUntil limit the days that the declaration covers, as a cancellation does.
	DeclaredFrom  string `json:"declared_from,omitempty"`
	DeclaredUntil string `json:"declared_until,omitempty"`
	// NotClaimable says why no tax can be claimed on this gift, such as a benefit to the donor.
	NotClaimable string `json:"not_claimable,omitempty"`

	text string // the bank's description
}

// Record is a gift with the facts that letters and tax claims need, and that its row does not show.
type Record struct {
	Gift
	Entry     uuid.UUID     // the donor's entry in the vault; zero if the name is public or unknown
	Amounts   []DonatedGift // see [AmountsOf]
	Received  bool          // the money reached a holding account, unlike that of an invoice
	Uncleared bool
}

// DonatedGift is a gift that was not fully refunded.
type DonatedGift struct {
	Ref    string     `json:"ref"`
	Date   book.Date  `json:"date"`
	Fund   string     `json:"fund"`
	Asset  book.Asset `json:"asset"`
	Given  string     `json:"given"`
	Kept   string     `json:"kept"` // Given minus refunds
	InKind bool       `json:"in_kind,omitempty"`
	// Reversed is never set, because reversed gifts are omitted.
	Reversed bool `json:"reversed,omitempty"`

	units int64 // Kept in the asset's smallest units
}

// KeptUnits returns a gift's Kept in the asset's smallest units.
func (g DonatedGift) KeptUnits() int64 { return g.units }

// Deduct returns a gift with some units taken off its Kept.
func (g DonatedGift) Deduct(units int64) DonatedGift {
	g.units -= units
	g.Kept = g.Asset.Text(g.units)
	return g
}

// AmountsOf returns the net amounts of a gift, per asset. It omits gifts that were reversed or fully
// refunded.
func AmountsOf(gift *books.BookTransaction) (all []DonatedGift) {
	for _, given := range gift.Given {
		if units := gift.KeptUnits(given.Asset); units > 0 {
			all = append(all, DonatedGift{gift.Ref, gift.Day(), gift.Moves[0].Fund, given.Asset, given.Balance, gift.Kept(given.Asset), gift.Type == book.InKind, false, units})
		}
	}
	return all
}

// Total sums the net amounts by asset.
func Total(gifts []DonatedGift) []books.AssetBalance {
	sums, all := map[book.Asset]int64{}, []books.AssetBalance{}
	for _, g := range gifts {
		sums[g.Asset] += g.units
	}
	for a, sum := range sums {
		all = append(all, books.BalanceOf(a, sum))
	}
	slices.SortFunc(all, func(a, b books.AssetBalance) int { return cmp.Compare(a.Asset, b.Asset) })
	return all
}

// Within reports whether the gift was made in a period.
func (g *Record) Within(d books.Days) bool { return g.Date >= d.Since && g.Date <= d.Until }

// IsVoid reports whether a gift was cancelled or fully refunded.
func (g *Record) IsVoid() bool { return len(g.Amounts) == 0 }
