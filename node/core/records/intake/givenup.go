package intake

import (
	"context"
	"errors"
	"fmt"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
)

// GivenUp identifies the entries that a node has gone on without: those of its own log that it wrote
// no later than Until, and that its ledger lacks. Until is zero if there are none.
type GivenUp struct {
	Origin ledger.Origin
	Until  time.Time
}

// RefuseGivenUp makes the importer i refuse the entries that the node gave up, unless the entries
// that they depend on are stored or in the same file. lookup is called for each import. Call
// RefuseGivenUp before i is used.
func (i *Importer) RefuseGivenUp(lookup func() GivenUp) { i.givenUp = &lookup }

// givenUpCheck keeps given-up entries from a store that cannot accept them. The store would take such
// an entry as proof that a newer copy of its log exists, and sign nothing until that copy arrives.
type givenUpCheck struct {
	GivenUp
	s       *store.Store
	read    map[ledger.Origin]seqRange // the part of each log that the file has supplied so far
	hasHole bool                       // an entry depends on one that is neither stored nor read
}

// seqRange is an inclusive range of sequence numbers.
type seqRange struct{ first, last uint64 }

func (i *Importer) newGivenUpCheck() *givenUpCheck {
	c := &givenUpCheck{s: i.s, read: map[ledger.Origin]seqRange{}}
	if i.givenUp != nil {
		c.GivenUp = (*i.givenUp)()
	}
	return c
}

// check returns an error if the next batch of a file has a given-up entry, and the file has a hole in
// or before that batch. The store accepts or rejects a batch as a whole.
func (c *givenUpCheck) check(ctx context.Context, batch []*ledger.Entry) error {
	if c.Until.IsZero() {
		return nil
	}
	for _, e := range batch {
		if err := c.follow(ctx, &e.Header); err != nil {
			return err
		}
	}
	if !c.hasHole {
		return nil
	}

	for _, e := range batch {
		if e.Header.Origin != c.Origin || ledger.EntryTime(&e.Header).After(c.Until) {
			continue
		}
		switch stored, err := c.isStored(ctx, e.Citation()); {
		case err != nil:
			return err
		case !stored:
			return givenUpError(e.Header.Seq)
		}
	}
	return nil
}

// follow looks for an entry's dependencies, and records that the file has supplied the entry.
func (c *givenUpCheck) follow(ctx context.Context, h *ledger.Header) error {
	if h.Seq > 0 {
		if err := c.require(ctx, ledger.Citation{Origin: h.Origin, Seq: h.Seq - 1, Hash: h.Prev}); err != nil {
			return err
		}
	}
	for _, cited := range h.Seen {
		if err := c.require(ctx, cited); err != nil {
			return err
		}
	}

	read, ok := c.read[h.Origin]
	if !ok {
		read.first = h.Seq
	}
	read.last = max(read.last, h.Seq)
	c.read[h.Origin] = read
	return nil
}

// require sets c.hasHole unless an entry is stored, or the file has supplied its position.
func (c *givenUpCheck) require(ctx context.Context, entry ledger.Citation) error {
	read, ok := c.read[entry.Origin]
	inFile := ok && read.first <= entry.Seq && entry.Seq <= read.last
	if c.hasHole || inFile {
		return nil
	}
	stored, err := c.isStored(ctx, entry)
	c.hasHole = !stored
	return err
}

func (c *givenUpCheck) isStored(ctx context.Context, entry ledger.Citation) (bool, error) {
	_, err := c.s.Exact(ctx, store.Ref{Origin: entry.Origin, Seq: entry.Seq}, entry.Hash)
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return false, fmt.Errorf("look for entry %d of %v: %w", entry.Seq, entry.Origin, err)
	}
	return err == nil, nil
}

func givenUpError(seq uint64) error {
	return problem.Refuse(problem.ClassBad, "missing-entry",
		"enter the records that you still need again, in the same way as the first time. The entries themselves "+
			"can return only together with the missing ones, and only if the node has written nothing since",
		"this node gave up entry %d of its log, and the file depends on entries that are missing", seq)
}
