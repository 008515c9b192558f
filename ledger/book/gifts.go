package book

import (
	"iter"

	"pyvnode/ledger/record"
)

// Gifts yields the gifts that original clients recorded in a domain, with their content IDs. Unlike
// [Book.Inbox], it includes those that a book has adopted.
func (b *Books) Gifts(d *Domain) iter.Seq2[record.ContentID, Incoming] {
	return func(yield func(record.ContentID, Incoming) bool) {
		for _, i := range b.incoming {
			e := &b.events[i]
			gift, ok := e.body.(*Unbooked)
			if !ok || !d.Counts(e.id) {
				continue
			}
			if !yield(e.content, Incoming{Place: b.place(i), Unbooked: gift, Backed: d.Backed(e.id)}) {
				return
			}
		}
	}
}
