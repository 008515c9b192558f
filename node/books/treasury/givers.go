package treasury

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/text/language"

	"pyvnode/ledger/book"
	"pyvnode/node/ballots/roll"
	"pyvnode/node/books"
	"pyvnode/node/problem"
	"pyvnode/node/text/paper"
	"pyvnode/node/vault"
)

// Givers are all who gave something in a period that they did not get back, with what they gave: for a letter to each of them, or
// a file from which another program writes letters.
type Givers struct {
	books.BookName
	books.Days
	Givers []Giver `json:"givers"` // by name
	// Unnamed are gifts whose donors nobody knows.
	Unnamed int `json:"unnamed,omitempty"`
	// Language is that of the letters; see [Donated.Page].
	Language language.Tag `json:"-"`
}

// Giver is somebody who gave.
type Giver struct {
	Person   vault.Person         `json:"person"`
	Declared string               `json:"declared,omitempty"` // the day of his declaration for the tax office
	Gifts    []DonatedGift        `json:"gifts"`              // by date
	Totals   []books.AssetBalance `json:"totals"`
}

// Givers puts together the gifts of each person. Gifts of one name are of one person unless numbers or dates of birth tell otherwise.
func (t *Treasury) Givers(ctx context.Context, q books.BookQuestion, of books.Period, p problem.Progress) (*Givers, error) {
	all, err := t.Donors(ctx, q, of, p)
	if err != nil {
		return nil, err
	}
	out := &Givers{BookName: all.BookName, Days: all.Days, Givers: []Giver{}}
	byName := map[string][]int{}
	for i := range all.Gifts {
		gift := &all.Gifts[i]
		if gift.Donor.Name == "" {
			out.Unnamed++
			continue
		}
		key := roll.PersonKey(gift.Donor.Name)
		at := slices.IndexFunc(byName[key], func(n int) bool { return samePerson(&out.Givers[n].Person, &gift.Donor) })
		if at < 0 {
			at, byName[key] = len(byName[key]), append(byName[key], len(out.Givers))
			out.Givers = append(out.Givers, Giver{})
		}
		g := &out.Givers[byName[key][at]]
		person := gift.Donor // the newest goes first, and older ones add what it does not have
		for n, field := range person.Fields() {
			*field.Text = cmp.Or(*field.Text, *g.Person.Fields()[n].Text)
		}
		g.Person, g.Declared = person, max(g.Declared, gift.Declared)
		g.Gifts = append(g.Gifts, gift.given...)
	}
	for i := range out.Givers {
		g := &out.Givers[i]
		slices.SortStableFunc(g.Gifts, func(a, b DonatedGift) int { return cmp.Compare(a.Date, b.Date) })
		g.Totals = totalOf(g.Gifts)
	}
	slices.SortStableFunc(out.Givers, func(a, b Giver) int { return strings.Compare(vault.Fold(a.Person.Name), vault.Fold(b.Person.Name)) })
	return out, nil
}

// totalOf sums up what was kept, by asset.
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

// Page returns a table with a row for each donor and currency, for letters that another program writes; printed it is a letter to
// each donor.
func (g *Givers) Page() *paper.Page { return g.PageIn(paper.Words{}) }

// PageIn returns the same with dates and amounts in other words.
func (g *Givers) PageIn(w paper.Words) *paper.Page {
	p := &paper.Page{Title: "Statements for donors of " + g.Title, About: [][2]string{{"period", g.Days.In(w)}, {"donors", strconv.Itoa(len(g.Givers))}}}
	if g.Unnamed > 0 {
		p.About = append(p.About, [2]string{"unnamed", problem.Plural(g.Unnamed, "gift", "gifts") + " of donors whom nobody knows"})
	}
	for _, heading := range donorHeadings {
		p.Heads = append(p.Heads, paper.Head{Name: heading, Spare: heading != donorHeadings[0]})
	}
	p.Heads = append(p.Heads, paper.Heads("#gifts,#total,currency,first,last")...)
	for i := range g.Givers {
		one := &g.Givers[i]
		for _, total := range one.Totals {
			var row []string
			for _, field := range donorFields(&one.Person) {
				row = append(row, *field)
			}
			n, first, last := 0, "", ""
			for _, gift := range one.Gifts {
				if gift.Asset == total.Asset {
					n, first, last = n+1, cmp.Or(first, w.Date(gift.Date)), w.Date(gift.Date)
				}
			}
			p.Rows = append(p.Rows, append(row, strconv.Itoa(n), w.Amount(total.Balance), total.Asset.Name(), first, last))
		}
		letter := (&Donated{BookName: g.BookName, Days: g.Days, Donor: one.Person.Name, Gifts: one.Gifts, Totals: one.Totals, Language: g.Language, person: &one.Person}).Page()
		p.Sheets = append(p.Sheets, letter)
	}
	return p
}
