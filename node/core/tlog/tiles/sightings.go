package tiles

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/node/core/records"
)

// Limits on the search in one cosigner's log. They keep a receipt fast in a ledger of any size.
const (
	maxScanned = 50_000 // entries of the cosigner
	maxCited   = 1_000  // cited entries, each of which takes a random read
)

// Sightings returns each cosigner's first sighting of an entry in this or an earlier network. It
// leaves out the entry's writer, and any cosigner whose sighting it does not find. The result is not
// nil, even if it is empty. In a private network, it has the first sightings that reveal no other
// record, which can be much later.
func (l *Logs) Sightings(ctx context.Context, network ledger.Hash, at records.Place) ([]proof.Sighting, error) {
	in, err := l.in(network.String())
	if err != nil {
		return nil, err
	}
	e, err := in.store.Exact(ctx, store.Ref{Origin: at.Origin, Seq: at.Seq}, at.Hash)
	if err != nil {
		return nil, err
	}

	// A network that has become private also hides its earlier ledgers.
	g := in.store.Genesis()
	search := sightingSearch{logs: in, entry: e, private: g.Private || l.store.Genesis().Private}

	found := []proof.Sighting{}
	for _, cosigner := range g.Cosigners {
		if cosigner == at.Origin || len(found) == proof.MaxSightings {
			continue
		}
		s, err := search.find(ctx, cosigner)
		if err != nil {
			return nil, fmt.Errorf("search the log of %s for a sighting: %w", g.Parties.Of(cosigner), err)
		}
		if s != nil {
			found = append(found, *s)
		}
	}
	return found, nil
}

// sightingSearch finds the sightings of one entry.
type sightingSearch struct {
	logs    *Logs // of the entry's network
	entry   *ledger.Entry
	private bool
}

// find returns a cosigner's first sighting, or nil.
//
// Only the first citation at or beyond the entry's position is tried. If it is of another branch of
// the writer's log, so are all later ones, because citing two branches freezes the cosigner's log.
func (q *sightingSearch) find(ctx context.Context, cosigner ledger.Origin) (*proof.Sighting, error) {
	citing, cited, err := q.firstCitation(ctx, cosigner)
	if err != nil || citing == nil {
		return nil, err
	}

	s := &proof.Sighting{Citing: citing}
	if cited.Header.Seq > q.entry.Header.Seq {
		s.Cited = cited
		s.Path, err = q.pathTo(ctx, cited)
	}
	if errors.Is(err, store.ErrNotFound) { // the disputed entry states the root of no branch
		return nil, nil
	}
	if err != nil {
		return nil, err
	}

	if holds := s.Verify(q.logs.store.Genesis(), q.entry) == nil; !holds {
		return nil, nil
	}
	return s, nil
}

// firstCitation returns a cosigner's first entry that cites the writer's log at or beyond the entry's
// position, and the entry that it cites. It returns nil if it finds none that it may reveal.
func (q *sightingSearch) firstCitation(ctx context.Context, cosigner ledger.Origin) (citing, cited *ledger.Entry, err error) {
	s := q.logs.store
	h := &q.entry.Header

	// Disputed entries are left out, because a thief of the cosigner's key may have signed them.
	size := s.Held().Undisputed(cosigner)
	from, err := firstAbove(ctx, s, cosigner, size, h.Height)
	if err != nil {
		return nil, nil, err
	}

	reachesEntry := func(c ledger.Citation) bool { return c.Origin == h.Origin && c.Seq >= h.Seq }
	lookups := 0
	for citing, err := range s.Log(ctx, cosigner, from, min(size, from+maxScanned)) {
		if err != nil {
			return nil, nil, err
		}
		i := slices.IndexFunc(citing.Header.Seen, reachesEntry)
		if i < 0 || !q.mayReveal(citing) {
			continue
		}

		c := citing.Header.Seen[i]
		cited, err := s.Exact(ctx, store.Ref{Origin: c.Origin, Seq: c.Seq}, c.Hash)
		if err != nil {
			return nil, nil, err
		}
		if q.mayReveal(cited) {
			return citing, cited, nil
		}
		if lookups++; lookups == maxCited {
			break
		}
	}
	return nil, nil, nil
}

// mayReveal reports whether a receipt may include the header of e. A header shows its record's kind,
// and a hash against which the content can be guessed. Witness entries have no content.
func (q *sightingSearch) mayReveal(e *ledger.Entry) bool {
	return !q.private || e.Header.Kind == ledger.KindWitness || e.Hash == q.entry.Hash
}

// pathTo returns the inclusion proof of the entry's position in the root of a later entry.
func (q *sightingSearch) pathTo(ctx context.Context, later *ledger.Entry) ([]ledger.Hash, error) {
	h := &later.Header
	b, err := q.logs.branchOf(ctx, proof.Checkpoint{Origin: h.Origin, Size: h.Seq, Root: h.Root})
	if err != nil {
		return nil, err
	}
	return b.nodes.Inclusion(q.entry.Header.Seq, h.Seq, b.leaves(ctx))
}

// firstAbove bisects the first size entries of a log, and returns the position of the first one above
// a height, or size. An entry is higher than all that it cites, and heights rise within a log.
func firstAbove(ctx context.Context, s *store.Store, o ledger.Origin, size, height uint64) (uint64, error) {
	low, high := uint64(0), size
	for low < high {
		middle := low + (high-low)/2
		e, err := s.Get(ctx, store.Ref{Origin: o, Seq: middle})
		if err != nil {
			return 0, err
		}
		if e.Header.Height > height {
			high = middle
		} else {
			low = middle + 1
		}
	}
	return low, nil
}
