package books

import (
	"fmt"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/core/records"
)

// The rules cannot look into another network when they count a transaction, so a transaction cannot
// name an earlier network's gift as its source. Such a gift is booked as an ordinary one. Its field
// "adopts" names the gift for readers, and the writer's node uses that to book the gift only once.

// inboxItem is a payment or gift that waits for a book.
type inboxItem struct {
	book.Incoming
	ended ledger.Hash // the gift's network, if that is earlier than the book's
	// content is the gift's content ID. It is set only for a gift of an earlier network.
	content record.ContentID
	// shadowed means that a newer network has a gift at the same ORIGIN/SEQ.
	shadowed bool
	mayBe    string // see [BookIncoming.MayBe]
}

// isNamed reports whether name is the item's place, or a prefix of its entry's hash.
func (in *inboxItem) isNamed(name string) bool {
	at := store.Ref{Origin: in.Place.Origin, Seq: in.Place.Seq}
	byHash := len(name) >= records.MinPrefix && strings.HasPrefix(in.Place.Hash.String(), strings.ToLower(name))
	byPlace := name == fmt.Sprintf("%v/%d", at.Origin, at.Seq) && !in.shadowed
	byEarlierPlace := !in.ended.IsZero() && name == records.PlaceRef(in.ended, at)
	return byHash || byPlace || byEarlierPlace
}

// inbox returns the items that wait for the book: the gifts of earlier networks, oldest first, and then
// the items of its own.
func (v *bookView) inbox() []inboxItem {
	all := v.earlierGifts()
	if len(all) > 0 {
		adopted := v.adoptedGifts(all)
		all = slices.DeleteFunc(all, func(in inboxItem) bool {
			repeats := adopted[in.content]
			// Two parties may have stored the same gift, which is then listed only once.
			adopted[in.content] = adopted[in.content] || in.Backed
			return repeats || !in.Backed
		})
		v.guessTypedGifts(all)
	}
	for _, in := range v.Inbox() {
		all = append(all, inboxItem{Incoming: in})
	}
	return all
}

// earlierGifts returns all gifts of the networks before the book's, oldest first. It returns none for a
// view that lacks a part of the book's history, in which they may have been adopted.
func (v *bookView) earlierGifts() (all []inboxItem) {
	if v.shelf.Before == nil || v.link == nil {
		return nil
	}
	if lacksHistory := v.link.Joined != nil && v.Book == v.Unjoined(); lacksHistory {
		return nil
	}

	newer := map[store.Ref]bool{}
	for s := v.shelf; s != nil; s = s.Before {
		var gifts []inboxItem
		for content, gift := range s.Books.Gifts(s.Domain) {
			at := store.Ref{Origin: gift.Place.Origin, Seq: gift.Place.Seq}
			gifts = append(gifts, inboxItem{Incoming: gift, ended: s.Ended, content: content, shadowed: newer[at]})
			newer[at] = true
		}
		if s != v.shelf {
			all = append(gifts, all...)
		}
	}
	return all
}

// isEarlierGift reports whether an entry is a gift of an earlier network.
func (v *bookView) isEarlierGift(at book.Place) bool {
	return slices.ContainsFunc(v.earlierGifts(), func(in inboxItem) bool { return in.Place == at })
}

// adoptedGifts returns the content IDs of those gifts that the book holds, in any of its networks.
func (v *bookView) adoptedGifts(gifts []inboxItem) map[record.ContentID]bool {
	contents := make(map[book.Place]record.ContentID, len(gifts))
	for _, in := range gifts {
		contents[in.Place] = in.content
	}
	noted := v.notedGifts()
	adopted := map[record.ContentID]bool{}
	note := func(t book.Posted) {
		for _, gift := range noted[t.ID] {
			adopted[gift] = true
		}
		if t.Adopts != nil {
			adopted[*t.Adopts] = true
		}
		if t.Source != nil {
			adopted[contents[*t.Source]] = true
		}
	}

	// Search the predecessors that are not joined with this book too, because its opening balance
	// includes the gifts that they adopted.
	parts := []*bookView{v}
	for l := v.link; l.Older != nil; l = l.Older {
		if l.Joined == nil {
			parts = append(parts, &bookView{Book: l.Older.Shown()})
		}
	}
	for _, part := range parts {
		for i := range part.Transactions() {
			t := part.Transaction(i)
			if t.Reversed {
				continue
			}
			note(t)
			for earlier := range part.replaced(t.Replaces) { // a corrected copy may have lost the link
				note(earlier)
			}
		}
	}
	return adopted
}
