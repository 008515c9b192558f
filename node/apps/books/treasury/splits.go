package treasury

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/bank"
)

// Each part of a split line is a transaction of its own, so that it can be refunded and amended. The
// first part has the line's reference and is written last: an interrupted split never looks complete.

// MaxParts bounds the parts of a line.
const MaxParts = 50

const partSeparator = "+"

func isPart(ref string) bool { return lineRef.MatchString(ref) && strings.Contains(ref, partSeparator) }

// partRef reserves a reference for a further part of a line.
func (b *booker) partRef(ref string) string {
	for n := 2; ; n++ {
		if part := ref + partSeparator + strconv.Itoa(n); !b.known[part] {
			b.known[part] = true
			return part
		}
	}
}

// And returns an answer that splits a line into a and more parts. Their amounts must add up to the
// line's.
func (a Answer) And(more ...Answer) Answer {
	if len(more) > 0 {
		all := slices.Concat(a.parts()[1:], more)
		a.more = &all
	}
	return a
}

func (a Answer) parts() []Answer {
	first := a
	first.more = nil
	if a.more == nil {
		return []Answer{first}
	}
	return append([]Answer{first}, *a.more...)
}

// partUnits returns the amounts of an answer's parts, or why they do not make up the line.
func (v *accountView) partUnits(l *line, a Answer) (amounts []int64, why string) {
	if !a.isSplit() && a.Amount == "" {
		return []int64{l.Units}, ""
	}
	parts := a.parts()
	if len(parts) > MaxParts {
		return nil, fmt.Sprintf("a line has at most %d parts", MaxParts)
	}
	var sum, size int64
	for _, part := range parts {
		text, negative := bank.CutSign(part.Amount)
		units, err := v.account.Asset.Units(text)
		switch {
		case err != nil && len(parts) == 1: // a spreadsheet formatted the line's amount
			return []int64{l.Units}, ""
		case err != nil:
			return nil, "the amount of a part cannot be read: " + err.Error()
		case negative:
			units = -units
		}
		amounts = append(amounts, units)
		sum += units
		size += max(units, -units)
	}
	if size == -l.Units { // the parts of a debit need no minus
		for i := range amounts {
			amounts[i] = min(amounts[i], -amounts[i])
		}
		return amounts, ""
	}
	if sum != l.Units {
		return nil, fmt.Sprintf("its parts add up to %s, not %s", v.account.Asset.Text(sum), v.account.Asset.Text(l.Units))
	}
	return amounts, ""
}

// suggestParts suggests splitting a line as the file does. Outside a review, the line is booked
// whole if no part has its own fund or another kind.
func (c *classifier) suggestParts(l *line, d *decision) {
	var parts []Answer
	contradicts := false
	for _, p := range *l.Parts {
		part := Answer{What: AsPayment, Who: d.Who, Amount: c.account.Asset.Text(p.Units)}
		if f := c.fund(cmp.Or(p.Fund, p.Category)); f != nil {
			part.Fund = f.Label
		}
		switch {
		case p.Units == 0:
			continue
		case p.Kind == bank.KindTransfer:
			part.What = AsTransfer
			if other := c.otherAccount(p.Account); other != nil {
				part.Account = other.Label
			}
		case p.Units > 0:
			part.What = AsGift
		case len(p.Category) <= book.MaxName:
			part.Category = p.Category
		}
		contradicts = contradicts || part.What != d.What || part.Fund != ""
		parts = append(parts, part)
	}
	if len(parts) == 0 || (!contradicts && !c.in.Review) {
		d.warning = "the file splits it, but it is booked whole"
		return
	}
	*d = newDecision(parts[0].And(parts[1:]...), "")
	d.ask("the file splits it, so confirm its parts")
	d.mayBeOrdinary = !contradicts
}
