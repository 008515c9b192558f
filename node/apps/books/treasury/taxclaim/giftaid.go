package taxclaim

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"pyvnode/node/apps/books/treasury/contact"
	"pyvnode/node/apps/books/treasury/donors"
	"pyvnode/node/base/vault"
)

// The rules of Gift Aid, from HMRC's guidance "Schedule spreadsheet to claim back tax on Gift Aid
// donations" and its model declaration.
const (
	hmrcRules = "hmrc"
	// hmrcYears is both how far the model declaration reaches back, and how long after the end of an
	// accounting period its gifts can be claimed.
	hmrcYears = 4

	hmrcMaxRows  = 1000
	hmrcMaxName  = 35 // characters
	hmrcMaxHouse = 40
)

const tooManyRows = "HMRC's schedule takes 1,000 rows: split these over several claims"

func (c *Claim) tooLong() bool { return c.Scheme.Rules == hmrcRules && len(c.Rows) > hmrcMaxRows }

// ByFinancialYear reports whether the scheme's claims follow the book's year, not the calendar's.
func (s *Scheme) ByFinancialYear() bool { return s.Rules == hmrcRules }

var (
	organisationWords = []string{"ltd", "limited", "plc", "llp", "cic", "inc", "trust", "foundation", "council", "club", "society", "association", "family"}

	ukNames = []string{"", "uk", "gb", "gbr", "unitedkingdom", "greatbritain", "britain", "england", "scotland", "wales", "cymru", "northernireland"}
	// crownPostcodes are those of the Channel Islands and the Isle of Man, which are not in the UK.
	crownPostcodes = regexp.MustCompile(`^(GY|JE|IM)[0-9]`)
	hmrcTitle      = regexp.MustCompile(`^[A-Za-z]{2,4}$`)
	ukPostcode     = regexp.MustCompile(`^([A-Z][A-HJ-Y]?[0-9][A-Z0-9]?)([0-9][A-Z]{2})$`)
)

func isAbroad(p *vault.Person) bool {
	return !slices.Contains(ukNames, strings.Join(contact.Words(p.Country), "")) || crownPostcodes.MatchString(strings.ToUpper(p.Zip))
}

// couldFitHMRC reports whether a donor can be claimed for, given a suitable name and house.
func couldFitHMRC(p *vault.Person) bool {
	return fitForHMRC(p, map[string]string{"first": "Any", "last": "Name"}) == ""
}

// giftAidOn returns the tax on an amount of gifts, rounded up. A gift counts as made after tax at the
// basic rate of 20%, so the tax is a quarter of it.
func giftAidOn(units int64) int64 { return (units + 3) / 4 }

// individualFault returns why a name is not that of one person, or "".
func individualFault(name string) string {
	switch words := contact.Words(name); {
	case strings.Contains(name, "&") || slices.Contains(words, "and"):
		return "who is more than one person: enter each share as its own gift"
	case len(words) > 0 && slices.Contains(organisationWords, words[len(words)-1]):
		return "who is not an individual"
	}
	return ""
}

// fitForHMRC rewrites a row's fields as HMRC's schedule requires. It returns why that is not
// possible, or "".
func fitForHMRC(p *vault.Person, fields map[string]string) string {
	if fault := individualFault(p.Name); fault != "" {
		return fault
	}
	switch {
	case fields["first"] == "" || utf8.RuneCountInString(fields["last"]) < 2:
		return "without a first name or initial, and a last name"
	case p.Address == "":
		return "without address"
	case strings.HasPrefix(strings.ToLower(p.Address), "c/o") || strings.HasPrefix(strings.Join(contact.Words(p.Address), ""), "pobox"):
		return "without a home address"
	}
	postcode := strings.ToUpper(strings.Join(contact.Words(p.Zip), ""))
	switch parts := ukPostcode.FindStringSubmatch(postcode); {
	case isAbroad(p):
		fields["house"], fields["zip"] = strings.Join(strings.Fields(addressOf(p)+" "+fields["zip"]+" "+p.Country), " "), "X"
	case postcode == "":
		return "without postcode"
	case parts == nil:
		return "whose postcode is not valid: correct it, or add the country"
	default:
		fields["zip"] = parts[1] + " " + parts[2]
	}
	return spellForHMRC(fields)
}

// spellForHMRC fits a row's title, names and house into the schedule's alphabet and lengths. HMRC's upload
// refuses other titles, and silently deletes the characters that Latin-1 lacks. It returns why a row cannot
// be spelt, or "".
func spellForHMRC(fields map[string]string) string {
	title := strings.ReplaceAll(fields["title"], ".", "")
	if !hmrcTitle.MatchString(title) {
		title = contact.ShortTitle(title)
	}
	fields["title"] = title

	for _, name := range []string{"first", "last", "house"} {
		text, ok := toLatin1(fields[name])
		if !ok {
			return "whose name or house has letters that HMRC does not accept: confirm it in Latin letters"
		}
		fields[name] = text
	}
	if utf8.RuneCountInString(fields["house"]) > hmrcMaxHouse {
		return "whose address is longer than 40 characters: shorten it"
	}
	for _, name := range []string{"first", "last"} {
		letters := []rune(strings.ReplaceAll(fields[name], "-", " "))
		fields[name] = strings.TrimSpace(string(letters[:min(len(letters), hmrcMaxName)]))
	}
	return ""
}

// toLatin1 replaces the characters that Latin-1 lacks with their plain forms, such as Ł with L. It reports
// false if one has none.
func toLatin1(text string) (string, bool) {
	var out strings.Builder
	for _, r := range text {
		plain := string(r)
		switch {
		case r <= unicode.MaxLatin1:
		case strings.ContainsRune("‘’ʻʼ", r):
			plain = "'"
		case unicode.Is(unicode.Pd, r):
			plain = "-"
		case unicode.IsUpper(r):
			plain = strings.ToUpper(vault.Fold(plain))
		default:
			plain = vault.Fold(plain)
		}
		out.WriteString(plain)
	}
	return out.String(), !strings.ContainsFunc(out.String(), func(r rune) bool { return r > unicode.MaxLatin1 })
}

// respelling describes how the schedule's rules changed a donor's name, or returns "". Dropping a title's
// full stop or a name's hyphen is no change.
func respelling(was donors.ClaimName, fields map[string]string) string {
	plain := strings.NewReplacer(".", "", "-", " ")
	before := vault.Clean(was.Title + " " + was.First + " " + was.Last)
	after := vault.Clean(fields["title"] + " " + fields["first"] + " " + fields["last"])
	if fields["house"] != was.House && fields["zip"] != "X" { // abroad, the whole address replaces the house
		before += ", " + was.House
		after += ", " + fields["house"]
	}
	if vault.Clean(plain.Replace(before)) == vault.Clean(plain.Replace(after)) {
		return ""
	}
	return before + " is written as " + after + ", because HMRC's schedule does not accept the original"
}
