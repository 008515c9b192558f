package search

import (
	"maps"
	"math"
	"slices"
	"strings"
)

// A Section is a heading of the manual, and the text up to the next heading.
type Section struct {
	Topic   string `json:"-"`    // TOPIC#ANCHOR, or TOPIC for a page's first section
	URL     string `json:"url"`  // relative to the top of the site
	Page    string `json:"page"` // the page's title
	Heading string `json:"heading"`
	// Passages holds the text of each paragraph, list item, table row and example.
	Passages []string `json:"passages"`
}

// Title returns the page's title, and the heading if that differs.
func (s Section) Title() string {
	if s.Heading == s.Page {
		return s.Page
	}
	return s.Page + " › " + s.Heading
}

// A Source is a section with the texts by which it is found.
type Source struct {
	Section
	Parent   string   // the heading above a subsection
	Labels   []string // bold text and the first cells of rows, which name buttons, messages and cases
	Keywords []string
}

// The weights say how much one occurrence of a term counts.
const (
	headingWeight = 2.5
	keywordWeight = 2.6
	contextWeight = 0.8 // the page's title and the parent heading
	labelWeight   = 0.6 // in addition to textWeight
	textWeight    = 0.5
)

const (
	// saturation and lengthEffect are the parameters k1 and b of BM25. See Robertson and Zaragoza, "The
	// Probabilistic Relevance Framework: BM25 and Beyond", section 3.
	saturation   = 1.6
	lengthEffect = 0.7

	// commonness is added to the number of sections that have a term, so that an incidental word of a
	// question, which the manual happens to use once, does not outweigh its subject.
	commonness = 5
	// synonymShare is the part of a synonym's score that a term gets. A term that occurs in fewer than
	// rareTermSections gets rareSynonymShare, because the manual usually says it with another word.
	synonymShare     = 0.55
	rareSynonymShare = 0.85
	rareTermSections = 8
	// vagueShare scales the scores of vagueWords.
	vagueShare = 0.45
	// pairShare scales the extra points for two terms that are near each other in both query and section.
	pairShare = 0.3
	// pointsPerUnit turns scores into whole numbers, which Go and JavaScript add up alike.
	pointsPerUnit = 20
)

// pageWeights ranks the pages by the start of their URLs. The first match applies. Most readers want a
// guide, so the guides come before the reference, and the design comes last.
var pageWeights = []struct {
	prefix string
	weight float64
}{
	{"guides/build-on-the-ledger", 0.85},
	{"guides/", 1},
	{"operating/command-line", 0.6},
	{"operating/moving-over", 0.75},
	{"operating/tour", 0.75},
	{"operating/", 0.95},
	{"reference/commands/", 0.6},
	{"reference/", 0.85},
	{"changelog.html#changelog", 1}, // the top of the page, but not the notes of each release
	{"design/spec/", 0.45},
	{"design/formats/", 0.45},
	{"", 0.6},
}

func pageWeight(url string) float64 {
	for _, page := range pageWeights {
		if strings.HasPrefix(url, page.prefix) {
			return page.weight
		}
	}
	return 0
}

// bySection holds the frequencies or the scores of one key, by the position of the section.
type bySection map[int]float64

// Build indexes the sections. It fails only if a vocabulary file is malformed.
func Build(sources []Source) (*Index, error) {
	x := &Index{
		Stems:   map[string]string{},
		Terms:   map[string]string{},
		Endings: endings,
		Points:  map[string][]int{},
	}
	if err := x.readTerms(); err != nil {
		return nil, err
	}
	synonyms, err := x.readSynonyms()
	if err != nil {
		return nil, err
	}

	for _, source := range sources {
		x.Sections = append(x.Sections, source.Section)
	}

	scores := map[string]bySection{}
	for key, frequencies := range x.count(sources) {
		scores[key] = x.score(key, frequencies)
	}
	for _, term := range x.termsOf(x.learn(vagueWords)) {
		for position := range scores[term] {
			scores[term][position] *= vagueShare
		}
	}

	for key, found := range withSynonyms(scores, synonyms) {
		for _, position := range slices.Sorted(maps.Keys(found)) {
			x.Points[key] = append(x.Points[key], position, int(math.Ceil(pointsPerUnit*found[position])))
		}
	}
	return x, nil
}

// count returns the frequencies of all keys. Pairs count only outside the running text, which keeps the
// index small.
func (x *Index) count(sources []Source) map[string]bySection {
	counts := map[string]bySection{}
	add := func(position int, keys []string, weight float64) {
		for _, key := range keys {
			if counts[key] == nil {
				counts[key] = bySection{}
			}
			counts[key][position] += weight
		}
	}

	texts := make([][]string, len(sources))
	total := 0
	for i, source := range sources {
		texts[i] = x.termsOf(x.learn(strings.Join(source.Passages, "\n")))
		total += len(texts[i])
	}
	average := float64(total) / float64(len(sources))

	for i, source := range sources {
		// A short section gets no bonus, or a passing mention in one sentence would win.
		length := max(1, 1-lengthEffect+lengthEffect*float64(len(texts[i]))/average)

		add(i, x.keysIn(source.Heading), headingWeight)
		add(i, x.keysIn(source.Page, source.Parent), contextWeight)
		add(i, x.keysIn(source.Labels...), labelWeight)
		add(i, texts[i], textWeight/length)

		// A word says less about the section if it is only a part of a long phrase.
		for _, phrase := range source.Keywords {
			terms := x.termsOf(x.learn(phrase))
			add(i, keysOf(terms), keywordWeight/math.Sqrt(float64(len(terms))))
		}
	}
	return counts
}

// keysIn returns the keys of the phrases, each once.
func (x *Index) keysIn(phrases ...string) (keys []string) {
	for _, phrase := range phrases {
		keys = append(keys, keysOf(x.termsOf(x.learn(phrase)))...)
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// score turns the frequencies of a key into scores.
func (x *Index) score(key string, frequencies bySection) bySection {
	rarity := x.rarity(frequencies)
	if strings.Contains(key, "+") {
		rarity *= pairShare
	}

	scores := bySection{}
	for position, frequency := range frequencies {
		relevance := frequency / (frequency + saturation)
		scores[position] = rarity * relevance * pageWeight(x.Sections[position].URL)
	}
	return scores
}

// rarity returns the inverse document frequency of a key. A section that only mentions the key in
// passing counts as a part of one.
func (x *Index) rarity(frequencies bySection) float64 {
	spread := 0.0
	for _, position := range slices.Sorted(maps.Keys(frequencies)) { // a fixed order gives a fixed sum
		spread += min(1, frequencies[position])
	}
	return math.Log(1 + float64(len(x.Sections))/(spread+commonness))
}

// withSynonyms returns the scores with which each term also finds the sections of its synonyms.
func withSynonyms(scores map[string]bySection, synonyms map[string][]string) map[string]bySection {
	expanded := maps.Clone(scores)
	for term, others := range synonyms {
		share := synonymShare
		if len(scores[term]) < rareTermSections {
			share = rareSynonymShare
		}

		found := bySection{}
		maps.Copy(found, scores[term])
		for _, other := range others {
			for position, score := range scores[other] {
				found[position] = max(found[position], share*score)
			}
		}
		expanded[term] = found
	}
	return expanded
}
