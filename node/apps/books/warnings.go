package books

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"pyvnode/node/base/problem"
	"pyvnode/node/base/problem/ignored"
)

// Findings returns the reasons to doubt a book, as pairs of label and text, with the alarms first.
// Everything that shows or verifies a book takes its warnings from here.
func (c *BookCheck) Findings() (all [][2]string) {
	add := func(label, format string, args ...any) {
		all = append(all, [2]string{label, fmt.Sprintf(format, args...)})
	}
	for _, origin := range c.Frozen {
		add("ALARM", "there is evidence against %s, whose log is frozen", c.Parties.Of(origin))
	}
	if len(c.Successors) > 1 {
		add("ALARM", "its trustees agreed to more than one successor")
	}
	for _, id := range c.Successors {
		add("continued by", "%s", id)
	}
	for _, text := range c.Opening {
		add("opening", "%s", text)
	}
	for _, a := range c.Assertions {
		if a.Unexplained() {
			add("asserted", "%s", a.Describe())
		}
	}
	for _, o := range c.Overdue {
		add("overdue", "%s %s in %s, the oldest of it due by %v", o.Amount, o.Asset.Name(), o.Fund, o.Due)
	}
	for _, s := range c.Shortfalls {
		if !s.Verified {
			add("shortfall", "%s", s.Text)
		}
	}
	for _, e := range c.Stale {
		add("uncleared", "entry %s of %v, %s %s in %s, has still not cleared", e.Ref, e.Date, e.Amount, e.Asset.Name(), e.Account)
	}
	for _, b := range ReportedBreaches(c) {
		add("breach", "%s", strings.TrimPrefix(b.Ref+": "+b.Text, ": "))
	}
	for _, ref := range c.Doubtful {
		add("doubtful", "%s: the payment that it accepted was corrected since, or is disputed", ref)
	}
	for _, text := range c.NearLimit {
		add("near limit", "%s", text)
	}
	return all
}

// ReportedBreaches returns the breaches that are findings.
func ReportedBreaches(c *BookCheck) []BookBreach {
	return slices.DeleteFunc(slices.Clone(c.Breaches), func(b BookBreach) bool { return b.ByEntryOrder })
}

// maxWarnings is the number of findings that a report spells out.
const maxWarnings = 10

// Warnings returns the findings of a book's check, for a report. They cover the whole book, because
// a fault in one period carries over into the balances of the next.
func Warnings(ctx context.Context, r Reader, q BookQuestion, p problem.Progress) (warnings []string, err error) {
	c, err := r.Check(ctx, q, p)
	if err != nil {
		return nil, err
	}
	all := c.Findings()
	for _, finding := range all[:min(len(all), maxWarnings)] {
		warnings = append(warnings, finding[0]+": "+finding[1])
	}
	if more := len(all) - maxWarnings; more > 0 {
		warnings = append(warnings, fmt.Sprintf("the check of the book lists %d more", more))
	}
	return warnings, nil
}

// WithWarnings returns books whose balances, statements, reports and traces have their [Warnings].
// Use it for answers that are shown. Lookups go without, because a check reads the whole book.
func WithWarnings(b Books) Books { return warnedBooks{b} }

type warnedBooks struct{ Books }

// Balance implements [Reader].
func (b warnedBooks) Balance(ctx context.Context, q BookQuestion, p problem.Progress) (*BookBalance, error) {
	out, err := b.Books.Balance(ctx, q, p)
	if err == nil {
		out.Warnings, err = Warnings(ctx, b, q, p)
	}
	return out, err
}

// Statement implements [Reader].
func (b warnedBooks) Statement(ctx context.Context, q StatementQuestion, p problem.Progress) (*BookStatement, error) {
	out, err := b.Books.Statement(ctx, q, p)
	if err == nil {
		out.Warnings, err = Warnings(ctx, b, q.BookQuestion, p)
	}
	return out, err
}

// Report implements [Reader].
func (b warnedBooks) Report(ctx context.Context, q ReportQuestion, p problem.Progress) (*BookReport, error) {
	out, err := b.Books.Report(ctx, q, p)
	if err == nil {
		out.Warnings, err = Warnings(ctx, b, q.BookQuestion, p)
		effects := ignored.Effects{"by": q.Kind == BudgetReport, "currency": q.Kind != BudgetReport, "basis": q.Basis == out.Basis}
		out.Warnings = append(out.Warnings, effects.Warnings(q)...)
	}
	return out, err
}

// Trace implements [Reader].
func (b warnedBooks) Trace(ctx context.Context, q TraceQuestion, p problem.Progress) (*BookTrace, error) {
	out, err := b.Books.Trace(ctx, q, p)
	if err == nil {
		out.Warnings, err = Warnings(ctx, b, q.BookQuestion, p)
	}
	return out, err
}

// Search implements [Searcher].
func (b warnedBooks) Search(ctx context.Context, q EntriesQuestion, p problem.Progress) (*BookEntries, error) {
	return Search(ctx, b.Books, q, p)
}
