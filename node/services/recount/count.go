package recount

import (
	"context"
	"io"
	"os"
	"slices"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/ledger/recount"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// counted holds the results of a recount, without the entries behind them.
type counted struct {
	ballots   []recount.Ballot
	books     []recount.Book
	verified  []ledger.Hash // see [recount.Options]
	open      bool          // see [recount.Ledger.Open]
	uncounted []recount.Uncounted
	malformed int // the number of unreadable definitions that are not in uncounted
}

// count recounts an entry file or, if file is empty, an export of r.
func count(ctx context.Context, r *records.Reader, file string, p problem.Progress) (*counted, error) {
	if all := r.Ledgers(ctx); file == "" && !slices.ContainsFunc(all, mayHaveDefinitions) {
		return &counted{open: slices.ContainsFunc(all, func(l *records.Reader) bool { return l.Genesis().Open })}, nil
	}

	var (
		c          counted
		mu         sync.Mutex // guards c.verified
		everything record.ContentID
		checks     int
	)
	l, err := load(ctx, r, file, recount.Options{
		Progress: func(entries uint64) {
			p.Tell(problem.Work{What: "recounting", Unit: "entries", Done: entries})
		},
		Verified: func(id ledger.Hash) {
			mu.Lock()
			defer mu.Unlock()
			c.verified = append(c.verified, id)
			p.Counting(uint64(min(len(c.verified), checks)), uint64(checks))
		},
	})
	if err != nil {
		return nil, err
	}

	checks = l.SlowChecks(everything)
	if c.ballots, err = l.Ballots(ctx, everything); err != nil {
		return nil, err
	}
	c.books = l.Books(everything)
	c.open = l.Open()
	c.uncounted = l.Uncounted()
	c.malformed = l.Unreadable() - len(c.uncounted)
	return &c, nil
}

// mayHaveDefinitions reports whether a ledger may define a ballot or book. If none does, there is no need to
// read the entries. The audit has verified the number of records of each kind, but those numbers leave out
// the side branches of a fork.
func mayHaveDefinitions(r *records.Reader) bool {
	s := r.Store()
	return s.Count(election.KindBallot) > 0 || s.Count(book.Kind) > 0 || len(s.Evidence()) > 0
}

func load(ctx context.Context, r *records.Reader, file string, o recount.Options) (*recount.Ledger, error) {
	if file != "" {
		f, err := os.Open(file)
		if err != nil {
			return nil, err
		}
		defer func() { _ = f.Close() }()
		return recount.Read(ctx, f, o)
	}

	exported, w := io.Pipe()
	var exporting sync.WaitGroup
	exporting.Go(func() {
		_, err := r.ExportChain(ctx, w, nil)
		_ = w.CloseWithError(err)
	})
	defer exporting.Wait()
	defer func() { _ = exported.Close() }() // ends the export if the recount stops early
	return recount.Read(ctx, exported, o)
}
