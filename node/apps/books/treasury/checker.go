package treasury

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/balances"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/problem/ignored"
	"pyvnode/node/base/vault"
)

// Checker assembles a book's warnings: the findings in the ledger, and those about imported
// statements. Every front end takes them from here, and adds none. It does not need the vault.
//
// Checker implements [books.Books] by adding the warnings to each result that people read. Internal
// lookups should use the underlying Books, because a check reads the whole book.
type Checker struct {
	books.Books
	Dir string // the node's data directory; empty if the ledger is not the node's own
	// OnUnchecked, if not nil, is called when a report is made while [Checked.Unchecked] is set.
	OnUnchecked func()
}

// Checked is a book's check, with the details behind its findings about statements.
type Checked struct {
	*books.BookCheck
	Backlog Backlog
	// Unchecked means that the book has imported entries, but this release has not seen its
	// statements yet.
	Unchecked bool

	// UncomparedPayees counts the payments whose private names have not been compared with their
	// debts' yet.
	UncomparedPayees int

	// whole is the backlog before it was limited to a period.
	whole Backlog
}

// UncheckedStatements says what is unknown while [Checked.Unchecked] is set.
const UncheckedStatements = "whether the book agrees with the bank statements that were imported before the last upgrade or restore"

// Summary returns the first few warnings, for a report.
func (c *Checked) Summary() []string {
	const maxWarnings = 10
	if more := len(c.Warnings) - maxWarnings; more > 0 {
		return append(slices.Clone(c.Warnings[:maxWarnings]), fmt.Sprintf("the check of the book lists %d more", more))
	}
	return c.Warnings
}

// qualify withdraws r's agreement if the book may lack movements up to the end of r's period: the
// statements are unchecked, imported lines are waiting or were skipped, or the account has a gap.
func (c *Checked) qualify(r *books.BankReconciliation) {
	n := c.whole.during(books.Days{Until: r.Date})
	hasGap := slices.ContainsFunc(n.Gaps, func(g balances.BalanceGap) bool { return g.Account == r.Account })
	if c.Unchecked || n.Lines > 0 || len(n.Unread) > 0 || hasGap {
		r.RejectEarlyStatement()
	}

	// The period's closing balance can be derived from a later statement only if the book's entries
	// have the same dates as the bank's lines.
	mayBeMisdated := r.StatementDate > r.Date && (n.Lines > 0 || hasGap)
	isOwn := func(l balances.SkippedLine) bool { return l.Account == r.Account && l.Asset == r.Asset }
	if mayBeMisdated || slices.ContainsFunc(n.Skipped, isOwn) {
		r.WithholdAgreement()
	}
}

// Review returns the warnings for a period, whose ends are open if they are zero.
func (k Checker) Review(ctx context.Context, q books.BookQuestion, period books.Days) (*Checked, error) {
	c, err := books.QuickCheck(ctx, k.Books, q)
	if err != nil {
		return nil, err
	}
	return k.complete(ctx, q, c, period)
}

// ReviewAll is like [Checker.Review] for the whole book, with the fields that [books.QuickCheck] omits.
func (k Checker) ReviewAll(ctx context.Context, q books.BookQuestion, p problem.Progress) (*Checked, error) {
	c, err := k.Books.Check(ctx, q, p)
	if err != nil {
		return nil, err
	}
	return k.complete(ctx, q, c, books.Days{})
}

func (k Checker) complete(ctx context.Context, q books.BookQuestion, check *books.BookCheck, period books.Days) (*Checked, error) {
	c := &Checked{BookCheck: check}
	if k.Dir != "" && !q.Unjoined {
		if err := k.addStatements(ctx, q, c, period); err != nil {
			return nil, err
		}
	}
	for i := range c.YearEnds {
		c.qualify(&c.YearEnds[i])
	}
	c.addPayees()
	c.BookCheck.LimitToPeriod(period)
	for _, finding := range c.Findings() {
		c.Warnings = append(c.Warnings, finding[0]+": "+finding[1])
	}

	if c.Unchecked {
		c.NotChecked = append(c.NotChecked, UncheckedStatements)
	}
	for _, u := range c.Backlog.Unchecked {
		c.NotChecked = append(c.NotChecked, u.String())
	}
	return c, nil
}

func (k Checker) addStatements(ctx context.Context, q books.BookQuestion, c *Checked, period books.Days) error {
	b, err := k.Books.Balance(ctx, q, nil)
	if err != nil || len(b.After) > 0 { // A continued book's statements belong to its successor.
		return err
	}
	n, err := k.backlogOf(ctx, q, b)
	if errors.Is(err, errBadBacklog) {
		c.Statements = []string{err.Error()}
		c.Unchecked = true
		return nil
	}
	if err != nil {
		return fmt.Errorf("checking the bank statements: %w", err)
	}

	c.whole = n
	c.Backlog = n.during(period)
	c.Statements = c.Backlog.findings()
	c.OpeningCorrections = c.Backlog.ownCorrections(c.BookCheck)
	for _, d := range c.Backlog.Dropped {
		c.describeEntry(d.Ref, d.Text)
	}
	for _, g := range c.Backlog.Guesses {
		for _, e := range g.Entries {
			c.describeEntry(e.Ref, e.Text)
		}
	}
	for _, g := range c.Backlog.Gaps {
		c.describeEntry(g.Dropped, g.DroppedText)
	}

	if n.Outline == "" && vault.Exists(k.Dir) {
		c.Unchecked, err = k.hasImported(ctx, b)
		c.Unchecked = c.Unchecked || c.Statements != nil
	}
	return err
}

// BacklogReader is implemented by [Checker], and by the [books.Books] that call a running node.
type BacklogReader interface {
	ReadBacklog(context.Context, books.BookQuestion, problem.Progress) (Backlog, error)
}

// ReadBacklog returns what is open about a book's statements.
func (k Checker) ReadBacklog(ctx context.Context, q books.BookQuestion, p problem.Progress) (Backlog, error) {
	b, err := k.Books.Balance(ctx, q, p)
	if err != nil {
		return Backlog{}, err
	}
	return readBacklog(ctx, k.Books, k.Dir, b)
}

// backlogOf prefers the answer of a running node, which need not read the whole book for each command.
func (k Checker) backlogOf(ctx context.Context, q books.BookQuestion, b *books.BookBalance) (Backlog, error) {
	if node, ok := k.Books.(BacklogReader); ok {
		if n, err := node.ReadBacklog(ctx, q, nil); err == nil { // Otherwise the cause is found below.
			return n, nil
		}
	}
	return readBacklog(ctx, k.Books, k.Dir, b)
}

// describeEntry adds an entry to [books.BookCheck.Entries], unless ref is empty.
func (c *Checked) describeEntry(ref, text string) {
	if ref == "" {
		return
	}
	if c.Entries == nil {
		c.Entries = map[string]string{}
	}
	c.Entries[ref] = cmp.Or(c.Entries[ref], text)
}

// hasImported reports whether this node writes a book, and one of its recent entries is from a statement.
func (k Checker) hasImported(ctx context.Context, b *books.BookBalance) (found bool, err error) {
	const recent = 200
	all, err := k.List(ctx, books.ListBooks{}, nil)
	if err != nil || !slices.ContainsFunc(all, func(l books.ListedBook) bool { return l.ID == b.ID && l.Own }) {
		return false, err
	}
	q := books.TransactionsQuestion{BookQuestion: books.BookQuestion{Book: b.ID.String()}, Newest: recent}
	err = k.Transactions(ctx, q, nil, func(t *books.BookTransaction) error {
		found = found || model.DerivedRef.MatchString(t.Ref)
		return nil
	})
	return found, err
}

// Warnings returns the [Checked.Summary] for a period.
func (k Checker) Warnings(ctx context.Context, q books.BookQuestion, period books.Period) ([]string, error) {
	days, err := period.Days()
	if err != nil {
		return nil, err
	}
	c, err := k.Review(ctx, q, days)
	if err != nil {
		return nil, err
	}
	return c.Summary(), nil
}

// Check implements [books.Reader].
func (k Checker) Check(ctx context.Context, q books.BookQuestion, p problem.Progress) (*books.BookCheck, error) {
	c, err := k.ReviewAll(ctx, q, p)
	if err != nil {
		return nil, err
	}
	return c.BookCheck, nil
}

// Balance implements [books.Reader].
func (k Checker) Balance(ctx context.Context, q books.BookQuestion, p problem.Progress) (*books.BookBalance, error) {
	out, err := k.Books.Balance(ctx, q, p)
	if err == nil {
		out.Warnings, err = k.Warnings(ctx, q, books.Period{})
	}
	return out, err
}

// Statement implements [books.Reader].
func (k Checker) Statement(ctx context.Context, q books.StatementQuestion, p problem.Progress) (*books.BookStatement, error) {
	out, err := k.Books.Statement(ctx, q, p)
	if err == nil {
		out.Warnings, err = k.Warnings(ctx, q.BookQuestion, q.Period)
	}
	return out, err
}

// Trace implements [books.Reader].
func (k Checker) Trace(ctx context.Context, q books.TraceQuestion, p problem.Progress) (*books.BookTrace, error) {
	out, err := k.Books.Trace(ctx, q, p)
	if err == nil {
		out.Warnings, err = k.Warnings(ctx, q.BookQuestion, books.Period{})
	}
	return out, err
}

// Report implements [books.Reader].
func (k Checker) Report(ctx context.Context, q books.ReportQuestion, p problem.Progress) (*books.BookReport, error) {
	out, err := k.Books.Report(ctx, q, p)
	if err != nil {
		return nil, err
	}
	c, err := k.Review(ctx, q.BookQuestion, out.Days)
	if err != nil {
		return nil, err
	}

	effects := ignored.Effects{"by": q.Kind == books.BudgetReport, "currency": q.Kind != books.BudgetReport, "basis": q.Basis == out.Basis}
	out.Warnings = append(c.Summary(), effects.Warnings(q)...)
	if c.Unchecked && k.OnUnchecked != nil {
		k.OnUnchecked()
	}
	if out.Annual == nil {
		return out, nil
	}
	for i, was := range out.Annual.Reconciliations {
		r := &out.Annual.Reconciliations[i]
		if c.qualify(r); r.Agrees != was.Agrees {
			out.Annual.Passed = slices.DeleteFunc(out.Annual.Passed, func(text string) bool { return text == books.Sentence(was.Text) })
			out.Annual.Concerns = append(out.Annual.Concerns, books.Sentence(r.Text))
		}
	}
	for _, p := range c.DebtPayments {
		if c.whole.OtherPayee[paymentKey(p)] { // The report was made without the private names.
			out.Annual.Concerns = replaceDebtConcern(out.Annual.Concerns, p)
		}
	}
	for _, text := range c.Statements {
		out.Annual.Concerns = append(out.Annual.Concerns, books.Sentence(text))
	}
	for _, text := range c.NotChecked {
		out.Annual.Notes = append(out.Annual.Notes, books.Sentence("not checked: "+text))
	}
	return out, nil
}

// Search implements [books.Searcher].
func (k Checker) Search(ctx context.Context, q books.EntriesQuestion, p problem.Progress) (*books.BookEntries, error) {
	return books.Search(ctx, k.Books, q, p)
}

// Act implements [books.Books]. It refuses to close an unfinished period, and otherwise repeats the
// warnings for that period.
func (k Checker) Act(ctx context.Context, a books.BookAct, p problem.Progress) (*books.BookActed, error) {
	if err := k.checkClose(ctx, a.Book, a.Close); err != nil {
		return nil, err
	}
	for i := range a.Batch {
		if err := k.checkClose(ctx, a.Book, a.Batch[i].Close); err != nil {
			return nil, err
		}
	}

	out, err := k.Books.Act(ctx, a, p)
	if err != nil || a.Close == "" {
		return out, err
	}

	days, err := books.Period{Until: a.Close}.Days()
	if err != nil {
		return out, err
	}
	c, err := k.Review(ctx, books.BookQuestion{Book: a.Book}, days)
	if err != nil {
		return out, err
	}

	for i := range out.Reconciliations {
		c.qualify(&out.Reconciliations[i])
	}
	out.Warnings = append(out.Warnings, c.Summary()...)
	return out, nil
}

// checkClose refuses to close a period whose figures are known to be wrong, because they could never be
// corrected. It accepts an empty day.
func (k Checker) checkClose(ctx context.Context, name, day string) error {
	if day == "" {
		return nil
	}
	plan, err := k.Books.Act(ctx, books.BookAct{Book: name, Close: day, DryRun: true}, nil)
	if errors.As(err, new(*problem.RefusedError)) { // The request itself reports that, unless it is a retry.
		return nil
	}
	if err != nil {
		return err
	}
	days, err := books.Period{Until: day}.Days()
	if err != nil {
		return err
	}
	q := books.BookQuestion{Book: name}
	c, err := k.Review(ctx, q, days)
	if err != nil {
		return fmt.Errorf("checking the period: %w", err)
	}

	switch n := c.Backlog; {
	case n.Lines > 0:
		return problem.Refuse(problem.ClassBad, "wrong-lines", "answer or skip the period's lines first",
			"the period stays open, because statement lines still wait, the oldest from %v", n.Since,
		).Try(problem.ShowWaitingLines, plan.Book.Short())
	case len(n.Unread) > 0:
		return problem.Refuse(problem.ClassBad, "unreadable-lines", "import a corrected file, or dismiss those rows",
			"the period stays open, because rows of a statement of %s could not be read", n.Unread[0].Account,
		).Try(problem.ShowWaitingLines, plan.Book.Short())
	}

	// A gap that may lie in the period is usually a missing statement, whose lines could never be booked.
	for _, g := range c.Backlog.Gaps {
		if g.ClosedOn == 0 {
			return problem.Refuse(problem.ClassFailure, "differs", "correct the book; if it is right up to "+day+", reconcile the account to that day",
				"the period stays open, because %s", g)
		}
	}

	b, err := k.Books.Balance(ctx, q, nil)
	if err != nil {
		return err
	}
	for _, r := range plan.Reconciliations {
		// A difference on another day may have its cause outside the period.
		isOfPeriod := b.Closed < r.StatementDate && r.StatementDate <= r.Date
		if r.Difference != "" && isOfPeriod {
			return problem.Refuse(problem.ClassFailure, "differs", "correct the book, or reconcile that day again",
				"the period stays open, because %s", r.Text)
		}
	}
	return nil
}
