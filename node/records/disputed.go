package records

import (
	"context"
	"sync"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
)

// disputedIndex finds the disputed entries that the frontier covers. The store indexes only those
// that arrived before the evidence, which differs between nodes with the same digest.
type disputedIndex struct {
	mu   sync.Mutex
	keys map[ledger.Hash]recordKeys // by entry hash
}

// recordKeys are the names by which a record is looked up.
type recordKeys struct {
	header  uuid.UUID
	content record.ContentID
	valid   bool // a disputed entry's record is not checked when it is stored
}

// find returns the disputed entries of s that match ref.
func (x *disputedIndex) find(ctx context.Context, s *store.Store, ref Reference) (found []*store.Stored, err error) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.keys == nil {
		x.keys = map[ledger.Hash]recordKeys{}
	}
	held := s.Held()
	for _, evidence := range s.Evidence() {
		for _, c := range held.Cited(evidence.Origin()) {
			at := store.Ref{Origin: c.Origin, Seq: c.Seq}
			keys, known := x.keys[c.Hash]
			if known && !keys.match(ref, at) {
				continue
			}
			e, err := s.Exact(ctx, at, c.Hash)
			if err != nil {
				return nil, err
			}
			stored := &store.Stored{Entry: e}
			_, content, invalid := ContentOf(stored)
			keys = recordKeys{e.Header.RecordUUID, content, invalid == nil}
			if x.keys[c.Hash] = keys; keys.match(ref, at) {
				found = append(found, stored)
			}
		}
	}
	return found, nil
}

func (k recordKeys) match(ref Reference, at store.Ref) bool {
	return k.valid && (ref.Place != nil && *ref.Place == at || ref.Content != nil && *ref.Content == k.content || ref.Header != nil && *ref.Header == k.header)
}
