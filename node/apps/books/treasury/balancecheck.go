package treasury

import (
	"fmt"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/bank"
)

// ComparedHeld reconciles an account's closing balance in a statement with its balance in the book,
// assuming that all bookable lines are booked.
type ComparedHeld struct {
	Date book.Date `json:"date"`
	File string    `json:"file"`
	Book string    `json:"book"`
	Off  string    `json:"off,omitempty"` // File minus Book; empty if they agree
	Why  HeldOff   `json:"why,omitempty"`
	// Unexplained is the rest of Off, if skipped and waiting lines explain only a part of it. It is
	// left out while lines of other files are waiting.
	Unexplained string `json:"unexplained,omitempty"`
}

// HeldOff is the reason why the book's balance differs from the bank's.
type HeldOff string

// Reasons for a differing balance.
const (
	OffByLines   HeldOff = "lines"   // skipped and waiting lines explain the whole difference
	OffByOpening HeldOff = "opening" // the book has no entries before this statement
	OffBefore    HeldOff = "before"  // an entry outside this statement is missing or extra
)

// compareHeld compares the file's closing balance with the cleared balance that the book will have.
func (s *statement) compareHeld(file *bank.Held) {
	if file == nil {
		return
	}
	first, booked, before := file.Date, int64(0), false
	for i := range s.out.Lines {
		if d := s.out.Lines[i].Date; d > 0 {
			first = min(first, d)
		}
	}
	for _, e := range s.account.entries {
		if s.clearedBy(e, file.Date) {
			booked += e.units
		}
		before = before || e.date < first
	}
	for i := range s.acts {
		if l := &s.out.Lines[s.acts[i].line.at]; l.Date <= file.Date {
			booked += s.acts[i].units
		}
	}
	left := int64(0)
	for i := range s.out.Lines {
		if l := &s.out.Lines[i]; l.State == LineWrong || l.State == LineSkipped {
			left += l.Units
		}
	}
	c := &ComparedHeld{Date: file.Date, File: s.out.Asset.Text(file.Units), Book: s.out.Asset.Text(booked)}
	s.out.Held = c
	off := file.Units - booked
	if off == 0 {
		return
	}

	c.Off = s.out.Asset.Text(off)
	earlier := s.waitingFromOtherFiles(file.Date)
	explained := left - s.unbookedDuplicates(file.Date) + earlier
	switch {
	case off == left, off == explained:
		c.Why = OffByLines
	case !before:
		c.Why = OffByOpening
	default:
		c.Why = OffBefore
	}

	// This run has not matched the earlier lines, so they may include further duplicates.
	if c.Why != OffByLines && explained != 0 && earlier == 0 {
		c.Unexplained = s.out.Asset.Text(off - explained)
	}
}

// unbookedDuplicates returns the total of the file's waiting and skipped lines that seem to be counted
// already: as an entry that has cleared by a date, or as a waiting line of another file.
func (s *statement) unbookedDuplicates(date book.Date) (units int64) {
	for _, l := range s.lines {
		told := &s.out.Lines[l.at]
		skippedCopy := told.State == LineSkipped && (l.twin.grade != unrelated || l.mayBeCopy())
		if told.Doubt != DoubtDuplicate && !skippedCopy {
			continue
		}
		if l.twin.grade == unrelated {
			units += l.Units
			continue
		}
		for _, e := range l.twin.found {
			if s.clearedBy(e, date) {
				units += e.units
			}
		}
	}
	return units
}

// waitingFromOtherFiles returns the total of the lines up to a date that earlier imports left waiting,
// without suspected duplicates.
func (s *statement) waitingFromOtherFiles(date book.Date) (units int64) {
	others := map[string]int64{}
	for _, l := range s.account.waiting {
		suspected := l.Resembles != "" && !l.Distinct
		if l.Date <= date && !suspected && !s.sameFile(l.Source) {
			others[l.ref] = l.Units
			units += l.Units
		}
	}

	for _, l := range s.lines {
		units -= others[l.ref]
	}
	return units
}

func (s *statement) clearedBy(e *entry, date book.Date) bool {
	cleared := e.statementDate(s.aliases)
	return cleared != 0 && cleared <= date
}

// String describes the comparison.
func (c *ComparedHeld) String() string {
	if c.Off == "" {
		return fmt.Sprintf("%s on %v, in the file and in the book", c.File, c.Date)
	}

	reason := map[HeldOff]string{
		OffByLines:   "The lines that are not booked make up the difference",
		OffByOpening: "The book does not have what the account held before this statement: book it as an opening balance",
		OffBefore:    "Something from before or beside this statement is missing in the book, is booked twice, or has not cleared",
	}[c.Why]
	if c.Unexplained != "" {
		reason += ". Allowing for the lines that are not booked, it is off by " + c.Unexplained
	}
	return fmt.Sprintf("%s on %v in the file, and %s in the book: off by %s. %s", c.File, c.Date, c.Book, c.Off, reason)
}
