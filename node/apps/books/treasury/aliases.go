package treasury

import (
	"pyvnode/node/apps/books/treasury/balances"
	"pyvnode/node/apps/books/treasury/booker"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
)

// Commands, the console and node/api use the treasury only through this package. These are the names
// that they need from the packages below it.
type (
	// Answer is the classification of a statement line.
	Answer = model.Answer

	// ImportedLine is the result for one statement line.
	ImportedLine = model.ImportedLine

	// OpenDebt is a bill, an invoice, a loan or a refund that is due, which a line may settle.
	OpenDebt = model.OpenDebt

	// Rule classifies the statement lines that meet its conditions.
	Rule = classify.Rule

	// Rules lists a book's rules.
	Rules = classify.Rules

	// Category is a choice in the register. It sets a line's type and counter-account too.
	Category = classify.Category

	// ComparedHeld compares an account's closing balance in a statement with its balance in the book.
	ComparedHeld = balances.ComparedHeld

	// HeldOff is the reason why the book's balance differs from the bank's.
	HeldOff = balances.HeldOff

	// BalanceGap is a period in which the book differs from the bank's closing balances.
	BalanceGap = balances.BalanceGap

	// UncheckedBalance describes statements that no closing balance confirms.
	UncheckedBalance = balances.UncheckedBalance
)

// Classifications of a statement line; see [model.AsGift].
const (
	AsGift     = model.AsGift
	AsIncome   = model.AsIncome
	AsPayment  = model.AsPayment
	AsFee      = model.AsFee
	AsTransfer = model.AsTransfer
	AsExchange = model.AsExchange
	AsRefund   = model.AsRefund
	AsOwed     = model.AsOwed
	AsSkipped  = model.AsSkipped
	AsLater    = model.AsLater
)

// Outcomes of a statement line; see [model.LineBooked].
const (
	LineBooked  = model.LineBooked
	LineKnown   = model.LineKnown
	LineAlike   = model.LineAlike
	LineSkipped = model.LineSkipped
	LineWrong   = model.LineWrong
)

// Values of [ImportedLine.Doubt]; see [model.DoubtDuplicate].
const (
	DoubtDuplicate = model.DoubtDuplicate
	DoubtApproved  = model.DoubtApproved
	DoubtFund      = model.DoubtFund
	DoubtSettles   = model.DoubtSettles
	DoubtTransfer  = model.DoubtTransfer
	DoubtFollows   = model.DoubtFollows
	DoubtRefused   = model.DoubtRefused
)

// Directions of the lines that a [Rule] applies to.
const (
	CameIn = classify.CameIn
	Left   = classify.Left
)

// Reasons for a differing balance; see [balances.OffByLines].
const (
	OffByLines     = balances.OffByLines
	OffByUncleared = balances.OffByUncleared
	OffByDropped   = balances.OffByDropped
	OffBefore      = balances.OffBefore
)

// Advice in the reasons for waiting that a new proposal can resolve.
const (
	AskForApproval  = booker.AskForApproval
	AskForSameParts = booker.AskForSameParts
)

// MaxParts bounds the parts of a line.
const MaxParts = model.MaxParts

var (
	// LineKinds lists all classifications.
	LineKinds = model.LineKinds

	// RuleFields lists the values of [Rule.Field].
	RuleFields = classify.RuleFields

	// RuleHeadings are the columns of the rules table.
	RuleHeadings = classify.RuleHeadings
)

// ParseRule returns the rule in a row with [RuleHeadings].
func ParseRule(row map[string]string) Rule { return classify.ParseRule(row) }

// CategoryOf returns the category of an answer.
func CategoryOf(a Answer) Category { return classify.CategoryOf(a) }
