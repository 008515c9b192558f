package balances

import (
	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/treasury/model"
)

// A closing balance is the balance after its file's last line, which may be in the middle of a day.
// To find which other lines it includes, the files are sorted in the order in which the bank made
// them.

// placement says where a feed line is in a sequence of files.
type placement struct {
	date        book.Date
	units       int64
	first, last int  // the positions of the first and last files that list it
	posted      int  // the first file in which it is not pending, or the number of files
	checked     bool // one of its files has a balance
	counted     bool // the book or the inbox has it
}

// placeLines returns the placement of each line by reference. batches maps a batch's total to its
// parts and vice versa, and a file that lists either form counts as listing both.
func placeLines(files []model.SequencedFile, batches map[string][]string) map[string]*placement {
	all := map[string]*placement{}
	for n, f := range files {
		for _, row := range f.Rows {
			for _, ref := range append([]string{row.Ref}, batches[row.Ref]...) {
				p := all[ref]
				if p == nil {
					p = &placement{date: row.Date, units: row.Units, first: n, posted: len(files)}
					all[ref] = p
				}
				p.last = n
				p.checked = p.checked || f.Closing != nil
				if !row.Pending {
					p.posted = min(p.posted, n)
				}
			}
		}
	}
	return all
}

// isDropped reports whether the bank may have withdrawn a line: it was only ever pending, or the next
// file's dates or opening balance suggest that it is gone.
func (p *placement) isDropped(files []model.SequencedFile) bool {
	if p.last+1 == len(files) {
		return false
	}
	next := files[p.last+1]
	neverPosted := p.posted == len(files)
	nextCoversIt := next.First < p.date
	nextOpensWithoutIt := next.Opening != nil && *next.Opening == files[p.last].Balance-p.units
	return neverPosted || nextCoversIt || nextOpensWithoutIt
}
