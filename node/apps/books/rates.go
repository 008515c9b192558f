package books

import (
	"cmp"
	"fmt"
	"math/big"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/paper"
)

// NewRate records an exchange rate.
type NewRate struct {
	Of     string `json:"of"`               // such as EUR
	Worth  string `json:"worth"`            // the value of one Of in In, such as 1.0835
	In     string `json:"in"`               // such as USD
	Date   string `json:"date,omitempty"`   // default: today
	Source string `json:"source,omitempty"` // the source of the rate
}

// BookRate is an exchange rate used in a report.
type BookRate struct {
	Of     book.Asset `json:"of"`
	Rate   string     `json:"rate"`
	In     book.Asset `json:"in"`
	Date   book.Date  `json:"date"`
	Source string     `json:"source,omitempty"`
}

func (r BookRate) String() string { return r.in(paper.Words{}) }

func (r BookRate) in(w paper.Words) string {
	text := fmt.Sprintf("1 %s = %s %s, of %s", r.Of.Name(), w.Amount(r.Rate), r.In.Name(), w.Day(r.Date))
	if r.Source != "" {
		text += " (" + r.Source + ")"
	}
	return text
}

// assetNamed looks up one of the book's assets by name, with or without the decimal places suffix.
func (v *bookView) assetNamed(name string) (book.Asset, error) {
	var all []string
	for _, id := range v.accounts("") {
		a := v.asset(id)
		if strings.EqualFold(name, a.Name()) || strings.EqualFold(name, string(a)) {
			return a, nil
		}
		if !slices.Contains(all, a.Name()) {
			all = append(all, a.Name())
		}
	}
	return "", problem.Refuse(problem.ClassUsage, "usage", "it has "+strings.Join(all, ", "), "the book has nothing in %q", record.Shorten(name))
}

// rate builds an exchange rate note.
func (v *bookView) rate(plan *BookActed, n *NewRate) (any, error) {
	r := &book.Rate{Date: book.DateOf(time.Now()), Quantity: strings.TrimSpace(n.Worth), Source: n.Source}
	var err error
	if r.Of, err = v.assetNamed(n.Of); err == nil {
		r.In, err = v.assetNamed(n.In)
	}
	if err == nil && n.Date != "" {
		r.Date, err = readDate(n.Date)
	}
	if err != nil {
		return nil, err
	}
	v.warnIfClosed(plan, "rate", r.Date)
	if r.Value() == nil {
		return nil, problem.Refuse(problem.ClassUsage, "bad-amount", "write it with a decimal point, such as 1.0835", "%q is not a rate", record.Shorten(n.Worth))
	}
	plan.What = "a rate, which changes no balance: " + BookRate{r.Of, r.Quantity, r.In, r.Date, r.Source}.String()
	return r, nil
}

// rateOn returns the latest exchange rate between two assets on or before a day, or nil if there is
// none. A rate recorded in the opposite direction is inverted. Of two rates for the same day, the
// one written later wins.
func (v *bookView) rateOn(of, in book.Asset, on book.Date) (value *big.Rat, said BookRate) {
	rates := notesFor(v, on, func(r *book.Rate) bool {
		direct := r.Of == of && r.In == in
		inverse := r.Of == in && r.In == of
		return r.Date <= on && (direct || inverse)
	})
	for _, r := range rates {
		if r.Date < said.Date {
			continue
		}
		value, said = r.Value(), BookRate{r.Of, r.Quantity, r.In, r.Date, r.Source}
		if r.Of == in {
			value = value.Inv(value)
		}
	}
	return value, said
}

// convert converts an amount to another asset, rounding to its smallest unit.
func convert(units int64, of, in book.Asset, rate *big.Rat) int64 {
	scale := func(a book.Asset) *big.Rat {
		return new(big.Rat).SetInt(new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(a.Places())), nil))
	}
	exact := new(big.Rat).SetInt64(units)
	exact.Mul(exact, rate).Mul(exact, scale(in)).Quo(exact, scale(of))
	half := big.NewRat(1, 2)
	if exact.Sign() < 0 {
		half.Neg(half)
	}
	exact.Add(exact, half)
	whole := new(big.Int).Quo(exact.Num(), exact.Denom())
	if !whole.IsInt64() {
		return 0
	}
	return whole.Int64()
}

// convertReport converts a report's lines to one asset at the rates of the report's last day, and
// adds totals over all funds. Lines without a rate are left unchanged. Totals are recomputed so
// that the report still adds up after rounding.
func (v *bookView) convertReport(out *BookReport, name string) error {
	in, err := v.assetNamed(name)
	if err != nil {
		return err
	}
	rates := map[book.Asset]*big.Rat{in: big.NewRat(1, 1)}
	type key struct {
		fund     record.ContentID
		what, of string
	}
	var lines, rest []ReportLine
	at := map[key]int{}
	add := func(l ReportLine) {
		k := key{l.FundID, l.What, l.Of}
		if i, ok := at[k]; ok && l.Ref == "" {
			lines[i].Units += l.Units
			return
		}
		at[k], lines = len(lines), append(lines, l)
	}
	out.Currency = in
	for _, l := range out.Lines {
		if _, known := rates[l.Asset]; !known {
			value, said := v.rateOn(l.Asset, in, out.Until)
			if rates[l.Asset] = value; value != nil {
				out.Rates = append(out.Rates, said)
			}
		}
		if rates[l.Asset] == nil {
			rest = append(rest, l)
			continue
		}
		l.Units, l.Asset = convert(l.Units, l.Asset, in, rates[l.Asset]), in
		add(l)
		if out.Kind != OwedReport {
			l.FundID, l.Fund = record.ContentID{}, AllFunds
			add(l)
		}
	}
	order := []string{string(report.Opened), string(report.Received), string(report.Earned), string(report.Brought), string(report.Moved), string(report.Debts), string(report.Paid), SpentLine,
		string(report.Closed), "left", string(report.Owes), string(report.Owed), string(report.Net)}
	if out.Kind != OwedReport {
		slices.SortStableFunc(lines, func(a, b ReportLine) int {
			last := map[bool]int{true: 1}
			return cmp.Or(last[a.Fund == AllFunds]-last[b.Fund == AllFunds], strings.Compare(a.Fund, b.Fund), slices.Index(order, a.What)-slices.Index(order, b.What))
		})
		sumUp(lines, out.Kind)
	}
	for i := range lines {
		lines[i].Amount = in.Text(lines[i].Units)
	}
	out.Lines = append(lines, rest...)
	return nil
}

// AllFunds is the Fund of the report lines that total all funds in one currency.
const AllFunds = "all funds"

// sumUp recomputes the closing and net balances from the preceding lines, each of which was
// rounded.
func sumUp(lines []ReportLine, kind string) {
	sum := int64(0)
	for i := range lines {
		l := &lines[i]
		if i > 0 && lines[i-1].Fund != l.Fund {
			sum = 0
		}
		switch {
		case l.What == "left" || (kind == SpendingReport && l.What == SpentLine):
			sum = l.Units
		case l.What == string(report.Closed) || l.What == string(report.Net):
			l.Units = sum
		default:
			sum += l.Units
		}
	}
}
