package console

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"

	"pyvnode/node/books"
	"pyvnode/node/problem"
	"pyvnode/node/records/intake"
)

// largeBooks are books that are only ever read to their end by somebody who does not give up.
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

type nodeWithBooks struct {
	auditedNode
	books books.Books
}

func (n *nodeWithBooks) Books(*intake.Writer) books.Books { return n.books }

// TestLargeBooksAreRead: books that take longer than the overview waits are read in the background.
func TestLargeBooksAreRead(t *testing.T) {
	t.Parallel()
	large := new(largeBooks)
	o := Options{Node: &nodeWithBooks{books: large}}
	t.Cleanup(func() { // after the server has stopped, which waits for its background
		if read := large.read.Load(); read != 1 {
			t.Errorf("the books were read to their end %d times, want once", read)
		}
	})
	c := &console{Server: listen(t, o).Server, Options: o}
	late, cancel := context.WithTimeout(t.Context(), 0)
	defer cancel()
	if _, err := c.allProposals(late, large); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("the overview got %v, want it to give up", err)
	}
}
