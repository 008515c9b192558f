package vault

import (
	"cmp"
	"strings"
	"unicode"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"
)

// MaxFound is how many entries a search returns at most.
const MaxFound = 1000

// Fold returns a text as it is compared: small letters without marks, every run of anything that is
// neither letter nor digit one space, digits of any script as 0 to 9, and the forms of Arabic letters
// that keyboards confuse as one. "  Núñez-ÖZIL, Ana" and "nunez ozil ana" are the same.
func Fold(text string) string {
	var out strings.Builder
	gap := false
	text = strings.ToValidUTF8(text, " ") // normalising would pass over the character after a stray byte
	text = norm.NFKD.String(text)         // before folding, because it turns some characters into capitals, such as ™
	for _, r := range norm.NFKD.String(cases.Fold().String(text)) {
		r = unicode.ToLower(r) // folding swaps the cases of Cherokee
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

// sameLetter is how letters are compared that Unicode does not take apart.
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
	// Scripts have theirs in tens, from zero on.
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

// Digits returns the digits of a text as 0 to 9, as telephone numbers are compared.
func Digits(text string) string {
	return strings.Map(func(r rune) rune {
		if d, ok := digit(r); ok {
			return d
		}
		return -1
	}, text)
}

// ASCIIDigits returns a text with the digits of every script as 0 to 9.
func ASCIIDigits(text string) string {
	return strings.Map(func(r rune) rune {
		r, _ = digit(r)
		return r
	}, text)
}

// minPhone is how many digits of a telephone number are enough to look for it.
const minPhone = 4

// query is a search, taken apart.
type query struct {
	words  []string // of a name
	number string
	digits string // of a telephone number, without what is dialled before it; "" for none
	email  string // with an @, or ""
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
	return len(q.words) > 0 && named(strings.Fields(Fold(p.Name+" "+p.Nick)), q.words)
}

// named reports whether each word begins another one of the name's.
func named(name, words []string) bool {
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

// Search returns the entries of people with a name, telephone number, e-mail address or number, for
// one ballot or, if that is empty, for all: at most limit of them, 1 to [MaxFound], and how many
// more there are. Of a name the beginnings of its words are enough, in any order, however they are
// written; of a telephone number its last digits, with or without what is dialled before it; of an
// e-mail address its beginning up to and with the @. A number must be whole.
func (v *Vault) Search(text, ballot string, limit int) (found []Entry, more int, err error) {
	limit = max(1, min(limit, MaxFound))
	q := newQuery(text)
	err = v.reading(func() error {
		for _, h := range v.order {
			if ballot != "" && h.ballot != ballot {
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
