package bank

import (
	"cmp"
	"fmt"
	"slices"

	"golang.org/x/text/currency"

	"pyvnode/ledger/book"
)

// Total is a number of rows, and the money in them.
type Total struct {
	Rows    int
	In, Out int64 // Neither is negative.
}

// Add adds an amount to In or Out.
func (t *Total) Add(units int64) {
	t.In += max(units, 0)
	t.Out += max(-units, 0)
}

// Plus returns the sum of two totals.
func (t Total) Plus(u Total) Total { return Total{t.Rows + u.Rows, t.In + u.In, t.Out + u.Out} }

// Omission is a group of rows that yield no lines, all for one reason and in one currency.
type Omission struct {
	Total
	Reason string
	Asset  book.Asset
	Lines  []int
}

// Values of [Omission.Reason].
const (
	OmitZero     = "moved nothing"
	OmitSummary  = "balance or total"
	OmitUnmoved  = "pending, failed or memo"
	OmitOther    = "other account or currency"
	OmitShifted  = "more cells than headings"
	OmitInvalid  = "cannot be read"
	OmitWithheld = "file is inconsistent"
)

// collect assigns each row its outcome under a reading. If the balances contradict the reading, no
// lines are returned.
func (r *parser) collect(how *reading) {
	r.File = map[book.Asset]Total{}
	for _, f := range r.Findings { // These rows could not even be split into cells.
		r.File[r.asset] = Total{Rows: r.File[r.asset].Rows + 1}
		r.omit(f.Line, OmitInvalid, r.asset, Total{Rows: 1})
	}
	r.markShiftedRows()
	r.markUnreadRows()
	r.warnOfEmptyAmounts()
	r.markDatedTotals(how)
	r.warnNegativeCredits(how)

	_, mismatch := r.verify(how)
	if mismatch != 0 {
		r.wrong(mismatch, "%s", r.explainMismatch())
	} else {
		r.Lines = make([]Line, 0, len(r.rows))
	}
	previous := 0
	for part := range r.parts {
		rows := r.rowsOf(part)
		for i := range rows {
			of := &rows[i]
			asset, cells := r.sumCells(of, how)
			cells.Rows = 1
			switch reason := r.collectRow(of, stateUnder(rows, i, how), how, mismatch); {
			case reason != "":
				r.omit(of.line, reason, asset, cells)
			case of.line == previous: // The payments of a batch share one row.
				cells.Rows = 0
			default:
				previous = of.line
			}
			r.File[asset] = r.File[asset].Plus(cells)
		}
		if mismatch != 0 || r.parts[part].other || len(r.Findings) > 0 {
			continue
		}
		at, possible := heldAtEnd(r.entries(part, how))
		if at != nil && (r.Held == nil || at.Date >= r.Held.Date) {
			r.Held = at
		}
		r.PossiblyHeld = possible
	}
}

// collectRow adds a row's lines, or returns the reason why it has none.
func (r *parser) collectRow(of *row, s state, how *reading, mismatch int) (reason string) {
	switch why := cmp.Or(of.badAmount, of.badDate); {
	case of.line == mismatch:
		return OmitWithheld
	case of.other:
		r.Others = append(r.Others, of.line)
		return OmitOther
	case s == unmoved:
		r.Unmoved, reason = append(r.Unmoved, of.line), OmitUnmoved
	case s == summary:
		reason = OmitSummary
	case !of.hasAmount():
		if r.isBlankAtEdge(of) {
			r.warn("line %d has a date and a balance but no amount, so it is left out. "+
				"If money moved, fill in its amount, or it may be taken for part of the opening balance", of.line)
		}
	case why == shiftedCells:
		r.wrong(of.line, "%s", why)
		return OmitShifted
	case why != "":
		r.wrong(of.line, "%s", why)
		return OmitInvalid
	case mismatch != 0:
		r.Withheld = append(r.Withheld, of.line)
		return OmitWithheld
	default:
		if lines := r.linesOf(of, how); len(lines) > 0 {
			r.Lines = append(r.Lines, lines...)
			return ""
		}
	}
	r.LeftOut = append(r.LeftOut, of.line)
	return cmp.Or(reason, OmitZero)
}

// isBlankAtEdge reports whether a row without an amount has a balance, and is the file's oldest row.
// There is then no earlier balance to compare with, so the row may hide a movement of money.
func (r *parser) isBlankAtEdge(of *row) bool {
	if !of.hasBalance || of.date == 0 || of.label != "" {
		return false
	}
	first, last := &r.rows[0], &r.rows[len(r.rows)-1]
	isOldestAtTop := of.line == first.line && (last.date == 0 || of.date <= last.date)
	isOldestAtBottom := of.line == last.line && of.date <= first.date
	return isOldestAtTop || isOldestAtBottom
}

func (r *parser) omit(line int, reason string, asset book.Asset, cells Total) {
	i := slices.IndexFunc(r.Omitted, func(o Omission) bool { return o.Reason == reason && o.Asset == asset })
	if i < 0 {
		i, r.Omitted = len(r.Omitted), append(r.Omitted, Omission{Reason: reason, Asset: asset})
	}
	o := &r.Omitted[i]
	o.Total, o.Lines = o.Plus(cells), append(o.Lines, line)
}

// sumCells returns the money in a row's cells, whatever becomes of the row.
func (r *parser) sumCells(of *row, how *reading) (asset book.Asset, t Total) {
	// In a row with missing cells, the balance may stand in the amount's place.
	if asset = r.asset; r.profile.isFrame(of) || of.badAmount == missingCells {
		return asset, t
	}
	if of.other { // [parser.parseAmounts] skipped this row.
		if unit, err := currency.ParseISO(currencyCode(of.currency)); err == nil {
			places, _ := currency.Standard.Rounding(unit)
			asset = book.Asset(fmt.Sprintf("%s/%d", unit, places))
		}
		foreign := *r
		foreign.asset, of = asset, new(*of)
		foreign.parseRow(of)
	}
	for _, units := range []int64{of.moved(&how.direction), of.match, of.charged(how), of.refunded(how)} {
		t.Add(units)
	}
	return asset, t
}

// explainMismatch says why the balances disagree, and what to do.
func (r *parser) explainMismatch() string {
	if len(r.Findings) > 0 {
		return fmt.Sprintf("the balance cannot be checked, because line %d cannot be read; correct that line", r.Findings[0].Line)
	}
	hint := "get the complete file again"
	if names, _ := r.asNotes(r.doubts); len(names) > 0 {
		hint = "check whether an unread column explains it (" + quoted(names) + "), or " + hint
	}
	if r.has(Balance) {
		hint += "; if lines were taken out on purpose, say " + r.Say(SayColumns, r.heading(Balance)+"=ignore")
	}
	return broken + "; " + hint
}

// inconsistency says why a row's cells do not account for its money, or returns "".
func (r *parser) inconsistency(of *row, how *reading) string {
	if r.hasSurplus(of) {
		return "it has more cells than there are headings, so its amount may be cut or misplaced"
	}
	if of.sumsUp {
		return "it seems to be the total of other lines. Leave it out, unless this money really moved"
	}
	if of.netOnly {
		return "it has a net amount, but no gross amount"
	}
	if !of.hasNet || !r.has(Fee) {
		return ""
	}
	gross := of.moved(&how.direction)
	gap := abs(of.charged(how))
	if of.refund != 0 {
		gap = abs(gross - of.net)
	}
	rest := gap - abs(of.fee)
	switch {
	case rest == 0, rest == of.refund: // The fee explains the gap, alone or with the refund.
		return ""
	case gap == abs(of.fee+2*of.feeBack): // A part of the fee was returned.
		return ""
	case r.profile.MoreFees && of.net < gross+of.fee: // The provider has fees without a column.
		return ""
	}

	// Unread columns may hold further fees.
	var others int64
	for _, i := range r.indexes("") {
		units, _ := r.units(r.value(of, i))
		if abs(units) <= rest {
			others += abs(units)
		}
		if abs(units) == rest || others == rest {
			return ""
		}
	}
	return fmt.Sprintf("its gross amount, %s, and its fee, %s, do not give its net amount, %s",
		r.asset.Text(gross), r.asset.Text(abs(of.fee)), r.asset.Text(of.net))
}
