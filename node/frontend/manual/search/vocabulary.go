package search

import (
	_ "embed"
	"fmt"
	"iter"
	"strings"

	"github.com/kljensen/snowball/english"
)

var (
	//go:embed terms.txt
	termsFile string

	//go:embed synonyms.txt
	synonymsFile string

	//go:embed keywords.txt
	keywordsFile string
)

// endings lets a query have forms of a word that the manual does not use.
var endings = [][2]string{
	{"ies", "y"}, {"ied", "y"},
	{"s", ""}, {"es", ""},
	{"ed", "e"}, {"ed", ""},
	{"ing", "e"}, {"ing", ""},
	{"ly", ""},
}

// vagueWords say little by themselves, but cannot be stop words, because they matter in phrases such as
// "go back" and "see who voted". The roles are among them, because a question often only mentions who asks.
const vagueWords = `after again all already another anybody ask away back before between come down during find
	first give good help keep last later long look many more much new next not off old only other person put
	right same see set show three time try two under who whole without work
	charity club committee member program secretary system treasurer`

// distinctWords are not stemmed, because their stems belong to words with other meanings.
var distinctWords = map[string]string{
	"accountant":    "accountant",
	"accountants":   "accountant",
	"booking":       "booking",
	"bookings":      "booking",
	"important":     "important",
	"officer":       "officer",
	"officers":      "officer",
	"organiser":     "organiser",
	"organisers":    "organiser",
	"organization":  "organis",
	"organizations": "organis",
	"organizer":     "organiser",
	"personal":      "personal",
	"settings":      "settings",
	"takings":       "takings",
	"wording":       "wording",
}

// learn splits a text into words, and adds their stems to the index.
func (x *Index) learn(text string) []string {
	words := wordsOf(text)
	for _, word := range words {
		if x.Stems[word] != "" {
			continue
		}
		if x.Stems[word] = distinctWords[word]; x.Stems[word] == "" {
			x.Stems[word] = english.Stem(word, true)
		}
	}
	return words
}

// rules iterates over the lines of a vocabulary file. It yields the text before a line's colon, which
// may be empty, and the comma-separated phrases after it. An indented line continues the line before.
func rules(file string) iter.Seq2[string, []string] {
	return func(yield func(string, []string) bool) {
		for line := range strings.Lines(strings.ReplaceAll(file, "\n  ", " ")) {
			if strings.TrimSpace(line) == "" || strings.HasPrefix(line, "#") {
				continue
			}

			name, list, named := strings.Cut(line, ":")
			if !named {
				name, list = "", line
			}
			if !yield(name, strings.Split(list, ",")) {
				return
			}
		}
	}
}

// readTerms fills [Index.Terms] from terms.txt.
func (x *Index) readTerms() error {
	for name, phrases := range rules(termsFile) {
		term := ""
		for _, word := range x.learn(name) {
			term += x.Stems[word]
		}

		for _, phrase := range phrases {
			var stems []string
			for _, word := range x.learn(phrase) {
				stems = append(stems, x.Stems[word])
			}
			if len(stems) < 1 || len(stems) > 2 {
				return fmt.Errorf("terms.txt: %q must have one or two words", strings.TrimSpace(phrase))
			}
			x.Terms[strings.Join(stems, " ")] = term
		}
	}
	return nil
}

// readSynonyms returns the terms that each term also finds, from synonyms.txt.
func (x *Index) readSynonyms() (map[string][]string, error) {
	synonyms := map[string][]string{}
	for name, phrases := range rules(synonymsFile) {
		found, err := x.singleTerms(phrases)
		if err != nil {
			return nil, err
		}

		asked := found
		if name != "" {
			if asked, err = x.singleTerms(strings.Split(name, ",")); err != nil {
				return nil, err
			}
		}
		for _, term := range asked {
			synonyms[term] = append(synonyms[term], found...)
		}
	}
	return synonyms, nil
}

// singleTerms returns the term of each phrase.
func (x *Index) singleTerms(phrases []string) (all []string, err error) {
	for _, phrase := range phrases {
		terms := x.termsOf(x.learn(phrase))
		if len(terms) != 1 {
			return nil, fmt.Errorf("synonyms.txt: %q has %d terms, and must have one", strings.TrimSpace(phrase), len(terms))
		}
		all = append(all, terms[0])
	}
	return all, nil
}

// Keywords returns the phrases of keywords.txt by section, which is named as TOPIC#ANCHOR. The first
// section of a page is named as TOPIC.
func Keywords() map[string][]string {
	keywords := map[string][]string{}
	for section, phrases := range rules(keywordsFile) {
		keywords[section] = append(keywords[section], phrases...)
	}
	return keywords
}
