package treasury

import (
	"cmp"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/csvtable"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
)

// termColumn is a column of the donors' table that qualifies a tax claim. Each value is a vault entry
// whose Name is the column's note, whose Number is the gift's reference, and whose Notes hold the value.
type termColumn struct {
	heading string
	isDate  bool
	field   func(*GiftOf) *string
}

var termColumns = []termColumn{
	{"declared from", true, func(g *GiftOf) *string { return &g.DeclaredFrom }},
	{"declared until", true, func(g *GiftOf) *string { return &g.DeclaredUntil }},
	{"not claimable", false, func(g *GiftOf) *string { return &g.NotClaimable }},
}

func (c *termColumn) note() string { return termNotePrefix + c.heading }

const termNotePrefix = "tax claim: "

// claimTerms holds the values of the term columns, by heading and reference.
type claimTerms map[[2]string]string

func (t *Treasury) claimTerms(b *books.BookBalance) (claimTerms, error) {
	all := claimTerms{}
	for _, c := range termColumns {
		notes, err := t.store().Notes(b, c.note())
		if err != nil {
			return nil, err
		}
		for _, e := range notes {
			all[[2]string{c.heading, e.Person.Number}] = e.Person.Notes
		}
	}
	return all, nil
}

// fill sets a gift's terms. A corrected gift keeps those of its earlier versions.
func (all claimTerms) fill(g *GiftOf, t *books.BookTransaction) {
	for _, c := range termColumns {
		for _, ref := range append([]string{t.Ref}, t.Replaces...) {
			if value, ok := all[[2]string{c.heading, ref}]; ok {
				*c.field(g) = value
				break
			}
		}
	}
}

// editClaimTerms applies a row of an edited table to a gift, and returns the vault entries to store,
// or why a cell is invalid. A missing column changes nothing, so an old table cannot lift a cancellation.
func editClaimTerms(bookID string, g *GiftOf, row map[string]string, headings []string, order sheet.DateOrder) (notes []vault.Entry, bad string) {
	for _, c := range termColumns {
		value := row[c.heading]
		if c.isDate {
			if value, bad = csvtable.EditedDate(value, *c.field(g), order); bad != "" {
				return nil, c.heading + ": " + bad
			}
		}
		if value != *c.field(g) && slices.Contains(headings, c.heading) {
			*c.field(g) = value
			notes = append(notes, vault.NewEntry(bookID, vault.Person{Name: c.note(), Number: g.Ref, Notes: value}))
		}
	}
	return notes, ""
}

// isVoid reports whether a gift was cancelled or fully refunded.
func (g *GiftOf) isVoid() bool { return len(g.given) == 0 }

// declares reports whether a gift's row holds its donor's tax declaration, or limits that
// declaration.
func (g *GiftOf) declares() bool {
	return g.Donor.Name != "" && g.Declared+g.DeclaredFrom+g.DeclaredUntil != ""
}

// declaration is a donor's consent to a tax claim. A zero date sets no limit.
type declaration struct{ made, from, until book.Date }

// declarationsOf combines the declarations in the rows of one donor's gifts. A treasurer who has
// copied a date into every row may enter its limits in only one, so they apply to all such rows. An
// end date also cancels the declarations that were made before it.
func declarationsOf(gifts []*GiftOf) (all []declaration) {
	date := func(text string) book.Date {
		d, _ := book.ParseDate(text) // 0 if it is empty
		return d
	}
	var rows []declaration
	for _, g := range gifts {
		if d := (declaration{date(g.Declared), date(g.DeclaredFrom), date(g.DeclaredUntil)}); !slices.Contains(rows, d) {
			rows = append(rows, d)
		}
	}
	for _, d := range rows {
		if d.made == 0 {
			continue
		}
		for _, other := range rows {
			if other.made == d.made || other.made == 0 {
				d.from = max(d.from, other.from)
			}
			if other.ends(d) {
				d.until = min(other.until, cmp.Or(d.until, other.until))
			}
		}
		all = append(all, d)
	}
	return all
}

// ends reports whether d has an end date that limits another declaration too. The other must be
// from the same day, or have been made while d was in force.
func (d declaration) ends(other declaration) bool {
	if d.until == 0 {
		return false
	}
	madeWhileInForce := d.made < other.made && other.made <= d.until
	return d.made == other.made || madeWhileInForce
}

// covers reports whether the declaration covers a gift. Unless it says otherwise, it reaches back
// by the given number of years, or without limit if that is 0.
func (d declaration) covers(day book.Date, years int) bool {
	from := d.from
	if from == 0 && years > 0 {
		from = d.made.AddMonths(-12 * years)
	}
	return day >= from && (d.until == 0 || day <= d.until)
}
