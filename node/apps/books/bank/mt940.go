package bank

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"pyvnode/node/base/text/sheet"
)

var (
	mt940Within = sheet.Pattern(`(?s)\n:20:.*\n:25:.*\n:6[01]`)
	mt940Begins = sheet.Pattern(`^(\{1:|:\d{2}[A-Z]?:|:940:|[A-Z0-9]{8,16}\s+940\s|940\s*\n:20:)`)
	mt940Tag    = sheet.Pattern(`^:(\d{2}[A-Z]?):(.*)$`)
	// mt940Entry matches field 61. Its groups are the value date, the entry date, the debit or credit
	// mark, the third letter of the currency, the amount and the transaction type.
	mt940Entry = sheet.Pattern(`^(\d{6})(\d{4})?(R?[CD]|E[CD])([A-Z])?(\d[\d,]*)([SNF][A-Z0-9]{3})?`)
	// mt940Return matches the German codes for returned direct debits and transfers, and the Dutch
	// tag for a return.
	mt940Return = sheet.Pattern(`^(108|109|159)\?|/RTRN/`)
	// mt940Balance matches a balance. Its groups are the debit or credit mark, the date, the
	// currency and the amount. Some German programs omit the currency.
	mt940Balance = sheet.Pattern(`^([CD])(\d{6})([A-Z]{3})?([\d,]+)`)
)

// mt940 parses MT940, and MT942, which has no balances. It reads these fields:
//
//	:20:REFERENCE           the start of a statement
//	:25:DE99                its account
//	:34F:EUR0,              its currency, in MT942
//	:60F:C260612EUR1,00     its opening balance; also 60M
//	:61:260613C5,00NTRF     an entry
//	:86:gift                the description of the entry directly before it
//	:62F:C260613EUR6,00     its closing balance; also 62M
func (r *parser) mt940(text string) error {
	r.Decimal = ","
	fields, err := mt940Fields(text)
	if err != nil {
		return err
	}

	var p *part
	currency := ""
	for i, f := range fields {
		if f.name == "86" { // It is read together with its entry.
			continue
		}
		if f.name == "20" || p == nil {
			p = r.begin()
		}

		switch f.name {
		case "25":
			r.ofAccount(f.text)
		case "34F":
			currency = f.text[:min(len(f.text), 3)]
		case "60F", "60M", "62F", "62M":
			currency = r.mt940Balance(p, f, currency)
		case "61":
			info := ""
			if i+1 < len(fields) && fields[i+1].name == "86" {
				info = fields[i+1].text
			}
			if err := r.mt940Entry(f.line, f.text, info, currency); err != nil {
				return err
			}
		}
	}
	return nil
}

// mt940Field is a field such as ":25:DE99", together with its continuation lines.
type mt940Field struct {
	line       int
	name, text string
}

// mt940Fields splits a file into fields, and skips the SWIFT envelope around them.
func mt940Fields(text string) ([]mt940Field, error) {
	if strings.Count(text, "\n:") > maxFields {
		return nil, tooLong()
	}

	var fields []mt940Field
	line := 0
	for one := range strings.SplitSeq(text, "\n") {
		line++
		if len(one) > maxFieldBytes {
			message := fmt.Sprintf("line %d is longer than %d bytes", line, maxFieldBytes)
			return nil, sheet.Unreadable(message, "save it from your bank's website again")
		}

		if m := mt940Tag().FindStringSubmatch(one); m != nil {
			fields = append(fields, mt940Field{line, m[1], m[2]})
		} else if len(fields) > 0 && !isMT940Envelope(one) {
			fields[len(fields)-1].continueWith(one)
		}
	}
	return fields, nil
}

// isMT940Envelope reports whether a line ends a message or begins a SWIFT header block.
func isMT940Envelope(line string) bool {
	return line == "-" || strings.HasPrefix(line, "-}") || strings.HasPrefix(line, "{")
}

// continueWith adds a continuation line, unless the field has reached its limit. The line break is
// kept in an entry, and in a description whose line was not full: a full line may end within a word.
func (f *mt940Field) continueWith(line string) {
	const fullLine = 65
	if len(f.text) >= maxFieldBytes {
		return
	}

	followsShortLine := f.name == "86" && len(f.text)%fullLine != 0
	if f.name == "61" || followsShortLine {
		line = "\n" + line
	}
	f.text += line
}

// mt940Balance stores a statement's opening or closing balance. It returns the balance's currency, or
// the given one if the field has none.
func (r *parser) mt940Balance(p *part, f mt940Field, currency string) string {
	m := mt940Balance().FindStringSubmatch(f.text)
	if m == nil {
		r.wrong(f.line, "its balance cannot be read; save the file from your bank's website again")
		return currency
	}
	currency = cmp.Or(m[3], currency)
	p.currency = cmp.Or(p.currency, currency)

	sign := "+"
	if m[1] == "D" {
		sign = "-"
	}
	balance := &rawBalance{f.line, sign + m[4]}
	if strings.HasPrefix(f.name, "60") {
		p.opening = balance
	} else {
		p.closing = balance
	}
	return currency
}

// mt940Entry adds a row for the text of a field 61, and that of its field 86 in info.
func (r *parser) mt940Entry(line int, said, info, currency string) error {
	m := mt940Entry().FindStringSubmatch(said)
	if m == nil {
		r.wrong(line, "it cannot be read as a line of MT940; save the file from your bank's website again")
		return nil
	}
	s, sign := moves, "+"
	switch m[3] {
	case "D", "RC": // RC is the reversal of a credit.
		sign = "-"
	case "EC", "ED":
		s = unmoved
	}
	who, what := mt940Info(info)
	first, more, _ := strings.Cut(said, "\n")
	_, id, _ := strings.Cut(first, "//") // The bank's reference follows two slashes.
	code := m[6][min(1, len(m[6])):]
	if what == "" {
		what = more
	}
	if kind := m[6]; strings.HasSuffix(kind, "CHG") || strings.HasSuffix(kind, "BRF") {
		what = joined(what, noteFee)
	}
	if m[3][0] == 'R' || strings.HasSuffix(m[6], "RTI") || mt940Return().MatchString(info) {
		what, code = joined(what, noteReturned), noteReturned
	}
	return r.add(line, s, map[Column]string{
		Date: mt940Day(m[1], m[2]), Amount: sign + m[5], Who: who, Text: what, Currency: currency,
		Type: code, ID: strings.TrimPrefix(id, "NONREF"),
	})
}

// mt940Day returns the booking date. MT940 omits its year, so it is the one nearest the value date.
func mt940Day(value, booked string) string {
	number := func(digits string) int { n, _ := strconv.Atoi(digits); return n } // The pattern matches only digits.
	year := fullYear(number(value[:2]))
	if booked == "" {
		return fmt.Sprintf("%d-%s-%s", year, value[2:4], value[4:])
	}
	const halfYear = 183 * 24 * time.Hour
	day := func(monthDay string) time.Time {
		return time.Date(year, time.Month(number(monthDay[:2])), number(monthDay[2:]), 0, 0, 0, 0, time.UTC)
	}
	switch apart := day(booked).Sub(day(value[2:])); {
	case apart > halfYear:
		year--
	case apart < -halfYear:
		year++
	}
	return fmt.Sprintf("%d-%s-%s", year, booked[:2], booked[2:])
}

var (
	sepaTag  = sheet.Pattern(`(EREF|KREF|MREF|CRED|DEBT|COAM|OAMT|SVWZ|ABWA|ABWE|IBAN|BIC)\+`)
	slashTag = sheet.Pattern(`/(TRTP|IBAN|BIC|NAME|REMI|EREF|ORDP|BENM|CNTP|RTRN|MARF|CSID|PREF|ISDT|PURP|ULTD|ULTC|SVCL|KREF|CREF|ID|ADDR|TRCD|RREF)/`)
)

// mt940Info extracts the counterparty and description from field 86. Banks in and around Germany
// structure it with codes such as ?20, and Dutch banks with tags such as /REMI/.
func mt940Info(info string) (who, what string) {
	bare := strings.ReplaceAll(info, "\n", "")
	if len(bare) > 6 && plain().MatchString(bare[:3]) && strings.ContainsRune("?~<>^|+", rune(bare[3])) {
		texts, purpose := []string{}, ""
		for _, sub := range strings.Split(bare[3:], bare[3:4])[1:] {
			if len(sub) < 2 {
				continue
			}
			switch code, text := sub[:2], sub[2:]; {
			case code == "00":
				texts = append(texts, text)
			case ("20" <= code && code <= "29") || ("60" <= code && code <= "63"): // These hold the purpose of the payment.
				purpose += text
			case code == "32" || code == "33":
				who += text
			}
		}
		if at := strings.Index(purpose, "SVWZ+"); at >= 0 {
			purpose = purpose[at+len("SVWZ+"):]
			if end := sepaTag().FindStringIndex(purpose); end != nil {
				purpose = purpose[:end[0]]
			}
		}
		if purpose != "" {
			texts = append(texts, purpose)
		}
		return who, strings.Join(texts, "; ")
	}
	tags := slashTag().FindAllStringSubmatchIndex(bare, -1)
	if len(tags) == 0 {
		return "", strings.ReplaceAll(info, "\n", " ")
	}
	for i, at := range tags {
		end := len(bare)
		if i+1 < len(tags) {
			end = tags[i+1][0]
		}
		switch value := strings.Trim(bare[at[1]:end], "/ "); bare[at[2]:at[3]] {
		case "NAME":
			who = value
		case "CNTP": // The value is account/BIC/name/place.
			if parts := strings.Split(value, "/"); len(parts) > 2 {
				who = parts[2]
			}
		case "REMI":
			what = strings.TrimPrefix(strings.TrimPrefix(value, "USTD//"), "STRD/")
		}
	}
	return who, what
}
