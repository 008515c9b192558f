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
	mt940Field  = sheet.Pattern(`^:(\d{2}[A-Z]?):(.*)$`)
	// value date, entry date, mark, third letter of the currency, amount, kind, references (SWIFT MT 940, field 61)
	mt940Entry = sheet.Pattern(`^(\d{6})(\d{4})?(R?[CD]|E[CD])([A-Z])?(\d[\d,]*)([SNF][A-Z0-9]{3})?`)
	// German transaction codes for returned direct debits and transfers, or the Dutch tag for a return
	mt940Return = sheet.Pattern(`^(108|109|159)\?|/RTRN/`)
	// mark, date, currency and amount; some German programs omit the currency
	mt940Balance = sheet.Pattern(`^([CD])(\d{6})([A-Z]{3})?([\d,]+)`)
)

// mt940 parses MT940, and MT942, which has no balances.
func (r *parser) mt940(text string) error {
	if strings.Count(text, "\n:") > maxFields {
		return tooLong()
	}
	r.Decimal = ","
	type field struct {
		line      int
		name, all string
	}
	var (
		fields   []field
		p        *part
		currency string
		entry    *field
		err      error
	)
	line := 0
	for one := range strings.SplitSeq(text, "\n") {
		line++
		if len(one) > maxFieldBytes {
			return sheet.Unreadable(fmt.Sprintf("line %d is longer than %d bytes", line, maxFieldBytes), "save it from your bank's website again")
		}
		if m := mt940Field().FindStringSubmatch(one); m != nil {
			fields = append(fields, field{line, m[1], m[2]})
		} else if n := len(fields); n > 0 && one != "-" && !strings.HasPrefix(one, "-}") && !strings.HasPrefix(one, "{") {
			f := &fields[n-1]
			if f.name == "61" || f.name == "86" && len(f.all)%65 != 0 {
				one = "\n" + one
			}
			if len(f.all) < maxFieldBytes {
				f.all += one
			}
		}
	}
	add := func(info string) {
		if entry != nil && err == nil {
			err = r.mt940Entry(entry.line, entry.all, info, currency)
		}
		entry = nil
	}
	for i := range fields {
		f := &fields[i]
		if f.name == "86" {
			add(f.all)
			continue
		}
		add("")
		if f.name == "20" || p == nil {
			p = r.begin()
		}
		switch f.name {
		case "25":
			r.ofAccount(f.all)
		case "34F":
			currency = f.all[:min(len(f.all), 3)]
		case "60F", "60M", "62F", "62M":
			m := mt940Balance().FindStringSubmatch(f.all)
			if m == nil {
				r.wrong(f.line, "its balance cannot be read; save the file from your bank's website again")
				break
			}
			currency = cmp.Or(m[3], currency)
			p.currency = cmp.Or(p.currency, currency)
			at := &rawBalance{f.line, map[string]string{"C": "+", "D": "-"}[m[1]] + m[4]}
			if f.name[:2] == "60" {
				p.opening = at
			} else {
				p.closing = at
			}
		case "61":
			entry = f
		}
		if err != nil {
			return err
		}
	}
	add("")
	return err
}

func (r *parser) mt940Entry(line int, said, info, currency string) error {
	m := mt940Entry().FindStringSubmatch(said)
	if m == nil {
		r.wrong(line, "it cannot be read as a line of MT940; save the file from your bank's website again")
		return nil
	}
	s, sign := moves, "+"
	switch m[3] {
	case "D", "RC": // RC is the reversal of a credit
		sign = "-"
	case "EC", "ED":
		s = unmoved
	}
	who, what := mt940Info(info)
	first, more, _ := strings.Cut(said, "\n")
	_, id, _ := strings.Cut(first, "//") // the bank's reference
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
	number := func(digits string) int { n, _ := strconv.Atoi(digits); return n } // the pattern has matched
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
			case "20" <= code && code <= "29" || "60" <= code && code <= "63":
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
		case "CNTP": // account, BIC, name, place
			if parts := strings.Split(value, "/"); len(parts) > 2 {
				who = parts[2]
			}
		case "REMI":
			what = strings.TrimPrefix(strings.TrimPrefix(value, "USTD//"), "STRD/")
		}
	}
	return who, what
}
