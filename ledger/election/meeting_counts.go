package election

// ItemCounts looks up the counts of a meeting's items, and assembles the meeting's [Proceedings] from
// them. A recount, a running node and a summary differ only in which entries their lookups can see.
type ItemCounts struct {
	// Closed returns the result of an item's valid close, or nil if it has none.
	Closed func(item *Item) (*Result, error)
	// Decisions returns the decisions about a result that count up to an entry, or all of them if upTo
	// is nil.
	Decisions func(r *Result, upTo *Place) ([]Decision, error)
	// Cached is optional. It returns an item's disposal from a cache, and calls compute on a miss.
	Cached func(item *Item, compute func() (Disposal, *Result, error)) (Disposal, error)
}

// Proceedings returns the effects that the opened items of a meeting have on each other.
func (c ItemCounts) Proceedings(items []Item) (*Proceedings, error) {
	return NewProceedings(items, func(i int) (Disposal, error) { return c.Disposal(&items[i]) })
}

// Disposal returns what became of an opened item. It counts the item only if the chair has closed it.
func (c ItemCounts) Disposal(item *Item) (Disposal, error) {
	if item.Closing == nil || item.Stopped {
		return item.Disposal(nil, nil)
	}

	compute := func() (Disposal, *Result, error) {
		r, err := c.Closed(item)
		if err != nil {
			return Disposal{}, nil, err
		}

		d, err := item.Disposal(r, func(upTo *Place) ([]Decision, error) { return c.Decisions(r, upTo) })
		return d, r, err
	}
	if c.Cached != nil {
		return c.Cached(item, compute)
	}

	d, _, err := compute()
	return d, err
}
