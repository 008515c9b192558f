package treasury

import (
	"context"
	"io"
	"maps"
	"slices"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/csvtable"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/paper"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
)

// Donors lists a period's gifts with their donors. The user can edit it in a spreadsheet, to add
// missing donors or to merge two names of one person.
type Donors struct {
	books.BookName
	books.Days
	Gifts []GiftOf `json:"gifts"` // in book order

	balance *books.BookBalance
	newest  map[string]string // the reference of each corrected entry's newest version
}

// GiftOf is a gift with its donor.
type GiftOf struct {
	Ref    string       `json:"ref"`
	Date   book.Date    `json:"date"`
	Asset  book.Asset   `json:"asset"`
	Amount string       `json:"amount"`
	Donor  vault.Person `json:"donor"` // has no name if the donor is unknown
	Public bool         `json:"public,omitempty"`
	// Declared is the date on which the donor declared that tax can be claimed back on their gifts.
	Declared string `json:"declared,omitempty"`
	// DeclaredFrom and DeclaredUntil limit the days that the declaration covers, as a cancellation does.
	DeclaredFrom  string `json:"declared_from,omitempty"`
	DeclaredUntil string `json:"declared_until,omitempty"`
	// NotClaimable says why no tax can be claimed on this gift, such as a benefit to the donor.
	NotClaimable string `json:"not_claimable,omitempty"`

	text      string // the bank's description
	uncleared bool
	entry     uuid.UUID
	given     []DonatedGift
	received  bool // the money reached a holding account, unlike that of an invoice
}

// donorHeadings are the person fields that the table shows.
var donorHeadings = []string{"name", "addr1", "addr2", "zip", "city", "country", "email", "phone", "number"}

// declaredHeading is the heading of the tax declaration column.
const declaredHeading = "declaration"

// declarationNote is the Name of a vault entry that records a tax declaration. Its Number is the
// date, and its Notes hold the ID of the donor's entry.
const declarationNote = "tax declaration of a donor"

// declarations returns the dates of tax declarations, by donor entry ID.
func (t *Treasury) declarations(book *books.BookBalance) (map[string]string, error) {
	notes, err := t.store().Notes(book, declarationNote)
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

// Donors lists the valid gifts of a period with their donors. A cancelled or refunded gift that has a
// tax declaration stays in the list with an amount of zero, because the declaration also covers the
// donor's other gifts.
func (t *Treasury) Donors(ctx context.Context, q books.BookQuestion, of books.Period, p problem.Progress) (*Donors, error) {
	days, err := of.Days()
	if err != nil {
		return nil, err
	}
	b, err := t.Books.Balance(ctx, q, p)
	if err != nil {
		return nil, err
	}
	out := &Donors{BookName: b.BookName, Days: days, Gifts: []GiftOf{}, balance: b, newest: map[string]string{}}
	declared, err := t.declarations(b)
	if err != nil {
		return nil, err
	}
	terms, err := t.claimTerms(b)
	if err != nil {
		return nil, err
	}
	holding := map[string]bool{}
	for _, a := range b.Accounts {
		holding[a.Label] = holding[a.Label] || a.Class == book.Holding
	}
	named, err := t.store().Attributions(b)
	if err != nil {
		return nil, err
	}
	people, err := t.store().EntriesByID(b)
	if err != nil {
		return nil, err
	}

	var commits []ledger.Hash
	var owners []int // the gift of each commitment

	corrected := map[string]bool{} // the gifts that have passed their declarations on to a new version
	err = t.Books.Transactions(ctx, books.TransactionsQuestion{BookQuestion: q}, p, func(one *books.BookTransaction) error {
		for _, ref := range one.Replaces {
			out.newest[ref] = one.Ref
			corrected[ref] = corrected[ref] || len(one.Given) > 0
		}
		if len(one.Given) == 0 || one.Day() < days.Since || one.Day() > days.Until {
			return nil
		}
		gift := GiftOf{Ref: one.Ref, Date: one.Day(), Asset: one.Given[0].Asset, Amount: one.Given[0].Balance}
		donor := named.Of(one, one.Donor)
		if e := people[donor]; e != nil {
			gift.Donor, gift.entry, gift.Declared = e.Person, e.ID, declared[donor]
		} else if !books.IsPrivateID(donor) {
			gift.Donor.Name, gift.Public = donor, donor != ""
		}
		gift.given, gift.received = givenBy(one), slices.ContainsFunc(one.Moves, func(m books.BookMove) bool { return holding[m.To] })
		if gift.isVoid() {
			gift.Amount = gift.Asset.Text(0)
		}
		terms.fill(&gift, one)
		gift.uncleared = slices.Contains(slices.Collect(maps.Values(one.Cleared)), 0)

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

	if t.Vault != nil {
		err = vault.ByCommitments(t.Vault, commits, func(n int, e *vault.Entry) {
			if e.Person.Name == bookvault.StatementNote {
				out.Gifts[owners[n]].text = bookvault.BankText(e.Person.Notes)
			}
		})
	}
	out.Gifts = slices.DeleteFunc(out.Gifts, func(g GiftOf) bool { return g.isVoid() && (corrected[g.Ref] || !g.declares()) })
	return out, err
}

// NameDonors reads an edited [Donors.Page] table, updates the donors that changed, and returns the
// affected gifts. Only the vault changes, not the book. If all gifts under one name from a bank get
// the same new name, a rule applies it to future statements too.
func (t *Treasury) NameDonors(ctx context.Context, q books.BookQuestion, in io.Reader, p problem.Progress) (changed *Donors, err error) {
	if t.Vault == nil {
		return nil, vault.ErrNoVault
	}
	rows, headings, err := csvtable.Read(in, refHeading, "name")
	if err != nil {
		return nil, err
	}
	now, err := t.Donors(ctx, q, books.Period{}, p)
	if err != nil {
		return nil, err
	}
	byRef := now.byRef()
	order := dateOrder(rows, byRef)
	changed = &Donors{BookName: now.BookName, Days: now.Days, Gifts: []GiftOf{}}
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
		notes, bad := editClaimTerms(now.ID.String(), gift, row, headings, order)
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
		case donor == gift.Donor && gift.entry != uuid.Nil: // a public name has no entry yet
			gift.Declared = said
			entries = append(entries, vault.NewEntry(now.ID.String(), vault.Person{Name: declarationNote, Number: said, Notes: gift.entry.String()}))
		default:
			gift.Donor, gift.Declared = donor, said
			entries = append(entries, gift.donorEntries(now.ID.String())...)
		}
		changed.Gifts = append(changed.Gifts, *gift)
	}
	if err := t.store().Put(ctx, entries); err != nil {
		return nil, err
	}
	return changed, t.renameByRule(ctx, now.balance, renamed)
}

func (d *Donors) byRef() map[string]*GiftOf {
	all := map[string]*GiftOf{}
	for i := range d.Gifts {
		all[d.Gifts[i].Ref] = &d.Gifts[i]
	}
	return all
}

// donorEntries returns the vault entries that give the gift its donor and declaration.
func (g *GiftOf) donorEntries(bookID string) []vault.Entry {
	e := vault.NewEntry(bookID, g.Donor)
	all := []vault.Entry{e, vault.NewEntry(bookID, vault.Person{Name: bookvault.DonorNote, Number: g.Ref, Notes: e.ID.String()})}
	if g.Declared != "" {
		all = append(all, vault.NewEntry(bookID, vault.Person{Name: declarationNote, Number: g.Declared, Notes: e.ID.String()}))
	}
	return all
}

// dateOrder works out whether a spreadsheet wrote the day or the month first. The gifts' dates are
// known, so they usually tell even if every date in the table is ambiguous. It returns [sheet.Told]
// if there is no evidence, or evidence for both.
func dateOrder(rows []map[string]string, gifts map[string]*GiftOf) sheet.DateOrder {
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

// renameByRule adds a rule for each name that was consistently replaced by another.
func (t *Treasury) renameByRule(ctx context.Context, b *books.BookBalance, renamed map[string]map[string]bool) error {
	stored, err := t.rulesOf(b)
	if err != nil {
		return err
	}
	rules := stored.Rules.Rules
	var fresh []Rule
	for was, all := range renamed {
		for is := range all {
			if len(all) > 1 || is == was {
				continue
			}
			r := Rule{Says: vault.Clean(literal.Replace(was)), Way: CameIn}
			if i := slices.IndexFunc(rules, func(old Rule) bool { return old.Way == CameIn && vault.Fold(old.Says) == vault.Fold(was) }); i >= 0 {
				r = rules[i]
			}
			r.Who = is
			fresh = append(fresh, r)
		}
	}
	return t.addRules(ctx, b, "", fresh)
}

// Page returns the gifts and donors as a printable page.
func (d *Donors) Page() *paper.Page { return d.PageIn(paper.Words{}) }

// PageIn is like Page but formats dates and amounts with w.
func (d *Donors) PageIn(w paper.Words) *paper.Page {
	p := &paper.Page{Title: "Donors of " + d.Title, About: [][2]string{{"period", d.Days.In(w)}}, Heads: paper.Heads("date,#amount,asset," + refHeading)}
	p.About = append(p.About, books.OrganisationFacts(d.BookName)...)
	for _, heading := range donorHeadings {
		p.Heads = append(p.Heads, paper.Head{Name: heading, Spare: heading != donorHeadings[0]})
	}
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
		row = append(row, csvtable.Cells(donorFields(&g.Donor))...)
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
