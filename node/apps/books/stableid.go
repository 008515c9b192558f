package books

import (
	"slices"

	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// StableID identifies a book, an account or a fund across changes of parties, each of which gives it
// a new content ID. Private data is written under [StableID.First], and read under all
// [StableID.Aliases], because release 0.2.0 wrote under the ID that was current.
type StableID struct {
	aliases []record.ContentID // oldest first; never empty
}

// StableIDOf returns the stable ID for the current ID of b, or of one of its accounts or funds.
func (b *BookBalance) StableIDOf(id record.ContentID) StableID {
	if aliases := b.Aliases[id]; len(aliases) > 0 {
		return StableID{aliases}
	}
	return StableID{[]record.ContentID{id}}
}

// First returns the ID that never changes.
func (s StableID) First() record.ContentID { return s.aliases[0] }

// String returns [StableID.First] as text.
func (s StableID) String() string { return s.First().String() }

// Aliases returns all IDs, from the first to the current one. The caller must not modify the slice.
func (s StableID) Aliases() []record.ContentID { return s.aliases }

// Keys returns [StableID.Aliases] as text.
func (s StableID) Keys() []string {
	keys := make([]string, len(s.aliases))
	for i, id := range s.aliases {
		keys[i] = id.String()
	}
	return keys
}

// VaultKeys returns the IDs under which a vault can have entries of b: its aliases, and the books
// that it continues even if they are not shown as one book, since the donors are the same.
func (b *BookBalance) VaultKeys() []string {
	ids := slices.Concat(b.StableIDOf(b.ID).aliases, b.Before)
	if f := b.Forward; f != nil {
		ids = append(append(ids, f.Book), f.Earlier...)
	}
	keys := StableID{ids}.Keys()
	slices.Sort(keys)
	return slices.Compact(keys)
}

// RequireHistory returns an error while the node lacks an earlier ledger that holds a part of b. Its
// stable IDs and old transactions are unknown until then.
func (b *BookBalance) RequireHistory() error {
	if b.Forward == nil || !b.Forward.Incomplete {
		return nil
	}
	return problem.Refuse(problem.ClassFailure, problem.EarlierMissing,
		"try again once the running node has fetched it from a peer; or import another party's export",
		"this node lacks a ledger from before the parties changed, which holds a part of the book %q", b.Title)
}

// aliases returns the value of [BookBalance.Aliases].
func (v *bookView) aliases() (all map[record.ContentID][]record.ContentID) {
	for _, id := range append([]record.ContentID{v.Book.ID}, v.Made()...) {
		if ids := v.Aliases(id); len(ids) > 1 {
			if all == nil {
				all = map[record.ContentID][]record.ContentID{}
			}
			all[id] = ids
		}
	}
	return all
}
