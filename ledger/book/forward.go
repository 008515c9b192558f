package book

import (
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// BroughtForward declares that a book continues one from an earlier network, whose balances appear
// here as transactions of type [Opening]. Nodes do not need the earlier ledger to evaluate the
// book, but anyone who has it can compare the two.
type BroughtForward struct {
	Network ledger.Hash
	Book    record.ContentID
	UpTo    Place // the last entry that changed the earlier book
}

// OpeningCompared attests that a party checked a book's opening balances against its own copy of
// the earlier ledger and found them correct.
type OpeningCompared struct{ Of record.ContentID } // the content ID of the [BroughtForward] note

// Forward describes a book's predecessor in an earlier network, and the parties that verified the
// opening balances.
type Forward struct {
	ID record.ContentID // of the note
	*BroughtForward
	ComparedBy []ledger.Origin
}

// Forward returns the book's predecessor in an earlier network, or nil. Only the writer's first
// such note counts.
func (v *Book) Forward() *Forward {
	for id, note := range v.Unjoined().Notes() {
		if of, ok := note.(*BroughtForward); ok {
			return &Forward{id, of, v.comparedBy(id)}
		}
	}
	return nil
}

// comparedBy returns the parties that verified the opening balances, in the order of their notes.
func (v *Book) comparedBy(forward record.ContentID) (all []ledger.Origin) {
	b := v.books
	for _, i := range b.notes[v.ID] {
		e := &b.events[i]
		who := b.g.Origin(e.id)
		if c, ok := e.body.(*OpeningCompared); ok && c.Of == forward && who != v.def.Writer && v.domain.Counts(e.id) && !slices.Contains(all, who) {
			all = append(all, who)
		}
	}
	return all
}
