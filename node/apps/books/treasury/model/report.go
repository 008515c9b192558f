package model

import (
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/base/problem"
)

// GuessedCells lists the cells of a plan's row that no option, rule or match has decided.
type GuessedCells struct {
	Account, Fund, Category bool // set if that cell is a guess
}

// HistoryUse records how the payee's earlier entries have changed a line's suggestion.
type HistoryUse struct {
	// Before is the suggestion without the earlier entries. It is nil if they were not consulted.
	Before *Answer

	// Entries is the number of earlier entries that were compared.
	Entries int

	// HasCategory is set if the category is more than a guess from the money's direction.
	HasCategory bool

	// Repeats is set if the category and the fund are those of the earlier entries.
	Repeats bool

	// KnownDonor is set if the suggested name is that of a known donor, and appears in the line.
	KnownDonor bool
}

// ImportedLine is the result for one statement line. The bank's text is meant only for the
// importing user's console page and plan, and is never printed to a terminal.
type ImportedLine struct {
	Line     int       `json:"line"` // line number in the file
	Date     book.Date `json:"date"`
	Amount   string    `json:"amount"` // negative for an outflow
	Units    int64     `json:"units"`  // Amount in the asset's smallest units
	State    string    `json:"state"`
	Ref      string    `json:"ref"`                // for a likely duplicate, the reference of the existing entry
	Promise  string    `json:"promise,omitempty"`  // the pledge, the commitment or the bill that it settles
	Fee      bool      `json:"fee,omitempty"`      // a bank fee
	Transfer string    `json:"transfer,omitempty"` // the other account of a transfer
	Answer   Answer    `json:"answer"`             // its classification
	Rule     bool      `json:"rule,omitempty"`     // the answer comes from one of the user's rules
	Why      string    `json:"why,omitempty"`      // why it cannot be booked
	Remark   string    `json:"remark,omitempty"`   // explains the proposal

	// Breaches lists the overdrafts and violations of fund terms that the line causes when it is
	// booked after the preceding lines.
	Breaches []string `json:"breaches,omitempty"`

	Said string `json:"-"` // the bank's counterparty and description
	// Doubt is set if Why is a question with fixed answers. Like is the reference of the entry, or the
	// ID of the proposal, that the line may be.
	Doubt string `json:"doubt,omitempty"`
	Like  string `json:"like,omitempty"`
	// Evidence describes Like. It is as private as Said.
	Evidence string `json:"-"`

	By         string   `json:"by,omitempty"`          // what decided it: a person, a rule, a match or the fallback
	RuleNumber int      `json:"rule_number,omitempty"` // the position of its rule in [Rules.All], from 1
	Parts      []Answer `json:"parts,omitempty"`       // all parts of a split line
	// Debts are those that a waiting line may settle.
	Debts []OpenDebt `json:"debts,omitempty"`

	// Findings are the Breaches that do not depend on the order of entry, and warnings that an approved
	// payment leaves a commitment open.
	Findings []string `json:"-"`

	// BankRef is the line's own reference, even if Ref is that of another entry. It is the line's key in
	// the answers of an import.
	BankRef string `json:"-"`

	Reasoning `json:"-"`
}

// Reasoning records how an import arrived at a line's answer, for the register and for plans.
type Reasoning struct {
	Guess   *Answer // the answer that scripts get instead of the suggestion, or nil
	Planned *Answer // the answer that an earlier plan gave to a similar line, or nil
	Guessed bool    // The line's Answer has been replaced with Guess.

	// Undecided lists the cells that a file's plan with guesses leaves empty.
	Undecided GuessedCells
	LeftEmpty GuessedCells // a copy of Undecided, once treasury.FillGuesses has run

	// These fields are for the register and for plans without guesses. They are set only by a review
	// without answers.
	WithoutGuesses  bool     // see treasury.DropGuesses
	FundImplied     bool     // as in an [Outcome]
	OriginalFund    string   // the fund that a fee or a hold follows, if that is known
	FundWithdrawn   bool     // The simulation has removed the suggested fund.
	CategoryImplied bool     // The line is a fee, whose category follows from its fund.
	Seen            SeenList // the entries, debts and approvals that are shown for the line
	UsualFund       string   // the fund that the line gets if it turns out to be new

	// Task is the part of the line's warning that stays under "To do" until a person has checked it.
	Task string

	// BadDefault is the book's refusal of the line, if that is due to one of the import's defaults.
	BadDefault *problem.RefusedError

	History HistoryUse // how the payee's earlier entries changed the suggestion
	Assumed bool       // Remark is a warning about an assumption.
	Mark    string     // hash of the proposed answer; see [Answer.Since]
}

// Values of [ImportedLine.By].
const (
	ByPerson   = "person"
	ByRule     = "rule"
	ByMatch    = "match"
	ByFallback = "fallback" // money in is a gift, and money out a payment
)

// Outcomes of a statement line.
const (
	LineBooked  = "booked"  // or would be, in a dry run
	LineKnown   = "known"   // already imported
	LineAlike   = "alike"   // a likely duplicate of a transaction in the book
	LineSkipped = "skipped" // at the user's request
	LineWrong   = "wrong"   // unreadable, or waiting in the inbox
)

// Values of [ImportedLine.Doubt].
const (
	DoubtDuplicate = "duplicate" // is the line already in the book?
	DoubtApproved  = "approved"  // is it the payment that was approved?
	DoubtFund      = "fund"      // which fund does it belong to?
	DoubtSettles   = "settles"   // does it settle this bill or pledge, or refund this entry?
	DoubtTransfer  = "transfer"  // is this the transfer's other end?
	DoubtFollows   = "follows"   // it needs no answer, but other lines do
	DoubtRefused   = "refused"   // the book refuses it
)

// MakeWait changes a line's report to say that the line waits. doubt is a value of [ImportedLine.Doubt].
func (l *ImportedLine) MakeWait(why, doubt string) {
	l.State = LineWrong
	l.Why = why
	l.Doubt = doubt
	l.By = ""
}

// IsMatch reports whether a value of [ImportedLine.Doubt] asks about a match, which a person can reject.
func IsMatch(doubt string) bool {
	return slices.Contains([]string{DoubtDuplicate, DoubtApproved, DoubtSettles, DoubtTransfer}, doubt)
}
