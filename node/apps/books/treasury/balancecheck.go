package treasury

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
)

// ComparedHeld reconciles an account's closing balance in a statement with its balance in the book,
// assuming that all bookable lines are booked.
type ComparedHeld struct {
	Date book.Date `json:"date"`
	File string    `json:"file"`
	Book string    `json:"book"`
	Off  string    `json:"off,omitempty"` // File minus Book; empty if they agree
	Why  HeldOff   `json:"why,omitempty"`
	// Unexplained is the rest of Off, if skipped and waiting lines explain only a part of it.
	Unexplained string `json:"unexplained,omitempty"`
}

// HeldOff is the reason why the book's balance differs from the bank's.
type HeldOff string

// Reasons for a differing balance.
const (
	OffByLines     HeldOff = "lines"     // skipped and waiting lines explain the whole difference
	OffByUncleared HeldOff = "uncleared" // so do they, with recent entries that no statement has yet
	OffByOpening   HeldOff = "opening"   // the book has no entries before this statement
	OffBefore      HeldOff = "before"    // an entry outside this statement is missing or extra
)

// Explained reports whether the book accounts for the bank's whole balance.
func (c *ComparedHeld) Explained() bool { return c.Why != OffByOpening && c.Why != OffBefore }

// String describes the comparison.
func (c *ComparedHeld) String() string {
	if c.Off == "" {
		return fmt.Sprintf("%s on %v, in the file and in the book", c.File, c.Date)
	}

	reason := map[HeldOff]string{
		OffByLines:     "The lines that are not booked make up the difference",
		OffByUncleared: "Entries that have not cleared, and any lines that are not booked, make up the difference",
		OffByOpening:   "The book does not have what the account held before this statement: book it as an opening balance",
		OffBefore:      "Something from before or beside this statement is missing in the book, is booked twice, or has not cleared",
	}[c.Why]
	if c.Unexplained != "" {
		reason += ". Allowing for the lines that are not booked, it is off by " + c.Unexplained
	}
	return fmt.Sprintf("%s on %v in the file, and %s in the book: off by %s. %s", c.File, c.Date, c.Book, c.Off, reason)
}

// BalanceGap is an account's first imported closing balance that the book does not account for.
type BalanceGap struct {
	Account string     `json:"account"`
	Asset   book.Asset `json:"asset"`
	Date    book.Date  `json:"date"`
	Bank    string     `json:"bank"`              // with the bank's sign
	Off     string     `json:"off"`               // Bank minus the book, its waiting lines and those left out
	Agreed  book.Date  `json:"agreed,omitempty"`  // the latest earlier balance that agrees
	Opening bool       `json:"opening,omitempty"` // the book has nothing from before the statement
}

// String describes the gap, and what to do about it.
func (g BalanceGap) String() string {
	advice := "Look for a statement that was not imported, or an entry that is missing or there twice"
	if g.Opening {
		advice = "Book what the account held before as an opening balance"
	} else if g.Agreed != 0 {
		advice += ", after " + g.Agreed.String()
	}
	return fmt.Sprintf("%s had %s %s at the bank on %v, and the book is off by %s. %s", g.Account, g.Bank, g.Asset.Name(), g.Date, g.Off, advice)
}

// CheckStatements returns what a person must look into, apart from waiting lines: each account's first
// gap, and the entries that may be doubled. It saves the result for [ReadBacklog].
func CheckStatements(ctx context.Context, t *Treasury, q books.BookQuestion, p problem.Progress) (gaps []BalanceGap, doubled []DoubledEntry, err error) {
	ix, err := t.indexInbox(ctx, q, p)
	if err != nil {
		return nil, nil, err
	}
	for _, a := range ix.own {
		doubled = append(doubled, ix.listDoubled(a)...)
	}
	gaps, err = ix.saveGaps(ctx)
	return gaps, doubled, cmp.Or(err, ix.err, ix.saveBacklog())
}

// firstGap returns an account's first gap, or nil. A reconciliation that agrees settles the balances up to
// its day, since a person has then compared the book with the bank.
func (ix *bookIndex) firstGap(ctx context.Context, a *ownAccount) (*BalanceGap, error) {
	if !slices.ContainsFunc(a.imports, func(i *feedImport) bool { return i.Closing != nil }) {
		return nil, nil
	}
	check := ix.newBalanceCheck(a, nil)
	if check.firstGap() == nil {
		return nil, nil
	}

	found, err := ix.Books.Check(ctx, ix.question, nil)
	if err != nil {
		return nil, err
	}
	for _, done := range books.ReconciliationsOf(found, a.BookAccount) {
		if done.State == report.Agrees {
			check.reconciledTo = max(check.reconciledTo, done.Date)
		}
	}
	return check.firstGap(), nil
}

// compareHeld compares the file's closing balance with the book as it will be after the import.
func (s *statement) compareHeld(file *feedImport) {
	if file == nil || file.Closing == nil {
		return
	}
	for i, c := range s.newBalanceCheck(s.account, s).compareAll {
		if i == file {
			s.out.Held = c
		}
	}
}

// balanceItem is an entry or an unbooked line of an account.
type balanceItem struct {
	ref   string    // of its line, if it has one
	date  book.Date // on which it cleared
	units int64

	unbooked bool // it waits or is left out
	doubtful bool // it is unbooked, and may be counted already
	unseen   bool // it is an entry that neither a statement nor a person has shown to be cleared
}

// balanceCheck compares an account's closing balances with its entries and unbooked lines.
type balanceCheck struct {
	account      *ownAccount
	items        []balanceItem
	reconciledTo book.Date
}

// newBalanceCheck collects an account's items. If run is not nil, its lines count as it would leave them.
func (ix *bookIndex) newBalanceCheck(a *ownAccount, run *statement) *balanceCheck {
	c := &balanceCheck{account: a}
	isUnseen := func(e *entry) bool { return !a.hasLine(e) && !e.noted && e.kind != book.Opening }
	for _, e := range a.entries {
		item := balanceItem{ref: e.key, date: a.statementDate(e), units: e.units, unseen: isUnseen(e)}
		if e.link != nil && !a.imported(e) {
			item.ref = e.link.ref
		}
		if item.date != 0 {
			c.items = append(c.items, item)
		}
	}

	seen := map[string]bool{}
	addLine := func(l *line, booked bool) {
		if !seen[l.ref] && l.Matched == nil && !ix.known[ix.postingRef(l.ref)] {
			mayMatch := slices.ContainsFunc(within(a.byAmount[l.Units], l.Date.AddDays(-daysToSend), l.Date.AddDays(daysApart)), isUnseen)
			doubtful := !booked && (mayMatch && !l.Distinct || l.Repeats+l.LeftOut != "" || l.twin.grade != unrelated)
			c.items = append(c.items, balanceItem{ref: l.ref, date: l.Date, units: l.Units, unbooked: !booked, doubtful: doubtful})
		}
		seen[l.ref] = true
	}
	if run != nil {
		for _, l := range run.lines {
			addLine(l, run.out.Lines[l.at].State == LineBooked)
		}
	}
	for _, l := range a.stored {
		addLine(l, false)
	}
	return c
}

func (c *balanceCheck) firstGap() *BalanceGap {
	var agreed book.Date
	for _, held := range c.compareAll {
		if held.Explained() || held.Date <= c.reconciledTo {
			agreed = held.Date
			continue
		}
		return &BalanceGap{
			Account: c.account.Label,
			Asset:   c.account.Asset,
			Date:    held.Date,
			Bank:    held.File,
			Off:     cmp.Or(held.Unexplained, held.Off),
			Agreed:  agreed,
			Opening: held.Why == OffByOpening,
		}
	}
	return nil
}

// compareAll yields the comparison of each closing balance, oldest first.
func (c *balanceCheck) compareAll(yield func(*feedImport, *ComparedHeld) bool) {
	var closed []*feedImport
	var since book.Date // earlier entries were typed in before there were statements
	for _, i := range c.account.imports {
		since = min(cmp.Or(since, i.first), cmp.Or(i.first, since))
		if i.Closing != nil {
			closed = append(closed, i)
		}
	}
	slices.SortStableFunc(closed, func(a, b *feedImport) int { return cmp.Compare(a.Closing.Date, b.Closing.Date) })

	since = max(since, c.reconciledTo+1)
	for _, i := range closed {
		cut := c.mayEndMidday(i)
		held := c.compare(i, since, cut)
		if cut && !held.Explained() {
			if wholeDay := c.compare(i, since, false); wholeDay.Explained() {
				held = wholeDay
			}
		}
		if held.Off == "" || held.Why == OffByLines { // so the entries up to that day have cleared
			since = max(since, held.Date+1)
		}
		if !yield(i, held) {
			return
		}
	}
}

// compare checks one closing balance. Unseen entries from the day since on may not have cleared. With cut,
// it leaves out the lines of the last day that only other files list.
func (c *balanceCheck) compare(file *feedImport, since book.Date, cut bool) *ComparedHeld {
	day, asset := file.Closing.Date, c.account.Asset
	listed := file.refs()

	var booked, unbooked, doubtful, unseen int64
	for _, item := range c.items {
		isLater := item.date > day || cut && item.date == day && !item.unseen
		if isLater && !listed[item.ref] {
			continue
		}
		if item.unbooked {
			unbooked += item.units
		} else {
			booked += item.units
		}
		if item.doubtful {
			doubtful += item.units
		}
		if age := day.Sub(item.date); item.unseen && item.date >= since && (age <= daysToSend || item.units < 0 && age <= daysToClear) {
			unseen += item.units
		}
	}

	held := &ComparedHeld{Date: day, File: asset.Text(file.Closing.Units), Book: asset.Text(booked)}
	off := file.Closing.Units - booked
	rest := off - unbooked
	switch {
	case off == 0 && (rest == 0 || rest == -doubtful):
		return held
	case rest == 0, rest == -doubtful:
		held.Why = OffByLines
	case rest == -unseen, rest == -unseen-doubtful:
		held.Why = OffByUncleared
	case c.lacksOpening(file):
		held.Why = OffByOpening
	default:
		held.Why = OffBefore
	}
	held.Off = asset.Text(off)
	if !held.Explained() && rest != off {
		held.Unexplained = asset.Text(rest)
	}
	return held
}

// lacksOpening reports whether the account held money before a file, while the book has nothing earlier.
// A converted import may lack its skipped lines, so its opening balance is unknown.
func (c *balanceCheck) lacksOpening(file *feedImport) bool {
	isEarlier := func(item balanceItem) bool { return item.date < file.first }
	return file.Opening != nil && *file.Opening != 0 && !slices.ContainsFunc(c.items, isEarlier)
}

// mayEndMidday reports whether another import may have more of a file's last day.
func (c *balanceCheck) mayEndMidday(file *feedImport) bool {
	day := file.Closing.Date
	return slices.ContainsFunc(c.account.imports, func(other *feedImport) bool {
		if other == file || other.first > day || other.last < day {
			return false
		}
		return other.last > day || other.Closing == nil || other.first == day || other.rowsOn(day) > file.rowsOn(day)
	})
}
