package books

import (
	"cmp"
	"maps"
	"slices"
	"sort"
	"strings"
	"unicode"

	"pyvnode/ledger/record"
)

// calendar holds the bookings of a resource that were not cancelled. If two bookings of an item
// overlap, the one written first wins.
type calendar struct {
	items map[string]timeline // by [itemKey]
	byID  map[record.ContentID]*Booked
}

func newCalendar() *calendar {
	return &calendar{items: map[string]timeline{}, byID: map[record.ContentID]*Booked{}}
}

// timeline is the bookings of one item. They do not overlap, so their starts and their ends are both sorted.
type timeline []*Booked

// during returns the range of the bookings that overlap b. If it is empty, b belongs at first.
func (t timeline) during(b *Booked) (first, end int) {
	first = sort.Search(len(t), func(i int) bool { return t[i].Until > b.Since })
	end = sort.Search(len(t), func(i int) bool { return t[i].Since >= b.Until })
	return first, end
}

// itemKey is equal for the names that [strings.EqualFold] takes for equal.
func itemKey(what string) string {
	return strings.Map(func(r rune) rune {
		least := r
		for other := unicode.SimpleFold(r); other != r; other = unicode.SimpleFold(other) {
			least = min(least, other)
		}
		return least
	}, what)
}

func (c *calendar) add(b *Booked) {
	key := itemKey(b.What)
	if first, end := c.items[key].during(b); first == end {
		c.items[key] = slices.Insert(c.items[key], first, b)
		c.byID[b.ID] = b
	}
}

func (c *calendar) cancel(id record.ContentID) {
	if b := c.byID[id]; b != nil {
		key := itemKey(b.What)
		first, end := c.items[key].during(b)
		c.items[key] = slices.Delete(c.items[key], first, end)
		delete(c.byID, id)
	}
}

// conflict returns the earliest booking that rules out a new one, or nil. Besides the bookings of the same
// item, those of other holders count if either names no item. [calendar.add] does not check that, so that
// the bookings that earlier releases accepted stay in the calendar.
func (c *calendar) conflict(b *Booked) (earliest *Booked) {
	own := itemKey(b.What)
	keys := []string{own, ""}
	if own == "" {
		keys = slices.Collect(maps.Keys(c.items))
	}
	for _, key := range keys {
		first, end := c.items[key].during(b)
		for _, other := range c.items[key][first:end] {
			if key == own || other.Holder != b.Holder {
				earliest = earlierBooking(earliest, other)
			}
		}
	}
	return earliest
}

// find returns the earliest booking whose ID starts with a prefix, or nil.
func (c *calendar) find(prefix string) (earliest *Booked) {
	for id, b := range c.byID {
		if Names(prefix, id, "") {
			earliest = earlierBooking(earliest, b)
		}
	}
	return earliest
}

// all returns the bookings, sorted by start time.
func (c *calendar) all() []Booked {
	all := make([]Booked, 0, len(c.byID))
	for _, b := range slices.SortedFunc(maps.Values(c.byID), compareBookings) {
		all = append(all, *b)
	}
	return all
}

func compareBookings(a, b *Booked) int {
	return cmp.Or(strings.Compare(a.Since, b.Since), strings.Compare(a.What, b.What))
}

// earlierBooking returns the earlier of two bookings, of which the first may be nil.
func earlierBooking(a, b *Booked) *Booked {
	if a != nil && compareBookings(a, b) <= 0 {
		return a
	}
	return b
}
