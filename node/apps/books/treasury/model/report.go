package model

import (
	"pyvnode/ledger/book"
)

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
	Answer   Answer    `json:"answer"`             // its classification; for a waiting line, what facts and rules say
	Rule     bool      `json:"rule,omitempty"`     // the answer comes from one of the user's rules
	Why      string    `json:"why,omitempty"`      // why it cannot be booked

	// Breaches lists the overdrafts and violations of fund terms that the line causes when it is
	// booked after the preceding lines.
	Breaches []string `json:"breaches,omitempty"`

	Said string `json:"-"` // the bank's counterparty and description
	// Doubt is the kind of question that Why asks, if it has one.
	Doubt string `json:"doubt,omitempty"`
	// Candidates lists what a waiting line may be the same money as, closest first.
	Candidates []Candidate `json:"may_be,omitempty"`
	// Suggestion is an answer for a waiting line, which only a person can accept. It may be nil.
	Suggestion *Suggestion `json:"suggestion,omitempty"`

	By         string   `json:"by,omitempty"`          // what decided it: a person, a rule or an earlier answer
	RuleNumber int      `json:"rule_number,omitempty"` // the position of its rule in [Rules.All], from 1
	Parts      []Answer `json:"parts,omitempty"`       // all parts of a split line

	// Findings are the Breaches that do not depend on the order of entry, and warnings that an approved
	// payment leaves a commitment open.
	Findings []string `json:"-"`

	// BankRef is the line's own reference, even if Ref is that of another entry. It is the line's key in
	// the answers of an import.
	BankRef string `json:"-"`

	// Shown is what facts and rules say about the line. It replaces Answer if the line waits.
	Shown Answer `json:"-"`
}

// Suggestion is a possible answer, with the reason for suggesting it.
type Suggestion struct {
	Answer
	Why string `json:"why"` // It names nobody.
}

// Seen lists the candidates and the suggestion that a waiting line's row shows.
func (l *ImportedLine) Seen() (seen SeenList) {
	for i := range l.Candidates {
		seen = seen.with(l.Candidates[i].hash)
	}
	if l.Suggestion != nil {
		seen = seen.with(l.Suggestion.hash())
	}
	return seen
}

func (s *Suggestion) hash() string { return suggestionMark + seenHash("suggestion", s.Mark())[1:] }

// WasSeen reports whether a list has the suggestion.
func (s *Suggestion) WasSeen(seen SeenList) bool { return seen.has(s.hash()) }

// Values of [ImportedLine.By].
const (
	ByPerson = "person"
	ByRule   = "rule"
	ByMatch  = "match"
)

// Outcomes of a statement line.
const (
	LineBooked  = "booked"  // or would be, in a dry run
	LineKnown   = "known"   // already imported
	LineAlike   = "alike"   // the same money as an entry, or as a line of another statement
	LineSkipped = "skipped" // at the user's request
	LineWrong   = "wrong"   // waiting in the inbox

	LineUnreadable = "unreadable" // a row that could not be read
)

// Values of [ImportedLine.Doubt].
const (
	DoubtCandidates = "candidates" // is it the same money as one of its candidates?
	DoubtFund       = "fund"       // which fund does it belong to?
	DoubtFollows    = "follows"    // it needs no answer, but other lines do
	DoubtRefused    = "refused"    // the book refuses it
)

// MakeWait changes a line's report to say that the line waits. doubt is a value of [ImportedLine.Doubt].
func (l *ImportedLine) MakeWait(why, doubt string) {
	l.State = LineWrong
	l.Why = why
	l.Doubt = doubt
	l.By = ""
}
