package balances

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/model"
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
	// ClosedOn is the date of a later balance that agrees, if this one does not.
	ClosedOn book.Date `json:"closed_on,omitempty"`
}

// HeldOff is the reason why the book's balance differs from the bank's.
type HeldOff string

// Reasons for a differing balance.
const (
	OffByLines     HeldOff = "lines"     // skipped and waiting lines explain the whole difference
	OffByUncleared HeldOff = "uncleared" // unbooked lines and recent uncleared entries explain it
	OffByDropped   HeldOff = "dropped"   // the book has entries for pending rows that the bank has dropped
	OffByOpening   HeldOff = "opening"   // the book has no entries before this statement
	OffBefore      HeldOff = "before"    // an entry outside this statement is missing or extra
)

// Explained reports whether the book accounts for the bank's whole balance, or for a later one.
func (c *ComparedHeld) Explained() bool {
	return c.ClosedOn != 0 || (c.Why != OffByOpening && c.Why != OffBefore)
}

// String describes the comparison.
func (c *ComparedHeld) String() string {
	if c.Off == "" {
		return fmt.Sprintf("%s on %v, in the file and in the book", c.File, c.Date)
	}

	reason := map[HeldOff]string{
		OffByLines:     "The lines that are not booked make up the difference",
		OffByUncleared: "Entries that have not cleared, and any lines that are not booked, make up the difference",
		OffByDropped:   "The bank has dropped pending lines that are in the book. The check of the book lists the entries to cancel",
		OffByOpening:   "The book does not have what the account held before this statement: book it as an opening balance",
		OffBefore:      "Something from before or beside this statement is missing in the book, is booked twice, or has not cleared",
	}[c.Why]
	if c.ClosedOn != 0 {
		reason = "They agree again on " + c.ClosedOn.String()
	} else if c.Unexplained != "" {
		reason += ". Allowing for the lines that are not booked, it is off by " + c.Unexplained
	}
	return fmt.Sprintf("%s on %v in the file, and %s in the book: off by %s. %s", c.File, c.Date, c.Book, c.Off, reason)
}

// balanceItem is an entry or a line of an account.
type balanceItem struct {
	entry *model.Entry // nil for a line
	place *placement   // nil if no file lists it
	date  book.Date    // the day on which it cleared
	units int64

	opening   bool
	cancelled bool // A file lists the line, but neither the book nor the inbox has it.
	unbooked  bool // The line waits or is left out.
	skipped   bool // The line is left out, and not as a repeat of another line.
	doubtful  bool // The line is unbooked, but the book may have its money already.
	unseen    bool // Neither a statement nor a person has shown that the entry cleared.
}

// Check compares an account's closing balances with its entries and unbooked lines.
type Check struct {
	account *model.Account
	files   []model.SequencedFile

	// continued says, by a file's position, whether the next file begins exactly where it ends.
	continued map[int]bool

	// overlapped says likewise whether the next file has balances, and repeats some of its rows.
	overlapped map[int]bool

	items  []balanceItem
	opened book.Date // the date of the latest opening balance, or 0
}

// PendingImport describes an import that has not been written yet.
type PendingImport struct {
	Lines   []*model.Line        // all of its lines
	Booking map[*model.Line]bool // the lines that it will book
	Opening *PendingOpening      // nil unless it replaces the opening balances
}

// PendingOpening is the opening balance that an import will write.
type PendingOpening struct {
	Date  book.Date // the day of the opening entry
	Units int64     // with the bank's sign
}

// NewCheck collects an account's items. If run is not nil, the check assumes that this import
// has been written.
func NewCheck(ix *model.Index, a *model.Account, run *PendingImport) *Check {
	c := &Check{account: a, files: a.Sequence(), continued: map[int]bool{}, overlapped: map[int]bool{}}
	for n := 1; n < len(c.files); n++ {
		c.continued[n-1] = c.files[n].Continues(c.files[n-1].Import)
		c.overlapped[n-1] = c.files[n].HasBalances() && c.files[n].Overlaps(c.files[n-1].Import)
	}

	lines := slices.SortedFunc(maps.Values(a.Stored), model.CompareLines)
	var booking map[*model.Line]bool
	var plan *PendingOpening
	if run != nil {
		plan = run.Opening
		lines = slices.Concat(run.Lines, lines)
		booking = run.Booking
	}

	batches := map[string][]string{}
	for _, l := range lines {
		if _, seen := batches[l.Ref]; !seen && a.InBatch(l) && !booking[l] {
			batches[l.Ref] = l.Batch
		}
	}
	places := placeLines(c.files, batches)
	c.addEntries(places, plan)

	seen := map[string]bool{}
	for _, l := range lines {
		isOpen := !seen[l.Ref] && l.Matched == nil && !ix.Known[ix.PostingRef(l.Ref)]
		countedInBatch := !booking[l] && batches[l.Ref] != nil
		if isOpen && !countedInBatch {
			c.addLine(l, places[l.Ref], booking[l])
		}
		seen[l.Ref] = true
	}
	for _, f := range c.files {
		for _, row := range f.Rows {
			if p := places[row.Ref]; !p.counted && a.Stored[row.Ref] == nil && p.isDropped(c.files) {
				c.add(balanceItem{place: p, date: p.date, units: p.units, cancelled: true})
			}
		}
	}
	return c
}

func (c *Check) add(item balanceItem) {
	c.items = append(c.items, item)
	if item.place != nil {
		item.place.counted = true
	}
	if item.opening {
		c.opened = max(c.opened, item.date)
	}
}

// addEntries adds the account's entries. A plan, if there is one, replaces the opening balances.
func (c *Check) addEntries(places map[string]*placement, plan *PendingOpening) {
	a := c.account
	for _, e := range a.Entries {
		item := balanceItem{
			entry:   e,
			place:   places[e.Key],
			date:    a.StatementDate(e),
			units:   e.Units,
			opening: a.IsOpening(e),
			unseen:  isUnseen(a, e),
		}
		if e.Link != nil && !a.Imported(e) {
			item.place = places[e.Link.Ref]
		}
		if item.date != 0 && (plan == nil || !item.opening) {
			c.add(item)
		}
	}
	if plan != nil {
		c.add(balanceItem{date: plan.Date, units: plan.Units, opening: true})
	}
}

func (c *Check) addLine(l *model.Line, place *placement, booked bool) {
	near := model.EntriesWithin(c.account.ByAmount[l.Units], l.Date.AddDays(-daysToClear), l.Date.AddDays(bankfeed.DaysApart))
	isRecent := func(e *model.Entry) bool {
		return isUnseen(c.account, e) && (l.Units < 0 || l.Date.Sub(e.Date) <= bankfeed.DaysToSend)
	}
	// The line may have been matched with an entry before the vault was restored. The vault then
	// lacks the match, but the ledger still has the entry's clearing date.
	wasMatched := func(e *model.Entry) bool { return e.Noted && e.Cleared == l.Date && !c.account.HasLine(e) }
	mayMatch := slices.ContainsFunc(near, isRecent) || slices.ContainsFunc(near, wasMatched)
	mayBeEntry := (mayMatch && l.RuledOut == "") || l.Matched != nil
	c.add(balanceItem{
		place:    place,
		date:     l.Date,
		units:    l.Units,
		unbooked: !booked,
		skipped:  !booked && l.LeftOut != "" && l.Repeats == "",
		doubtful: !booked && (mayBeEntry || l.Repeats+l.LeftOut != ""),
	})
}

func isUnseen(a *model.Account, e *model.Entry) bool {
	return !a.HasLine(e) && !e.Noted && e.Kind != book.Opening
}

// includes reports whether the balance of the nth file includes an item, and whether the files prove
// that. [Result.resolve] may reverse an answer that is not certain. The first case that
// applies decides:
//
//  1. An opening balance is included, whatever its date. It stands for the money before all lines.
//  2. An entry that no file lists is included if it had cleared by the file's last day.
//  3. A cancelled line is not included. That is uncertain while the files list it as posted.
//  4. A line that this file or an earlier one lists as posted is included. That is uncertain if the
//     line is unbooked, and the bank seems to have dropped it before this file.
//  5. A line that is pending in this file, or is dated after it, is not included.
//  6. A line that was pending earlier, and is not listed again, is included if it is booked.
//     Otherwise it probably is not.
//  7. A line that first appears in the next file is not included if that file continues this one.
//
// In the other cases only newer files list the line, although its date is no later than this file's
// last day:
//
//  8. It is probably not included if the bank may have posted it after making this file.
//  9. Otherwise it is included. That is uncertain on the file's first day, and for a recent payment.
//
// For example, a file ends on 31 March, and a newer one that overlaps it has a card payment of 29
// March that the first lacks. By case 8, the balance of 31 March probably excludes that payment.
func (c *Check) includes(n int, item *balanceItem) (included, certain bool) {
	file, p := &c.files[n], item.place
	switch {
	case item.opening:
		return true, true
	case p == nil:
		return item.date <= file.Day, true
	case item.cancelled:
		return false, n < p.posted || n > p.last
	case p.posted <= n:
		return true, n <= p.last || !item.unbooked || !p.isDropped(c.files)
	case p.first <= n && n <= p.last, p.date > file.Day:
		return false, true
	case p.last < n:
		return !item.unbooked, !item.unbooked
	case p.first == n+1 && c.continued[n]:
		return false, true
	case p.mayBePostedAfter(file):
		return false, false
	}
	return true, p.date != file.First && !bankfeed.MayBeLate(p.date, p.units, file.Day)
}

// mayBePostedAfter reports whether the bank may have posted a line after it made a file that lacks
// the line. A file can end in the middle of its last day. For a day inside the file, the line must
// be a recent payment, or come from a file with a balance.
func (p *placement) mayBePostedAfter(file *model.SequencedFile) bool {
	if p.date == file.Day {
		return true
	}
	return p.date > file.First && (p.checked || bankfeed.MayBeLate(p.date, p.units, file.Day))
}

// balanceSums adds up the items that a balance includes.
type balanceSums struct {
	booked, unbooked        int64
	doubtful, beforeOpening int64 // parts of unbooked
	unseen, openedLater     int64 // parts of booked
}

// explain returns the reason why the sums differ from a balance, or "" if they do not.
func (s balanceSums) explain(balance int64) HeldOff {
	rest := balance - s.booked - s.unbooked
	fits := func(rest int64) bool { return rest == 0 || rest == -s.doubtful || rest == -s.beforeOpening }
	switch {
	case fits(rest) && balance == s.booked:
		return ""
	case fits(rest):
		return OffByLines
	case fits(rest + s.unseen):
		return OffByUncleared
	}
	return OffBefore
}

// Result is the comparison of one closing balance with the book.
type Result struct {
	*ComparedHeld
	check     *Check
	Statement model.SequencedFile   // the file that has the balance
	Position  int                   // the file's index in check.files
	since     book.Date             // unseen entries from this day on may not have cleared
	flipped   map[*balanceItem]bool // the uncertain items whose inclusion resolve has reversed
	dropped   []*balanceItem        // entries that the balance lacks because the bank dropped their rows
	asOf      bool                  // the balance is compared on its own day, which is after its file's lines
	cleared   bool                  // the balance agrees without allowing for uncleared entries
	sums      balanceSums           // the totals after flipped and dropped are applied
}

// expects reports whether the balance should include an item, and whether the files prove that.
func (r *Result) expects(item *balanceItem) (included, certain bool) {
	if slices.Contains(r.dropped, item) {
		return false, true
	}
	if r.asOf {
		return r.check.includesOn(r.Position, r.Statement.Day, item)
	}
	return r.check.includes(r.Position, item)
}

func (r *Result) includes(item *balanceItem) bool {
	included, _ := r.expects(item)
	return included != r.flipped[item]
}

// count adds an item to some sums, or subtracts it if sign is -1.
func (r *Result) count(s *balanceSums, item *balanceItem, sign int64) {
	addIf := func(condition bool, sum *int64) {
		if condition {
			*sum += sign * item.units
		}
	}
	addIf(!item.unbooked, &s.booked)
	addIf(item.unbooked, &s.unbooked)
	addIf(item.doubtful, &s.doubtful)
	addIf(item.unbooked && item.date <= r.check.opened, &s.beforeOpening)
	addIf(item.opening && item.date > r.Statement.Day, &s.openedLater)
	addIf(r.mayBeOutstanding(item), &s.unseen)
}

// CompareAll compares the closing balances with the book, and returns the conclusive results, oldest
// first.
func (c *Check) CompareAll(done []Reconciliation) (all []*Result) {
	since := c.account.FirstDay() // earlier entries were typed in before there were statements
	settled := 0                  // the position of the last file that agreed with all entries
	compare := func(r *Result) (conclusive bool) {
		for _, one := range done {
			if one.Agrees && one.Date <= r.Statement.Day {
				since = max(since, one.Date+1)
			}
		}
		r.since = since
		conclusive = r.compare(c.droppedBetween(settled, r.Position))
		if r.cleared {
			since = max(since, r.Date+1)
		}
		if r.Explained() && r.dropped == nil {
			settled = max(settled, r.Position)
		}
		if conclusive {
			all = append(all, r)
		}
		return conclusive
	}

	var postponed []*Result // later balances, by day, until a file's lines go past that day
	for n, file := range c.files {
		for ; len(postponed) > 0 && postponed[0].Statement.Day < file.Day; postponed = postponed[1:] {
			compare(postponed[0])
		}
		if file.Closing == nil {
			continue
		}
		if !compare(&Result{check: c, Statement: file, Position: n}) && file.Closing.AsOf >= file.Day {
			file.Day = file.Closing.AsOf
			postponed = append(postponed, &Result{check: c, Statement: file, Position: n, asOf: true})
			slices.SortStableFunc(postponed, func(x, y *Result) int { return cmp.Compare(x.Statement.Day, y.Statement.Day) })
		}
	}

	// If a later entry makes up for a dropped one, the days between them are a closed gap.
	for _, r := range all {
		if r.Why == OffByDropped && r.Position < settled {
			r.Why = OffBefore
		}
	}
	return all
}

// precedesBook reports whether a day is before the opening balance, and nothing is booked up to it.
func (c *Check) precedesBook(day book.Date) bool {
	isBooked := func(item balanceItem) bool { return !item.unbooked && !item.cancelled && item.date <= day }
	return day < c.opened && !slices.ContainsFunc(c.items, isBooked)
}

// sum adds up the items that the balance should include. It also returns those that the files leave open.
func (r *Result) sum() (sums balanceSums, uncertain []*balanceItem) {
	for i := range r.check.items {
		item := &r.check.items[i]
		included, certain := r.expects(item)
		if included {
			r.count(&sums, item, 1)
		}
		if !certain {
			uncertain = append(uncertain, item)
		}
	}
	return sums, uncertain
}

// compare fills in the result, allowing for the dropped entries if the balance differs. It reports
// whether the result says anything about the book.
func (r *Result) compare(dropped []*balanceItem) (conclusive bool) {
	balance := r.Statement.Balance
	sums, uncertain := r.sum()
	if sums.explain(balance) == OffBefore && len(dropped) > 0 {
		r.dropped = dropped
		sums, uncertain = r.sum()
	}
	if sums.explain(balance) == OffBefore {
		sums = r.resolve(sums, uncertain)
	}
	if sums.explain(balance) == OffBefore && r.presumeCleared(sums) {
		sums, uncertain = r.sum()
	}
	if sums.explain(balance) != OffBefore { // An opening balance that is dated too late does not count.
		sums.booked -= sums.openedLater
	}
	r.sums = sums
	r.describe(sums)

	switch {
	case r.Explained():
		return true
	case r.check.precedesBook(r.Statement.Day):
		return false
	case r.asOf:
		return len(uncertain) <= maxCombined || !r.mayAddUpTo(uncertain, balance-sums.booked-sums.unbooked, sums.unseen)
	}
	return !r.Statement.Closing.Later
}

// describe sets the result's [ComparedHeld] from the final sums.
func (r *Result) describe(sums balanceSums) {
	asset := r.check.account.Asset
	balance := r.Statement.Balance
	booked := sums.booked
	for _, item := range r.dropped {
		booked += item.units
	}

	r.ComparedHeld = &ComparedHeld{
		Date: r.Statement.Day,
		File: asset.Text(balance),
		Book: asset.Text(booked),
		Why:  sums.explain(balance),
	}
	r.cleared = r.Why == "" || r.Why == OffByLines
	if r.Why != OffBefore && r.dropped != nil {
		r.Why = OffByDropped
	}
	if r.Why != "" {
		r.Off = asset.Text(balance - booked)
	}
	if r.Why == OffBefore && (sums.unbooked != 0 || r.dropped != nil) {
		r.Unexplained = asset.Text(balance - sums.booked - sums.unbooked)
	}
	if r.Why == OffBefore && r.check.lacksOpening(r.Statement.Import) {
		r.Why = OffByOpening
	}
}

// maxCombined limits the number of uncertain items whose combinations are tried.
const maxCombined = 8

// resolve searches for a choice of uncertain items that makes the sums match the balance. It first
// includes all of them, and then tries each combination of the last [maxCombined]. It returns the
// sums unchanged if no choice matches.
func (r *Result) resolve(sums balanceSums, uncertain []*balanceItem) balanceSums {
	choices := [][]*balanceItem{nil}
	for _, item := range uncertain[max(0, len(uncertain)-maxCombined):] {
		for _, choice := range choices {
			choices = append(choices, append(slices.Clip(choice), item))
		}
	}
	choices[0] = slices.DeleteFunc(slices.Clone(uncertain), r.includes)

	for _, choice := range choices {
		changed := sums
		flipped := map[*balanceItem]bool{}
		for _, item := range choice {
			flipped[item] = true
			if r.includes(item) {
				r.count(&changed, item, -1)
			} else {
				r.count(&changed, item, 1)
			}
		}
		if changed.explain(r.Statement.Balance) != OffBefore {
			r.flipped = flipped
			return changed
		}
	}
	return sums
}

// lacksOpening reports whether the account held money before a file, while the book has neither an
// opening balance nor anything earlier. A converted import may lack its skipped lines, so its
// opening is unknown.
func (c *Check) lacksOpening(file *bankfeed.Import) bool {
	isEarlier := func(item balanceItem) bool { return item.date < file.First }
	return c.opened == 0 && file.Opening != nil && *file.Opening != 0 && !slices.ContainsFunc(c.items, isEarlier)
}
