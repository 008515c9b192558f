package bank

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode"

	"golang.org/x/text/currency"

	"pyvnode/ledger/book"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
)

// written matches an amount: a number with optional signs and currency on either side.
var written = sync.OnceValue(func() *regexp.Regexp {
	const signs, word = `[-+() ]`, `(?:\pL\.?){0,4}\p{Sc}?`
	return regexp.MustCompile(`^(` + signs + `*` + word + signs + `*)([\d.,' ]*)(` + signs + `*` + word + `(?:` + signs + `+` + word + `)?` + signs + `*)$`)
})

var marks = strings.NewReplacer("\u00a0", " ", "\u2009", " ", "\u202f", " ", "\u200e", "", "\u200f", "", "’", "'", "−", "-", "–", "-", "٫", ".", "٬", ",")

// amount is an amount split into its textual parts.
type amount struct {
	number   string // number is empty if the text has none.
	negative bool
	positive bool     // A plus or a credit word marks the amount.
	words    []string // words holds the words beside the number, such as a currency, in lower case.
}

// parse splits an amount into its parts. The result ok reports whether text is an amount or a
// placeholder for none.
func parse(text string) (a amount, ok bool) {
	if digits, minus := strings.CutPrefix(text, "-"); strings.Trim(digits, "0123456789.,") == "" {
		return amount{number: digits, negative: minus}, true // The usual case needs no pattern.
	}
	if a, ok := parseScientific(text); ok {
		return a, true
	}
	m := written().FindStringSubmatch(marks.Replace(vault.ASCIIDigits(text)))
	if m == nil {
		return a, false
	}
	beside := strings.ToLower(m[1] + " " + m[3])
	a = amount{number: strings.TrimSpace(m[2]), words: strings.FieldsFunc(beside, func(r rune) bool { return strings.ContainsRune("-+(). ", r) })}
	a.negative = strings.ContainsAny(beside, "-(") || slices.ContainsFunc(a.words, func(word string) bool { return sides()[word] < 0 })
	a.positive = !a.negative && (strings.Contains(beside, "+") || slices.ContainsFunc(a.words, func(word string) bool { return sides()[word] > 0 }))
	return a, a.number != "" || len(a.words) == 0 || strings.Contains(beside, "-") // A dash means no amount.
}

// CutSign returns an amount without its sign and its currency symbol, and reports whether it is negative. A
// spreadsheet may add a symbol, and write a negative amount in brackets. The name of a currency is kept, so
// that the caller can check it.
func CutSign(text string) (number string, negative bool) {
	hasLetters := strings.ContainsFunc(text, unicode.IsLetter)
	if a, ok := parse(text); ok && !hasLetters {
		return a.number, a.negative
	}
	return strings.CutPrefix(text, "-")
}

var scientific = sheet.Pattern(`^(-?)(\d)([.,])(\d+)[eE]\+(\d\d)$`)

// parseScientific parses an amount such as 4.500E+01. It rejects one whose digits end before the cents,
// because a spreadsheet may have rounded it.
func parseScientific(text string) (a amount, ok bool) {
	m := scientific().FindStringSubmatch(text)
	if m == nil {
		return a, false
	}
	sign, first, mark, rest := m[1], m[2], m[3], m[4]
	exponent, _ := strconv.Atoi(m[5]) // The pattern matches two digits.
	if len(rest) < exponent+2 {
		return a, false
	}

	decimals := rest[exponent:]
	if len(decimals) == 3 { // Three digits would look like a group of thousands.
		decimals += "0"
	}
	return amount{number: first + rest[:exponent] + mark + decimals, negative: sign == "-"}, true
}

// foreign reports whether word is the code of a currency other than the account's.
func (r *parser) foreign(word string) bool {
	if word == "" {
		return false
	}
	held, unknown := currency.ParseISO(r.asset.Name())
	code, none := currency.ParseISO(currencyCode(word))
	return unknown == nil && none == nil && code != held && code != currency.XXX
}

// renamed maps unofficial names of currencies to ISO codes, or to the symbol that several share.
var renamed = map[string]string{"RUR": "RUB", "CNH": "CNY", "€": "EUR", "EURO": "EUR", "₹": "INR", "₽": "RUB", "US$": "USD",
	"ZŁ": "PLN", "KČ": "CZK", "₺": "TRY", "₴": "UAH", "人民币": "CNY",
	"EUROS": "EUR", "DOLLAR": "$", "DOLLARS": "$"}

func currencyCode(word string) string {
	word = strings.ToUpper(word)
	return cmp.Or(renamed[word], word)
}

const twoReadings = "its amount could be read in two ways"

const isForeign = "it is in another currency than the account; remove the line, and book it in an account of that currency"

// markOf returns an amount's decimal mark, or "" if it has none or is ambiguous.
func markOf(text string) string {
	a, _ := parse(text)
	number := a.number
	at := strings.LastIndexAny(number, ",.")
	if at < 0 {
		return ""
	}
	before, mark, after := number[:at], number[at:at+1], number[at+1:]
	switch {
	case strings.Contains(before, mark): // A repeated mark separates groups, so the other is the decimal mark.
		return map[string]string{",": ".", ".": ","}[mark]
	case len(after) != 3 || strings.ContainsAny(before, ",.' ") || len(before) > 3 || before == "0":
		return mark
	}
	return ""
}

var groups = strings.NewReplacer(",", "", ".", "", "'", "", " ", "")

var plain = sheet.Pattern(`^\d+$`)

// units parses an amount, which is 0 if text is empty. The second result describes the problem, if
// any.
func (r *parser) units(text string) (int64, string) {
	const noAmount = "its amount cannot be read; write it as a number, such as 1250.00"
	a, ok := parse(text)
	number := a.number
	switch {
	case !ok:
		return 0, noAmount
	case strings.Trim(number, "0.,") == "":
		return 0, ""
	case slices.ContainsFunc(a.words, r.foreign):
		return 0, isForeign
	}
	whole, decimals := number, ""
	if at := strings.LastIndexAny(number, ",."); at >= 0 {
		mark := cmp.Or(r.Decimal, markOf(text))
		if r.sheet != nil { // A workbook's stored numbers have a point, even if its text cells have a comma.
			mark = cmp.Or(markOf(text), mark)
		}
		switch mark {
		case "":
			return 0, twoReadings
		case number[at : at+1]:
			whole, decimals = number[:at], number[at+1:]
		}
	}
	places := r.asset.Places()
	if !grouped().MatchString(whole) {
		return 0, noAmount
	}
	if len(strings.TrimRight(decimals, "0")) > places {
		return 0, fmt.Sprintf("its amount has more than the %d decimals of %s; round it as the bank booked it", places, r.asset.Name())
	}
	whole = groups.Replace(whole)
	decimals = (decimals + strings.Repeat("0", places))[:places]
	if !plain().MatchString(whole + decimals) {
		return 0, noAmount
	}
	units, err := book.Asset(r.asset.Name() + "/0").Units(whole + decimals)
	if err != nil {
		return 0, "its amount is too large"
	}
	if a.negative {
		units = -units
	}
	return units, ""
}

// grouped matches an integer with optional separators between groups of three digits, or of two as
// in India.
var grouped = sheet.Pattern(`^(\d*|\d{1,3}(,\d{3})+|\d{1,2}(,\d{2})+,\d{3}|\d{1,3}(\.\d{3})+|\d{1,3}( \d{3})+|\d{1,3}('\d{3})+)$`)

// abs returns the magnitude of an amount.
func abs(units int64) int64 { return max(units, -units) }

// isZero reports whether a cell is empty, a placeholder or zero.
func isZero(cell string) bool {
	a, ok := parse(cell)
	return ok && strings.Trim(a.number, "0.,") == ""
}

// shorten removes unprintable characters from text and truncates it to maxText bytes.
func shorten(text string) string {
	text = strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return -1
		}
		return r
	}, text)
	return vault.Clean(strings.ToValidUTF8(text[:min(len(text), maxText)], ""))
}
