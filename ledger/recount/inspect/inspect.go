// Package inspect does the work of the recount page. It audits an entry file, recounts it, compares
// the results with those that the visitor was shown, and looks for the visitor's receipts. The page's
// scripts only put the [Report] into words.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with [Run].
package inspect

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"slices"
	"sync/atomic"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/record"
	"pyvnode/ledger/recount"
)

// Request says what to count, and what to compare it with.
type Request struct {
	Entries  []byte           `json:"-"`       // the entry file
	Subject  record.ContentID `json:"subject"` // a ballot, meeting or book; zero for all
	Receipts []File           `json:"receipts"`
	Copies   []Copy           `json:"-"`

	// Digests are those of the results that the visitor was shown.
	Digests []ledger.Hash `json:"digests"`
	// Held lists the totals that the visitor was shown for a book, as of its entry UpTo. Each has the
	// form "GBP/2 12.50", in the order of the assets.
	Held []string    `json:"held"`
	UpTo ledger.Hash `json:"up_to"`
}

// Stage is a part of the work.
type Stage string

// The stages, in order.
const (
	Auditing Stage = "auditing"
	Reading  Stage = "reading"
	Counting Stage = "counting"
)

// Progress receives the share of a stage that is done, from 0 to 1. It may be called concurrently.
type Progress func(stage Stage, done float64)

// Run audits and recounts an entry file. A damaged file is an outcome, and not an error.
func Run(ctx context.Context, q Request, progress Progress) (*Report, error) {
	open := func(stage Stage) io.Reader {
		return &progressReader{bytes.NewReader(q.Entries), stage, progress}
	}

	audited, err := audit.EntryFile(ctx, open(Auditing), audit.Options{})
	if err != nil {
		return nil, fmt.Errorf("audit: %w", err)
	}
	r := newReport(audited)
	if !audited.Clean() {
		return r, nil
	}

	var verified atomic.Int64
	var checks int
	l, err := recount.Read(ctx, open(Reading), recount.Options{Verified: func(ledger.Hash) {
		progress(Counting, min(1, float64(verified.Add(1))/float64(checks)))
	}})
	if err != nil {
		return nil, err
	}
	checks = l.SlowChecks(q.Subject)
	progress(Counting, 0)

	if err := r.addBallots(ctx, l, &q); err != nil {
		return nil, err
	}
	r.addBooks(l.Books(q.Subject), &q)
	r.Unreadable = l.Unreadable()
	r.Partial = q.Subject != record.ContentID{} || l.Open()
	if len(r.Books) == 0 && !slices.ContainsFunc(r.Ballots, Ballot.hasResult) {
		r.conclude(NoResult)
	}

	return r, r.addFiles(ctx, l, &q)
}

// addFiles compares the visitor's receipts and other copies with the ledger.
func (r *Report) addFiles(ctx context.Context, l *recount.Ledger, q *Request) error {
	for _, f := range q.Receipts {
		state, err := findReceipt(ctx, l, []byte(f.Text))
		if err != nil {
			return fmt.Errorf("look for %q: %w", f.Name, err)
		}
		r.addReceipt(f, state, q.Subject)
	}

	for _, c := range q.Copies {
		state, err := findCopy(ctx, l, c.Entries)
		if err != nil {
			return fmt.Errorf("compare with %q: %w", c.Name, err)
		}
		r.addCopy(c.Name, state)
	}
	return nil
}

// progressReader reports how much of a file has been read.
type progressReader struct {
	file     *bytes.Reader
	stage    Stage
	progress Progress
}

func (r *progressReader) Read(p []byte) (int, error) {
	r.progress(r.stage, 1-float64(r.file.Len())/float64(max(1, r.file.Size())))
	return r.file.Read(p)
}
