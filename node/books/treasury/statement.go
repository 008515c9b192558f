package treasury

import (
	"context"
	"errors"
	"io"
	"slices"
	"strconv"

	"github.com/google/uuid"

	"pyvnode/ledger/book"
	"pyvnode/node/books"
	"pyvnode/node/books/bank"
	"pyvnode/node/problem"
	"pyvnode/node/text/sheet"
	"pyvnode/node/vault"
)

// Importing takes a bank's statement into an account.
type Importing struct {
	books.BookQuestion
	Account  string `json:"account"`
	From     string `json:"from,omitempty"`     // account from which gifts come; without it the only one that fits
	To       string `json:"to,omitempty"`       // account into which payments and fees go; likewise
	Fund     string `json:"fund,omitempty"`     // of what settles no promise
	Category string `json:"category,omitempty"` // of what was paid
	Alike    bool   `json:"alike,omitempty"`    // also book what looks like something in the book already
	DryRun   bool   `json:"dry_run,omitempty"`

	// Answers say what single lines are, by their references. What is proposed for the others is booked, unless they are
	// to be left: then the answers are all that is meant.
	Answers   map[string]Answer `json:"-"`
	LeaveRest bool              `json:"-"`
}

// What becomes of a line of a statement.
const (
	LineBooked  = "booked"  // or would be
	LineKnown   = "known"   // it was imported before
	LineAlike   = "alike"   // it looks like a transaction that is in the book
	LineSkipped = "skipped" // as somebody said
	LineWrong   = "wrong"   // the book does not take it, or something has to be said of it
)

// ImportedStatement is what became of a statement.
type ImportedStatement struct {
	books.BookName
	Account string         `json:"account"`
	Asset   book.Asset     `json:"asset"`
	DryRun  bool           `json:"dry_run,omitempty"`
	LeftOut []int          `json:"left_out"`          // lines of the file that moved nothing
	Unmoved []int          `json:"unmoved,omitempty"` // those of them that the bank calls pending, or failed
	Others  []int          `json:"others,omitempty"`  // lines of other accounts or currencies
	Told    []string       `json:"told,omitempty"`    // what columns were told by what is in them, as HEADING=COLUMN
	Unread  []string       `json:"unread,omitempty"`  // headings of its columns that are not known, and so not kept
	Lines   []ImportedLine `json:"lines"`             // by date
	Wrong   int            `json:"wrong"`             // how many were not booked for what is said of them
	Held    *ComparedHeld  `json:"held,omitempty"`    // nil if the file has no balances

	options problem.Options // of whoever imports it
}

// SayAlike is the option to book also what looks like something in the book.
const SayAlike problem.Option = "alike"

// ImportedLine is a line of a statement. What the bank says of it is for the page and the plan of whoever imports it, and
// for no terminal.
type ImportedLine struct {
	Line     int       `json:"line"` // of the file
	Date     book.Date `json:"date"`
	Amount   string    `json:"amount"` // less than nothing if it left the account
	Units    int64     `json:"units"`  // the amount
	State    string    `json:"state"`
	Ref      string    `json:"ref"`                // of an alike one that of what it looks like
	Promise  string    `json:"promise,omitempty"`  // the pledge, the commitment or the bill that it settles
	Fee      bool      `json:"fee,omitempty"`      // the bank took it for itself
	Transfer string    `json:"transfer,omitempty"` // the account with which it was exchanged
	Answer   Answer    `json:"answer"`             // as what it is booked
	Rule     bool      `json:"rule,omitempty"`     // that is remembered from another line
	Why      string    `json:"why,omitempty"`      // what is wrong with it
	Breaches []string  `json:"breaches,omitempty"` // what it breaks if it is booked, after the lines before it
	Said     string    `json:"-"`                  // by the bank: who, and for what

	bankRef string // its own reference, also of an alike one
	mark    string // of what was proposed
}

// statement is a bank's statement on its way into a book.
type statement struct {
	*Treasury
	in        Importing
	deriver   *vault.Deriver
	mapping   bank.Mapping
	balance   *books.BookBalance
	book      *books.BookStatement // of the account
	rules     []Rule
	promises  []books.OpenPromise
	known     map[string]bool
	others    []books.BookLine      // of the book, for which nothing in the bank's statement was found yet
	own       []string              // labels of the other accounts that the party holds, and of its cards
	between   map[string]bool       // references of all that moved in them
	elsewhere map[int64][]elsewhere // what moved in those that hold anything, by what it would be here
	settled   []settled             // that can be given back
	open      []books.ReportLine    // what is owed, and no line pays yet
	out       *ImportedStatement
	acts      []bankAct
	account   books.BookAccount
	answered  []Rule // what the answers to some lines say of others
	learned   []Rule // of lines that are not booked
	unnamed   error  // asks for an account or a fund, for all lines without an answer
}

// bankAct is a line that is to be booked.
type bankAct struct {
	at      int // in ImportedStatement.Lines
	act     books.BookAct
	entries []privateEntry
	learned *Rule
}

// Import books the lines of a bank's statement of whole days. What the bank says stays in the vault. A
// line has the same reference each time, so what is in the book already is left alone, and an import
// that was interrupted goes on where it was. A line that cannot be booked holds up itself: the error says so once the others
// are booked. If the statement contradicts itself nothing is.
func (t *Treasury) Import(ctx context.Context, in Importing, file io.Reader, m bank.Mapping, d *vault.Deriver, p problem.Progress) (*ImportedStatement, error) {
	if err := ctx.Err(); err != nil { // also when every line is booked, and nothing would ask
		return nil, err
	}
	b, err := t.Books.Balance(ctx, in.BookQuestion, p)
	if err != nil {
		return nil, err
	}
	of, err := t.Books.Statement(ctx, books.StatementQuestion{BookQuestion: in.BookQuestion, Of: in.Account}, p)
	if err != nil {
		return nil, err
	}
	if !of.Account {
		return nil, problem.Refuse(problem.ClassUsage, "usage", "name the account to which it belongs", "%q is a fund; a bank statement belongs to an account", of.Of)
	}
	account := b.Accounts[slices.IndexFunc(b.Accounts, func(a books.BookAccount) bool { return a.ID == of.OfID })]
	m.Card = account.Class == book.Payable
	read, err := bank.Read(file, of.Totals[0].Asset, m)
	if bad := new(sheet.FileError); errors.As(err, &bad) {
		return nil, problem.Refuse(problem.ClassBad, "bad-statement", bad.Hint, "the statement cannot be read: %s", bad.Message)
	}
	if err != nil {
		return nil, err
	}
	s := &statement{Treasury: t, in: in, deriver: d, mapping: m, balance: b, book: of, promises: b.Promises, known: map[string]bool{}, account: account, between: map[string]bool{}, elsewhere: map[int64][]elsewhere{},
		out: &ImportedStatement{BookName: of.BookName, Account: of.Of, Asset: of.Totals[0].Asset, DryRun: in.DryRun, LeftOut: read.LeftOut, Unmoved: read.Unmoved, Others: read.Others, Told: read.Told, Unread: read.Unread, Lines: []ImportedLine{}, options: m.Options}}
	if s.rules, _, err = t.rulesOf(b); err != nil {
		return nil, err
	}
	for _, f := range read.Findings {
		s.out.Lines = append(s.out.Lines, ImportedLine{Line: f.Line, State: LineWrong, Why: f.Message})
	}
	if err := s.takeBook(read.Lines); err != nil {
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
	s.takeAnswers(read.Lines)
	for i := range read.Lines {
		s.take(&read.Lines[i])
	}
	s.sortActs()
	if err := s.try(ctx, p); err != nil {
		return nil, err
	}
	s.compareHeld(read.Held)
	if s.unnamed != nil {
		return s.out, s.unnamed
	}
	if !in.DryRun {
		if err := s.write(ctx, p); err != nil {
			return nil, err
		}
	}
	return s.out, s.unbooked(len(read.Findings) > 0 && len(read.Lines) == 0)
}

// takeBook notes what of the book the lines may be. Answers to other lines are refused: none of these would be booked.
func (s *statement) takeBook(lines []bank.Line) error {
	refs, answered := map[string]bool{}, len(s.in.Answers) == 0
	for i := range lines {
		ref := s.ref(&lines[i])
		_, of := s.in.Answers[ref]
		refs[ref], answered = true, answered || of
	}
	if !answered && len(lines) > 0 {
		return problem.Refuse(problem.ClassBad, "bad-table", "have one written for this statement", "the plan is of another statement or account: it has none of these lines").Try(problem.GiveOption, "dry-run")
	}
	for _, l := range s.book.Lines {
		if s.isCard() { // a bank has it the other way round
			l.Units = -l.Units
		}
		if s.known[l.Ref] = true; !l.Reversed && !refs[l.Ref] && l.Type != book.Correction {
			s.others = append(s.others, l)
		}
	}
	for _, a := range s.in.Answers { // what somebody says that a line settles is not proposed for another one
		if i := slices.IndexFunc(s.promises, func(p books.OpenPromise) bool { return books.Names(a.Settles, p.ID, "") }); a.Settles != "" && i >= 0 {
			s.promises = slices.Delete(slices.Clone(s.promises), i, i+1)
		}
	}
	return nil
}

// isCard reports whether the account is what is owed, such as to a card.
func (s *statement) isCard() bool { return books.SignOf(s.account.Class) < 0 }

// ref returns the reference of a line.
func (s *statement) ref(l *bank.Line) string {
	return s.deriver.Ref(s.book.OfID.String(), l.Date.String(), s.out.Asset.Text(l.Units), l.Who, l.Text, strconv.Itoa(l.Alike))
}

// batch returns the lines that are to be booked, as one act.
func (s *statement) batch() books.BookAct {
	act := books.BookAct{Book: s.book.ID.String(), DryRun: true}
	for i := range s.acts {
		act.Batch = append(act.Batch, s.acts[i].act)
	}
	return act
}

// try finds the lines that the book would refuse, each after those before it. The error is about how the statement is to be booked.
func (s *statement) try(ctx context.Context, p problem.Progress) error {
	if len(s.acts) == 0 {
		return nil
	}
	would, err := s.Books.Act(ctx, s.batch(), p)
	if err != nil {
		return err
	}
	var good []bankAct
	for i, a := range s.acts {
		line, one := &s.out.Lines[a.at], &would.Batch[i]
		for _, b := range one.Breaches {
			line.Breaches = append(line.Breaches, b.Text)
		}
		_, answered := s.in.Answers[a.act.Post.Ref]
		switch refused := one.Refused; {
		case refused != nil && refused.Class == problem.ClassUsage && !answered && !line.Rule:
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

// moves reports whether an act moves in the account what the bank says.
func (s *statement) moves(changes []books.BalanceChange, units int64) bool {
	for _, b := range changes {
		if b.Account == s.account.Label && b.Asset == s.account.Asset {
			units -= b.Units * books.SignOf(s.account.Class)
		}
	}
	return units == 0
}

// write writes the lines that the book takes, and remembers what was answered. What is private of them goes into the vault before; of
// what was not written after all nothing stays there.
func (s *statement) write(ctx context.Context, p problem.Progress) error {
	if len(s.acts) > 0 {
		var private []privateEntry
		for i := range s.acts {
			private = append(private, s.acts[i].entries...)
		}
		fresh, err := s.put(ctx, private)
		if err != nil {
			return err
		}
		act := s.batch()
		act.DryRun = false
		if _, err := s.Books.Act(ctx, act, p); err != nil {
			return errors.Join(err, s.forgetUnwritten(context.WithoutCancel(ctx), fresh))
		}
	}
	slices.SortFunc(s.acts, func(a, b bankAct) int { return a.at - b.at }) // the answer to the last line wins
	for i := range s.acts {
		if learned := s.acts[i].learned; learned != nil {
			s.learned = append(s.learned, *learned)
		}
	}
	return s.addRules(ctx, s.balance, s.learned)
}

// forgetUnwritten takes out of the vault what lines put there that are not in the book: something came between.
func (s *statement) forgetUnwritten(ctx context.Context, fresh []uuid.UUID) error {
	now, err := s.Books.Statement(ctx, books.StatementQuestion{BookQuestion: s.in.BookQuestion, Of: s.book.OfID.String()}, nil)
	if err != nil {
		return err // then they may be in it
	}
	written := map[string]bool{}
	for _, l := range now.Lines {
		written[l.Ref] = true
	}
	var gone []uuid.UUID
	for i := range s.acts {
		for _, e := range s.acts[i].entries {
			if !written[s.acts[i].act.Post.Ref] && slices.Contains(fresh, e.ID) {
				gone = append(gone, e.ID)
			}
		}
	}
	if len(gone) == 0 {
		return nil
	}
	_, err = s.Vault.Forget(ctx, gone...)
	return err
}

// unbooked counts the lines that are not booked for what is said of them.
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
