package booker

import (
	"context"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// Booker books rows, and decides nothing. It books a row as written, or leaves its line waiting with a
// reason. It sees the book as it is at that moment, but no rules, suggestions or options.
//
// [Booker.Apply] builds a row's transactions, and [Booker.Try] then has the book simulate all of them.
type Booker struct {
	*model.View
	access  Access
	bookID  string
	reports *[]model.ImportedLine

	lastPlace int       // the highest [Act.place] so far
	refusedOn book.Date // the date of the earliest line that the simulation has made wait, or 0

	Acts       []Act    // the lines that are to be booked
	Shortfalls []string // the shortfalls that the acts would cause
}

// Access is all that a [Booker] has of the vault and the ledger.
type Access struct {
	// Keys derives the IDs and salts of vault entries.
	Keys *vault.Deriver
	// Network returns the network for which commitments to vault entries are made.
	Network func() ledger.Hash
	// Simulate makes the dry run of an act.
	Simulate func(context.Context, books.BookAct, problem.Progress) (*books.BookActed, error)
}

// Row is the instruction to book one statement line.
type Row struct {
	// Outcome has the complete answer. [Booker.Apply] adds a transfer's split, or the reason for waiting.
	*model.Outcome

	Confirmed bool // A person gave or accepted the answer.
	NamesFund bool // The fund is not a default.
	// DefaultFund pays a card's refund to the card if the purchase's fund owes nothing there. It may be empty.
	DefaultFund string
}

// New returns a booker for the lines of a view. The caller must add each line's report to reports, at
// the index [model.Line.At], before it applies the line's row. The booker records its results there.
func New(v *model.View, reports *[]model.ImportedLine, access Access) *Booker {
	return &Booker{View: v, access: access, bookID: v.Balance.ID.String(), reports: reports}
}

// report returns the report of a line.
func (b *Booker) report(l *model.Line) *model.ImportedLine { return &(*b.reports)[l.At] }

// Apply builds the transactions of a row that adds its line to the book.
func (b *Booker) Apply(l *model.Line, r Row) {
	act := Act{
		Line:      l,
		ref:       b.report(l).Ref,
		after:     r.After,
		confirmed: r.Confirmed,
		namesFund: r.NamesFund,
		splits:    r.Splits,
	}
	b.checkIncome(r.Outcome)
	b.correctOtherEnd(&act, r.Outcome)
	if r.Splits && r.Why == "" {
		b.splitTransfer(l, r.Outcome)
	}
	if r.Why == "" {
		r.Ask(b.addAct(&act, r))
	}
}

// checkIncome makes a row wait that would count earned income as a gift.
func (b *Booker) checkIncome(d *model.Outcome) {
	for _, part := range d.Parts() {
		if part.What != model.AsIncome {
			continue
		}
		isRowsAccount := func(label string) bool { return strings.EqualFold(label, b.Label(part.Account)) }
		earnings := b.Income(book.Earnings...)
		if len(earnings) > 0 && slices.ContainsFunc(b.Income(""), isRowsAccount) {
			d.Ask("it says income, but " + part.Account + " is an account for gifts. Call it a gift, or name one of: " +
				strings.Join(earnings, ", "))
		}
	}
}
