package books

import (
	"context"

	"pyvnode/ledger"
	"pyvnode/ledger/book/bookshelf"
	"pyvnode/ledger/book/livebook"
	"pyvnode/ledger/handover"
	"pyvnode/node/core/records"
)

// RoleChange is a change of a book's roles at a change of parties.
type RoleChange = bookshelf.RoleChange

// PlannedRoles describes how a proposed change of parties affects a book.
type PlannedRoles struct {
	BookName
	Changes []RoleChange `json:"changes"`
	Ignored string       `json:"ignored,omitempty"` // why an assignment in the terms has no effect
}

// PlanRoles returns the books whose roles the terms would change, or try to, in the successor next.
func PlanRoles(ctx context.Context, r *records.Reader, follows *livebook.Books, terms *handover.Terms, next *ledger.Genesis) (all []PlannedRoles, err error) {
	k := &Local{reader: r, live: follows}
	names := ledger.Parties{} // a party that is only renamed keeps its roles
	for _, o := range r.Genesis().Named() {
		names[o] = r.Genesis().Parties[o]
		if key := terms.KeyOf(o); next.Names(key) {
			names[o] = next.Parties.Of(key)
		}
	}
	err = k.shelves(ctx, nil, func(now *bookshelf.Shelf) error {
		for s := now; s != nil; s = s.Before {
			for _, b := range s.All() {
				if _, carried := now.Carried(b.ID, s); (s != now && carried != nil) || len(b.Successors()) > 0 {
					continue
				}
				before, _ := now.RolesFor(b, s)
				after, ignored := before.After(now.IDInTerms(terms, b, s), terms, next)
				planned := PlannedRoles{BookName: viewOf(s, b).BookName, Changes: before.ChangesTo(after, names, next.Parties)}
				if ignored != nil {
					planned.Ignored = ignored.Error()
				}
				if len(planned.Changes) > 0 || ignored != nil {
					all = append(all, planned)
				}
			}
		}
		return nil
	})
	return all, err
}
