package contact

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

var (
	// titles maps the titles before a name to a form of at most four characters.
	titles = map[string]string{
		"mr": "Mr", "mrs": "Mrs", "ms": "Ms", "miss": "Miss", "mx": "Mx", "dr": "Dr", "doctor": "Dr", "prof": "Prof", "professor": "Prof",
		"rev": "Rev", "revd": "Rev", "reverend": "Rev", "sir": "Sir", "dame": "Dame", "lady": "Lady", "lord": "Lord",
	}
	nameSuffixes  = []string{"jr", "jnr", "sr", "snr", "esq", "obe", "mbe", "cbe", "kc", "phd"}
	nameParticles = []string{"van", "von", "der", "den", "de", "du", "da", "di", "la", "le", "al", "el", "bin", "st"}
)

// ShortTitle returns a title in at most four characters, or "" if the word is not a known title.
func ShortTitle(word string) string { return titles[strings.ToLower(word)] }

// Name is a name in the parts that tax offices ask for.
type Name struct{ Title, First, Last string }

// SplitName splits a name such as "Dr Jane Smith-Jones", "Smith, Jane" or a bank's "SMITH J". A
// hyphen becomes a space.
func SplitName(text string) (n Name) {
	bare := func(word string) string { return strings.ToLower(strings.Trim(word, ".,")) }
	words := strings.Fields(strings.ReplaceAll(text, ",", ", "))
	for len(words) > 2 && slices.Contains(nameSuffixes, bare(words[len(words)-1])) {
		words = words[:len(words)-1]
	}
	surname := 0 // the number of words in it, if it comes first
	if i := slices.IndexFunc(words, func(w string) bool { return strings.HasSuffix(w, ",") }); i >= 0 && i < len(words)-1 {
		surname, words = i+1, slices.Concat(words[i+1:], words[:i+1])
	}
	for len(words) > max(1, surname) && titles[bare(words[0])] != "" {
		n.Title, words = titles[bare(words[0])], words[1:]
	}
	if len(words) == 0 {
		return n
	}
	if surname == 0 {
		for range len(words) - 1 {
			if last := len(words) - 1; utf8.RuneCountInString(bare(words[last])) == 1 {
				words = slices.Concat(words[last:], words[:last])
			}
		}
		for surname = 1; surname < len(words)-1 && slices.Contains(nameParticles, bare(words[len(words)-surname-1])); {
			surname++
		}
	}
	join := func(words []string) string {
		return strings.Join(strings.Fields(strings.NewReplacer("-", " ", ",", "").Replace(strings.Join(words, " "))), " ")
	}
	n.First, n.Last = join(words[:len(words)-surname]), join(words[len(words)-surname:])
	return n
}

// sexOfTitle returns "m", "f" or "". It tells Mr J Smith from Mrs J Smith, who share a home.
func sexOfTitle(name string) string {
	switch SplitName(name).Title {
	case "Mr":
		return "m"
	case "Mrs", "Ms", "Miss":
		return "f"
	}
	return ""
}

// Words returns the words of a text, without case or punctuation.
func Words(text string) []string {
	return strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}
