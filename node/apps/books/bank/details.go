package bank

import (
	"cmp"
	_ "embed" // for the headings
	"slices"
	"strings"
	"sync"
	"unicode"

	"pyvnode/ledger/book"
)

// Detail columns fill the fields of a [Line] that its reference does not depend on. To keep
// references stable, they count as unread wherever the name and the description are chosen.
const (
	Account  Column = "account" // Account says which of the holder's accounts the row belongs to.
	ID       Column = "id"
	Related  Column = "related" // Related is the ID of the payment that the row refunds or holds.
	Name     Column = "name"    // Name is the counterparty, if no other column has it.
	Fund     Column = "fund"
	Category Column = "category"
	Note     Column = "note" // Note is text that does not decide whether or how a row counts.
)

var detailColumns = []Column{Account, ID, Related, Name, Fund, Category, Note}

func isDetail(c Column) bool { return slices.Contains(detailColumns, c) }

// campaignColumn lists the headings in details.txt that stand in for [Fund] in a row that names no fund.
const campaignColumn Column = "campaign"

//go:embed details.txt
var detailsText string

var knownDetails = sync.OnceValue(func() map[string]Column { return readHeadings(detailsText) })

// findDetails moves the user's detail columns out of r.columns, and adds those that the profile or
// a known heading gives.
func (r *parser) findDetails() {
	r.details = make([]Column, len(r.columns))
	p := r.typed()
	for i, heading := range r.headings {
		switch c := r.columns[i]; {
		case isDetail(c):
			r.details[i] = c
			r.setColumn(i, "")
			continue
		case c == Ignore:
			continue
		case c == "":
			r.details[i] = knownDetails()[key(heading)]
		}
		if r.details[i] == campaignColumn {
			r.details[i] = Fund
		}
		for _, c := range detailColumns {
			if containsKey(p.Columns[c], heading) {
				r.details[i] = c
			}
		}
		for _, f := range p.Flags {
			if key(f.Heading) == key(heading) {
				f.column = i
				r.flags, r.details[i] = append(r.flags, f), Note
			}
		}
	}
}

// useNearProfile takes the amount and date columns from a profile that nearly matches, if no known
// heading names them. It also takes the type column, unless the user has named one.
func (r *parser) useNearProfile() {
	find := func(c Column) int {
		for _, heading := range r.near.Columns[c] {
			if i := slices.IndexFunc(r.headings, func(h string) bool { return key(h) == key(heading) }); i >= 0 && r.given[key(heading)] == "" {
				return i
			}
		}
		return -1
	}
	if i := find(Amount); i >= 0 && !hasAmounts(r.columns) {
		r.take(i, Amount)
	}
	if i := find(Date); i >= 0 && !r.has(Date) {
		r.take(i, Date)
	}
	if i := find(Type); i >= 0 && !r.confirmed(Type) {
		r.typeColumn = i
	}
}

// describe fills the details of a row's main line.
func (r *parser) describe(l *Line, of *row) {
	var notes, related []string
	var campaign string
	dates := l.Dates[:0]
	for i, c := range r.columns {
		mayHoldDetail := r.details[i] != "" || c == "" || c == Type || c == Who
		if !mayHoldDetail || of.at(i) == "" {
			continue
		}
		switch cell := shorten(shown(of.at(i))); r.details[i] {
		case ID:
			l.ID = cmp.Or(l.ID, strings.ReplaceAll(cell, " ", ""))
		case Related:
			related = append(related, strings.ReplaceAll(cell, " ", ""))
		case Fund:
			if knownDetails()[key(r.headings[i])] == campaignColumn {
				campaign = joined(campaign, cell)
			} else {
				l.Fund = joined(l.Fund, cell)
			}
		case Category:
			l.Category = cmp.Or(l.Category, cell)
		case Name:
			if l.Party() == "" {
				l.Name = cell
			}
		case Account:
		default:
			if slices.Contains(r.dated, i) {
				if d, bad := readDate(r.value(of, i)); bad == "" && len(dates) < cap(dates) {
					dates = append(dates, book.DateOf(d.In(r.Dates).Time()))
				}
			} else if cell != l.Who && strings.ContainsFunc(cell, unicode.IsLetter) {
				notes = append(notes, cell)
			}
		}
	}
	if l.Fund == "" {
		l.Fund = campaign
	} else if campaign != "" {
		notes = append(notes, campaign)
	}
	l.Type, l.Related = shorten(r.value(of, r.typeColumn)), shorten(strings.Join(slices.Compact(related), " "))
	l.Note = shorten(joined(append(notes, of.continued)...))
	if containsKey(r.profile.Swapped, l.Type) {
		l.Name = shorten(r.who(of, -l.Units))
	}
	l.Kind, l.Why = r.kindOf(of, l.Units)
	if l.Kind == KindPayment && l.Type == "" && r.format == formatTable && isSpecialType(l.Category) {
		l.Kind, l.Category = providerTypes()[commonTypes][word(l.Category)], ""
	}
	if r.format == formatQIF {
		r.describeQIF(l, r.splits[of.line])
	}
}

// joinContinuations adds the text of rows without a date or an amount to the row directly above.
func (r *parser) joinContinuations() {
	var above *row
	for i := range r.rows {
		of := &r.rows[i]
		followsGap := i > 0 && of.line != r.rows[i-1].line+1
		switch {
		case of.hasAmount():
			above = of
		case !of.isMoving() || r.cell(of, Date) != "" || followsGap:
			above = nil
		case above != nil:
			above.continued = shorten(joined(above.continued, r.who(of, 1), r.description(of)))
		}
	}
}

// dropSharedIDs removes the IDs that do not tell two payments apart. Some banks repeat one ID for a
// whole batch, and all but its first payment would look imported already.
func (s *Statement) dropSharedIDs() {
	type identity struct {
		id, kind string
		date     book.Date
		units    int64
	}
	first := map[identity]*Line{}
	for i := range s.Lines {
		l := &s.Lines[i]
		same := identity{l.ID, l.Kind, l.Date, l.Units}
		if other := first[same]; other != nil {
			l.ID, other.ID = "", ""
		} else if l.ID != "" {
			first[same] = l
		}
	}
}
