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
	"pyvnode/node/base/problem"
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

func TestSlowBooksFinishLoadingInBackground(t *testing.T) {
	t.Parallel()
	large := new(largeBooks)
	o := web.Options{Listen: "127.0.0.1:0", Genesis: new(ledger.Genesis), Log: slog.New(slog.DiscardHandler)}
	server, err := web.Listen(t.Context(), o, web.Site{Public: true, Languages: []language.Tag{language.English}})
	if err != nil {
		t.Fatal(err)
	}
	h := &Handlers{Site: &site.Site{Server: server}}
	late, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	if _, err := h.allProposals(late, large); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("allProposals returned %v, want DeadlineExceeded", err)
	}
	if err := server.Shutdown(); err != nil { // waits for background jobs
		t.Fatal(err)
	}
	if read := large.read.Load(); read != 1 {
		t.Errorf("the books were read completely %d times, want once", read)
	}
}
