package report

import (
	"cmp"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
)

// Clearing knows when the transactions of a book appeared on its accounts' statements.
type Clearing struct {
	v          *book.Book
	reversedBy map[int]int
	original   map[int]int                    // the first version of each transaction that replaces another
	notes      map[clearingKey][]clearingNote // in log order

	allocations map[int][]allocation // by the payment's first version, in log order
}

type clearingKey struct {
	account  record.ContentID
	original int
}

type clearingNote struct {
	date       book.Date
	assertions int // the number of assertions that precede the note
}

// ClearingOf reads a book's corrections, and its [book.Cleared] and [book.Allocation] notes.
func ClearingOf(v *book.Book) *Clearing {
	c := &Clearing{v: v, reversedBy: map[int]int{}, original: map[int]int{}, notes: map[clearingKey][]clearingNote{}}
	for i := range v.Transactions() {
		switch t := v.Body(i); {
		case t.Type == book.Correction:
			c.reversedBy[c.subject(i)] = i
		case t.Replaces != nil: // the rules do not check this link
			if of, ok := v.FindID(*t.Replaces); ok && of < i && v.Transaction(of).Reversed {
				c.original[i] = c.Original(of)
			}
		}
	}

	for note, assertions := range v.Clearings() {
		if of, ok := v.FindID(note.Of); ok {
			key := clearingKey{note.Account, c.Original(of)}
			c.notes[key] = append(c.notes[key], clearingNote{note.Date, assertions})
		}
	}
	c.readAllocations()
	return c
}

// Original returns the number of a transaction's first version.
func (c *Clearing) Original(transaction int) int {
	if first, ok := c.original[transaction]; ok {
		return first
	}
	return transaction
}

// subject returns the transaction that a correction reverses, and any other transaction itself.
func (c *Clearing) subject(transaction int) int {
	if t := c.v.Body(transaction); t.Type == book.Correction {
		transaction, _ = c.v.FindID(*t.Target) // an accepted correction's target exists
	}
	return transaction
}

// Date returns the day on which a transaction cleared in an account, or 0 if it has not, and whether a
// note says so. A correction clears with its target, because the bank saw neither.
func (c *Clearing) Date(transaction int, account record.ContentID) (date book.Date, noted bool) {
	transaction = c.subject(transaction)
	if notes := c.notes[clearingKey{account, c.Original(transaction)}]; len(notes) > 0 {
		return notes[len(notes)-1].date, true
	}
	return dayOf(c.v.Body(transaction)), false
}

// dayOf returns the day on which a transaction's money moved.
func dayOf(t *book.Transaction) book.Date { return cmp.Or(t.Happened, t.Date) }

// Posting is a transaction's net effect on one account, across funds.
type Posting struct {
	Transaction int
	Day         book.Date
	Cleared     book.Date // 0 if it has not cleared
	Units       int64

	// reversedBy is the number of the correction that reversed the posting, or 0 if none did.
	// Transaction 0 is never a correction.
	reversedBy int
	noted      bool
}

// Reversed reports whether a correction has cancelled the posting.
func (p *Posting) Reversed() bool { return p.reversedBy != 0 }

// Postings returns the postings of the selected accounts in log order. Corrections have none.
func (c *Clearing) Postings(selected func(record.ContentID) bool) map[record.ContentID][]Posting {
	lists := map[record.ContentID]*[]Posting{}
	for id := range c.v.Accounts() {
		if selected(id) {
			lists[id] = new([]Posting)
		}
	}

	post := func(i int, account record.ContentID, units int64) {
		list := lists[account]
		if list == nil {
			return
		}
		if n := len(*list); n > 0 && (*list)[n-1].Transaction == i {
			(*list)[n-1].Units += units
			return
		}
		p := Posting{Transaction: i, Day: dayOf(c.v.Body(i)), Units: units, reversedBy: c.reversedBy[i]}
		p.Cleared, p.noted = c.Date(i, account)
		// Grow the list here, because append grows a long one in small steps and copies it each
		// time.
		if len(*list) == cap(*list) {
			*list = slices.Grow(*list, min(7*len(*list), c.v.Transactions()-i))
		}
		*list = append(*list, p)
	}
	for i := range c.v.Transactions() {
		for _, m := range c.v.Body(i).Moves {
			post(i, m.From, -m.Units)
			post(i, m.To, m.Units)
		}
	}

	all := map[record.ContentID][]Posting{}
	for id, list := range lists {
		all[id] = slices.DeleteFunc(*list, func(p Posting) bool { return p.Units == 0 })
	}
	return all
}

// clearedBy reports whether a clearing date is on or before a day.
func clearedBy(cleared, day book.Date) bool { return cleared != 0 && cleared <= day }
