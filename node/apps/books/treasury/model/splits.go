package model

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
)

// Each part of a split line is a transaction of its own, so that it can be refunded and amended. The
// first part has the line's reference and is written last: an interrupted split never looks complete.

// MaxParts bounds the parts of a line.
const MaxParts = 50

// PartSeparator stands between a line's reference and the number of a further part.
const PartSeparator = "+"

func isPart(ref string) bool { return strings.Contains(ref, PartSeparator) && books.LineOf(ref) != "" }

// And returns an answer that splits a line into a and more parts. Their amounts must add up to the
// line's.
func (a Answer) And(more ...Answer) Answer {
	if len(more) > 0 {
		all := slices.Concat(a.Parts()[1:], more)
		a.more = &all
	}
	return a
}

// Parts returns a new slice with the parts of an answer. An answer that is not split has one.
func (a Answer) Parts() []Answer {
	first := a
	first.more = nil
	if a.more == nil {
		return []Answer{first}
	}
	return append([]Answer{first}, *a.more...)
}

// LargestPartFirst sorts the parts of a split gift, income or payment by size, and equal ones by their cells.
// The first part bears the line's fee and has its reference, so the order of a plan's rows must not choose it.
func (v *View) LargestPartFirst(l *Line, a Answer) Answer {
	if !a.IsSplit() {
		return a
	}
	parts := a.Parts()
	isOtherKind := func(part Answer) bool { return !part.IsNewMoney() }
	amounts, why := v.PartUnits(l, a)
	if why != "" || slices.ContainsFunc(parts, isOtherKind) {
		return a
	}

	size := map[string]int64{}
	for i, part := range parts {
		size[part.Amount] = max(amounts[i], -amounts[i])
	}
	slices.SortStableFunc(parts, func(x, y Answer) int {
		return cmp.Or(
			cmp.Compare(size[y.Amount], size[x.Amount]),
			strings.Compare(v.Label(x.Fund), v.Label(y.Fund)),
			strings.Compare(x.Account, y.Account),
			strings.Compare(x.Category, y.Category),
			strings.Compare(x.Who, y.Who),
		)
	})
	return parts[0].And(parts[1:]...)
}

// MainFund returns the fund of an entry's largest part. It breaks a tie as [View.LargestPartFirst] does.
func (e *Entry) MainFund() string {
	if len(e.Parts) == 0 {
		return cmp.Or(e.mainFund, e.Fund)
	}
	return fundOfLargest(e.Parts)
}

// mainFundOf returns the fund of the largest part of a split answer, or "" for any other answer.
func (v *View) mainFundOf(l *Line, a Answer) string {
	if !a.IsSplit() {
		return ""
	}
	amounts, why := v.PartUnits(l, a)
	if why != "" {
		return ""
	}

	var parts []EntryPart
	for i, part := range a.Parts() {
		parts = append(parts, EntryPart{Fund: v.Label(v.fundOf(part)), Units: amounts[i]})
	}
	return fundOfLargest(parts)
}

func fundOfLargest(parts []EntryPart) string {
	largest := slices.MinFunc(parts, func(x, y EntryPart) int {
		return cmp.Or(cmp.Compare(max(y.Units, -y.Units), max(x.Units, -x.Units)), strings.Compare(x.Fund, y.Fund))
	})
	return largest.Fund
}

// PartUnits returns the amounts of an answer's parts, or why they do not make up the line.
func (v *View) PartUnits(l *Line, a Answer) (amounts []int64, why string) {
	if !a.IsSplit() && a.Amount == "" {
		return []int64{l.Units}, ""
	}
	parts := a.Parts()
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
