package bank

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
)

// reading is one interpretation of everything that the headings leave open.
type reading struct {
	direction   direction
	way         int  // index of the direction among the candidates
	feeIncluded bool // the amounts already include the fees
	feeUnsigned bool // a fee with the opposite sign was charged too, not returned
	daily       bool // the balances are those at the end of each day
	labelsMove  bool // dated rows with a balance label are ordinary movements
	owed        bool // the balances show a debt, as on a card statement
	pending     int  // if not 0, pending rows count if the balance moved; -1 if the newest row is first
}

// chooseReading tries every possible reading against the file's balances. If those that fit best
// differ in something that no other evidence decides, it asks the user.
func (r *parser) chooseReading() (*reading, error) {
	directions, sure := r.directions()
	fees := r.moving(func(of *row) bool { return of.fee != 0 && !of.hasNet })
	labelled := r.moving(func(of *row) bool { return of.label != "" && of.hasAmount() })
	var all []reading
	for way, d := range directions {
		for _, included := range []bool{false, true}[:1+min(1, len(fees))] {
			for _, move := range []bool{true, false}[:1+min(1, len(labelled))] {
				all = append(all, reading{direction: d, way: way, feeIncluded: included, labelsMove: move})
			}
		}
	}
	if slices.ContainsFunc(fees, func(of *row) bool { return of.feeBack != 0 }) {
		all = append(all, varied(all, func(how *reading) { how.feeUnsigned = true })...)
	}
	fit, checks := r.fitting(all)
	if len(fit) == 0 {
		daily := varied(all, func(how *reading) { how.daily = true })
		fit, checks = r.fitting(daily)
		all = append(all, daily...)
	}
	r.proven = checks > 0
	if len(fit) == 0 {
		if !sure && !r.has(Balance) {
			return nil, r.askDirection(directions)
		}
		return r.nearest(all), nil
	}
	how := &fit[0]
	differ := func(is func(other reading) bool) bool { return slices.ContainsFunc(fit, is) }
	// Balances prove a direction only up to the sign of the whole: they may show what is owed.
	proven := checks > 0 && !how.owed && !how.direction.turned && (!r.Card || how.direction.words != nil) &&
		!differ(func(other reading) bool { return other.way != how.way })
	stated := sure && how.way == 0 && (!how.owed || r.isExplicit(how))
	switch {
	case !proven && !stated:
		if len(directions) == 1 {
			directions = append(directions, direction{turned: true})
		}
		return nil, r.askDirection(directions)
	case differ(func(other reading) bool { return other.labelsMove != how.labelsMove }),
		how.labelsMove && slices.ContainsFunc(labelled, func(of *row) bool { return checks == 0 || !of.hasBalance }):
		return nil, r.askLabel(labelled)
	case differ(func(other reading) bool { return other.feeIncluded != how.feeIncluded }) && !r.confirmed(Fee):
		return nil, r.askFee(fees[0])
	}
	return how, cmp.Or(r.askStatus(checks > 0), r.askContradictedSide(&how.direction), r.raiseSigns(&how.direction))
}

// varied returns changed copies of the readings.
func varied(all []reading, change func(*reading)) []reading {
	all = slices.Clone(all)
	for i := range all {
		change(&all[i])
	}
	return all
}

// isExplicit reports whether something other than the amounts' signs gives the direction.
func (r *parser) isExplicit(how *reading) bool {
	d := &how.direction
	return r.Out != "" || r.profile.Out != "" || !r.has(Amount) || d.words != nil || d.marked || d.turned
}

// fitting returns the readings that pass the most balance checks and fail none, and that number.
// Counting pending rows, or taking the balances for debts, is tried only if nothing else fits.
func (r *parser) fitting(all []reading) (fit []reading, most int) {
	orders := []int{0}
	if slices.ContainsFunc(r.rows, func(of row) bool { return of.state == unmoved && of.hasBalance }) {
		orders = []int{0, 1, -1}
	}
	for _, owed := range []bool{false, true} {
		for _, pending := range orders {
			for _, how := range all {
				how.owed, how.pending = owed, pending
				switch checks, mismatch := r.verify(&how); {
				case owed && r.format == signedByCode, mismatch != 0 || checks < most:
				case checks > most:
					fit, most = []reading{how}, checks
				default:
					fit = append(fit, how)
				}
			}
			if len(fit) > 0 {
				return fit, most
			}
		}
	}
	return nil, 0
}

// nearest returns the reading that gets furthest in an inconsistent file, so that the finding names
// the line that is really wrong.
func (r *parser) nearest(all []reading) *reading {
	all = append(all, varied(all, func(how *reading) { how.owed = r.format != signedByCode })...)
	way := 1
	if rows := r.moving(func(of *row) bool { return of.date != 0 }); len(rows) > 0 && rows[0].date > rows[len(rows)-1].date {
		way = -1
	}
	all = append(all, varied(all, func(how *reading) { how.pending = way })...)
	best, furthest := 0, math.MinInt
	for i := range all {
		if _, mismatch := r.verify(&all[i]); mismatch != 0 && way*mismatch > furthest && !all[i].direction.turned {
			best, furthest = i, way*mismatch
		}
	}
	return &all[best]
}

// verify returns the number of balances that a reading can be checked against, and the first line
// that contradicts it, or 0.
func (r *parser) verify(how *reading) (checks, mismatch int) {
	d := &how.direction
	// Without any sign, reading the file backwards would turn falling balances into rising ones.
	ordered := !how.daily && r.Out == "" && d.words == nil && r.has(Amount) && !r.has(In) && !r.has(Out) &&
		!slices.ContainsFunc(r.rows, func(of row) bool { return of.amount < 0 || of.plus })
	for i := range r.parts {
		if r.parts[i].other {
			continue
		}
		opening, entries, closing := r.entries(i, how)
		if at := findContradiction(opening, entries, closing, ordered); at != 0 {
			return 0, at
		}
		balances := 0
		for _, e := range entries {
			if e.hasBalance {
				balances++
			}
		}
		for _, e := range []*entry{opening, closing} {
			if e != nil {
				balances++
			}
		}
		checks += max(0, balances-1)
	}
	return checks, 0
}

// stateUnder returns the state of a part's row under a reading.
func stateUnder(rows []row, i int, how *reading) state {
	of := &rows[i]
	switch {
	case of.state == unmoved && how.pending != 0 && of.hasBalance && !of.other:
		for n := i - how.pending; n >= 0 && n < len(rows); n -= how.pending {
			if before := &rows[n]; before.hasBalance && before.account == of.account {
				if change := of.balance - before.balance; change != 0 && change == of.total(how) {
					return moves
				}
				break
			}
		}
	case of.state <= unclear && of.label != "" && !how.labelsMove:
		// A row that states a balance cannot have an amount that differs from it.
		if !of.hasBalance || !of.hasAmount() || abs(of.moved(&how.direction)) == abs(of.balance) {
			return summary
		}
	}
	return of.state
}

// total returns a row's whole effect on the balance.
func (of *row) total(how *reading) int64 {
	return of.moved(&how.direction) + of.match + of.charged(how) + of.refunded(how)
}

// entries returns a part's movements and balances under a reading.
func (r *parser) entries(part int, how *reading) (opening *entry, entries []entry, closing *entry) {
	rows := r.rowsOf(part)
	opening, closing = r.beside(r.parts[part].opening), r.beside(r.parts[part].closing)
	last := lastMovement(rows)
	if day := r.parts[part].closingDay; closing != nil && day != 0 {
		closing.later = true
		closing.asOf = day
	} else if closing != nil {
		closing.asOf, closing.later = r.laterDay(r.parts[part].closingLabel, 0, last)
	}

	for i := range rows {
		of := &rows[i]
		e := entry{Line: of.line, balance: of.balance, hasBalance: of.hasBalance}
		switch s := stateUnder(rows, i, how); {
		case of.other, s == unmoved, s == summary && heldWord(of.label) == 0:
			continue
		case s == summary:
			if !e.hasBalance {
				e.balance, e.hasBalance = r.statedBalance(of, how)
			}
			if e.hasBalance && of.date == 0 && i == len(rows)-1 && opening == nil && heldWord(of.label) == opens {
				opening = new(e) // some banks put it in the footer, whatever the order of the rows
				continue
			}
			for _, cell := range of.cells {
				if !e.later {
					e.asOf, e.later = r.laterDay(shown(cell), of.date, last)
				}
			}
			if e.later && e.hasBalance {
				closing = cmp.Or(closing, new(e))
				continue
			}
		case of.hasAmount():
			e.Date, e.Units, e.gap = of.date, of.total(how), of.badAmount != "" || of.date == 0
			if r.typed().LateFees {
				e.late = of.charged(how)
			}
		case !e.hasBalance: // with one, a change would reveal a missing amount
			continue
		}
		entries = append(entries, e)
	}
	constant := heldAll(entries) // every line shows the current balance
	for i := range entries {
		if entries[i].hasBalance = entries[i].hasBalance && !constant; how.owed {
			entries[i].balance = -entries[i].balance
		}
	}
	for _, e := range []*entry{opening, closing} {
		if e != nil && how.owed {
			e.balance = -e.balance
		}
	}
	if how.daily {
		keepDailyBalances(entries)
	}
	running := slices.ContainsFunc(entries, func(e entry) bool { return e.hasBalance && e.Date != 0 })
	if closing != nil && closing.later && running {
		closing.later = false
		if findContradiction(opening, entries, closing, false) != 0 { // money has moved since the last row
			closing = nil
		}
	}
	return opening, entries, closing
}

// statedBalance returns the balance that a labelled row gives outside the balance column.
func (r *parser) statedBalance(of *row, how *reading) (int64, bool) {
	if of.hasAmount() {
		return of.moved(&direction{column: how.direction.column, words: how.direction.words}), of.badAmount == ""
	}
	if i := slices.IndexFunc(of.cells, func(cell string) bool { return heldWord(shown(cell)) != 0 }); i >= 0 && of.date == 0 {
		if e := r.beside(&rawBalance{of.line, stored(of.at(i + 1))}); e != nil {
			return e.balance, true
		}
	}
	return 0, false
}

func (r *parser) askLabel(labelled []*row) error {
	all := func(mark string) Mapping {
		m := Mapping{Marks: map[string]string{}}
		for _, of := range labelled {
			m.Marks[of.label] = mark
		}
		return m
	}
	of := labelled[0]
	return r.ask(fmt.Sprintf("is line %d, %s, a balance or a payment?", of.line, r.asset.Text(of.moved(new(direction)))),
		Choice{"a balance", all(Skipped)}, Choice{"a payment", all(Booked)})
}

func (r *parser) askFee(of *row) error {
	column := r.first(Fee)
	return r.ask(fmt.Sprintf("does line %d, %s, already include its fee of %s?", of.line, r.asset.Text(of.moved(new(direction))), r.asset.Text(abs(of.fee))),
		Choice{"the fee was charged in addition", r.mapped(column, Fee)}, Choice{"it is included", r.mapped(column, Ignore)})
}

// askStatus asks about the first unknown status, unless the balances prove that its row moved.
func (r *parser) askStatus(checked bool) error {
	rows := r.moving(func(of *row) bool { return of.state == unclear && of.hasAmount() && (!checked || !of.hasBalance) })
	if len(rows) == 0 {
		return nil
	}
	column := r.statuses[slices.IndexFunc(r.statuses, func(i int) bool { return r.stateIn(rows[0], i) == unclear })]
	status := strings.ReplaceAll(shorten(r.value(rows[0], column)), "=", " ")
	marked := func(mark string) Mapping { return Mapping{Marks: map[string]string{status: mark}} }
	return r.ask(fmt.Sprintf("did line %d, %s, with the status %q, move money?", rows[0].line, r.asset.Text(rows[0].moved(new(direction))), status),
		Choice{"it did", marked(Booked)}, Choice{"it did not, or all of it was paid back", marked(Skipped)},
		Choice{"the column means something else", r.mapped(column, Ignore)})
}
