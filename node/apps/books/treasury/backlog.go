package treasury

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"reflect"

	"pyvnode/ledger/book"
	"pyvnode/ledger/durable"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
)

// BacklogDir holds a [Backlog] for each book, named by its stable ID. It is outside the vault, so that
// reports can warn while that is locked. Every use of the inbox updates it.
const BacklogDir = "waiting-lines"

// Backlog is the size of a book's inbox, and the result of the last [CheckStatements].
type Backlog struct {
	Lines   int        `json:"lines"`
	Since   book.Date  `json:"since,omitempty"`
	Doubled int        `json:"doubled,omitempty"`
	Gaps    []savedGap `json:"gaps,omitempty"`
}

// savedGap is a gap with the balance that closes it. Entries can be typed in while the vault is locked.
type savedGap struct {
	BalanceGap
	ClosedAt int64 `json:"closed_at"`
}

// OpenGaps returns the gaps that no entry has closed since they were found.
func (n Backlog) OpenGaps(b *books.BookBalance) (gaps []BalanceGap) {
	for _, g := range n.Gaps {
		if heldIn(b, g.Account, g.Asset) != g.ClosedAt {
			gaps = append(gaps, g.BalanceGap)
		}
	}
	return gaps
}

// heldIn returns an account's balance, with the bank's sign.
func heldIn(b *books.BookBalance, account string, asset book.Asset) (units int64) {
	for _, cell := range b.Balances {
		if cell.Account == account && cell.Asset == asset {
			n, _ := books.ParseBalance(asset, cell.Balance) // the book has formatted it
			units += n * books.SignOf(cell.Class)
		}
	}
	return units
}

func backlogFile(dir string, b *books.BookBalance) string {
	return filepath.Join(dir, BacklogDir, books.StableIDOf(b, b.ID).String()+".json")
}

// ReadBacklog returns a book's backlog in a data directory.
func ReadBacklog(dir string, b *books.BookBalance) (n Backlog, err error) {
	raw, err := durable.ReadFile(backlogFile(dir, b), 1<<20)
	if errors.Is(err, fs.ErrNotExist) {
		return n, nil
	}
	if err == nil {
		err = json.Unmarshal(raw, &n)
	}
	return n, err
}

// BacklogWarnings warns of waiting lines and gaps up to a date. An empty date means any.
func BacklogWarnings(dir string, b *books.BookBalance, until string) (all []string) {
	n, err := ReadBacklog(dir, b)
	if err != nil {
		return []string{"the count of waiting statement lines cannot be read; opening the inbox renews it"}
	}
	last, err := book.ParseDate(until)
	isDue := func(date book.Date) bool { return err != nil || date <= last }
	if n.Lines > 0 && isDue(n.Since) {
		all = append(all, fmt.Sprintf("%s in the inbox, the oldest from %v", problem.Plural(n.Lines, "statement line still waits", "statement lines still wait"), n.Since))
	}
	if n.Doubled > 0 {
		all = append(all, problem.Plural(n.Doubled, "imported entry", "imported entries")+" may be in the book twice, as the inbox shows")
	}
	for _, g := range n.OpenGaps(b) {
		if isDue(g.Date) || g.Agreed != 0 && isDue(g.Agreed+1) {
			all = append(all, "when last checked, "+g.String())
		}
	}
	return all
}

func (ix *bookIndex) saveBacklog() error {
	return ix.updateBacklog(func(n *Backlog) {
		*n = Backlog{Gaps: n.Gaps}
		for _, a := range ix.own {
			n.Doubled += len(a.doubled)
			for _, l := range a.waiting {
				if l.Matched == nil {
					n.Lines++
					n.Since = min(cmp.Or(n.Since, l.Date), l.Date)
				}
			}
		}
	})
}

// saveGaps finds and saves each account's first gap. It needs an index of the whole book.
func (ix *bookIndex) saveGaps(ctx context.Context) (gaps []BalanceGap, err error) {
	var saved []savedGap
	for _, a := range ix.own {
		g, err := ix.firstGap(ctx, a)
		if err != nil {
			return nil, err
		}
		if g == nil {
			continue
		}
		off, err := books.ParseBalance(g.Asset, g.Off)
		if err != nil {
			return nil, err
		}
		gaps = append(gaps, *g)
		saved = append(saved, savedGap{*g, heldIn(ix.balance, g.Account, g.Asset) + off})
	}
	return gaps, ix.updateBacklog(func(n *Backlog) { n.Gaps = saved })
}

func (ix *bookIndex) updateBacklog(change func(*Backlog)) error {
	was, unreadable := ReadBacklog(ix.Vault.DataDir(), ix.balance)
	n := was
	change(&n)
	if unreadable == nil && reflect.DeepEqual(was, n) {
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
