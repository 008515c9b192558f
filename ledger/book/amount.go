package book

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"pyvnode/ledger/record"
)

// Name returns the asset without its decimal places, such as USD.
func (a Asset) Name() string { return string(a[:len(a)-len("/2")]) }

// Text formats an amount with all decimal places and no thousands separators, such as 1250.00.
func (a Asset) Text(units int64) string {
	text, sign := strconv.FormatInt(units, 10), ""
	if units < 0 {
		text, sign = text[1:], "-"
	}
	places := a.Places()
	if places == 0 {
		return sign + text
	}
	if missing := places + 1 - len(text); missing > 0 {
		text = strings.Repeat("0", missing) + text
	}
	return sign + text[:len(text)-places] + "." + text[len(text)-places:]
}

// ErrUnclear is wrapped by the error for an ambiguous amount.
var ErrUnclear = errors.New("this can mean two things")

// Units parses an amount as people write it, such as 1250, 1,250.00, 1.250,00 or 1 250.00, with or
// without the asset's name. It rejects ambiguous input: in 1,250 the comma could be a thousands
// separator or a decimal mark, unless the asset has no decimal places. The output of [Asset.Text]
// always parses, including 1.250 for an asset with three places. No floating point is involved.
func (a Asset) Units(text string) (int64, error) {
	number, err := a.number(text)
	if err != nil {
		return 0, err
	}
	places := a.Places()
	whole, decimals, err := splitNumber(number, places)
	if err != nil {
		return 0, fmt.Errorf("%q: %w", record.Shorten(text), err)
	}
	if len(decimals) > places {
		return 0, fmt.Errorf("%q has %d decimal places, and %s is counted with %d", record.Shorten(text), len(decimals), a.Name(), places)
	}
	digits := whole + decimals + strings.Repeat("0", places-len(decimals))
	units, err := strconv.ParseInt(digits, 10, 64)
	if err != nil || units > MaxUnits {
		return 0, fmt.Errorf("%q is too large: at most %s can be booked at once", record.Shorten(text), a.Text(MaxUnits))
	}
	if units == 0 {
		return 0, fmt.Errorf("%q is zero; want a positive amount", record.Shorten(text))
	}
	return units, nil
}

// number strips the asset's name from an amount.
func (a Asset) number(text string) (string, error) {
	number := strings.TrimSpace(strings.Map(func(r rune) rune {
		switch r {
		case '\u00a0', '\u2009', '\u202f': // non-breaking and thin spaces
			return ' '
		case '’':
			return '\''
		}
		return r
	}, text))
	for _, name := range []string{string(a), a.Name()} {
		if n := len(number) - len(name); n > 0 && strings.EqualFold(number[n:], name) && standsApart(name[0], number[n-1]) {
			number = strings.TrimSpace(number[:n])
			break
		}
		if n := len(name); n < len(number) && strings.EqualFold(number[:n], name) && standsApart(name[n-1], number[n]) {
			number = strings.TrimSpace(number[n:])
			break
		}
	}
	if number == "" || !isDigit(number[0]) || strings.Trim(number, "0123456789 ',.") != "" {
		return "", fmt.Errorf("%q is not an amount of %s; want one such as %s", record.Shorten(text), a.Name(), a.Text(125_000))
	}
	return number, nil
}

// standsApart reports whether an asset's name can be told from the number next to it, given the two
// characters that meet. "5USD" is clear, but the asset "A4" needs a space in "A4 500".
func standsApart(ofName, ofNumber byte) bool {
	return ofNumber == ' ' || !isDigit(ofName)
}

func isDigit(c byte) bool { return c >= '0' && c <= '9' }

// splitNumber splits a number into the digits before and after the decimal mark, for an asset with
// the given decimal places.
func splitNumber(number string, places int) (whole, decimals string, err error) {
	mark := strings.LastIndexAny(number, ",.")
	if mark >= 0 {
		kind := number[mark : mark+1]
		before, after := number[:mark], number[mark+1:]

		// The mark cannot separate thousands if another character does, as in "1'250,000". A point
		// is also taken as the decimal mark if the asset has three decimal places.
		plain := strings.ContainsAny(number, " '") || (kind == "." && places == 3)
		switch {
		case strings.Contains(before, kind): // a thousands separator, as in 1,250,000
			mark = -1
		case len(after) == 3 && places == 0 && before != "0": // the asset has no decimals
			mark = -1
		case len(after) == 3 && !plain && !strings.ContainsAny(before, ",.") && len(before) <= 3 && before != "0":
			return "", "", fmt.Errorf("%w: %s%s, or %s and a fraction; write it without the %q, or with a point and all decimal places", ErrUnclear, before, after, before, kind)
		default:
			number, decimals = before, after
		}
	}
	if whole, err = joinGroups(number); err != nil {
		return "", "", err
	}
	if strings.Trim(decimals, "0123456789") != "" {
		return "", "", fmt.Errorf("only digits may follow the decimal mark")
	}
	return whole, decimals, nil
}

// joinGroups removes thousands separators.
func joinGroups(number string) (string, error) {
	at := strings.IndexAny(number, " ',.")
	if at < 0 {
		return number, nil
	}
	groups := strings.Split(number, number[at:at+1])
	for i, g := range groups {
		shortest := 3
		if i == 0 {
			shortest = 1
		}
		if strings.Trim(g, "0123456789") != "" || len(g) < shortest || len(g) > 3 {
			return "", fmt.Errorf("thousands separators must all be the same and separate groups of three digits, as in 1,250.00")
		}
	}
	return strings.Join(groups, ""), nil
}
