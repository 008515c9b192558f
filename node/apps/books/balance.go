package books

import (
	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/core/records"
)

// BookQuestion selects a book.
type BookQuestion struct {
	Book string `json:"book"`
	// Unjoined selects only one network's part of a book that spans a change of parties: the part
	// that has the name or ID in Book. That part starts with the opening that was brought forward.
	Unjoined bool `json:"unjoined,omitempty"`
}

// BookBalance is the current state of a book: its accounts, funds and balances.
type BookBalance struct {
	BookName
	UpTo      records.Place      `json:"up_to"` // the latest ledger entry that changed the book
	Rules     int                `json:"rules"` // version of the book's accounting rules
	Closed    book.Date          `json:"closed,omitempty"`
	YearStart book.YearStart     `json:"year_start,omitempty"` // the first day of the financial year, if it was set
	Before    []record.ContentID `json:"continues,omitempty"`  // the book's predecessors, nearest first
	After     []record.ContentID `json:"continued_by,omitempty"`
	Forward   *BookForward       `json:"forward,omitempty"` // set if brought forward from an earlier network
	Ended     bool               `json:"ended,omitempty"`   // the book's network has ended
	// EndedIn is the ID of the book's network if that has ended.
	EndedIn ledger.Hash `json:"ended_in,omitzero"`
	// A majority of the Trustees can let another party continue the book.
	Trustees []ledger.Origin `json:"trustees,omitempty"`
	Approver *ledger.Origin  `json:"approver,omitempty"` // approves large payments
	Accounts []BookAccount   `json:"accounts"`
	Balances []FundBalance   `json:"balances"`
	// Promises lists the pledges and commitments that are not fully settled.
	Promises  []OpenPromise  `json:"promises"`
	Templates []BookTemplate `json:"templates,omitempty"`
	Bookings  []Booked       `json:"bookings,omitempty"` // reservations of a resource
	Breaches  int            `json:"breaches"`           // number of overdrafts and violations of fund terms
	Held      []HeldAmount   `json:"held"`               // totals over all holding accounts
	Funds     []BookFund     `json:"funds"`

	// Aliases lists all IDs that the book, its accounts and its funds have had, by their current ID.
	// The first in each list is the stable ID. Those whose ID has never changed are omitted.
	Aliases map[record.ContentID][]record.ContentID `json:"aliases,omitempty"`
	// FormerNames has the name of the party behind each key of an earlier network.
	FormerNames ledger.Parties `json:"former_names,omitempty"`

	Warnings []string `json:"warnings,omitempty"` // reasons to doubt the book, from its check
}

// BookAccount is an account with its balance.
type BookAccount struct {
	ID      record.ContentID `json:"id"`
	Label   string           `json:"label"`
	Class   book.Class       `json:"class"`
	Asset   book.Asset       `json:"asset"`
	Balance string           `json:"balance"`          // total over all funds
	Refuse  bool             `json:"refuse,omitempty"` // refuse overdrafts
	Income  book.Earning     `json:"income,omitempty"` // income type of an income account; empty for gifts
	Retired bool             `json:"retired,omitempty"`
}

// HeldAmount is the total of one asset in holding accounts.
type HeldAmount struct {
	Asset     book.Asset `json:"asset"`
	Balance   string     `json:"balance"`
	Available string     `json:"available"`
}

// BookFund is a fund with its balances in the holding accounts.
type BookFund struct {
	ID         record.ContentID `json:"id"`
	Label      string           `json:"label"`
	Purpose    string           `json:"purpose,omitempty"`
	Restricted bool             `json:"restricted,omitempty"`
	Retired    bool             `json:"retired,omitempty"`
	Terms      *BookTerms       `json:"terms,omitempty"`
	Held       []HeldAmount     `json:"held"`
	// Payout is the number of days within which the fund promises to pay money out.
	Payout int `json:"payout,omitempty"`
}

// BookTerms are the restrictions that spending from a fund is checked against.
type BookTerms struct {
	Categories     []string       `json:"categories,omitempty"`
	Purposes       []string       `json:"purposes,omitempty"`
	Budget         []AssetBalance `json:"budget,omitempty"`
	Administration string         `json:"administration,omitempty"` // the spending category that Cap limits
	Cap            string         `json:"cap,omitempty"`            // maximum fraction of the fund's income, such as 1/8
}

// OpenPromise is a pledge or commitment that is not fully settled.
type OpenPromise struct {
	ID record.ContentID `json:"promise"`
	// Account is set only for a commitment.
	Account string     `json:"account,omitempty"`
	Fund    string     `json:"fund"`
	Asset   book.Asset `json:"asset"`
	Open    string     `json:"open"`
	Due     book.Date  `json:"due,omitempty"`
	// Donor is a pledge's donor, in the same form as in a [BookTransaction].
	Donor string `json:"donor,omitempty"`
}

// BookIncoming is an inbox item: a payment or gift waiting for the book's writer to accept it.
type BookIncoming struct {
	records.Place
	Kind string `json:"kind"` // "book" or "charity"
	From string `json:"from,omitempty"`
	// Paid is set only for a payment.
	Paid []AssetBalance `json:"paid"`
	// Amount is a gift's amount as its client recorded it. It is empty unless that is an integer or
	// an exact decimal.
	Amount   string `json:"amount,omitempty"`
	Currency string `json:"currency,omitempty"`
	// Backed reports that the cosigners vouch for the item, so that it can be accepted.
	Backed bool `json:"backed"`
	// Ended is the ID of a gift's network if the parties have changed since, and otherwise zero.
	Ended ledger.Hash `json:"ended,omitzero"`
	// MayBe is the reference of an entry that may have booked an earlier network's gift by hand.
	MayBe string `json:"may_be,omitempty"`
}

// FundBalance is an account's balance for one fund.
type FundBalance struct {
	Account   string     `json:"account"`
	Class     book.Class `json:"class"`
	Fund      string     `json:"fund"`
	Asset     book.Asset `json:"asset"`
	Balance   string     `json:"balance"`
	Available string     `json:"available"`
}

// AssetBalance is an amount of an asset.
type AssetBalance struct {
	Asset   book.Asset `json:"asset"`
	Balance string     `json:"balance"`
	Units   int64      `json:"units"`
}

// BalanceOf returns the AssetBalance for an amount in the asset's smallest units.
func BalanceOf(a book.Asset, units int64) AssetBalance { return AssetBalance{a, a.Text(units), units} }
