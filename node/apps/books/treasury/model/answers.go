package model

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"pyvnode/node/apps/books/treasury/csvtable"
)

// Classifications of a bank statement line.
const (
	AsGift     = "gift"
	AsIncome   = "income" // earned income: a sale, a fee, interest
	AsPayment  = "payment"
	AsFee      = "fee"      // a bank fee
	AsTransfer = "transfer" // between the party's own accounts, including payment of a card bill
	AsExchange = "exchange" // a currency exchange between the party's own accounts
	AsRefund   = "refund"   // of a gift or a payment
	AsOwed     = "owed"     // creates or settles a debt: a bill, a loan, a deposit or an invoice
	AsSkipped  = "skip"     // not to be booked

	// AsLater is not a classification. It leaves a line in the inbox.
	AsLater = "later"
)

// LineKinds lists all classifications.
var LineKinds = []string{AsGift, AsIncome, AsPayment, AsFee, AsTransfer, AsExchange, AsRefund, AsOwed, AsSkipped}

// Answer is the classification of a statement line. Accounts and funds are named by their labels in
// the book.
type Answer struct {
	What     string `json:"what,omitempty"`     // one of [LineKinds]
	Who      string `json:"-"`                  // the counterparty; stored only in the vault
	Account  string `json:"account,omitempty"`  // the counter-account
	Fund     string `json:"fund,omitempty"`     // the fund that the money belongs to
	Category string `json:"category,omitempty"` // payments only

	// Settles names the pledge or commitment that the line fulfils. For a refund or a debt it is
	// the original entry's reference, and for an exchange it is the amount in the other currency.
	Settles string `json:"settles,omitempty"`

	// Amount is set for each part of a split line; see [Answer.And].
	Amount string `json:"amount,omitempty"`

	// ShownMark is the mark of the suggestion that the user saw; see [Answer.Since].
	ShownMark string `json:"-"`

	// Seen is set for a row that is to be booked exactly as written. It lists what was shown for the
	// row's line; see [SeenList]. Other answers go through the adapter.
	Seen SeenList `json:"-"`

	// Guessed lists the cells that a plan of release 0.8.0 guessed, and nobody edited.
	Guessed GuessedCells `json:"-"`

	// Unlinked is set for the payment of a debt that must not be linked to one automatically.
	Unlinked bool `json:"-"`

	// more holds the further parts of a split line. It is a pointer so that answers stay
	// comparable.
	more *[]Answer
}

// IsSplit reports whether the answer has more than one part.
func (a Answer) IsSplit() bool { return a.more != nil }

// Generalise returns the fields that can apply to other lines too.
func (a Answer) Generalise() Answer {
	return Answer{What: a.What, Account: a.Account, Fund: a.Fund, Category: a.Category}
}

// Mark returns a short hash of the answer, used to detect edits.
func (a Answer) Mark() string {
	values := csvtable.Cells(a.Fields())
	if a.more != nil {
		for _, part := range a.Parts() {
			values = append(values, csvtable.Cells(part.Fields())...)
			values = append(values, plainAmount(part.Amount))
		}
	}
	sum := sha256.Sum256([]byte(strings.Join(values, "\x00")))
	return hex.EncodeToString(sum[:4])
}

// plainAmount removes the zeros that a spreadsheet drops from the end of a number.
func plainAmount(amount string) string {
	if !strings.Contains(amount, ".") {
		return amount
	}
	return strings.TrimSuffix(strings.TrimRight(amount, "0"), ".")
}

// Since returns the answer tagged with its line's [ImportedLine.Mark], so that Import can tell
// whether the user edited it.
func (a Answer) Since(mark string) Answer {
	a.ShownMark = mark
	return a
}

// IsUnchanged reports whether the answer equals the proposed one, in which case there is no rule to
// learn.
func (a Answer) IsUnchanged() bool { return a.ShownMark == a.Mark() }

// IsComplete reports whether the answer can be booked for a line with the given amount.
func (a Answer) IsComplete(units int64) bool {
	return !slices.ContainsFunc(a.Parts(), func(part Answer) bool {
		isInvalid := part.Amount == "" && part.Check(units) != ""
		hasBlanks := part.Fund == "" || part.Account == ""
		return isInvalid || (part.NeedsFund() && hasBlanks)
	})
}

// Fields returns pointers to an answer's cells, in the order of a plan's columns.
func (a *Answer) Fields() []*string {
	return []*string{&a.What, &a.Who, &a.Account, &a.Fund, &a.Category, &a.Settles}
}

// Check validates the answer for a line with the given amount. It returns the problem, or "" if
// there is none.
func (a Answer) Check(units int64) string {
	switch {
	case !slices.Contains(LineKinds, a.What):
		return "it is not classified; choose one of: " + strings.Join(LineKinds, ", ")
	case a.What == AsIncome && units < 0:
		return "it left the account, so it is not income"
	case a.What == AsGift && units < 0:
		return "it left the account, so it is not a gift; a gift that goes back is a refund"
	case (a.What == AsPayment || a.What == AsFee) && units > 0:
		return "it came into the account, so it is not a " + a.What + "; one that comes back is a refund"
	case a.What == AsIncome && a.Account == "":
		return "the book has no account for income other than gifts; add one"
	case a.What == AsOwed && a.Account == "":
		return "name the account that holds the debt"
	case a.What == AsTransfer && a.Account == "":
		return "name your other account"
	case a.What == AsExchange && (a.Account == "" || a.Settles == ""):
		return "name the account in the other currency, and the amount there as what it settles"
	case a.What == AsRefund && a.Settles == "":
		return "name what is given back by its reference in the book, as what it settles"
	}
	return ""
}

// WithoutTags returns the answer without its tags.
func (a Answer) WithoutTags() Answer {
	a.ShownMark = ""
	a.Seen = ""
	a.Guessed = GuessedCells{}
	return a
}

// AddsEntries reports whether the answer is to put its line into the book as new entries.
func (a Answer) AddsEntries() bool {
	isEmpty := a.What+a.Category+a.Settles == ""
	return !isEmpty && a.What != AsSkipped && a.What != AsLater
}
