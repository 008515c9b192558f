package treasury

import (
	"context"
	"io"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// Importing is a request to import a bank statement into an account.
type Importing struct {
	books.BookQuestion
	Account  string `json:"account"`
	From     string `json:"from,omitempty"`     // income account for gifts; default: the only candidate
	To       string `json:"to,omitempty"`       // spending account for payments and fees; default: the only candidate
	Fund     string `json:"fund,omitempty"`     // fund for lines that do not settle a promise
	Category string `json:"category,omitempty"` // category for payments
	Alike    bool   `json:"alike,omitempty"`    // also book likely duplicates of existing entries
	DryRun   bool   `json:"dry_run,omitempty"`
	// Review books only what a person, a rule or an exact match decides. Otherwise other money in is
	// a gift and other money out a payment, and likely matches are taken, all with a warning.
	Review bool `json:"review,omitempty"`

	// Opening confirms the change to the opening balance that the statement calls for, if any.
	Opening bool `json:"opening,omitempty"`

	// Answers classifies individual lines, by reference. The other lines are booked as proposed, or
	// skipped if LeaveRest is set.
	Answers   map[string]Answer `json:"-"`
	LeaveRest bool              `json:"-"`
	// ForPlan decides the lines as Review does, so that a plan has the console's suggestions. Unlike
	// Review, it does not change how the file is read.
	ForPlan bool `json:"-"`
	// AskPerLine reports a missing From, To or Fund on each line that needs it, and books the other
	// lines. Otherwise the whole import is refused.
	AskPerLine bool `json:"-"`

	filePlan       bool // ForPlan is set, and the caller has not asked for a review.
	keepRules      bool // The mapping's fee and transfer phrases are stored as rules.
	signRemembered bool // An earlier import said that amounts without a minus went out.
}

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

// ImportedStatement is the result of importing a statement.
type ImportedStatement struct {
	books.BookName
	Account  string         `json:"account"`
	Asset    book.Asset     `json:"asset"`
	DryRun   bool           `json:"dry_run,omitempty"`
	LeftOut  []int          `json:"left_out"`           // numbers of the lines that moved no money
	Unmoved  []int          `json:"unmoved,omitempty"`  // the subset that the bank marks as pending or failed
	Others   []int          `json:"others,omitempty"`   // lines for other accounts or currencies
	Withheld []int          `json:"withheld,omitempty"` // valid lines that wait because the file is inconsistent
	Outliers []int          `json:"outliers,omitempty"` // lines whose dates are years away from all others
	Profile  string         `json:"profile,omitempty"`  // the profile by which the file was read
	Told     []string       `json:"told,omitempty"`     // columns read without a known heading, as HEADING=COLUMN
	Unread   []string       `json:"unread,omitempty"`   // headings of unrecognised columns
	Lines    []ImportedLine `json:"lines"`              // by date
	Wrong    int            `json:"wrong"`              // number of lines in the state [LineWrong]
	Held     *ComparedHeld  `json:"held,omitempty"`     // nil if the file has no balances
	// Opening is the change to the opening balance that the statement calls for, or nil.
	Opening *OpeningChange `json:"opening,omitempty"`

	// Sums totals the rows by outcome. In each currency, the outcome "file" is the sum of the others.
	Sums []OutcomeSum `json:"sums,omitempty"`

	// Warnings lists each assumption, with the number and total of the lines that it affects.
	Warnings []string `json:"warnings,omitempty"`

	options  problem.Options // how hints spell options for this caller
	importID string

	// unrecorded holds those of the file's lines that the [unrecordedImport] lists.
	unrecorded *bankfeed.Import

	cardSign string // see [bank.Statement.CardSign]
}

// SayAlike is the option to book likely duplicates too.
const SayAlike problem.Option = "alike"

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

	bankRef  string // the line's own reference, even if Ref is that of another entry
	internal lineInternals
}

// lineInternals holds the parts of an [ImportedLine] that are hidden from node/api.
type lineInternals struct {
	guess   *Answer // see [FillGuesses]
	planned *Answer // see [classifier.plannedAnswer]
	guessed bool    // Answer is the guess.

	// undecided lists the cells that a file's plan with guesses leaves empty. [FillGuesses] copies it to
	// leftEmpty.
	undecided guessedCells
	leftEmpty guessedCells

	// These fields are for [ImportedLine.row]. They are set only by a review without answers.
	withoutGuesses  bool // see [DropGuesses]
	fundImplied     bool // as in a [decision]
	fundWithdrawn   bool // The simulation has removed the suggested fund.
	categoryImplied bool // The line is a fee, whose category follows from its fund.
	seen            seenList
	usualFund       string

	task string // as in a [decision]

	// badDefault is the book's refusal of the line, if that is due to one of the import's defaults.
	badDefault *problem.RefusedError

	history learning
	assumed bool   // Remark is a warning about an assumption.
	mark    string // hash of the proposed answer
}

// internals returns the hidden parts of a line's report. It is no method, because node/api must not grow.
func (l *ImportedLine) internals() *lineInternals { return &l.internal }

// setBankRef sets the result of [ImportedLine.BankRef].
func (l *ImportedLine) setBankRef(ref string) { l.bankRef = ref }

// Import books the lines of a bank statement, which must cover whole days. The bank's text is
// stored only in the vault.
//
// The file is aligned with the account's feed, so lines already in the book are skipped and an
// interrupted import can be repeated. A line that cannot be booked waits in the inbox: Import books
// the others and then returns an error. If the statement is inconsistent, nothing is booked.
func (t *Treasury) Import(ctx context.Context, in Importing, file io.Reader, m bank.Mapping, d *vault.Deriver, p problem.Progress) (*ImportedStatement, error) {
	if err := ctx.Err(); err != nil { // nothing else checks ctx if all lines are already booked
		return nil, err
	}
	b, of, err := t.findAccount(ctx, &in, p)
	if err != nil {
		return nil, err
	}
	if !of.Account {
		return nil, problem.Refuse(problem.ClassUsage, "usage", "name the account to which it belongs", "%q is a fund; a bank statement belongs to an account", of.Of)
	}
	ix, err := t.indexAll(ctx, in.BookQuestion, b, p)
	if err != nil {
		return nil, err
	}
	account := ix.byAlias[of.OfID.String()]
	if account == nil {
		return nil, problem.Refuse(problem.ClassUsage, "usage", "name the account to which it belongs", "%q is neither a bank account nor a card", of.Of)
	}
	options := optionRules(&m, of.Of)
	ix.rules.add(options...)
	m.Review = m.Review || in.Review
	in.filePlan = in.ForPlan && !in.Review
	in.Review = in.Review || in.ForPlan
	w := ix.newWriter(account, in, d)

	read, err := w.read(file, m)
	if err != nil {
		return nil, err
	}
	broken := len(w.out.Lines) > 0 && len(w.lines) == 0
	if err := w.joinFeed(read, of); err != nil {
		return nil, err
	}
	if err := w.planWithOpening(ctx, p); err != nil {
		return nil, err
	}
	if err := w.checkReading(); err != nil {
		return nil, err
	}
	if err := w.out.addUp(read); err != nil {
		return nil, err
	}
	w.compareHeld(w.file.listed)
	w.warnOfNoOpening()
	w.out.warnOfAssumptions(w.options.Review)
	w.out.Warnings = append(w.out.Warnings, w.booker.shortfalls...)
	if w.unnamed != nil {
		return w.out, w.unnamed
	}
	if in.DryRun {
		return w.out, w.unbooked(broken)
	}

	if err := w.writeOpening(ctx); err != nil {
		return nil, err
	}
	othersWait := len(w.booker.acts) > 0 && slices.ContainsFunc(ix.own, func(a *ownAccount) bool { return a != w.account && len(a.waiting) > 0 })
	err = w.write(ctx, p)
	if err == nil && in.keepRules {
		err = t.addRules(ctx, b, w.file.Import, options)
	}
	if err == nil {
		err = t.updateInbox(ctx, in.BookQuestion, othersWait, p)
	}
	if err == nil {
		err = w.finishImport(ctx)
	}
	if err != nil {
		return nil, err
	}
	return w.out, w.unbooked(broken)
}

// findAccount returns the book of an import, and the postings of its account. It clears in.Unjoined,
// because a line may have been booked in any network.
func (t *Treasury) findAccount(ctx context.Context, in *Importing, p problem.Progress) (*books.BookBalance, *books.BookStatement, error) {
	in.Unjoined = false
	b, err := t.Books.Balance(ctx, in.BookQuestion, p)
	if err != nil {
		return nil, nil, err
	}
	if err := books.RequireHistory(b); err != nil {
		return nil, nil, err
	}
	of, err := t.Books.Statement(ctx, books.StatementQuestion{BookQuestion: in.BookQuestion, Of: in.Account}, p)
	if err == nil && of.ID != b.ID {
		err = problem.Refuse(problem.ClassFailure, "changed", "try again", "the book is being carried into the new network")
	}
	return b, of, err
}
