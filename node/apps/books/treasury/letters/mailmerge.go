package letters

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"golang.org/x/text/language"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/donors"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/paper"
	"pyvnode/node/base/vault"
)

// MailMerge lists all donors of a period with their gifts, net of refunds. It is used to print a
// letter to each, or to export a mail merge file.
type MailMerge struct {
	books.BookName
	books.Days
	Givers []Giver `json:"givers"` // by name
	// Unnamed is the number of gifts whose donor is unknown.
	Unnamed int `json:"unnamed,omitempty"`
	// Language is the language of the letters; see [Statement.Page].
	Language language.Tag `json:"-"`

	head letterContext
}

// Giver is a donor with their gifts.
type Giver struct {
	Person   vault.Person         `json:"person"`
	Declared string               `json:"declared,omitempty"` // date of the donor's tax declaration
	Gifts    []donors.DonatedGift `json:"gifts"`              // by date
	Totals   []books.AssetBalance `json:"totals"`

	inForce string // the date of their newest declaration that has no end
}

// MailMerge groups gifts by donor. Gifts under the same name belong to one person unless their
// numbers, dates of birth or addresses differ.
func (c Composer) MailMerge(ctx context.Context, q books.BookQuestion, of books.Period, p problem.Progress) (*MailMerge, error) {
	days, err := of.Days()
	if err != nil {
		return nil, err
	}
	all, err := donors.Read(ctx, c.Books, c.Vault, q, books.Period{}, p) // gifts of other years also tell who is who
	if err != nil {
		return nil, err
	}
	out := &MailMerge{BookName: all.Book.BookName, Days: days, Givers: []Giver{}}
	if out.head, err = c.letterContext(ctx, all.Book); err != nil {
		return nil, err
	}

	for i := range all.Gifts {
		if gift := &all.Gifts[i]; gift.Donor.Name == "" && gift.Within(days) {
			out.Unnamed++
		}
	}
	for _, donor := range donors.GroupByDonor(all.Gifts) {
		g := Giver{Person: donor.Person}
		for _, d := range donor.Declarations() {
			if d.Until == 0 {
				g.inForce = max(g.inForce, d.Made.String())
			}
		}
		for _, gift := range donor.Gifts {
			if g.Declared = max(g.Declared, gift.Declared); gift.Within(days) {
				g.Gifts = append(g.Gifts, gift.Amounts...)
			}
		}
		if len(g.Gifts) > 0 {
			slices.SortStableFunc(g.Gifts, func(a, b donors.DonatedGift) int { return cmp.Compare(a.Date, b.Date) })
			g.Totals = donors.Total(g.Gifts)
			out.Givers = append(out.Givers, g)
		}
	}
	return out, nil
}

// Page returns a mail merge table with one row per donor and currency. When printed, it is one
// letter per donor.
func (g *MailMerge) Page() *paper.Page { return g.PageIn(paper.Words{}) }

// PageIn is like Page but formats dates and amounts with w.
func (g *MailMerge) PageIn(w paper.Words) *paper.Page {
	p := &paper.Page{Logo: []byte(g.head.Logo), Title: "Statements for donors of " + g.Title, About: [][2]string{{"period", g.Days.In(w)}, {"donors", strconv.Itoa(len(g.Givers))}}}
	p.About = append(p.About, books.OrganisationFacts(g.BookName)...)
	if g.Unnamed > 0 {
		p.About = append(p.About, [2]string{"left out", problem.Plural(g.Unnamed, "gift", "gifts") + " without a donor's name"})
	}
	p.Heads = append(donors.PersonHeads(), paper.Heads("#gifts,#total,currency,first,last")...)
	for i := range g.Givers {
		one := &g.Givers[i]
		for _, total := range one.Totals {
			row := donors.PersonCells(&one.Person)
			n, first, last := 0, "", ""
			for _, gift := range one.Gifts {
				if gift.Asset == total.Asset {
					n, first, last = n+1, cmp.Or(first, w.Date(gift.Date)), w.Date(gift.Date)
				}
			}
			p.Rows = append(p.Rows, append(row, strconv.Itoa(n), w.Amount(total.Balance), total.Asset.Name(), first, last))
		}
		p.Sheets = append(p.Sheets, g.letterTo(one).Page())
	}
	return p
}

// letterTo returns the statement for one of the donors.
func (g *MailMerge) letterTo(one *Giver) *Statement {
	return &Statement{
		BookName: g.BookName,
		Days:     g.Days,
		Donor:    one.Person.Name,
		Gifts:    one.Gifts,
		Totals:   one.Totals,
		Language: g.Language,
		person:   &one.Person,
		declared: one.inForce,
		head:     g.head,
	}
}
