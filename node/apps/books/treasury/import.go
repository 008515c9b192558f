package treasury

import (
	"context"
	"io"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/balances"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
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
	Answers   map[string]model.Answer `json:"-"`
	LeaveRest bool                    `json:"-"`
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

// ImportedStatement is the result of importing a statement.
type ImportedStatement struct {
	books.BookName
	Account  string                 `json:"account"`
	Asset    book.Asset             `json:"asset"`
	DryRun   bool                   `json:"dry_run,omitempty"`
	LeftOut  []int                  `json:"left_out"`           // numbers of the lines that moved no money
	Unmoved  []int                  `json:"unmoved,omitempty"`  // the subset that the bank marks as pending or failed
	Others   []int                  `json:"others,omitempty"`   // lines for other accounts or currencies
	Withheld []int                  `json:"withheld,omitempty"` // valid lines that wait because the file is inconsistent
	Outliers []int                  `json:"outliers,omitempty"` // lines whose dates are years away from all others
	Profile  string                 `json:"profile,omitempty"`  // the profile by which the file was read
	Told     []string               `json:"told,omitempty"`     // columns read without a known heading, as HEADING=COLUMN
	Unread   []string               `json:"unread,omitempty"`   // headings of unrecognised columns
	Lines    []model.ImportedLine   `json:"lines"`              // by date
	Wrong    int                    `json:"wrong"`              // number of lines in the state [model.LineWrong]
	Held     *balances.ComparedHeld `json:"held,omitempty"`     // nil if the file has no balances
	// Opening is the change to the opening balance that the statement calls for, or nil.
	Opening *OpeningChange `json:"opening,omitempty"`

	// Sums totals the rows by outcome. In each currency, the outcome "file" is the sum of the others.
	Sums []OutcomeSum `json:"sums,omitempty"`

	// Warnings lists each assumption, with the number and total of the lines that it affects.
	Warnings []string `json:"warnings,omitempty"`

	options  problem.Options // how hints spell options for this caller
	importID string

	// unrecorded holds those of the file's lines that the [model.UnrecordedImport] lists.
	unrecorded *bankfeed.Import

	cardSign string // see [bank.Statement.CardSign]
}

// SayAlike is the option to book likely duplicates too.
const SayAlike problem.Option = "alike"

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
	account := ix.ByAlias[of.OfID.String()]
	if account == nil {
		return nil, problem.Refuse(problem.ClassUsage, "usage", "name the account to which it belongs", "%q is neither a bank account nor a card", of.Of)
	}
	options := classify.OptionRules(&m, of.Of)
	ix.rules.Add(options...)
	m.Review = m.Review || in.Review
	in.filePlan = in.ForPlan && !in.Review
	in.Review = in.Review || in.ForPlan
	w := ix.newWriter(account, in, d)

	read, err := w.read(file, m)
	if err != nil {
		return nil, err
	}
	broken := len(w.out.Lines) > 0 && len(w.Lines) == 0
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
	if err := w.warnOfUnusedRows(ctx, p); err != nil {
		return nil, err
	}
	w.compareHeld(w.file.listed)
	w.warnOfNoOpening()
	w.out.warnOfAssumptions(w.options.Review)
	w.out.Warnings = append(w.out.Warnings, w.booker.Shortfalls...)
	if w.unnamed != nil {
		return w.out, w.unnamed
	}
	if in.DryRun {
		return w.out, w.unbooked(broken)
	}

	if err := w.writeOpening(ctx); err != nil {
		return nil, err
	}
	othersWait := len(w.booker.Acts) > 0 && slices.ContainsFunc(ix.OwnAccounts, func(a *model.Account) bool { return a != w.Account && len(a.Waiting) > 0 })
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
	if err := b.RequireHistory(); err != nil {
		return nil, nil, err
	}
	of, err := t.Books.Statement(ctx, books.StatementQuestion{BookQuestion: in.BookQuestion, Of: in.Account}, p)
	if err == nil && of.ID != b.ID {
		err = problem.Refuse(problem.ClassFailure, "changed", "try again", "the book is being carried into the new network")
	}
	return b, of, err
}
