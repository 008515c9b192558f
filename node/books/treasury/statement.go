package treasury

import (
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"slices"

	"github.com/google/uuid"

	"pyvnode/ledger/book"
	"pyvnode/node/books"
	"pyvnode/node/books/bank"
	"pyvnode/node/problem"
	"pyvnode/node/text/sheet"
	"pyvnode/node/vault"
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

	// Answers classifies individual lines, by reference. The other lines are booked as proposed, or
	// skipped if LeaveRest is set.
	Answers   map[string]Answer `json:"-"`
	LeaveRest bool              `json:"-"`
	// AskPerLine reports a missing From, To or Fund on each line that needs it, and books the other
	// lines. Otherwise the whole import is refused.
	AskPerLine bool `json:"-"`
}

// Outcomes of a statement line.
const (
	LineBooked  = "booked"  // or would be, in a dry run
	LineKnown   = "known"   // already imported
	LineAlike   = "alike"   // a likely duplicate of a transaction in the book
	LineSkipped = "skipped" // at the user's request
	LineWrong   = "wrong"   // refused by the book, or needs an answer
)

// Values of [ImportedLine.Doubt].
const (
	DoubtDuplicate = "duplicate" // is the line already in the book?
	DoubtApproved  = "approved"  // is it the payment that was approved?
	DoubtFund      = "fund"      // which fund does it belong to?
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
	Unread   []string       `json:"unread,omitempty"`   // headings of unrecognised columns, which are not stored
	Lines    []ImportedLine `json:"lines"`              // by date
	Wrong    int            `json:"wrong"`              // number of lines in the state [LineWrong]
	Held     *ComparedHeld  `json:"held,omitempty"`     // nil if the file has no balances

	options problem.Options // how hints spell options for this caller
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
	Rule     bool      `json:"rule,omitempty"`     // the answer comes from a rule
	Why      string    `json:"why,omitempty"`      // why it cannot be booked
	Remark   string    `json:"remark,omitempty"`   // explains the proposal
	Breaches []string  `json:"breaches,omitempty"` // breaches that booking it causes, given the preceding lines
	Said     string    `json:"-"`                  // the bank's counterparty and description
	// Doubt is set if Why is a question with fixed answers. Like is the reference of the entry, or the
	// ID of the proposal, that the line may be.
	Doubt string `json:"doubt,omitempty"`
	Like  string `json:"like,omitempty"`

	bankRef string // its own reference, even if it is a likely duplicate
	mark    string // hash of the proposed answer
}

// statement holds the state of one import.
type statement struct {
	*Treasury
	in        Importing
	deriver   *vault.Deriver
	mapping   bank.Mapping
	balance   *books.BookBalance
	book      *books.BookStatement // the account's existing postings
	rules     []Rule
	promises  []books.OpenPromise
	accountID books.StableID
	ids       []string // see importIDs
	bookID    string   // book.ID as text
	funds     []fundName
	known     map[string]bool          // references of the account's transactions
	claimed   map[string]bool          // those that are lines of this statement
	skipped   []privateEntry           // see skippedNote
	earlier   map[string]bool          // references of the lines that were booked from this file before
	parties   map[string]string        // the donors and recipients of others, by reference
	others    []books.BookLine         // book entries not yet matched to a line
	own       []string                 // labels of the party's other holding and card accounts
	between   map[string]bool          // references of all transactions in those accounts
	elsewhere map[int64][]otherPosting // postings in the other holding accounts, by negated amount
	settled   []refundable             // candidates for refunds
	open      []books.ReportLine       // open debts that no line settles yet
	approved  []Proposal               // approved payments that are not in the book
	matched   map[*Proposal]bool       // those that a line books
	out       *ImportedStatement
	acts      []bankAct
	account   books.BookAccount
	answered  []Rule // temporary rules derived from this statement's answers
	learned   []Rule // new rules, initially only those from skipped lines
	unnamed   error  // asks for a default account or fund for the unanswered lines
}

// bankAct is a line that is to be booked.
type bankAct struct {
	at      int // index in ImportedStatement.Lines
	post    *books.NewTransaction
	entries []lineEntry
	learned *Rule
}

// Import books the lines of a bank statement, which must cover whole days. The bank's text is
// stored only in the vault.
//
// A line's reference is deterministic, so lines already in the book are skipped and an interrupted
// import can be repeated. A line that cannot be booked does not block the others: Import books them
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
	account := b.Accounts[slices.IndexFunc(b.Accounts, func(a books.BookAccount) bool { return a.ID == of.OfID })]
	m.Card = account.Class == book.Payable
	digest := sha256.New()
	read, err := bank.Read(io.TeeReader(file, digest), of.Totals[0].Asset, m)
	if bad := new(sheet.FileError); errors.As(err, &bad) {
		return nil, refuseStatement(bad, err)
	}
	if err != nil {
		return nil, err
	}
	s := &statement{Treasury: t, in: in, deriver: d, mapping: m, balance: b, book: of, promises: b.Promises, known: map[string]bool{}, account: account, between: map[string]bool{}, elsewhere: map[int64][]otherPosting{},
		out: &ImportedStatement{BookName: of.BookName, Account: of.Of, Asset: of.Totals[0].Asset, DryRun: in.DryRun, Profile: read.Profile, Withheld: read.Withheld, LeftOut: read.LeftOut, Unmoved: read.Unmoved, Others: read.Others, Told: read.Told, Unread: read.Unread,
			Outliers: read.Outliers, Lines: []ImportedLine{}, options: m.Options}}
	s.bookID = of.ID.String()
	s.accountID = books.StableIDOf(b, of.OfID)
	s.ids = importIDs(d, s.accountID, digest.Sum(nil))
	s.funds = fundNames(b.Funds)
	s.earlier = map[string]bool{}
	s.claimed = map[string]bool{}
	if s.rules, _, err = t.rulesOf(b); err != nil {
		return nil, err
	}
	if err := s.loadEarlier(); err != nil {
		return nil, err
	}
	for _, f := range read.Findings {
		s.out.Lines = append(s.out.Lines, ImportedLine{Line: f.Line, State: LineWrong, Why: f.Message})
	}
	refs, err := s.references(ctx, read.Lines, p)
	if err != nil {
		return nil, err
	}
	if err := s.takeBook(refs); err != nil {
		return nil, err
	}
	if err := s.loadParties(ctx, read.Lines, p); err != nil {
		return nil, err
	}
	if err := s.ownAccounts(ctx, in.BookQuestion, b.Accounts, p); err != nil {
		return nil, err
	}
	if err := s.listSettled(ctx, read.Lines, p); err != nil {
		return nil, err
	}
	if err := s.listOwed(ctx, p); err != nil {
		return nil, err
	}
	if err := s.listApproved(ctx, p); err != nil {
		return nil, err
	}
	// Not using read below lets its lines be freed once they are classified.
	lines, held, broken := read.Lines, read.Held, len(read.Findings) > 0 && len(read.Lines) == 0
	s.out.Lines, s.acts = slices.Grow(s.out.Lines, len(lines)), make([]bankAct, 0, len(lines))
	s.takeAnswers(lines, refs)
	for i := range lines {
		s.classify(&lines[i], refs[i])
	}
	if err := s.checkReading(); err != nil {
		return nil, err
	}
	s.sortActs()
	if err := s.try(ctx, p); err != nil {
		return nil, err
	}
	s.compareHeld(held)
	if s.unnamed != nil {
		return s.out, s.unnamed
	}
	if !in.DryRun {
		if err := s.write(ctx, p); err != nil {
			return nil, err
		}
	}
	return s.out, s.unbooked(broken)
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

// takeBook collects the book entries that the lines, given by reference, could duplicate. It
// rejects answers that match none of the lines, since they belong to another statement.
func (s *statement) takeBook(lines []string) error {
	answered := len(s.in.Answers) == 0 || slices.ContainsFunc(lines, func(ref string) bool {
		_, ok := s.in.Answers[ref]
		return ok
	})
	if !answered && len(lines) > 0 {
		return problem.Refuse(problem.ClassBad, "bad-table", "create a plan for this statement", "the plan is of another statement or account: it has none of these lines").Try(problem.GiveOption, "dry-run")
	}
	for _, l := range s.book.Lines {
		if s.isCard() { // the bank uses the opposite sign
			l.Units = -l.Units
		}
		if !l.Reversed && !s.claimed[l.Ref] && l.Type != book.Correction {
			s.others = append(s.others, l)
		}
	}
	for _, a := range s.in.Answers { // do not propose a promise that an answer already settles
		if i := slices.IndexFunc(s.promises, func(p books.OpenPromise) bool { return books.Names(a.Settles, p.ID, "") }); a.Settles != "" && i >= 0 {
			s.promises = slices.Delete(slices.Clone(s.promises), i, i+1)
		}
	}
	return nil
}

// isCard reports whether the account is a debt account, such as a credit card.
func (s *statement) isCard() bool { return books.SignOf(s.account.Class) < 0 }

// batch returns lines as one act.
func (s *statement) batch(lines []bankAct, dryRun bool) books.BookAct {
	act := books.BookAct{Book: s.bookID, DryRun: dryRun, Batch: make([]books.BookAct, len(lines))}
	for i := range lines {
		act.Batch[i] = books.BookAct{Book: act.Book, Post: lines[i].post}
	}
	return act
}

// try simulates the batch and drops the lines that the book would refuse. It returns an error if
// the import options themselves are wrong.
func (s *statement) try(ctx context.Context, p problem.Progress) error {
	if len(s.acts) == 0 {
		return nil
	}
	would, err := s.Books.Act(ctx, s.batch(s.acts, true), p)
	if err != nil {
		return err
	}
	good := s.acts[:0]
	for i, a := range s.acts {
		line, one := &s.out.Lines[a.at], &would.Batch[i]
		for _, b := range one.Breaches {
			line.Breaches = append(line.Breaches, b.Text)
		}
		_, answered := s.in.Answers[line.bankRef]
		switch refused := one.Refused; {
		case refused != nil && refused.Class == problem.ClassUsage && !answered && !line.Rule && !s.in.AskPerLine:
			return refused
		case refused != nil:
			line.State, line.Why = LineWrong, refused.Error()
		case !s.moves(one.Balances, line.Units):
			line.State, line.Why = LineWrong, "what it settles is not of this account; book it by hand"
		default:
			good = append(good, a)
		}
	}
	s.acts = good
	return nil
}

// moves reports whether an act changes the account by the amount on the statement.
func (s *statement) moves(changes []books.BalanceChange, units int64) bool {
	for _, b := range changes {
		if b.Account == s.account.Label && b.Asset == s.account.Asset {
			units -= b.Units * books.SignOf(s.account.Class)
		}
	}
	return units == 0
}

// linesPerWrite bounds the memory for records on their way into the ledger. Every write replays the
// book, so much smaller parts would be slow.
const linesPerWrite = 2_500

// partProgress reports the progress of one part of a write as that of the whole.
func partProgress(p problem.Progress, before, total int) problem.Progress {
	return func(w problem.Work) {
		if w.What == books.Booking {
			w.Done, w.Total = w.Done+uint64(before), uint64(total)
			p.Tell(w)
		}
	}
}

// writePart books some lines. It writes their private data to the vault first, and removes it again
// for lines that fail to be written.
func (s *statement) writePart(ctx context.Context, part []bankAct, p problem.Progress) error {
	private, err := s.record(part)
	if err != nil {
		return err
	}
	private = slices.Grow(private, maxLineEntries*len(part))
	for i := range part {
		private = s.appendEntries(private, part[i].entries)
	}
	fresh, err := s.put(ctx, private)
	if err != nil {
		return err
	}
	if _, err := s.Books.Act(ctx, s.batch(part, false), p); err != nil {
		return errors.Join(err, s.forgetUnwritten(context.WithoutCancel(ctx), part, fresh))
	}
	return nil
}

// write books the accepted lines and stores the learned rules.
func (s *statement) write(ctx context.Context, p problem.Progress) error {
	done := 0
	for part := range slices.Chunk(s.acts, linesPerWrite) {
		if err := s.writePart(ctx, part, partProgress(p, done, len(s.acts))); err != nil {
			return err
		}
		for i := range part { // the book and the vault hold their own copies now
			part[i].post, part[i].entries = nil, nil
		}
		done += len(part)
	}
	slices.SortFunc(s.acts, func(a, b bankAct) int { return a.at - b.at }) // the answer to the last line wins
	for i := range s.acts {
		if learned := s.acts[i].learned; learned != nil {
			s.learned = append(s.learned, *learned)
		}
	}
	if _, err := s.put(ctx, s.skipped); err != nil {
		return err
	}
	return s.addRules(ctx, s.balance, s.learned)
}

// forgetUnwritten removes the new vault entries of lines that did not reach the book, for example
// because of a concurrent write.
func (s *statement) forgetUnwritten(ctx context.Context, part []bankAct, fresh []uuid.UUID) error {
	now, err := s.Books.Statement(ctx, books.StatementQuestion{BookQuestion: s.in.BookQuestion, Of: s.book.OfID.String()}, nil)
	if err != nil {
		return err // keep the entries: the lines may be in the book
	}
	written := map[string]bool{}
	for _, l := range now.Lines {
		written[l.Ref] = true
	}
	var gone []uuid.UUID
	for i := range part {
		for _, e := range part[i].entries {
			if !written[part[i].post.Ref] && slices.Contains(fresh, e.id) {
				gone = append(gone, e.id)
			}
		}
	}
	if len(gone) == 0 {
		return nil
	}
	_, err = s.Vault.Forget(ctx, gone...)
	return err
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
	switch {
	case broken:
		others = "nothing was written"
	case s.in.DryRun:
		others = "the others would be booked"
	}
	return problem.Refuse(problem.ClassBad, "wrong-lines", hint, "%s cannot be booked; %s", problem.Plural(s.out.Wrong, "line", "lines"), others)
}
