package store

import (
	"context"
	"crypto/sha256"
	"encoding/binary"
	"maps"
	"slices"
	"sync"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// indexPatch is the difference between the on-disk indexes of one kind and a [Catalog].
//
// The store does not record when a side-branch entry arrived. It is listed before its anchor: the
// first indexed entry that is higher than it. That is about where other nodes have it, and is the
// same after a restart.
type indexPatch struct {
	dropped []uint64         // sorted index positions of the entries to remove
	side    []*DisputedEntry // the entries to insert, in canonical order
	digest  ledger.Hash      // of both

	byHeader  map[uuid.UUID][]*DisputedEntry
	byContent map[record.ContentID][]*DisputedEntry

	mu       sync.Mutex
	anchors  []uint64 // index positions of the anchors found so far; anchors[i] belongs to side[i]
	searched uint64   // the remaining anchors are not below this index position
}

// noPatch is the patch of every kind that no freeze affects.
var noPatch indexPatch

// newIndexPatches returns the patches that frozen logs need, by kind.
func newIndexPatches(logs map[ledger.Origin]*disputedLog) map[string]*indexPatch {
	patches := map[string]*indexPatch{}
	patchOf := func(kind string) *indexPatch {
		if patches[kind] == nil {
			patches[kind] = new(indexPatch)
		}
		return patches[kind]
	}

	for _, l := range logs {
		for kind, positions := range l.dropped {
			p := patchOf(kind)
			p.dropped = append(p.dropped, positions...)
		}
		for _, d := range l.entries {
			if d.side {
				p := patchOf(d.Kind)
				p.side = append(p.side, d)
			}
		}
	}

	for _, p := range patches {
		p.finish()
	}
	return patches
}

// finish sorts the patch, and computes its lookup tables and digest.
func (p *indexPatch) finish() {
	slices.Sort(p.dropped)
	slices.SortFunc(p.side, (*DisputedEntry).Compare)

	var encoded []byte
	for _, position := range p.dropped {
		encoded = binary.BigEndian.AppendUint64(encoded, position)
	}

	p.byHeader = map[uuid.UUID][]*DisputedEntry{}
	p.byContent = map[record.ContentID][]*DisputedEntry{}
	for _, d := range p.side {
		p.byHeader[d.Header] = append(p.byHeader[d.Header], d)
		p.byContent[d.content] = append(p.byContent[d.content], d)
		encoded = append(encoded, d.Hash[:]...)
	}
	p.digest = sha256.Sum256(encoded)
}

// count returns the number of entries in the catalog, given the number in the index.
func (p *indexPatch) count(indexed uint64) uint64 {
	return indexed - uint64(len(p.dropped)) + uint64(len(p.side))
}

// find returns the index of an entry in p.side.
func (p *indexPatch) find(e ledger.Citation) (i int, found bool) {
	if len(p.side) == 0 {
		return 0, false
	}
	return slices.BinarySearchFunc(p.side, &DisputedEntry{Citation: e}, (*DisputedEntry).Compare)
}

// findAnchors searches the index up to a position, and returns all anchors that are known then.
func (p *indexPatch) findAnchors(ctx context.Context, s *Store, indexed uint64) ([]uint64, error) {
	if len(p.side) == 0 {
		return nil, nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()

	for len(p.anchors) < len(p.side) && p.searched < indexed {
		to := min(indexed, p.searched+RangeEntries)
		entries, err := s.candidateAnchors(ctx, p.side[len(p.anchors)], p.searched, to)
		if err != nil {
			return nil, err
		}

		for _, e := range entries {
			for len(p.anchors) < len(p.side) && p.side[len(p.anchors)].Height < e.Header.Height {
				p.anchors = append(p.anchors, e.Position)
			}
		}
		p.searched = to
	}
	return p.anchors, nil
}

// candidateAnchors returns the entries of d's kind with from ≤ index position < to, or none if none of
// them is higher than d. Heights increase within a log, so it first reads only the last of each log.
func (s *Store) candidateAnchors(ctx context.Context, d *DisputedEntry, from, to uint64) ([]*Stored, error) {
	refs, err := s.Arrivals(ctx, d.Kind, from, to)
	if err != nil {
		return nil, err
	}

	last := map[ledger.Origin]Ref{}
	for _, ref := range refs {
		last[ref.Origin] = ref
	}
	highest, err := s.GetAll(ctx, slices.Collect(maps.Values(last)))
	if err != nil || !slices.ContainsFunc(highest, func(e *Stored) bool { return e.Header.Height > d.Height }) {
		return nil, err
	}
	return s.GetAll(ctx, refs)
}
