package treasury

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"pyvnode/ledger/book"
	"pyvnode/ledger/durable"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
)

// BacklogDir holds a [Backlog] for each book, named by its stable ID. It is outside the vault, so that
// reports can warn while that is locked. Every use of the inbox updates it.
const BacklogDir = "waiting-lines"

// Backlog is the size of a book's inbox.
type Backlog struct {
	Lines int       `json:"lines"`
	Since book.Date `json:"since,omitempty"`
}

func backlogFile(dir string, b *books.BookBalance) string {
	return filepath.Join(dir, BacklogDir, books.StableIDOf(b, b.ID).String()+".json")
}

// ReadBacklog returns a book's backlog in a data directory.
func ReadBacklog(dir string, b *books.BookBalance) (n Backlog, err error) {
	raw, err := durable.ReadFile(backlogFile(dir, b), 1<<10)
	if errors.Is(err, fs.ErrNotExist) {
		return n, nil
	}
	if err == nil {
		err = json.Unmarshal(raw, &n)
	}
	return n, err
}

// BacklogWarnings warns if lines up to a date are waiting. An empty date means any.
func BacklogWarnings(dir string, b *books.BookBalance, until string) []string {
	n, err := ReadBacklog(dir, b)
	if err != nil {
		return []string{"the count of waiting statement lines cannot be read; opening the inbox renews it"}
	}
	if last, err := book.ParseDate(until); n.Lines == 0 || err == nil && last < n.Since {
		return nil
	}
	return []string{fmt.Sprintf("%s in the inbox, the oldest from %v", problem.Plural(n.Lines, "statement line still waits", "statement lines still wait"), n.Since)}
}

func (ix *bookIndex) saveBacklog() error {
	var n Backlog
	for _, a := range ix.own {
		for _, l := range a.waiting {
			if l.Matched == nil {
				n.Lines++
				n.Since = min(cmp.Or(n.Since, l.Date), l.Date)
			}
		}
	}
	if was, err := ReadBacklog(ix.Vault.DataDir(), ix.balance); err == nil && was == n {
		return nil
	}

	raw, err := json.Marshal(n)
	if err != nil {
		return err
	}
	file := backlogFile(ix.Vault.DataDir(), ix.balance)
	if err := durable.MkdirAll(filepath.Dir(file)); err != nil {
		return err
	}
	return durable.WriteFile(file, raw, 0o600)
}

// WithBacklog returns books whose reports and closings of periods have [BacklogWarnings].
func WithBacklog(b books.Books, dir string) books.Books { return backlogBooks{b, dir} }

type backlogBooks struct {
	books.Books
	dir string
}

func (b backlogBooks) warnings(ctx context.Context, name, until string) ([]string, error) {
	balance, err := b.Balance(ctx, books.BookQuestion{Book: name}, nil)
	if err != nil || b.dir == "" {
		return nil, err
	}
	return BacklogWarnings(b.dir, balance, until), nil
}

// Report implements [books.Reader].
func (b backlogBooks) Report(ctx context.Context, q books.ReportQuestion, p problem.Progress) (*books.BookReport, error) {
	out, err := b.Books.Report(ctx, q, p)
	if err != nil {
		return nil, err
	}

	waiting, err := b.warnings(ctx, q.Book, out.Until.String())
	for _, text := range waiting {
		out.Warnings = append(out.Warnings, text)
		if out.Annual != nil {
			out.Annual.Concerns = append(out.Annual.Concerns, books.Sentence(text))
		}
	}
	return out, err
}

// Search implements [books.Searcher].
func (b backlogBooks) Search(ctx context.Context, q books.EntriesQuestion, p problem.Progress) (*books.BookEntries, error) {
	return books.Search(ctx, b.Books, q, p)
}

// Act implements [books.Books].
func (b backlogBooks) Act(ctx context.Context, a books.BookAct, p problem.Progress) (*books.BookActed, error) {
	out, err := b.Books.Act(ctx, a, p)
	if err != nil || a.Close == "" {
		return out, err
	}

	waiting, err := b.warnings(ctx, a.Book, a.Close)
	for _, text := range waiting {
		out.Warnings = append(out.Warnings, text+". Lines cannot be booked once their period is closed")
	}
	return out, err
}
