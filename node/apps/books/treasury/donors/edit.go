package donors

import (
	"context"

	"github.com/google/uuid"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/csvtable"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
)

// Changes is the result of [Edit].
type Changes struct {
	Book  *books.BookBalance
	Gifts *List // the gifts that changed

	// Renamed maps an old name to the new one, if all its gifts in the table got the same.
	Renamed map[string]string
}

// Edit reads an edited [List.Page] table, and updates the donors that changed. Only the vault
// changes, not the book.
func Edit(ctx context.Context, from books.Reader, v bookvault.Store, q books.BookQuestion, in sheet.File, p problem.Progress) (*Changes, error) {
	if !v.IsOpen() {
		return nil, vault.ErrNoVault
	}
	rows, headings, err := csvtable.Read(in, refHeading, "name")
	if err != nil {
		return nil, err
	}
	now, err := Read(ctx, from, v.Reader, q, books.Period{}, p)
	if err != nil {
		return nil, err
	}
	byRef := now.byRef()
	order := dateOrder(rows, byRef)
	changed := &List{BookName: now.Book.BookName, Days: now.Days, Gifts: []Gift{}}
	var entries []vault.Entry
	renamed := map[string]map[string]bool{} // old name → set of new names
	for i, row := range rows {
		gift := byRef[row[refHeading]]
		if gift == nil {
			return nil, problem.Refuse(problem.ClassBad, "bad-table", "leave the references as they were written; nothing was changed", "row %d of the table: the book has no gift of this reference", i+2)
		}
		donor := gift.Donor
		for n, field := range donorFields(&donor) {
			*field = row[donorHeadings[n]]
		}
		if bad := editClaimName(&donor, gift, row, headings); bad != "" {
			return nil, problem.Refuse(problem.ClassBad, "bad-table", "nothing was changed", "row %d of the table: %s", i+2, bad)
		}
		if gift.Donor.Name != "" && donor.Name != "" {
			if renamed[gift.Donor.Name] == nil {
				renamed[gift.Donor.Name] = map[string]bool{}
			}
			renamed[gift.Donor.Name][donor.Name] = true
		}
		said, bad := csvtable.EditedDate(row[declaredHeading], gift.Declared, order)
		if bad != "" {
			return nil, problem.Refuse(problem.ClassBad, "bad-table", "write it as YYYY-MM-DD; nothing was changed", "row %d of the table, declaration: %s", i+2, bad)
		}
		notes, bad := editClaimTerms(now.Book.ID.String(), gift, row, headings, order)
		if bad != "" {
			return nil, problem.Refuse(problem.ClassBad, "bad-table", "write it as YYYY-MM-DD; nothing was changed", "row %d of the table, %s", i+2, bad)
		}
		entries = append(entries, notes...)
		switch {
		case donor == gift.Donor && (said == gift.Declared || donor.Name == ""):
			if len(notes) == 0 {
				continue
			}
		case donor.Name == "":
			return nil, problem.Refuse(problem.ClassBad, "bad-table", "nothing was changed; write the name of the donor, or erase the vault entry of somebody who is to be forgotten", "row %d of the table has no name any more", i+2).Try(problem.ForgetPerson)
		case donor == gift.Donor && gift.Entry != uuid.Nil: // a public name has no entry yet
			gift.Declared = said
			entries = append(entries, vault.NewEntry(now.Book.ID.String(), vault.Person{Name: DeclarationNote, Number: said, Notes: gift.Entry.String()}))
		default:
			gift.Donor, gift.Declared = donor, said
			entries = append(entries, gift.donorEntries(now.Book.ID.String())...)
		}
		changed.Gifts = append(changed.Gifts, gift.Gift)
	}
	if err := v.Put(ctx, entries); err != nil {
		return nil, err
	}
	return &Changes{Book: now.Book, Gifts: changed, Renamed: consistentNames(renamed)}, nil
}

// consistentNames returns the old names that were replaced by exactly one other, with that name.
func consistentNames(renamed map[string]map[string]bool) map[string]string {
	consistent := map[string]string{}
	for was, all := range renamed {
		for is := range all {
			if len(all) == 1 && is != was {
				consistent[was] = is
			}
		}
	}
	return consistent
}

func (r *Register) byRef() map[string]*Record {
	all := map[string]*Record{}
	for i := range r.Gifts {
		all[r.Gifts[i].Ref] = &r.Gifts[i]
	}
	return all
}

// donorEntries returns the vault entries that give the gift its donor and declaration.
func (g *Record) donorEntries(bookID string) []vault.Entry {
	e := vault.NewEntry(bookID, g.Donor)
	all := []vault.Entry{e, bookvault.NewAttribution(bookID, g.Ref, e.ID)}
	if g.Declared != "" {
		all = append(all, vault.NewEntry(bookID, vault.Person{Name: DeclarationNote, Number: g.Declared, Notes: e.ID.String()}))
	}
	return all
}

// dateOrder works out whether a spreadsheet wrote the day or the month first. The gifts' dates are
// known, so they usually tell even if every date in the table is ambiguous. It returns [sheet.Told]
// if there is no evidence, or evidence for both.
func dateOrder(rows []map[string]string, gifts map[string]*Record) sheet.DateOrder {
	seen := map[sheet.DateOrder]bool{}
	for _, row := range rows {
		if d, ok := csvtable.ParseDate(row[declaredHeading]); ok {
			seen[d.Shows] = true
		}

		gift := gifts[row[refHeading]]
		d, ok := csvtable.ParseDate(row["date"])
		if !ok || gift == nil {
			continue
		}
		for _, order := range []sheet.DateOrder{sheet.DayFirst, sheet.MonthFirst} {
			allowsOrder := d.Unclear || d.Shows == order
			if allowsOrder && d.In(order).String() == gift.Date.String() {
				seen[order] = true
			}
		}
	}
	switch {
	case seen[sheet.DayFirst] == seen[sheet.MonthFirst]:
		return sheet.Told
	case seen[sheet.DayFirst]:
		return sheet.DayFirst
	}
	return sheet.MonthFirst
}
