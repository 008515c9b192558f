package donors

import (
	"cmp"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/csvtable"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
)

// termColumn is a column of the donors' table that qualifies a tax claim. Each value is a vault entry
// whose Name is the column's note, whose Number is the gift's reference, and whose Notes hold the value.
type termColumn struct {
	heading string
	isDate  bool
	field   func(*Gift) *string
}

var termColumns = []termColumn{
	{"declared from", true, func(g *Gift) *string { return &g.DeclaredFrom }},
	{"declared until", true, func(g *Gift) *string { return &g.DeclaredUntil }},
	{"not claimable", false, func(g *Gift) *string { return &g.NotClaimable }},
}

func (c *termColumn) note() string { return ClaimNotePrefix + c.heading }

// ClaimNotePrefix begins the Name of each vault entry that qualifies or records a tax claim.
const ClaimNotePrefix = "tax claim: "

// claimTerms holds the values of the term columns, by heading and reference.
type claimTerms map[[2]string]string

func readClaimTerms(v bookvault.Reader, b *books.BookBalance) (claimTerms, error) {
	all := claimTerms{}
	for _, c := range termColumns {
		notes, err := v.Notes(b, c.note())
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
func (all claimTerms) fill(g *Record, t *books.BookTransaction) {
	for _, c := range termColumns {
		earlier := t.Replaces
		if c.isDate { // A declaration belongs to its donor.
			earlier = t.NameFrom
		}
		for _, ref := range append([]string{t.Ref}, earlier...) {
			if value, ok := all[[2]string{c.heading, ref}]; ok {
				*c.field(&g.Gift) = value
				break
			}
		}
	}
}

// editClaimTerms applies a row of an edited table to a gift, and returns the vault entries to store,
// or why a cell is invalid. A missing column changes nothing, so an old table cannot lift a cancellation.
func editClaimTerms(bookID string, g *Record, row map[string]string, headings []string, order sheet.DateOrder) (notes []vault.Entry, bad string) {
	for _, c := range termColumns {
		value := row[c.heading]
		if c.isDate {
			if value, bad = csvtable.EditedDate(value, *c.field(&g.Gift), order); bad != "" {
				return nil, c.heading + ": " + bad
			}
		}
		if value != *c.field(&g.Gift) && slices.Contains(headings, c.heading) {
			*c.field(&g.Gift) = value
			notes = append(notes, vault.NewEntry(bookID, vault.Person{Name: c.note(), Number: g.Ref, Notes: value}))
		}
	}
	return notes, ""
}

// declares reports whether a gift's row holds its donor's tax declaration, or limits that
// declaration.
func (g *Record) declares() bool {
	return g.Donor.Name != "" && g.Declared+g.DeclaredFrom+g.DeclaredUntil != ""
}

// Declaration is a donor's consent to a tax claim. A zero date sets no limit.
type Declaration struct{ Made, From, Until book.Date }

// Declarations combines the declarations in the rows of the donor's gifts. A treasurer who has
// copied a date into every row may enter its limits in only one, so they apply to all such rows. An
// end date also cancels the declarations that were made before it.
func (donor *Group) Declarations() (all []Declaration) {
	date := func(text string) book.Date {
		d, _ := book.ParseDate(text) // 0 if it is empty
		return d
	}
	var rows []Declaration
	for _, g := range donor.Gifts {
		if d := (Declaration{date(g.Declared), date(g.DeclaredFrom), date(g.DeclaredUntil)}); !slices.Contains(rows, d) {
			rows = append(rows, d)
		}
	}
	for _, d := range rows {
		if d.Made == 0 {
			continue
		}
		for _, other := range rows {
			if other.Made == d.Made || other.Made == 0 {
				d.From = max(d.From, other.From)
			}
			if other.ends(d) {
				d.Until = min(other.Until, cmp.Or(d.Until, other.Until))
			}
		}
		all = append(all, d)
	}
	return all
}

// ends reports whether d has an end date that limits another declaration too. The other must be
// from the same day, or have been made while d was in force.
func (d Declaration) ends(other Declaration) bool {
	if d.Until == 0 {
		return false
	}
	madeWhileInForce := d.Made < other.Made && other.Made <= d.Until
	return d.Made == other.Made || madeWhileInForce
}

// Covers reports whether the declaration covers a gift. Unless it says otherwise, it reaches back
// by the given number of years, or without limit if that is 0.
func (d Declaration) Covers(day book.Date, years int) bool {
	from := d.From
	if from == 0 && years > 0 {
		from = d.Made.AddMonths(-12 * years)
	}
	return day >= from && (d.Until == 0 || day <= d.Until)
}
