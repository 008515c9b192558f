package roll

import (
	_ "embed" // for the words
	"sync"

	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
)

//go:embed words.txt
var wordsText string

// lexicon holds the normalised words of words.txt, in all languages.
type lexicon struct {
	columns map[string]Column // by [headingKey]

	anyNumber map[string]bool // generic headings such as "No."
	card      map[string]bool // words for card

	ofMember, ofContact map[string]bool           // qualifiers of headings, by vault.Fold
	standing            map[string]standingColumn // by headingKey
	lapsed, active      map[string]bool           // by vault.Fold
	yes, no             map[string]bool           // by headingKey

	totals, sums                                              map[string]bool // by headingKey
	pages, remarks, vacant, gone, ands, maybeAnds, households map[string]bool // by vault.Fold
	beginsTotal, beginsVacant                                 map[rune]bool   // first letters, to skip the slow check for most cells
}

// known returns the lexicon. It is loaded lazily, because most runs never read a list.
var known = sync.OnceValue(func() *lexicon {
	sections := wordsBySection()
	set := func(section Column, key func(string) string) map[string]bool {
		all := map[string]bool{}
		for _, word := range sections[section] {
			all[key(word)] = true
		}
		return all
	}
	beginnings := func(of ...Column) map[rune]bool {
		all := map[rune]bool{}
		for _, section := range of {
			for _, word := range sections[section] {
				all[[]rune(word)[0]] = true
			}
		}
		return all
	}
	l := &lexicon{
		columns:   map[string]Column{},
		anyNumber: set("*any-number", headingKey), card: set("*card", headingKey),
		totals: set("*total", headingKey), sums: set("*sum", headingKey),
		pages: set("*page", vault.Fold), remarks: set("*remark", vault.Fold), vacant: set("*vacant", vault.Fold), gone: set("*gone", vault.Fold),
		ands: set("*and", vault.Fold), maybeAnds: set("*and-or-name", vault.Fold), households: set("*household", vault.Fold),
		ofMember: set("*of-member", vault.Fold), ofContact: set("*of-contact", vault.Fold), standing: map[string]standingColumn{},
		lapsed: set("*lapsed", vault.Fold), active: set("*active", vault.Fold), yes: set("*yes", headingKey), no: set("*no", headingKey),
		beginsTotal: beginnings("*total", "*sum"), beginsVacant: beginnings("*vacant"),
	}
	for section, kind := range map[Column]standingColumn{"*status": statusColumn, "*active": activeColumn, "*lapsed": lapsedColumn, "*gone": lapsedColumn, "*expires": expiryColumn} {
		for key := range set(section, headingKey) {
			l.standing[key] = kind
		}
	}
	for column, list := range sections {
		if column[0] == '*' {
			continue
		}
		for _, word := range list {
			if key := headingKey(word); key != "" {
				l.columns[key] = column
			}
		}
	}
	return l
})

// wordsBySection returns the words of words.txt.
func wordsBySection() map[Column][]string {
	all := map[Column][]string{}
	for section, list := range sheet.ReadWords(wordsText) {
		all[Column(section)] = list
	}
	return all
}
