// Package recount runs [pyvnode/ledger/recount] on a copy of the ledger, and adds the applications'
// warnings to its verdicts. "audit --recount" and the console both use it.
//
// This package is internal to pyvnode, and can change with every release.
package recount

import (
	"context"
	"fmt"

	"pyvnode/ledger/recount"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
	"pyvnode/node/services/motions"
)

// Report is the result of a recount.
type Report struct {
	Ballots   []ballots.Recounted `json:"ballots"`
	Books     []books.Recounted   `json:"books"`
	Uncounted []recount.Uncounted `json:"uncounted,omitempty"`
	Failures  int                 `json:"failures"`
	Skipped   string              `json:"skipped,omitempty"` // why nothing was recounted

	open      bool // strangers may write in one of the networks
	malformed int  // definitions of ballots and books that break their rules
}

// Skip returns the report of a recount that did not run.
func Skip(why string) *Report {
	return &Report{Ballots: []ballots.Recounted{}, Books: []books.Recounted{}, Skipped: why}
}

// Run recounts all networks of a ledger (rule A1). Audit the ledger first: it must be undamaged, but
// may have forks. file names the entry file from which r was loaded, and is empty for a data directory.
func Run(ctx context.Context, r *records.Reader, file string, p problem.Progress) (report *Report, err error) {
	if missing := r.Missing(ctx); missing != nil && missing.Certified {
		return nil, missing
	}

	c, err := count(ctx, r, file, p)
	if err != nil {
		return nil, err
	}

	report = &Report{open: c.open, malformed: c.malformed, Uncounted: c.uncounted}
	if report.Ballots, err = ballots.DescribeRecount(ctx, r, c.ballots, c.verified, p); err != nil {
		return nil, err
	}
	if report.Books, err = books.DescribeRecount(ctx, motions.Books(r, nil), c.books, p); err != nil {
		return nil, err
	}

	for _, b := range report.Ballots {
		report.Failures += len(b.Failures)
	}
	for _, b := range report.Books {
		report.Failures += len(b.Failures)
	}
	return report, nil
}

// Summary returns the recount's part of a verdict. It returns nil if r is nil or was skipped.
func (r *Report) Summary() *health.RecountSummary {
	if r == nil || r.Skipped != "" {
		return nil
	}

	s := &health.RecountSummary{Failures: r.Failures}
	skip := func(format string, args ...any) {
		s.NotChecked = append(s.NotChecked, fmt.Sprintf(format, args...))
	}

	// Titles can repeat, and a warning is acknowledged by its text, so the text includes an ID.
	warn := func(kind, title, id, text string) {
		s.Warnings = append(s.Warnings, fmt.Sprintf("%s %q (%s): %s", kind, title, id, text))
	}

	skipped := 0
	for _, b := range r.Ballots {
		for _, text := range b.Warnings {
			warn("ballot", b.Title, b.Short(), text)
		}
		if b.Skipped != "" {
			skipped++
		}
		if b.Unverified != "" {
			skip("the totals of %q: %s", b.Title, b.Unverified)
		}
	}
	if skipped > 0 {
		skip("the totals of %s without a result", problem.Plural(skipped, "ballot", "ballots"))
	}

	for _, b := range r.Books {
		// A change of parties gives the book a new ID, but must not bring acknowledged warnings back.
		id := b.Balance.StableIDOf(b.ID).String()[:records.ShortVoter]
		for _, finding := range b.Check.Findings() {
			label, text := finding[0], finding[1]
			warn("book", b.Title, id, label+": "+text)
		}
		// The audited party writes the explanations, so they must not end the auditor's warnings.
		for _, text := range b.Check.ExplainedFindings() {
			warn("book", b.Title, id, text)
		}
		if b.Skipped != "" {
			skip("the opening balances of %q: %s", b.Title, b.Skipped)
		}
	}
	for _, u := range r.Uncounted {
		s.Uncounted = append(s.Uncounted, health.Uncounted{ID: u.ID, Message: u.Message})
	}
	if len(r.Uncounted) > 0 {
		skip("%s whose definition needs a newer release", problem.Plural(len(r.Uncounted), "ballot or book", "ballots or books"))
	}
	if r.malformed > 0 {
		skip("%s whose definition is malformed", problem.Plural(r.malformed, "ballot or book", "ballots or books"))
	}
	if r.open {
		skip("ballots and books of writers that are not parties")
	}
	return s
}
