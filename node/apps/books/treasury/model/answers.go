package model

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/node/apps/books"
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

// Words with a special meaning in an answer's cells.
const (
	// None is the [Answer.Settles] that rules out the candidates that were shown.
	None = books.NoDebt
	// AllFunds is the [Answer.Fund] that splits a transfer; see [View.Shares].
	AllFunds = "all"
)

// Values of [Answer.Remember].
const (
	RememberPayee = "yes"  // The rule is for this name and text.
	RememberText  = "text" // The rule is for this text from anybody.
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

	// Settles has the references of the candidates that the line is, separated by commas, or [None]. For a
	// refund it is the original entry's reference, and for an exchange the amount in the other currency.
	Settles string `json:"settles,omitempty"`
	// Amount is set for each part of a split line; see [Answer.And].
	Amount string `json:"amount,omitempty"`

	// Seen lists what was shown for the line to the person who answered.
	Seen SeenList `json:"-"`
	// Accept fills the answer's empty cells from the line's suggestion.
	Accept bool `json:"-"`
	// InPlan is set if the answer is a row of a plan.
	InPlan bool `json:"-"`
	// Holds is set if the answer keeps its line waiting, although a rule decides that line.
	Holds bool `json:"-"`
	// IsOutdated is set if the answer accepts a suggestion that its line no longer has.
	IsOutdated bool `json:"-"`
	// Remember is [RememberPayee] or [RememberText] if the answer is to become a rule.
	Remember string `json:"-"`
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

// Mark returns a text that is equal for answers with the same cells.
func (a Answer) Mark() string {
	var values []string
	for _, part := range a.Parts() {
		values = append(values, csvtable.Cells(part.Fields())...)
		if a.IsSplit() {
			values = append(values, part.Amount)
		}
	}
	return strings.Join(values, "\x00")
}

// IsEmpty reports whether the answer says nothing about its line but a name.
func (a Answer) IsEmpty() bool {
	return !a.IsSplit() && a.What+a.Account+a.Fund+a.Category+a.Settles == ""
}

// Filled returns the answer with its empty cells copied from another. An answer of a different kind
// gives only its fund, because its account and category would not suit.
func (a Answer) Filled(from Answer) Answer {
	switch {
	case a.IsSplit():
	case from.IsSplit() && a.What == "":
		a.Amount = from.Amount
		a.more = from.more
		fallthrough
	case a.What == "", a.What == from.What:
		for i, cell := range a.Fields() {
			*cell = cmp.Or(*cell, *from.Fields()[i])
		}
	default:
		a.Fund = cmp.Or(a.Fund, from.Fund)
	}
	return a
}

// IsNewMoney reports whether the answer is a gift, income or a payment.
func (a Answer) IsNewMoney() bool {
	return a.What == AsGift || a.What == AsIncome || a.What == AsPayment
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

// Cells returns the answer without the fields that say how it was given.
func (a Answer) Cells() Answer {
	a.Seen = ""
	a.Accept = false
	a.InPlan = false
	a.Remember = ""
	return a
}
