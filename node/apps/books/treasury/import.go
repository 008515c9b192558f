package treasury

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/sheet"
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
	// Review books only what a person, a rule or an exact match decides. Otherwise other money in is a gift
	// and other money out a payment, and likely matches are taken, all with a warning.
	Review bool `json:"review,omitempty"`
	// Opening confirms the change to the opening balance that the statement calls for, if any.
	Opening bool `json:"opening,omitempty"`

	// Answers classifies individual lines, by reference. The other lines are booked as proposed, or
	// skipped if LeaveRest is set.
	Answers   map[string]Answer `json:"-"`
	LeaveRest bool              `json:"-"`
	// AskPerLine reports a missing From, To or Fund on each line that needs it, and books the other
	// lines. Otherwise the whole import is refused.
	AskPerLine bool `json:"-"`

	keepRules      bool // store the mapping's fee and transfer phrases as rules
	signRemembered bool // an earlier import said that amounts without a minus went out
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
	// Sums accounts for every row and cent: in each currency, the outcome "file" is the sum of the others.
	Sums []OutcomeSum `json:"sums,omitempty"`
	// Warnings says what was assumed, with the number and total of those lines.
	Warnings []string `json:"warnings,omitempty"`

	options    problem.Options // how hints spell options for this caller
	importID   string
	unrecorded *feedImport // its lines in the [unrecordedImport]
	cardSign   string      // see [bank.Statement.CardSign]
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
	Breaches []string  `json:"breaches,omitempty"` // breaches that booking it causes, given the preceding lines
	Said     string    `json:"-"`                  // the bank's counterparty and description
	// Doubt is set if Why is a question with fixed answers. Like is the reference of the entry, or the
	// ID of the proposal, that the line may be.
	Doubt string `json:"doubt,omitempty"`
	Like  string `json:"like,omitempty"`
	// Evidence describes Like. It is as private as Said.
	Evidence string `json:"-"`

	By         string   `json:"by,omitempty"`          // what decided it: a person, a rule, a match or the fallback
	RuleNumber int      `json:"rule_number,omitempty"` // the position of its rule in [Rules.All], from 1
	Parts      []Answer `json:"parts,omitempty"`       // all parts of a split line

	// Findings are the Breaches that do not depend on the order of entry.
	Findings []string `json:"-"`

	unruled    bool   // only its direction suggests Answer
	fundChosen bool   // see decision
	assumed    bool   // Remark is a warning
	bankRef    string // its own reference, even if it is a likely duplicate
	mark       string // hash of the proposed answer
}

// statement holds the state of booking one account's lines, from a file or from the inbox.
type statement struct {
	*bookIndex
	in      Importing
	deriver *vault.Deriver
	file    *statementFile // nil for the inbox
	once    bool           // answers do not become rules
	bookID  string
	account *ownAccount
	others  []*ownAccount
	funds   []fundName
	lines   []*line

	ruleSet   ruleSet
	taught    ruleSet // with the lessons
	lessons   map[*line]Rule
	expected  map[int64][]*expectedItem
	approved  []Proposal
	originals originals
	paired    map[string]bool     // the references of the other ends of transfers
	reserved  map[string]bool     // see reserveEnds
	pending   fundChanges         // those of this run's lines
	transfers map[payeeKey]string // see learnTransfers; nil until it is needed
	opening   *openingPlan        // nil unless the import changes the opening balance

	out        *ImportedStatement
	acts       []bankAct
	shortfalls []string // those that the acts would cause
	unnamed    error    // asks for a default account or fund for the unanswered lines
}

// statementFile identifies the file that is being imported.
type statementFile struct {
	lineSource
	ids     []string    // see importIDs
	listed  *feedImport // nil if it has no lines
	misread int         // the number of entries that only an earlier reading of the file produced
}

func (ix *bookIndex) newStatement(a *ownAccount, in Importing, d *vault.Deriver) *statement {
	in.AskPerLine = in.AskPerLine || in.Review
	s := &statement{
		bookIndex: ix,
		in:        in,
		deriver:   d,
		bookID:    ix.balance.ID.String(),
		account:   a,
		funds:     fundNames(ix.balance.Funds),
		ruleSet:   newRuleSet(ix.rules.All(), a.Label),
		originals: originals{all: slices.Clip(a.entries)},
		paired:    map[string]bool{},
		pending:   fundChanges{},
		out:       &ImportedStatement{BookName: ix.balance.BookName, Account: a.Label, Asset: a.Asset, DryRun: in.DryRun, Lines: []ImportedLine{}},
	}
	s.others = s.otherAccounts()
	return s
}

// plan classifies the lines, and tries their transactions.
func (s *statement) plan(ctx context.Context, p problem.Progress) error {
	if err := s.draft(ctx, p); err != nil {
		return err
	}
	return s.try(ctx, p)
}

// draft classifies the lines, and puts their transactions in order.
func (s *statement) draft(ctx context.Context, p problem.Progress) error {
	if err := s.loadExpected(ctx, p); err != nil {
		return err
	}
	s.classifyAll()
	if s.err != nil {
		return s.err
	}
	s.originals = originals{}
	s.sortActs()
	return nil
}

// Import books the lines of a bank statement, which must cover whole days. The bank's text is
// stored only in the vault.
//
// The file is aligned with the account's feed, so lines already in the book are skipped and an
// interrupted import can be repeated.
// A line that cannot be booked waits in the inbox: Import books the others
// and then returns an error. If the statement is inconsistent, nothing is booked.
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
	s := ix.newStatement(account, in, d)

	read, err := s.read(file, m)
	if err != nil {
		return nil, err
	}
	broken := len(s.out.Lines) > 0 && len(s.lines) == 0
	if err := s.joinFeed(read, of); err != nil {
		return nil, err
	}
	if err := s.planWithOpening(ctx, p); err != nil {
		return nil, err
	}
	if err := s.checkReading(); err != nil {
		return nil, err
	}
	if err := s.out.addUp(read); err != nil {
		return nil, err
	}
	s.compareHeld(s.file.listed)
	s.warnOfNoOpening()
	s.out.warnOfAssumptions()
	s.out.Warnings = append(s.out.Warnings, s.shortfalls...)
	if s.unnamed != nil {
		return s.out, s.unnamed
	}
	if in.DryRun {
		return s.out, s.unbooked(broken)
	}

	if err := s.writeOpening(ctx); err != nil {
		return nil, err
	}
	othersWait := len(s.acts) > 0 && slices.ContainsFunc(ix.own, func(a *ownAccount) bool { return a != s.account && len(a.waiting) > 0 })
	err = s.write(ctx, p)
	if err == nil && in.keepRules {
		err = t.addRules(ctx, b, s.file.Import, options)
	}
	if err == nil {
		err = t.updateInbox(ctx, in.BookQuestion, othersWait, p)
	}
	if err == nil {
		err = s.finishImport(ctx)
	}
	if err != nil {
		return nil, err
	}
	return s.out, s.unbooked(broken)
}

// read parses the file into s.lines.
func (s *statement) read(file io.Reader, m bank.Mapping) (*bank.Statement, error) {
	m.Card = s.account.Class == book.Payable
	m.Review = m.Review || s.in.Review
	digest := sha256.New()
	read, err := bank.Read(io.TeeReader(file, digest), s.account.Asset, m)
	if bad := new(sheet.FileError); errors.As(err, &bad) {
		return nil, refuseStatement(bad, err)
	}
	if err != nil {
		return nil, err
	}

	ids := importIDs(s.deriver, s.account.id, digest.Sum(nil))
	s.file = &statementFile{ids: ids, lineSource: lineSource{
		Import:   ids[0],
		Account:  s.account.id.String(),
		Number:   m.Number,
		From:     s.label(s.in.From),
		To:       s.label(s.in.To),
		Fund:     s.label(s.in.Fund),
		Category: s.in.Category,
	}}
	s.lines = make([]*line, len(read.Lines))
	for i := range read.Lines {
		s.lines[i] = &line{Line: &read.Lines[i], Source: &s.file.lineSource}
		s.lines[i].prepare()
	}

	s.out.options = m.Options
	s.out.importID = ids[0]
	s.out.cardSign = read.CardSign
	s.out.Profile = read.Profile
	s.out.Withheld = read.Withheld
	s.out.LeftOut = read.LeftOut
	s.out.Unmoved = read.Unmoved
	s.out.Others = read.Others
	s.out.Told = read.Told
	s.out.Unread = read.Unread
	s.out.Outliers = read.Outliers
	s.out.Warnings = read.Warnings
	if read.Turned && s.in.signRemembered {
		s.out.Warnings = append(s.out.Warnings, fmt.Sprintf(
			"amounts without a minus sign are read as money out, because of your answer for an earlier file. "+
				"If they came in, this file needs %s; undo any import of it first", m.Say(bank.SayOut, "-")))
	}
	for _, f := range read.Findings {
		s.out.Lines = append(s.out.Lines, ImportedLine{Line: f.Line, State: LineWrong, Why: f.Message})
	}
	return read, nil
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

// isCard reports whether the account is a debt account, such as a credit card.
func (s *statement) isCard() bool { return books.SignOf(s.account.Class) < 0 }

// income returns the labels of the active income accounts of the given types. The type "" means
// gifts.
func (s *statement) income(sorts ...book.Earning) (labels []string) {
	for _, a := range s.balance.Accounts {
		if a.Class == book.Income && slices.Contains(sorts, a.Income) && a.Asset == s.account.Asset && !a.Retired {
			labels = append(labels, a.Label)
		}
	}
	return labels
}

// accounts returns the labels of the other active accounts of the given classes, in the statement's
// currency.
func (s *statement) accounts(classes ...book.Class) (labels []string) {
	for _, a := range s.balance.Accounts {
		if slices.Contains(classes, a.Class) && a.Asset == s.account.Asset && a.ID != s.account.ID && !a.Retired {
			labels = append(labels, a.Label)
		}
	}
	return labels
}

// label resolves the ID of an account or a fund to its label. Other names are returned unchanged,
// for the book to validate.
func (s *statement) label(name string) string {
	for _, a := range s.balance.Accounts {
		if a.ID.String() == name {
			return a.Label
		}
	}
	for _, f := range s.balance.Funds {
		if f.ID.String() == name || strings.EqualFold(f.Label, name) {
			return f.Label
		}
	}
	return name
}

// unbooked counts the lines that cannot be booked, and returns an error if there are any.
func (s *statement) unbooked(broken bool) error {
	for _, l := range s.out.Lines {
		if l.State == LineWrong {
			s.out.Wrong++
		}
	}
	if s.out.Wrong == 0 {
		return nil
	}
	hint, others := "follow the advice for each, and import the file again: what is booked is left alone", "the others were booked"
	if s.out.Wrong == len(s.out.Lines) {
		others = "nothing was booked"
	}
	switch {
	case broken:
		others = "nothing was written"
	case s.in.DryRun:
		others = "the others would be booked"
	case len(s.out.Unreadable()) == 0:
		return problem.Refuse(problem.ClassBad, "wrong-lines", "answer them in the inbox; the file is not needed again",
			"%s cannot be booked without an answer; %s", problem.Plural(s.out.Wrong, "line", "lines"), others).Try(problem.ShowInbox, s.balance.Short())
	}
	return problem.Refuse(problem.ClassBad, "wrong-lines", hint, "%s cannot be booked; %s", problem.Plural(s.out.Wrong, "line", "lines"), others)
}
