package treasury

import (
	"context"
	"io"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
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
	Fund     string `json:"fund,omitempty"`     // what an empty fund means; default: the only unrestricted one
	Category string `json:"category,omitempty"` // category for payments
	Alike    bool   `json:"alike,omitempty"`    // no line is the same money as an entry or another line
	DryRun   bool   `json:"dry_run,omitempty"`
	// Opening confirms or declines the change to the opening balance that the statement calls for. If it
	// is nil, the change is made if [OpeningChange.IsCertain], unless an earlier import has read the file
	// differently, and the amount would change.
	Opening *bool `json:"opening,omitempty"`

	// Answers classifies individual lines, by reference.
	Answers map[string]model.Answer `json:"-"`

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
	Profile  string                 `json:"profile,omitempty"`  // the profile by which the file was read
	Told     []string               `json:"told,omitempty"`     // columns read without a known heading, as HEADING=COLUMN
	Unread   []string               `json:"unread,omitempty"`   // headings of unrecognised columns
	Lines    []model.ImportedLine   `json:"lines"`              // by date
	Wrong    int                    `json:"wrong"`              // number of lines that wait
	Released int                    `json:"released,omitempty"` // number of lines of other files that no longer wait
	Held     *balances.ComparedHeld `json:"held,omitempty"`     // nil if the file has no balances
	// Opening is the change to the opening balance that the statement calls for, or nil.
	Opening *OpeningChange `json:"opening,omitempty"`

	// Sums totals the rows by outcome. In each currency, the outcome "file" is the sum of the others.
	Sums []OutcomeSum `json:"sums,omitempty"`

	Warnings []string `json:"warnings,omitempty"`

	options  problem.Options // how hints spell options for this caller
	importID string

	// unrecorded holds those of the file's lines that the [model.UnrecordedImport] lists.
	unrecorded *bankfeed.Import

	cardSign   string // see [bank.Statement.CardSign]
	ownAccount string // see [bank.Statement.OwnAccount]
}

// SayAlike is the option to book likely duplicates too.
const SayAlike problem.Option = "alike"

// Import books the lines of a bank statement, which must cover whole days. The bank's text is
// stored only in the vault.
//
// The file is aligned with the account's feed, so lines already in the book are skipped and an
// interrupted import can be repeated. A line that no fact, rule or answer decides waits in the inbox:
// Import books the others and then returns an error. If the statement is inconsistent, nothing is booked.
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
	m.Review = true

	w := ix.newWriter(account, in, d)
	defaults, err := w.defaults()
	if err != nil {
		return nil, err
	}
	read, err := w.read(file, m, defaults)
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
	w.compareHeld(w.file.listed)
	w.warnOfNoOpening()
	w.out.Warnings = append(w.out.Warnings, w.booker.Shortfalls...)
	if in.DryRun {
		return w.out, w.unbooked(broken)
	}

	if err := w.writeOpening(ctx); err != nil {
		return nil, err
	}
	awaited := ix.awaitingOpening(account)
	mayRelease := w.othersWait()
	err = w.write(ctx, p)
	if err == nil && in.keepRules {
		err = t.addRules(ctx, b, w.file.Import, options)
	}
	if err == nil && mayRelease {
		err = w.runRulesAgain(ctx, read, p)
	}
	if err == nil {
		err = t.updateInbox(ctx, in.BookQuestion, p)
	}
	if err == nil && mayRelease && len(awaited) > 0 {
		_, err = t.settledInbox(ctx, in.BookQuestion, awaited, &w.out.Warnings, p)
	}
	if err == nil {
		err = w.finishImport(ctx)
	}
	if err != nil {
		return nil, err
	}
	return w.out, w.unbooked(broken)
}

// defaults returns the import's default accounts and fund by their labels. It rejects unknown ones, which
// would otherwise be stored with every waiting line.
func (w *writer) defaults() (s bankfeed.Source, err error) {
	s.Category = w.in.Category
	label := func(what, name string, labels []string) string {
		for _, a := range w.Balance.Accounts {
			if books.Names(name, a.ID, a.Label) && slices.Contains(labels, a.Label) {
				return a.Label
			}
		}
		for _, f := range w.Funds {
			if books.Names(name, f.ID, f.Label) && slices.Contains(labels, f.Label) {
				return f.Label
			}
		}
		if name != "" && err == nil {
			err = problem.Refuse(problem.ClassNotFound, "no-such-"+what, "name one of: "+strings.Join(labels, ", "),
				"the book has no suitable %s %q", what, record.Shorten(name))
		}
		return ""
	}
	s.From = label("account", w.in.From, w.Accounts(book.Income))
	s.To = label("account", w.in.To, w.Accounts(book.Spending))
	s.Fund = label("fund", w.in.Fund, model.LabelsOf(w.Funds))
	return s, err
}

// runRulesAgain books the waiting lines that the import has made ready, and updates its report.
func (w *writer) runRulesAgain(ctx context.Context, read *bank.Statement, p problem.Progress) error {
	run := w.ix.newRun(w.ix.question, nil, w.deriver, p)
	run.outcomes = map[string]model.ImportedLine{}
	if err := run.bookAll(ctx); err != nil {
		return err
	}

	w.out.Released = run.out.Booked + run.out.Matched + run.out.Skipped
	w.out.Warnings = append(w.out.Warnings, run.out.Warnings...)
	for i := range w.out.Lines {
		l := &w.out.Lines[i]
		if now, ok := run.outcomes[l.BankRef]; ok {
			now.Line = l.Line
			*l = now
			w.out.Released--
		}
	}
	w.out.Sums = nil
	return w.out.addUp(read)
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
