package treasury

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"golang.org/x/text/language"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/csvtable"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/paper"
	"pyvnode/node/base/vault"
)

// Givers lists all donors of a period with their gifts, net of refunds. It is used to print a
// letter to each, or to export a mail merge file.
type Givers struct {
	books.BookName
	books.Days
	Givers []Giver `json:"givers"` // by name
	// Unnamed is the number of gifts whose donor is unknown.
	Unnamed int `json:"unnamed,omitempty"`
	// Language is the language of the letters; see [Donated.Page].
	Language language.Tag `json:"-"`

	head letterContext
}

// Giver is a donor with their gifts.
type Giver struct {
	Person   vault.Person         `json:"person"`
	Declared string               `json:"declared,omitempty"` // date of the donor's tax declaration
	Gifts    []DonatedGift        `json:"gifts"`              // by date
	Totals   []books.AssetBalance `json:"totals"`

	inForce string // the date of their newest declaration that has no end
}

// Givers groups gifts by donor. Gifts under the same name belong to one person unless their
// numbers, dates of birth or addresses differ.
func (t *Treasury) Givers(ctx context.Context, q books.BookQuestion, of books.Period, p problem.Progress) (*Givers, error) {
	days, err := of.Days()
	if err != nil {
		return nil, err
	}
	all, err := t.Donors(ctx, q, books.Period{}, p) // gifts of other years also tell who is who
	if err != nil {
		return nil, err
	}
	out := &Givers{BookName: all.BookName, Days: days, Givers: []Giver{}}
	if out.head, err = t.letterContext(ctx, all.balance); err != nil {
		return nil, err
	}

	for i := range all.Gifts {
		if gift := &all.Gifts[i]; gift.Donor.Name == "" && gift.within(days) {
			out.Unnamed++
		}
	}
	for _, donor := range groupByDonor(all.Gifts) {
		g := Giver{Person: donor.person}
		for _, d := range declarationsOf(donor.gifts) {
			if d.until == 0 {
				g.inForce = max(g.inForce, d.made.String())
			}
		}
		for _, gift := range donor.gifts {
			if g.Declared = max(g.Declared, gift.Declared); gift.within(days) {
				g.Gifts = append(g.Gifts, gift.given...)
			}
		}
		if len(g.Gifts) > 0 {
			slices.SortStableFunc(g.Gifts, func(a, b DonatedGift) int { return cmp.Compare(a.Date, b.Date) })
			g.Totals = totalOf(g.Gifts)
			out.Givers = append(out.Givers, g)
		}
	}
	return out, nil
}

func (g *GiftOf) within(d books.Days) bool { return g.Date >= d.Since && g.Date <= d.Until }

// totalOf sums the net amounts by asset.
func totalOf(gifts []DonatedGift) []books.AssetBalance {
	sums, all := map[book.Asset]int64{}, []books.AssetBalance{}
	for _, g := range gifts {
		sums[g.Asset] += g.units
	}
	for a, sum := range sums {
		all = append(all, books.BalanceOf(a, sum))
	}
	slices.SortFunc(all, func(a, b books.AssetBalance) int { return cmp.Compare(a.Asset, b.Asset) })
	return all
}

// Page returns a mail merge table with one row per donor and currency. When printed, it is one
// letter per donor.
func (g *Givers) Page() *paper.Page { return g.PageIn(paper.Words{}) }

// PageIn is like Page but formats dates and amounts with w.
func (g *Givers) PageIn(w paper.Words) *paper.Page {
	p := &paper.Page{Logo: []byte(g.head.Logo), Title: "Statements for donors of " + g.Title, About: [][2]string{{"period", g.Days.In(w)}, {"donors", strconv.Itoa(len(g.Givers))}}}
	p.About = append(p.About, books.OrganisationFacts(g.BookName)...)
	if g.Unnamed > 0 {
		p.About = append(p.About, [2]string{"left out", problem.Plural(g.Unnamed, "gift", "gifts") + " without a donor's name"})
	}
	for _, heading := range donorHeadings {
		p.Heads = append(p.Heads, paper.Head{Name: heading, Spare: heading != donorHeadings[0]})
	}
	p.Heads = append(p.Heads, paper.Heads("#gifts,#total,currency,first,last")...)
	for i := range g.Givers {
		one := &g.Givers[i]
		for _, total := range one.Totals {
			row := csvtable.Cells(donorFields(&one.Person))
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
func (g *Givers) letterTo(one *Giver) *Donated {
	return &Donated{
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
