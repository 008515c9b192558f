package model

import (
	"fmt"
	"slices"
	"strings"

	"pyvnode/node/apps/books/bank"
)

// Each part of a split line is a transaction of its own, so that it can be refunded and amended. The
// first part has the line's reference and is written last: an interrupted split never looks complete.

// MaxParts bounds the parts of a line.
const MaxParts = 50

// PartSeparator stands between a line's reference and the number of a further part.
const PartSeparator = "+"

func isPart(ref string) bool { return lineRef.MatchString(ref) && strings.Contains(ref, PartSeparator) }

// And returns an answer that splits a line into a and more parts. Their amounts must add up to the
// line's.
func (a Answer) And(more ...Answer) Answer {
	if len(more) > 0 {
		all := slices.Concat(PartsOf(a)[1:], more)
		a.more = &all
	}
	return a
}

// PartsOf returns a new slice with the parts of an answer. An answer that is not split has one.
func PartsOf(a Answer) []Answer {
	first := a
	first.more = nil
	if a.more == nil {
		return []Answer{first}
	}
	return append([]Answer{first}, *a.more...)
}

// PartUnits returns the amounts of an answer's parts, or why they do not make up the line.
func (v *View) PartUnits(l *Line, a Answer) (amounts []int64, why string) {
	if !IsSplit(a) && a.Amount == "" {
		return []int64{l.Units}, ""
	}
	parts := PartsOf(a)
	if len(parts) > MaxParts {
		return nil, fmt.Sprintf("a line has at most %d parts", MaxParts)
	}
	var sum, size int64
	for _, part := range parts {
		text, negative := bank.CutSign(part.Amount)
		units, err := v.Account.Asset.Units(text)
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
		return nil, fmt.Sprintf("its parts add up to %s, not %s", v.Account.Asset.Text(sum), v.Account.Asset.Text(l.Units))
	}
	return amounts, ""
}
