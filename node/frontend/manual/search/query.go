package search

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// The manual's assets/search.js repeats the lookups of this file. A browser test compares the results.

const (
	maxQueryWords = 40
	maxQueryRunes = 300

	// minGuessLength keeps short words from being guessed, because too many of them are alike.
	minGuessLength = 5

	// pairDistance is how far apart two terms may be to form a pair.
	pairDistance = 2
)

// An Index has everything that a search needs. Build it with [Build], and do not modify it.
type Index struct {
	Sections []Section `json:"sections"`
	// Stems maps each known word to its stem.
	Stems map[string]string `json:"stems"`
	// Terms maps a stem, or two stems with a space between them, to the term that replaces it. The term
	// of a stop word is empty. Any other stem is its own term.
	Terms map[string]string `json:"terms"`
	// Endings lists pairs of an ending and its replacement, which may turn a word into a known one.
	Endings [][2]string `json:"endings"`
	// Points maps a term, or a pair of nearby terms, to the sections that have it. A pair is sorted, and
	// joined by "+". The list alternates between a section's position and its points.
	Points map[string][]int `json:"points"`
}

// A Hit is a section that matches a query.
type Hit struct {
	Section
	// Passage is the part of the section that has the most words of the query.
	Passage string
}

// Find returns up to limit sections, the best first. It reads only the start of a long query.
func (x *Index) Find(query string, limit int) []Hit {
	terms := x.termsOf(x.queryWords(query))

	totals := map[int]int{}
	for _, key := range keysOf(terms) {
		for entry := range slices.Chunk(x.Points[key], 2) {
			totals[entry[0]] += entry[1]
		}
	}

	ranked := slices.SortedFunc(maps.Keys(totals), func(a, b int) int {
		return cmp.Or(totals[b]-totals[a], a-b)
	})

	var hits []Hit
	for _, position := range ranked[:min(limit, len(ranked))] {
		section := x.Sections[position]
		hits = append(hits, Hit{Section: section, Passage: x.bestPassage(section, terms)})
	}
	return hits
}

var (
	apostrophes = strings.NewReplacer("'", "", "’", "")
	wordPattern = regexp.MustCompile(`[a-z0-9]+`)
)

// wordsOf splits a text into lower-case words. It drops apostrophes, so "didn't" is one word.
func wordsOf(text string) []string {
	return wordPattern.FindAllString(apostrophes.Replace(strings.ToLower(text)), -1)
}

// queryWords returns the words of a query, with a guess in place of each unknown one.
func (x *Index) queryWords(query string) []string {
	runes := []rune(query)
	words := wordsOf(string(runes[:min(len(runes), maxQueryRunes)]))
	words = words[:min(len(words), maxQueryWords)]

	for i, word := range words {
		if x.Stems[word] == "" {
			words[i] = x.guess(word)
		}
	}
	return words
}

// guess returns the known word of which word is another form, the beginning or a misspelling. If there
// is none, it returns word.
func (x *Index) guess(word string) string {
	for _, ending := range x.Endings {
		base, found := strings.CutSuffix(word, ending[0])
		if found && x.Stems[base+ending[1]] != "" {
			return base + ending[1]
		}
	}
	if len(word) < minGuessLength {
		return word
	}

	known := slices.Sorted(maps.Keys(x.Stems))
	for _, resembles := range []func(known, typed string) bool{strings.HasPrefix, isMistyped} {
		for _, candidate := range known {
			if resembles(candidate, word) {
				return candidate
			}
		}
	}
	return word
}

// isMistyped reports whether typed is known with one letter added, dropped or changed, or with two
// neighbours swapped. The first letter must be right.
func isMistyped(known, typed string) bool {
	same := 0
	for same < min(len(known), len(typed)) && known[same] == typed[same] {
		same++
	}
	if same == 0 {
		return false
	}

	a := known[same:]
	b := typed[same:]
	if a == "" || b == "" {
		return len(a)+len(b) == 1
	}

	swapped := len(a) > 1 && b == a[1:2]+a[:1]+a[2:]
	return swapped || a[1:] == b || a == b[1:] || a[1:] == b[1:]
}

// termsOf returns the terms of a sequence of words. Stop words and unknown words have none.
func (x *Index) termsOf(words []string) (terms []string) {
	for len(words) > 0 {
		term, length := x.firstTerm(words)
		if term != "" {
			terms = append(terms, term)
		}
		words = words[length:]
	}
	return terms
}

// firstTerm returns the term with which the words begin, and its number of words. A stop word may
// interrupt a phrase, as in "shut it down".
func (x *Index) firstTerm(words []string) (term string, length int) {
	stem := x.Stems[words[0]]
	for i := 1; i < min(len(words), 3); i++ {
		next := x.Stems[words[i]]
		if phrase, ok := x.Terms[stem+" "+next]; ok {
			return phrase, i + 1
		}
		if x.termOf(next) != "" {
			break
		}
	}
	return x.termOf(stem), 1
}

func (x *Index) termOf(stem string) string {
	if term, ok := x.Terms[stem]; ok {
		return term
	}
	return stem
}

// keysOf returns the keys of [Index.Points] for a sequence of terms, without repeats.
func keysOf(terms []string) []string {
	keys := slices.Clone(terms)
	for i, term := range terms {
		for _, earlier := range terms[max(0, i-pairDistance):i] {
			keys = append(keys, min(earlier, term)+"+"+max(earlier, term))
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// bestPassage returns the first of the passages that have the most of the terms.
func (x *Index) bestPassage(section Section, terms []string) (best string) {
	most := -1
	for _, passage := range section.Passages {
		present := x.termsOf(wordsOf(passage))
		count := 0
		for _, term := range terms {
			if slices.Contains(present, term) {
				count++
			}
		}

		if count > most {
			best = passage
			most = count
		}
	}
	return best
}
