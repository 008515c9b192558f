package treasury

import (
	"bytes"
	"cmp"
	"context"
	"embed"
	"encoding/json"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/books"
	"pyvnode/node/problem"
	"pyvnode/node/text/paper"
	"pyvnode/node/vault"
)

//go:embed schemes/*.json
var schemeFiles embed.FS

// Scheme is a tax office's format for claiming tax back on gifts. The built-in schemes are in the
// schemes directory. Others can be read from a file in the same format.
type Scheme struct {
	Name     string      `json:"name"`
	Country  string      `json:"country"`
	Currency string      `json:"currency"`
	Least    string      `json:"least,omitempty"` // minimum that a donor must give in the period
	Columns  [][2]string `json:"columns"`         // pairs of heading and field name; see donorTotal.fields
	Date     string      `json:"date"`            // a Go date layout, such as 02/01/2006
	Needs    []string    `json:"needs"`           // donor fields that must not be empty
}

// Schemes returns the names of the built-in schemes.
func Schemes() (all []string) {
	files, _ := schemeFiles.ReadDir("schemes") // embedded, so it cannot fail
	for _, f := range files {
		all = append(all, strings.TrimSuffix(f.Name(), ".json"))
	}
	return all
}

// SchemeFile returns the JSON source of a built-in scheme.
func SchemeFile(name string) ([]byte, error) {
	raw, err := schemeFiles.ReadFile(path.Join("schemes", strings.ToLower(name)+".json"))
	if err != nil {
		return nil, problem.Refuse(problem.ClassUsage, "usage", "name one of "+strings.Join(Schemes(), ", ")+", or a file of your own", "there is no tax scheme %q", record.Shorten(name))
	}
	return raw, nil
}

// SchemeNamed returns a built-in scheme.
func SchemeNamed(name string) (*Scheme, error) {
	raw, err := SchemeFile(name)
	if err != nil {
		return nil, err
	}
	return ReadScheme(bytes.NewReader(raw))
}

// ReadScheme parses and validates a scheme file.
func ReadScheme(in io.Reader) (*Scheme, error) {
	const most = 64 << 10
	s := &Scheme{}
	d := json.NewDecoder(io.LimitReader(in, most))
	d.DisallowUnknownFields()
	refuse := func(format string, args ...any) error {
		return problem.Refuse(problem.ClassBad, "bad-scheme", "use a built-in scheme as an example", "this is not a tax scheme: "+format, args...)
	}
	if err := d.Decode(s); err != nil {
		return nil, refuse("%v", err)
	}
	if s.Name == "" || s.Currency == "" || len(s.Columns) == 0 || s.Date == "" {
		return nil, refuse("it needs a name, a currency, columns and a date format")
	}
	for _, field := range s.fields() {
		if _, ok := (&donorTotal{}).fields(s)[field]; !ok {
			return nil, refuse("unknown field %q", field)
		}
	}
	return s, nil
}

func (s *Scheme) fields() []string {
	all := slices.Clone(s.Needs)
	for _, c := range s.Columns {
		all = append(all, c[1])
	}
	return all
}

// Claim lists the gifts of a period for which tax can be claimed back.
type Claim struct {
	books.BookName
	books.Days
	Scheme  *Scheme            `json:"scheme"`
	Rows    [][]string         `json:"rows"` // one cell per column
	Total   books.AssetBalance `json:"total"`
	LeftOut []string           `json:"left_out"` // reasons for omitting donors, with counts
}

// donorTotal is one donor's total for a claim.
type donorTotal struct {
	*Giver
	last  book.Date
	units int64
	asset book.Asset
}

// honorifics are titles that precede a name.
var honorifics = []string{"mr", "mrs", "ms", "miss", "mx", "dr", "prof", "rev", "sir", "dame", "lady", "lord"}

// fields returns the values that a scheme's columns can refer to, by field name.
func (c *donorTotal) fields(s *Scheme) map[string]string {
	if c.Giver == nil {
		c.Giver = &Giver{}
	}
	p := &c.Person
	title, names := "", strings.Fields(strings.ReplaceAll(p.Name, "-", " "))
	if len(names) > 1 && slices.Contains(honorifics, strings.ToLower(strings.Trim(names[0], "."))) {
		title, names = strings.Trim(names[0], "."), names[1:]
	}
	first, last := "", ""
	if len(names) > 0 {
		first, last = strings.Join(names[:len(names)-1], " "), names[len(names)-1]
	}
	if i := strings.LastIndex(p.Name, " "); i >= 0 && strings.Contains(p.Name[i:], "-") { // keep a hyphenated surname together
		parts := strings.Fields(strings.ReplaceAll(p.Name[i:], "-", " "))
		first, last = strings.Join(names[:max(0, len(names)-len(parts))], " "), strings.Join(parts, " ")
	}
	house, _, _ := strings.Cut(p.Address, ",")
	if number, _, more := strings.Cut(house, " "); more && strings.ContainsAny(number[:1], "0123456789") {
		house = number
	}
	date := ""
	if c.last != 0 {
		date = time.Date(int(c.last/10000), time.Month(c.last/100%100), int(c.last%100), 0, 0, 0, 0, time.UTC).Format(s.Date)
	}
	year, amount := "", ""
	if c.asset != "" {
		year, amount = c.last.String()[:4], c.asset.Text(c.units)
	}
	return map[string]string{"": "", "title": title, "first": first, "last": last, "name": p.Name, "house": house, "address": addressOf(p), "addr1": p.Address, "addr2": p.Address2, "zip": strings.ToUpper(p.Zip),
		"city": p.City, "country": p.Country, "phone": p.Phone, "email": p.Email, "number": p.Number, "born": p.Born, "declared": c.Declared, "date": date, "year": year, "amount": amount}
}

func addressOf(p *vault.Person) string {
	return strings.Join(slices.DeleteFunc([]string{p.Address, p.Address2, p.City}, func(s string) bool { return s == "" }), ", ")
}

// Claim lists, for a tax office, the monetary gifts of each donor who has made the required
// declaration.
func (t *Treasury) Claim(ctx context.Context, q books.BookQuestion, of books.Period, s *Scheme, p problem.Progress) (*Claim, error) {
	if t.Vault == nil {
		return nil, vault.ErrNoVault
	}
	all, err := t.Givers(ctx, q, of, p)
	if err != nil {
		return nil, err
	}
	out := &Claim{BookName: all.BookName, Days: all.Days, Scheme: s, Rows: [][]string{}, LeftOut: []string{}}
	why := map[string]int{}
	for i := range all.Givers {
		g := &all.Givers[i]
		c := &donorTotal{Giver: g}
		for _, gift := range g.Gifts {
			if strings.EqualFold(gift.Asset.Name(), s.Currency) && !gift.InKind {
				c.asset, c.units, c.last = gift.Asset, c.units+gift.units, max(c.last, gift.Date)
			}
		}
		if c.units == 0 {
			continue
		}
		out.Total.Asset = c.asset
		reason, fields := "", c.fields(s)
		for _, need := range s.Needs {
			if fields[need] == "" {
				reason = "without " + map[string]string{"last": "name", "house": "address", "zip": "postcode", "number": "number"}[need]
			}
		}
		if least, err := c.asset.Units(cmp.Or(s.Least, "1")); err == nil && s.Least != "" && c.units < least {
			reason = fmt.Sprintf("with less than %s %s", s.Least, s.Currency)
		}
		if g.Declared == "" {
			reason = "without a declaration"
		}
		if reason != "" {
			why[reason]++
			continue
		}
		var row []string
		for _, column := range s.Columns {
			row = append(row, fields[column[1]])
		}
		out.Rows = append(out.Rows, row)
		out.Total.Units += c.units
	}
	if out.Total.Asset != "" {
		out.Total = books.BalanceOf(out.Total.Asset, out.Total.Units)
	}
	for reason, n := range why {
		out.LeftOut = append(out.LeftOut, problem.Plural(n, "donor", "donors")+" "+reason)
	}
	slices.Sort(out.LeftOut)
	return out, nil
}

// Page returns the claim as a printable page.
func (c *Claim) Page() *paper.Page { return c.PageIn(paper.Words{}) }

// PageIn is like Page but formats dates and amounts with w.
func (c *Claim) PageIn(w paper.Words) *paper.Page {
	p := &paper.Page{Title: c.Scheme.Name + " claim", About: [][2]string{{"book", c.Title}, {"period", c.Days.In(w)}}}
	if c.Total.Asset != "" {
		p.About = append(p.About, [2]string{"in all", w.Amount(c.Total.Balance) + " " + c.Total.Asset.Name()})
	}
	for _, text := range c.LeftOut {
		p.About = append(p.About, [2]string{"left out", text})
	}
	for _, column := range c.Scheme.Columns {
		p.Heads = append(p.Heads, paper.Head{Name: column[0], Amount: column[1] == "amount"})
	}
	p.Rows = c.Rows
	return p
}
