package vault

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"
)

// MaxFound is the maximum number of search results.
const MaxFound = 1000

// Fold normalises text for comparison. It lower-cases letters, strips diacritics, collapses
// everything except letters and digits to single spaces, maps digits of any script to 0 to 9, and
// unifies Arabic letters that keyboards confuse. " Núñez-ÖZIL, Ana" and "nunez ozil ana" fold to
// the same text.
func Fold(text string) string {
	var out strings.Builder
	gap := false
	if strings.ContainsFunc(text, func(r rune) bool { return r > unicode.MaxASCII }) { // ASCII only needs lower-casing
		text = strings.ToValidUTF8(text, " ") // normalisation would skip the character after an invalid byte
		// Normalise before folding too, because that turns some characters, such as ™, into capitals.
		text = norm.NFKD.String(text)
		text = norm.NFKD.String(cases.Fold().String(text))
	}
	out.Grow(len(text))
	for _, r := range text {
		r = unicode.ToLower(r) // folding swaps the cases of Cherokee
		if !gap && (('a' <= r && r <= 'z') || ('0' <= r && r <= '9')) {
			out.WriteRune(r)
			continue
		}
		if unicode.In(r, unicode.Mn, unicode.Me, unicode.Cf) || r == tatweel || r == '\'' || r == '’' {
			continue
		}
		if d, ok := digit(r); ok {
			r = d
		}
		if !unicode.IsLetter(r) && !unicode.IsDigit(r) && !unicode.Is(unicode.Mc, r) {
			gap = out.Len() > 0
			continue
		}
		if gap {
			out.WriteByte(' ')
			gap = false
		}
		out.WriteString(cmp.Or(sameLetter[r], string(r)))
	}
	return out.String()
}

const tatweel = '\u0640'

// sameLetter maps letters that have no Unicode decomposition to their equivalents.
var sameLetter = map[rune]string{
	'ø': "o", 'ł': "l", 'đ': "d", 'ħ': "h", 'ı': "i", 'æ': "ae", 'œ': "oe", 'þ': "th", 'ð': "d",
	'ى': "ي", 'ة': "ه", 'ک': "ك", 'ی': "ي",
}

// digit returns the ASCII form of a decimal digit of any script.
func digit(r rune) (rune, bool) {
	if r < unicode.MaxASCII {
		return r, '0' <= r && r <= '9'
	}
	if !unicode.Is(unicode.Nd, r) {
		return r, false
	}
	// Each script's digits are contiguous, in groups of ten starting at zero.
	for _, table := range unicode.Nd.R16 {
		if rune(table.Lo) <= r && r <= rune(table.Hi) {
			return '0' + (r-rune(table.Lo))%10, true
		}
	}
	for _, table := range unicode.Nd.R32 {
		if rune(table.Lo) <= r && r <= rune(table.Hi) {
			return '0' + (r-rune(table.Lo))%10, true
		}
	}
	return r, false
}

// Digits returns only the digits of text, as 0 to 9, for comparing phone numbers.
func Digits(text string) string {
	return strings.Map(func(r rune) rune {
		if d, ok := digit(r); ok {
			return d
		}
		return -1
	}, text)
}

// ASCIIDigits replaces the digits of every script with 0 to 9.
func ASCIIDigits(text string) string {
	return strings.Map(func(r rune) rune {
		r, _ = digit(r)
		return r
	}, text)
}

// minPhone is the minimum number of digits in a phone number search.
const minPhone = 4

// query is a parsed search.
type query struct {
	words  []string // words of a name
	number string
	digits string // phone digits without leading zeros; "" if not a phone number
	email  string // "" unless the query contains @
}

func newQuery(text string) query {
	text = Clean(text)
	q := query{words: strings.Fields(Fold(text)), number: compact(text)}
	if strings.Contains(text, "@") {
		q.email = cases.Fold().String(text)
	}
	letters := strings.ContainsFunc(text, unicode.IsLetter)
	if d := strings.TrimLeft(Digits(text), "0"); !letters && len(d) >= minPhone {
		q.digits = d
	}
	return q
}

func compact(text string) string { return strings.ReplaceAll(Fold(text), " ", "") }

func (q *query) matches(p *Person) bool {
	if q.email != "" {
		for _, email := range []string{p.Email, p.Email2} {
			if email != "" && strings.HasPrefix(cases.Fold().String(email), q.email) {
				return true
			}
		}
		return false
	}
	for _, number := range []string{p.Number, p.Voter} {
		if q.number != "" && compact(number) == q.number {
			return true
		}
	}
	for _, phone := range []string{p.Phone, p.Phone2} {
		if q.digits != "" && strings.HasSuffix(Digits(phone), q.digits) {
			return true
		}
	}
	return len(q.words) > 0 && matchesName(strings.Fields(Fold(p.Name+" "+p.Nick)), q.words)
}

// matchesName reports whether each word is a prefix of a distinct word of name.
func matchesName(name, words []string) bool {
	used := make([]bool, len(name))
next:
	for _, w := range words {
		for i, n := range name {
			if !used[i] && strings.HasPrefix(n, w) {
				used[i] = true
				continue next
			}
		}
		return false
	}
	return true
}

// Search finds people by name, phone number, email address or number, in one ballot or, if ballot
// is empty, in all. It returns up to limit entries, with limit clamped to between 1 and [MaxFound],
// and the number of further matches.
//
// A name matches by word prefixes, in any order and ignoring case and accents. A phone number
// matches by its last digits, with or without a dialling prefix. An email address matches by a
// prefix that includes the @. A number must match in full.
func (v *Vault) Search(text, ballot string, limit int) (found []Entry, more int, err error) {
	return v.SearchIn(text, limit, ballot)
}

// SearchIn is like [Vault.Search] for the entries of several ballots or books.
func (v *Vault) SearchIn(text string, limit int, ballots ...string) (found []Entry, more int, err error) {
	everywhere := slices.Contains(ballots, "")
	limit = max(1, min(limit, MaxFound))
	q := newQuery(text)
	err = v.read(func() error {
		for _, h := range v.order {
			if !everywhere && !slices.Contains(ballots, h.ballot) {
				continue
			}
			e, err := h.entry()
			if err != nil {
				return err
			}
			switch {
			case !q.matches(&e.Person):
			case len(found) < limit:
				found = append(found, e)
			default:
				more++
			}
		}
		return nil
	})
	return found, more, err
}

// Matcher returns a function that reports whether [Vault.Search] would find a person.
func Matcher(text string) func(*Person) bool {
	q := newQuery(text)
	return q.matches
}
