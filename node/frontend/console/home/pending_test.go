package home

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"testing"

	"golang.org/x/text/language"

	"pyvnode/ledger"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

// largeBooks can be listed only by a caller without a deadline.
type largeBooks struct {
	books.Books
	read atomic.Int32
}

func (b *largeBooks) List(ctx context.Context, _ books.ListBooks, _ problem.Progress) ([]books.ListedBook, error) {
	if _, hurried := ctx.Deadline(); hurried {
		<-ctx.Done()
		return nil, ctx.Err()
	}
	b.read.Add(1)
	return nil, nil
}

// newHandlers returns handlers without a node. The caller shuts down their server.
func newHandlers(t *testing.T) *Handlers {
	t.Helper()
	o := web.Options{Listen: "127.0.0.1:0", Genesis: new(ledger.Genesis), Log: slog.New(slog.DiscardHandler)}
	server, err := web.Listen(t.Context(), o, web.Site{Public: true, Languages: []language.Tag{language.English}})
	if err != nil {
		t.Fatal(err)
	}
	return &Handlers{Site: &site.Site{Server: server}}
}

func TestNothingIsNeededOnlyAfterACompleteSearch(t *testing.T) {
	t.Parallel()
	h := newHandlers(t)
	defer func() { _ = h.Shutdown() }()
	search := func(ctx context.Context) (d overviewData) {
		var err error
		if d.Waiting, d.AllTasks, err = h.waitingFor(h.ExchangeFor(ctx, users.User{}), new(health.Status)); err != nil {
			t.Fatal(err)
		}
		return d
	}
	if !search(t.Context()).NothingNeeded() {
		t.Error("a complete search without tasks is not reported")
	}

	late, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	for name, d := range map[string]overviewData{
		"no search":   {},
		"a late one":  search(late),
		"a task":      {AllTasks: true, Waiting: make([]pendingTask, 1)},
		"one warning": {AllTasks: true, Warnings: make([]health.Warning, 1)},
	} {
		if d.NothingNeeded() {
			t.Errorf("nothing is needed after %s", name)
		}
	}
}

func TestSlowBooksFinishLoadingInBackground(t *testing.T) {
	t.Parallel()
	large := new(largeBooks)
	h := newHandlers(t)
	late, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	if _, err := h.allProposals(late, large); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("allProposals returned %v, want DeadlineExceeded", err)
	}
	if err := h.Shutdown(); err != nil { // waits for background jobs
		t.Fatal(err)
	}
	if read := large.read.Load(); read != 1 {
		t.Errorf("the books were read completely %d times, want once", read)
	}
}
