package book

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"pyvnode/ledger/record"
)

// Citation names the motion that authorised a payment or a budget. It affects no verdict.
type Citation struct {
	Ballot   record.ContentID `json:"ballot"`
	Question string           `json:"question"` // its ID in the ballot
}

// Cited is a note that adds a citation to a payment that is already in the book, or replaces it.
type Cited struct {
	Of     record.ContentID
	Motion Citation
}

func (f *fields) citation() Citation {
	sub := f.sub(fieldMotion)
	defer f.take(sub)
	return Citation{sub.ID(fieldBallot), sub.Text(fieldQuestion, MaxName, true)}
}

// lenientCitation is like [fields.lenientID] for a citation.
func (f *fields) lenientCitation() *Citation {
	if !f.Has(fieldMotion) {
		return nil
	}
	lenient := newFields(f.Dict)
	if c := lenient.citation(); lenient.Why == "" {
		return &c
	}
	return nil
}

func (p payload) citation(c *Citation) payload {
	if c != nil {
		p.part(fieldMotion, newPayload().id(fieldBallot, &c.Ballot).text(fieldQuestion, c.Question))
	}
	return p
}

// currencyMarks lists the signs and lower-case words that stand for a currency, besides its code.
var currencyMarks = map[string]string{
	"GBP": "£ pound pounds pfund livre livres libra libras sterlin جنيه پاؤنڈ",
	"EUR": "€ euro euros avro يورو یورو",
	"USD": "$ us$ dollar dollars dólar dólares dolar دولار ڈالر",
	"CAD": "$ dollar dollars", "AUD": "$ dollar dollars", "NZD": "$ dollar dollars",
	"CHF": "fr. franc francs franken",
	"TRY": "₺ tl lira",
	"INR": "₹ rs rs. rupee rupees", "PKR": "₨ rs rs. rupee rupees روپے",
}

var proseNumber = regexp.MustCompile(`(?:\d{1,3}(?:[,. ']\d{3}\b)+|\d{1,2}(?:,\d\d)+,\d{3}\b|\d+)(?:[.,]\d+)?`)

// StatedAmount returns the amount of an asset that a motion's text states, such as £1,500 or
// "1.500,00 EUR", or 0 if there is none. Of several it returns the smallest. It is only a guess,
// which reads £5k as 5: a spending limit is the explicit amount in the ballot's definition.
func StatedAmount(text string, a Asset) (units int64) {
	text = strings.Map(plainRune, text)
	marks := append(strings.Fields(currencyMarks[strings.ToUpper(a.Name())]), strings.ToLower(a.Name()))
	taken := 0 // a mark belongs to one number only
	for _, at := range proseNumber.FindAllStringIndex(text, -1) {
		before, after := strings.TrimRight(text[min(taken, at[0]):at[0]], " "), strings.TrimLeft(text[at[1]:], " ")
		follows := slices.IndexFunc(marks, func(mark string) bool { return startsWithMark(after, mark) })
		switch {
		case slices.ContainsFunc(marks, func(mark string) bool { return endsWithMark(before, mark) }):
		case follows >= 0:
			taken = len(text) - len(after) + len(marks[follows])
		default:
			continue
		}
		if n := proseUnits(text[at[0]:at[1]], a); n > 0 {
			units = min(n, cmp.Or(units, n))
		}
	}
	return units
}

// plainRune folds case, spaces and Arabic-script digits and separators.
func plainRune(r rune) rune {
	switch {
	case unicode.IsSpace(r):
		return ' '
	case r >= '٠' && r <= '٩':
		return r - '٠' + '0'
	case r >= '۰' && r <= '۹':
		return r - '۰' + '0'
	case r == '٬', r == '’':
		return '\''
	case r == '٫':
		return '.'
	}
	return unicode.ToLower(r)
}

// startsWithMark reports whether text begins with a mark that does not introduce the next number,
// as it does in "for 2027 £500".
func startsWithMark(text, mark string) bool {
	rest, ok := strings.CutPrefix(text, mark)
	next, _ := utf8.DecodeRuneInString(rest)
	following, _ := utf8.DecodeRuneInString(strings.TrimLeft(rest, " "))
	return ok && !unicode.IsLetter(next) && !unicode.IsDigit(following)
}

func endsWithMark(text, mark string) bool {
	rest, ok := strings.CutSuffix(text, mark)
	previous, _ := utf8.DecodeLastRuneInString(rest)
	return ok && !unicode.IsLetter(previous)
}

// proseUnits parses a number in running text, where 1,500 is never one and a half. It returns 0 if
// the number is not an amount of the asset.
func proseUnits(number string, a Asset) int64 {
	number = strings.NewReplacer(" ", "", "'", "").Replace(number)
	if strings.Count(number, ",") > 1 { // also groups of two digits, as in India
		number = strings.ReplaceAll(number, ",", "")
	}
	units, err := a.Units(number)
	if errors.Is(err, ErrUnclear) && a.Places() < 3 {
		units, _ = a.Units(strings.NewReplacer(",", "", ".", "").Replace(number))
	}
	return units
}
