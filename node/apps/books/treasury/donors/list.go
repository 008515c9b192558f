package donors

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/csvtable"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/paper"
	"pyvnode/node/base/vault"
)

// List has a period's gifts with their donors. The user can edit it in a spreadsheet, to add
// missing donors or to merge two names of one person.
type List struct {
	books.BookName
	books.Days
	Gifts []Gift `json:"gifts"` // in book order
}

// Register is like [List], with all that is known about each gift.
type Register struct {
	Book  *books.BookBalance
	Days  books.Days
	Gifts []Record // in book order

	newest map[string]string // the reference of each corrected entry's newest version
}

// NewestRef returns the reference of an entry's newest version.
func (r *Register) NewestRef(ref string) string { return cmp.Or(r.newest[ref], ref) }

// List returns the rows of the donors' table.
func (r *Register) List() *List {
	out := &List{BookName: r.Book.BookName, Days: r.Days, Gifts: make([]Gift, len(r.Gifts))}
	for i := range r.Gifts {
		out.Gifts[i] = r.Gifts[i].Gift
	}
	return out
}

// The headings of a gift's reference, and of the bank's description.
const (
	refHeading  = "reference"
	saysHeading = "bank says"
)

// donorHeadings are the person fields that the table shows.
var donorHeadings = []string{"name", "addr1", "addr2", "zip", "city", "country", "email", "phone", "number"}

// declaredHeading is the heading of the tax declaration column.
const declaredHeading = "declaration"

// DeclarationNote is the Name of a vault entry that records a tax declaration. Its Number is the
// date, and its Notes hold the ID of the donor's entry.
const DeclarationNote = "tax declaration of a donor"

// readDeclarations returns the dates of tax declarations, by donor entry ID.
func readDeclarations(v bookvault.Reader, book *books.BookBalance) (map[string]string, error) {
	notes, err := v.Notes(book, DeclarationNote)
	all := map[string]string{}
	for _, e := range notes {
		all[e.Person.Notes] = e.Person.Number
	}
	return all, err
}

// donorFields returns pointers to the fields named in donorHeadings.
func donorFields(p *vault.Person) (fields []*string) {
	all := p.Fields()
	for _, heading := range donorHeadings {
		fields = append(fields, all[slices.IndexFunc(all, func(f vault.Field) bool { return f.Name == heading })].Text)
	}
	return fields
}

// PersonHeads returns the columns with which a table describes a donor.
func PersonHeads() (heads []paper.Head) {
	for _, heading := range donorHeadings {
		heads = append(heads, paper.Head{Name: heading, Spare: heading != donorHeadings[0]})
	}
	return heads
}

// PersonCells returns a donor's cells under [PersonHeads].
func PersonCells(p *vault.Person) []string { return csvtable.Cells(donorFields(p)) }

// Read returns the valid gifts of a period with their donors. A cancelled or refunded gift that has a
// tax declaration stays in the list with an amount of zero, because the declaration also covers the
// donor's other gifts.
func Read(ctx context.Context, from books.Reader, v bookvault.Reader, q books.BookQuestion, of books.Period, p problem.Progress) (*Register, error) {
	days, err := of.Days()
	if err != nil {
		return nil, err
	}
	b, err := from.Balance(ctx, q, p)
	if err != nil {
		return nil, err
	}
	out := &Register{Book: b, Days: days, newest: map[string]string{}}
	declared, err := readDeclarations(v, b)
	if err != nil {
		return nil, err
	}
	terms, err := readClaimTerms(v, b)
	if err != nil {
		return nil, err
	}
	holding := map[string]bool{}
	for _, a := range b.Accounts {
		holding[a.Label] = holding[a.Label] || a.Class == book.Holding
	}
	named, err := v.Attributions(b)
	if err != nil {
		return nil, err
	}
	people, err := v.EntriesByID(b)
	if err != nil {
		return nil, err
	}

	var commits []ledger.Hash
	var owners []int // the gift of each commitment

	corrected := map[string]bool{} // the gifts that have passed their declarations on to a new version
	err = from.Transactions(ctx, books.TransactionsQuestion{BookQuestion: q}, p, func(one *books.BookTransaction) error {
		for _, ref := range one.Replaces {
			out.newest[ref] = one.Ref
		}
		for _, ref := range one.NameFrom {
			corrected[ref] = corrected[ref] || len(one.Given) > 0
		}
		if len(one.Given) == 0 || one.Day() < days.Since || one.Day() > days.Until {
			return nil
		}
		gift := Record{Gift: Gift{Ref: one.Ref, Date: one.Day(), Asset: one.Given[0].Asset, Amount: one.Given[0].Balance}}
		donor := named.Of(one)
		if e := people[donor]; e != nil {
			gift.Donor, gift.Entry, gift.Declared = e.Person, e.ID, declared[donor]
		} else if !books.IsPrivateID(donor) {
			gift.Donor.Name, gift.Public = donor, donor != ""
		}
		gift.Amounts, gift.Received = AmountsOf(one), slices.ContainsFunc(one.Moves, func(m books.BookMove) bool { return holding[m.To] })
		if gift.IsVoid() {
			gift.Amount = gift.Asset.Text(0)
		}
		terms.fill(&gift, one)
		gift.Uncleared = slices.Contains(slices.Collect(maps.Values(one.Cleared)), 0)

		for _, commit := range one.Commits {
			commits = append(commits, commit)
			owners = append(owners, len(out.Gifts))
		}
		out.Gifts = append(out.Gifts, gift)
		return nil
	})
	if err != nil {
		return nil, err
	}

	if v.IsOpen() {
		err = v.ByCommitments(commits, func(n int, e *vault.Entry) {
			if e.Person.Name == bookvault.StatementNote {
				out.Gifts[owners[n]].text = bookvault.ParseBankText(e.Person.Notes).Text
			}
		})
	}
	out.Gifts = slices.DeleteFunc(out.Gifts, func(g Record) bool { return g.IsVoid() && (corrected[g.Ref] || !g.declares()) })
	return out, err
}

// Page returns the gifts and donors as a printable page.
func (d *List) Page() *paper.Page { return d.PageIn(paper.Words{}) }

// PageIn is like Page but formats dates and amounts with w.
func (d *List) PageIn(w paper.Words) *paper.Page {
	p := &paper.Page{Title: "Donors of " + d.Title, About: [][2]string{{"period", d.Days.In(w)}}, Heads: paper.Heads("date,#amount,asset," + refHeading)}
	p.About = append(p.About, books.OrganisationFacts(d.BookName)...)
	p.Heads = append(p.Heads, PersonHeads()...)
	p.Heads = append(p.Heads, paper.Head{Name: declaredHeading, Spare: true})
	for _, c := range termColumns {
		p.Heads = append(p.Heads, paper.Head{Name: c.heading, Spare: true})
	}
	for _, heading := range claimNameHeadings {
		p.Heads = append(p.Heads, paper.Head{Name: heading, Spare: true})
	}
	p.Heads = append(p.Heads, paper.Head{Name: saysHeading, Spare: true})

	for i := range d.Gifts {
		g := &d.Gifts[i]
		row := []string{w.Date(g.Date), w.Amount(g.Amount), g.Asset.Name(), g.Ref}
		row = append(row, PersonCells(&g.Donor)...)
		row = append(row, g.Declared)
		for _, c := range termColumns {
			row = append(row, *c.field(g))
		}
		name := confirmedName(&g.Donor)
		row = append(row, csvtable.Cells(name.fields())...)
		p.Rows = append(p.Rows, append(row, g.text))
	}
	return p
}
