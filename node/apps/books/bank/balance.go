package bank

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"unicode"

	"pyvnode/ledger/book"
	"pyvnode/node/base/text/sheet"
)

// entry is a row's effect on the account under one reading, with the running balance that the file
// gives for it. A balance brought forward has no Units.
type entry struct {
	Line       int
	Date       book.Date
	Units      int64 // Units includes fees and refunds.
	late       int64 // late is a fee that the balance may not include yet.
	gap        bool  // gap means that the row's amount or date cannot be read.
	balance    int64
	hasBalance bool
	later      bool      // later means that the balance is from a day after the last row.
	asOf       book.Date // See [Held.AsOf].
}

// withDates returns the entries that are not mere balances.
func withDates(entries []entry) []entry {
	return slices.DeleteFunc(slices.Clone(entries), func(e entry) bool { return e.Date == 0 })
}

// firstMismatch returns the number of the first line whose balance does not follow from the
// preceding lines, or 0 if there is none.
func firstMismatch(entries []entry) int {
	var held, late int64 // The account holds either held or held+late.
	known := false
	for i := range entries {
		e := &entries[i]
		held += e.Units
		follows := func(balance int64) bool { return balance == held || balance == held+late }
		switch known = known && !e.gap; {
		case !e.hasBalance:
		case !known:
			held, late, known = e.balance, e.late, true
		case follows(e.balance) && follows(e.balance+e.late):
			held, late = e.balance, e.late
		case follows(e.balance):
			held, late = e.balance, 0
		case follows(e.balance + e.late):
			held, late = e.balance+e.late, 0
		default:
			return e.Line
		}
	}
	return 0
}

// keepDailyBalances treats the balance of a day as its closing balance, if all of the day's rows that
// have one agree on it.
func keepDailyBalances(entries []entry) {
	if dated := withDates(entries); len(dated) > 0 && dated[0].Date > dated[len(dated)-1].Date {
		slices.Reverse(entries)
	}
	for from, to := 0, 0; from < len(entries); from = to {
		var balances []int64
		for ; to < len(entries) && entries[to].Date == entries[from].Date; to++ {
			if entries[to].hasBalance {
				balances = append(balances, entries[to].balance)
			}
		}
		if len(slices.Compact(balances)) == 1 {
			for i := from; i < to; i++ {
				entries[i].balance, entries[i].hasBalance = balances[0], i == to-1
			}
		}
	}
}

// isShuffled reports whether the entries can be ordered so that each starts from the balance that
// another ends with. Banks shuffle the rows of a day, or sort them by another date.
func isShuffled(opening *entry, entries []entry, closing *entry) bool {
	open, ends := map[int64]int{}, 2
	for i := range entries {
		e := &entries[i]
		if !e.hasBalance && (e.Units != 0 || e.gap) {
			return false
		}
		if e.Units != 0 {
			open[e.balance-e.Units]++
			open[e.balance]--
		}
	}
	for _, e := range entries {
		if _, reached := open[e.balance]; e.hasBalance && !reached { // The balance changed without an amount.
			return false
		}
	}
	if opening != nil {
		open[opening.balance]--
		ends--
	}
	if closing != nil {
		open[closing.balance]++
		ends--
	}
	for _, n := range open {
		ends -= max(n, -n)
	}
	return ends >= 0
}

// findContradiction returns the number of the first line at which a file's balances and amounts
// disagree, or 0 if they agree. The file may be sorted oldest first or newest first. If ordered is
// set, the rows must add up in the order of their dates. Otherwise any order will do.
func findContradiction(opening *entry, entries []entry, closing *entry, ordered bool) int {
	between := func(entries []entry) (all []entry) {
		if opening != nil {
			all = append(all, *opening)
		}
		if all = append(all, entries...); closing != nil {
			all = append(all, *closing)
		}
		return all
	}
	first, second := slices.Clone(entries), slices.Clone(entries)
	slices.Reverse(second)
	dated := withDates(entries)
	way := 0
	if n := len(dated); n > 0 {
		way = int(dated[n-1].Date) - int(dated[0].Date)
	}
	if way < 0 {
		first, second = second, first
	}
	at := firstMismatch(between(first))
	mayBeReversed := !ordered || way == 0
	switch {
	case at == 0:
		return 0
	case mayBeReversed && firstMismatch(between(second)) == 0:
		return 0
	case !ordered && isShuffled(opening, entries, closing):
		return 0
	}
	return at
}

// Held is an account's balance after all lines of a file.
type Held struct {
	// Date is the date of the newest line.
	Date  book.Date
	Units int64
	// Pending has the sorted numbers of the rows after the last balance that the file states. Units includes
	// their amounts, but the bank may still drop them.
	Pending []int
	// Later means that the balance is from a later day, so it may include movements that the file lacks.
	Later bool
	// AsOf is the day of a later balance, or 0 if its date can be read in two ways.
	AsOf book.Date
}

// heldAtEnd returns the balance after the newest line, or nil if the file does not give it. If the rows
// fit their balances in both directions, it returns the two possible balances instead.
func heldAtEnd(opening *entry, entries []entry, closing *entry) (held *Held, possible []int64) {
	dated := withDates(entries)
	if len(dated) == 0 || slices.ContainsFunc(entries, func(e entry) bool { return e.gap }) {
		return nil, nil
	}
	backwards := slices.Clone(entries)
	slices.Reverse(backwards)
	first, last := entries[0], backwards[0]
	first.Date, last.Date = dated[0].Date, dated[len(dated)-1].Date
	switch {
	case firstMismatch(entries) == 0 && firstMismatch(backwards) != 0:
		// The balances overrule the dates, because a late payment can be last and have an early date.
	case first.Date > last.Date, firstMismatch(entries) != 0:
		entries = backwards
	case first.Date == last.Date && opening == nil && closing == nil && first.hasBalance && first.balance != last.balance && firstMismatch(backwards) == 0:
		oldestFirst := heldAfter(nil, entries, nil)
		newestFirst := heldAfter(nil, backwards, nil)
		if oldestFirst == nil || newestFirst == nil {
			return nil, nil
		}
		return nil, []int64{oldestFirst.Units, newestFirst.Units}
	}
	return heldAfter(opening, entries, closing), nil
}

// heldAfter returns the balance after entries that are sorted oldest first, or nil if it is unknown.
func heldAfter(opening *entry, entries []entry, closing *entry) *Held {
	at := new(Held)
	for _, e := range entries {
		at.Date = max(at.Date, e.Date)
	}
	if closing != nil {
		at.Units = closing.balance
		if closing.later && opening == nil {
			at.Later = true
			at.AsOf = closing.asOf
		}
		return at
	}

	if opening != nil {
		entries = slices.Insert(entries, 0, *opening)
	}
	if firstMismatch(entries) != 0 { // The lines of a day are shuffled.
		return nil
	}
	known := false
	running := false // It is set once a dated row has had a balance of its own.
	for i := range entries {
		e := &entries[i]
		if at.Units += e.Units; e.hasBalance {
			at.Units, known = e.balance, e.late == 0
			running = running || e.Date != 0
			at.Pending = nil
		} else if running {
			at.Pending = append(at.Pending, e.Line)
		}
	}
	if !known {
		return nil
	}
	slices.Sort(at.Pending)
	return at
}

const (
	opens = iota + 1
	closes
)

// asOfLabels introduce the balance of a given day, which is often the day of the download.
const asOfLabels = "kontostand am,kontostand vom,solde au,saldo per,saldo al,balance at,balance on,balance as of"

var asOfWords = onceKeys(asOfLabels)

// laterDay reports whether a label such as "Balance as of 30/11/2026" names a day after last, and returns
// that day unless it is ambiguous. A label without a date has the date of its row.
func (r *parser) laterDay(label string, rowDate, last book.Date) (day book.Date, later bool) {
	if !asOfWords()[word(undated(label))] {
		return 0, false
	}
	d, bad := readDate(strings.TrimFunc(label, func(c rune) bool { return !unicode.IsDigit(c) }))
	if bad != "" {
		return rowDate, rowDate > last
	}

	day = book.DateOf(d.In(r.Dates).Time())
	if other := book.DateOf(d.In(sheet.MonthFirst).Time()); r.Dates == sheet.Told && other != day {
		return 0, max(day, other) > last
	}
	return day, day > last
}

// lastMovement returns the date of the newest row that moved money.
func lastMovement(rows []row) (last book.Date) {
	for i := range rows {
		if of := &rows[i]; of.isMoving() && of.label == "" && of.hasAmount() {
			last = max(last, of.date)
		}
	}
	return last
}

// heldWords maps the phrases with which banks label opening and closing balances to opens or
// closes.
var heldWords = sync.OnceValue(func() map[string]int {
	all := map[string]int{}
	for text := range keys("opening balance,beginning balance,beginning balance as of,balance brought forward,brought forward,balance forward,previous balance,starting balance,balance at start of period,anfangssaldo,saldovortrag,alter saldo,alter kontostand,ancien solde,solde initial,solde précédent," +
		"likutis pradžiai,sākuma atlikums,algsaldo,beginsaldo,vorig saldo,saldo inicial,saldo anterior,saldo iniziale,saldo początkowe") {
		all[text] = opens
	}
	for text := range keys("closing balance,ending balance as of,balance carried forward,carried forward,ending balance,balance at end of period,new balance,endsaldo,neuer saldo,neuer kontostand,nouveau solde,solde final,eindsaldo,nieuw saldo,saldo final,saldo finale,saldo końcowe," +
		"likutis pabaigai,beigu atlikums,lõppsaldo," + asOfLabels) {
		all[text] = closes
	}
	return all
})

// heldWord returns opens or closes if a cell labels such a balance, and 0 otherwise.
func heldWord(cell string) int { return heldWords()[word(undated(cell))] }

// undated removes the date from a label such as "Balance on 30/11/2026".
func undated(label string) string {
	return strings.TrimSpace(strings.Map(func(r rune) rune {
		if strings.ContainsRune("0123456789./-:", r) {
			return -1
		}
		return r
	}, label))
}

// rawBalance is an unparsed balance from outside the table.
type rawBalance struct {
	line int
	text string
}

// above extracts opening and closing balances from a line above the table.
func (r *parser) above(line int, cells []string) {
	for i, cell := range cells {
		text, value, _ := strings.Cut(shown(cell), ":")
		for _, next := range cells[i+1:] {
			value = cmp.Or(strings.TrimSpace(value), stored(next))
		}
		switch heldWord(text) {
		case opens:
			r.parts[0].opening = &rawBalance{line, value}
		case closes:
			r.parts[0].closing = &rawBalance{line, value}
			r.parts[0].closingLabel = text
		}
	}
}

// beside parses a balance from outside the table. It returns nil if the balance is missing or
// invalid.
func (r *parser) beside(h *rawBalance) *entry {
	if h == nil {
		return nil
	}
	units, why := r.units(h.text)
	if why != "" || !strings.ContainsAny(h.text, "0123456789") {
		return nil
	}
	return &entry{Line: h.line, balance: units, hasBalance: true}
}

// heldAll reports whether all lines show the same balance although several of them moved money.
func heldAll(entries []entry) bool {
	moved := 0
	for i := range entries {
		if e := &entries[i]; !e.hasBalance || e.balance != entries[0].balance {
			return false
		}
		if entries[i].Units != 0 {
			moved++
		}
	}
	return moved > 1
}

// warnOfBalances reports balances that could hide a missing line.
func (r *parser) warnOfBalances(how *reading) {
	if how.owed && r.proven && !r.Card {
		r.warn("the balances add up only as debts, so they are read as negative. Unless this is a card or a loan, a line is missing or wrong")
	}
	isUnreadable := func(of row) bool {
		return of.state == summary && of.badAmount != "" && !of.hasBalance && heldWord(of.label) != 0
	}
	if at := slices.IndexFunc(r.rows, isUnreadable); at >= 0 {
		r.warn("the balance in line %d cannot be read, so the lines are not checked against it", r.rows[at].line)
	}
}

const broken = "the balance does not follow from the previous one: a line is missing here, or an amount is wrong"
