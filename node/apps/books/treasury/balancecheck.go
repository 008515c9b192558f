package treasury

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/treasury/bankfeed"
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

// compareHeld compares the file's closing balance with the book as it will be after the import.
func (w *writer) compareHeld(file *bankfeed.Import) {
	if file == nil || file.Closing == nil {
		return
	}

	run := &pendingImport{Lines: w.lines, Booking: map[*line]bool{}}
	for i := range w.booker.acts {
		run.Booking[w.booker.acts[i].line] = true
	}
	if w.opening != nil {
		run.Opening = &pendingOpening{Date: w.opening.Date, Units: w.opening.units}
	}

	for _, result := range newBalanceCheck(w.index, w.account, run).compareAll(nil) {
		if result.file.Import == file {
			w.out.Held = result.ComparedHeld
		} else if w.out.Held != nil && !w.out.Held.Explained() && result.Explained() {
			w.out.Held.ClosedOn = result.Date
		}
	}
}

// balanceItem is an entry or a line of an account.
type balanceItem struct {
	entry *entry     // nil for a line
	place *placement // nil if no file lists it
	date  book.Date  // the day on which it cleared
	units int64

	opening   bool
	cancelled bool // A file lists the line, but neither the book nor the inbox has it.
	unbooked  bool // The line waits or is left out.
	skipped   bool // The line is left out, and not as a repeat of another line.
	doubtful  bool // The line is unbooked, but the book may have its money already.
	unseen    bool // Neither a statement nor a person has shown that the entry cleared.
}

// balanceCheck compares an account's closing balances with its entries and unbooked lines.
type balanceCheck struct {
	account *ownAccount
	files   []sequencedFile

	// continued says, by a file's position, whether the next file begins exactly where it ends.
	continued map[int]bool

	// overlapped says likewise whether the next file has balances, and repeats some of its rows.
	overlapped map[int]bool

	items  []balanceItem
	opened book.Date // the date of the latest opening balance, or 0
}

// pendingImport describes an import that has not been written yet.
type pendingImport struct {
	Lines   []*line         // all of its lines
	Booking map[*line]bool  // the lines that it will book
	Opening *pendingOpening // nil unless it replaces the opening balances
}

// pendingOpening is the opening balance that an import will write.
type pendingOpening struct {
	Date  book.Date // the day of the opening entry
	Units int64     // with the bank's sign
}

// newBalanceCheck collects an account's items. If run is not nil, the check assumes that this import
// has been written.
func newBalanceCheck(ix *index, a *ownAccount, run *pendingImport) *balanceCheck {
	c := &balanceCheck{account: a, files: a.sequence(), continued: map[int]bool{}, overlapped: map[int]bool{}}
	for n := 1; n < len(c.files); n++ {
		c.continued[n-1] = c.files[n].Continues(c.files[n-1].Import)
		c.overlapped[n-1] = c.files[n].HasBalances() && c.files[n].Overlaps(c.files[n-1].Import)
	}

	lines := slices.SortedFunc(maps.Values(a.stored), compareLines)
	var booking map[*line]bool
	var plan *pendingOpening
	if run != nil {
		plan = run.Opening
		lines = slices.Concat(run.Lines, lines)
		booking = run.Booking
	}

	batches := map[string][]string{}
	for _, l := range lines {
		if _, seen := batches[l.ref]; !seen && a.inBatch(l) && !booking[l] {
			batches[l.ref] = l.Batch
		}
	}
	places := placeLines(c.files, batches)
	c.addEntries(places, plan)

	seen := map[string]bool{}
	for _, l := range lines {
		isOpen := !seen[l.ref] && l.Matched == nil && !ix.known[ix.postingRef(l.ref)]
		countedInBatch := !booking[l] && batches[l.ref] != nil
		if isOpen && !countedInBatch {
			c.addLine(l, places[l.ref], booking[l])
		}
		seen[l.ref] = true
	}
	for _, f := range c.files {
		for _, row := range f.Rows {
			if p := places[row.Ref]; !p.counted && a.stored[row.Ref] == nil && p.isDropped(c.files) {
				c.add(balanceItem{place: p, date: p.date, units: p.units, cancelled: true})
			}
		}
	}
	return c
}

func (c *balanceCheck) add(item balanceItem) {
	c.items = append(c.items, item)
	if item.place != nil {
		item.place.counted = true
	}
	if item.opening {
		c.opened = max(c.opened, item.date)
	}
}

// addEntries adds the account's entries. A plan, if there is one, replaces the opening balances.
func (c *balanceCheck) addEntries(places map[string]*placement, plan *pendingOpening) {
	a := c.account
	for _, e := range a.entries {
		item := balanceItem{
			entry:   e,
			place:   places[e.key],
			date:    a.statementDate(e),
			units:   e.units,
			opening: a.isOpening(e),
			unseen:  a.isUnseen(e),
		}
		if e.link != nil && !a.imported(e) {
			item.place = places[e.link.ref]
		}
		if item.date != 0 && (plan == nil || !item.opening) {
			c.add(item)
		}
	}
	if plan != nil {
		c.add(balanceItem{date: plan.Date, units: plan.Units, opening: true})
	}
}

func (c *balanceCheck) addLine(l *line, place *placement, booked bool) {
	near := within(c.account.byAmount[l.Units], l.Date.AddDays(-daysToClear), l.Date.AddDays(bankfeed.DaysApart))
	isRecent := func(e *entry) bool {
		return c.account.isUnseen(e) && (l.Units < 0 || l.Date.Sub(e.date) <= bankfeed.DaysToSend)
	}
	// The line may have been matched with an entry before the vault was restored. The vault then
	// lacks the match, but the ledger still has the entry's clearing date.
	wasMatched := func(e *entry) bool { return e.noted && e.cleared == l.Date && !c.account.hasLine(e) }
	mayMatch := slices.ContainsFunc(near, isRecent) || slices.ContainsFunc(near, wasMatched)
	mayBeEntry := (mayMatch && !l.Distinct) || l.twin.grade != unrelated
	c.add(balanceItem{
		place:    place,
		date:     l.Date,
		units:    l.Units,
		unbooked: !booked,
		skipped:  !booked && l.LeftOut != "" && l.Repeats == "",
		doubtful: !booked && (mayBeEntry || l.Repeats+l.LeftOut != ""),
	})
}

func (a *ownAccount) isUnseen(e *entry) bool {
	return !a.hasLine(e) && !e.noted && e.kind != book.Opening
}

// includes reports whether the balance of the nth file includes an item, and whether the files prove
// that. [balanceResult.resolve] may reverse an answer that is not certain. The first case that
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
func (c *balanceCheck) includes(n int, item *balanceItem) (included, certain bool) {
	file, p := &c.files[n], item.place
	switch {
	case item.opening:
		return true, true
	case p == nil:
		return item.date <= file.day, true
	case item.cancelled:
		return false, n < p.posted || n > p.last
	case p.posted <= n:
		return true, n <= p.last || !item.unbooked || !p.isDropped(c.files)
	case p.first <= n && n <= p.last, p.date > file.day:
		return false, true
	case p.last < n:
		return !item.unbooked, !item.unbooked
	case p.first == n+1 && c.continued[n]:
		return false, true
	case p.mayBePostedAfter(file):
		return false, false
	}
	return true, p.date != file.First && !bankfeed.MayBeLate(p.date, p.units, file.day)
}

// mayBePostedAfter reports whether the bank may have posted a line after it made a file that lacks
// the line. A file can end in the middle of its last day. For a day inside the file, the line must
// be a recent payment, or come from a file with a balance.
func (p *placement) mayBePostedAfter(file *sequencedFile) bool {
	if p.date == file.day {
		return true
	}
	return p.date > file.First && (p.checked || bankfeed.MayBeLate(p.date, p.units, file.day))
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

// balanceResult is the comparison of one closing balance with the book.
type balanceResult struct {
	*ComparedHeld
	check    *balanceCheck
	file     sequencedFile
	position int                   // the file's index in check.files
	since    book.Date             // unseen entries from this day on may not have cleared
	flipped  map[*balanceItem]bool // the uncertain items whose inclusion resolve has reversed
	dropped  []*balanceItem        // entries that the balance lacks because the bank dropped their rows
	asOf     bool                  // the balance is compared on its own day, which is after its file's lines
	cleared  bool                  // the balance agrees without allowing for uncleared entries
	sums     balanceSums           // the totals after flipped and dropped are applied
}

// expects reports whether the balance should include an item, and whether the files prove that.
func (r *balanceResult) expects(item *balanceItem) (included, certain bool) {
	if slices.Contains(r.dropped, item) {
		return false, true
	}
	if r.asOf {
		return r.check.includesOn(r.position, r.file.day, item)
	}
	return r.check.includes(r.position, item)
}

func (r *balanceResult) includes(item *balanceItem) bool {
	included, _ := r.expects(item)
	return included != r.flipped[item]
}

// count adds an item to some sums, or subtracts it if sign is -1.
func (r *balanceResult) count(s *balanceSums, item *balanceItem, sign int64) {
	addIf := func(condition bool, sum *int64) {
		if condition {
			*sum += sign * item.units
		}
	}
	addIf(!item.unbooked, &s.booked)
	addIf(item.unbooked, &s.unbooked)
	addIf(item.doubtful, &s.doubtful)
	addIf(item.unbooked && item.date <= r.check.opened, &s.beforeOpening)
	addIf(item.opening && item.date > r.file.day, &s.openedLater)
	addIf(r.mayBeOutstanding(item), &s.unseen)
}

// compareAll compares the closing balances with the book, and returns the conclusive results, oldest
// first.
func (c *balanceCheck) compareAll(done []reconciliation) (all []*balanceResult) {
	since := c.account.firstDay() // earlier entries were typed in before there were statements
	settled := 0                  // the position of the last file that agreed with all entries
	compare := func(r *balanceResult) (conclusive bool) {
		for _, one := range done {
			if one.agrees && one.date <= r.file.day {
				since = max(since, one.date+1)
			}
		}
		r.since = since
		conclusive = r.compare(c.droppedBetween(settled, r.position))
		if r.cleared {
			since = max(since, r.Date+1)
		}
		if r.Explained() && r.dropped == nil {
			settled = max(settled, r.position)
		}
		if conclusive {
			all = append(all, r)
		}
		return conclusive
	}

	var postponed []*balanceResult // later balances, by day, until a file's lines go past that day
	for n, file := range c.files {
		for ; len(postponed) > 0 && postponed[0].file.day < file.day; postponed = postponed[1:] {
			compare(postponed[0])
		}
		if file.Closing == nil {
			continue
		}
		if !compare(&balanceResult{check: c, file: file, position: n}) && file.Closing.AsOf >= file.day {
			file.day = file.Closing.AsOf
			postponed = append(postponed, &balanceResult{check: c, file: file, position: n, asOf: true})
			slices.SortStableFunc(postponed, func(x, y *balanceResult) int { return cmp.Compare(x.file.day, y.file.day) })
		}
	}

	// If a later entry makes up for a dropped one, the days between them are a closed gap.
	for _, r := range all {
		if r.Why == OffByDropped && r.position < settled {
			r.Why = OffBefore
		}
	}
	return all
}

// precedesBook reports whether a day is before the opening balance, and nothing is booked up to it.
func (c *balanceCheck) precedesBook(day book.Date) bool {
	isBooked := func(item balanceItem) bool { return !item.unbooked && !item.cancelled && item.date <= day }
	return day < c.opened && !slices.ContainsFunc(c.items, isBooked)
}

// sum adds up the items that the balance should include. It also returns those that the files leave open.
func (r *balanceResult) sum() (sums balanceSums, uncertain []*balanceItem) {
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
func (r *balanceResult) compare(dropped []*balanceItem) (conclusive bool) {
	balance := r.file.balance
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
	case r.check.precedesBook(r.file.day):
		return false
	case r.asOf:
		return len(uncertain) <= maxCombined || !r.mayAddUpTo(uncertain, balance-sums.booked-sums.unbooked, sums.unseen)
	}
	return !r.file.Closing.Later
}

// describe sets the result's [ComparedHeld] from the final sums.
func (r *balanceResult) describe(sums balanceSums) {
	asset := r.check.account.Asset
	balance := r.file.balance
	booked := sums.booked
	for _, item := range r.dropped {
		booked += item.units
	}

	r.ComparedHeld = &ComparedHeld{
		Date: r.file.day,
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
	if r.Why == OffBefore && r.check.lacksOpening(r.file.Import) {
		r.Why = OffByOpening
	}
}

// maxCombined limits the number of uncertain items whose combinations are tried.
const maxCombined = 8

// resolve searches for a choice of uncertain items that makes the sums match the balance. It first
// includes all of them, and then tries each combination of the last [maxCombined]. It returns the
// sums unchanged if no choice matches.
func (r *balanceResult) resolve(sums balanceSums, uncertain []*balanceItem) balanceSums {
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
		if changed.explain(r.file.balance) != OffBefore {
			r.flipped = flipped
			return changed
		}
	}
	return sums
}

// lacksOpening reports whether the account held money before a file, while the book has neither an
// opening balance nor anything earlier. A converted import may lack its skipped lines, so its
// opening is unknown.
func (c *balanceCheck) lacksOpening(file *bankfeed.Import) bool {
	isEarlier := func(item balanceItem) bool { return item.date < file.First }
	return c.opened == 0 && file.Opening != nil && *file.Opening != 0 && !slices.ContainsFunc(c.items, isEarlier)
}
