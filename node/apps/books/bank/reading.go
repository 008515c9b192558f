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
	way         int  // way is the index of the direction in the result of [parser.directions].
	feeIncluded bool // The amounts already include the fees.
	feeUnsigned bool // A fee with the opposite sign was charged too, not returned.
	daily       bool // The balances are those at the end of each day.
	labelsMove  bool // Dated rows with a balance label are ordinary movements.
	owed        bool // The balances show a debt, as on a card statement.

	// pending is 0 if pending rows never count. Otherwise one counts if the balance changed by its
	// amount since the previous row, and pending gives the file's order: 1 for oldest first, -1 for
	// newest first.
	pending int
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
	proven := checks > 0 && !r.mayShowDebts(how) && !differ(func(other reading) bool { return other.way != how.way })

	// The balances refute the first direction if another fits better, or if they add up only as debts
	// and nothing but the signs supports it.
	refuted := how.way != 0 || (how.owed && !r.isExplicit(how))
	stated := sure && !refuted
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

// mayShowDebts reports whether the balances may show what is owed. They then cannot prove a
// direction, because a file also adds up with all its amounts and balances negated.
func (r *parser) mayShowDebts(how *reading) bool {
	isCardWithoutWords := r.Card && how.direction.words == nil
	return how.owed || how.direction.turned || isCardWithoutWords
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
	rows := r.moving(func(of *row) bool {
		isProven := checked && of.hasBalance
		return of.state == unclear && of.hasAmount() && !isProven
	})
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
