package vault

import (
	"slices"
	"strings"
	"sync"
)

// PersonKey normalises a name for duplicate detection. It applies [Fold], drops titles and ignores
// word order.
func PersonKey(name string) string {
	words := SortedWords(name)
	rest := slices.DeleteFunc(slices.Clone(words), func(word string) bool { return titles()[word] })
	if len(rest) > 0 {
		words = rest
	}
	return strings.Join(words, " ")
}

// SortedWords returns the words of a name, folded and sorted.
func SortedWords(name string) []string {
	words := strings.Fields(Fold(name))
	slices.Sort(words)
	return words
}

// titles returns the folded titles and forms of address, which are not part of a name.
var titles = sync.OnceValue(func() map[string]bool {
	byLanguage := []string{
		"dr prof professor mr mrs ms miss mx sir dame rev hon phd md msc mba bsc esq", // en
		"herr frau hr fr dipl ing mag med rer nat habil hc jur",                       // de
		"mme mlle monsieur madame mademoiselle docteur maître",                        // fr
		"sr sra srta señor señora dra profa lic",                                      // es
		"dott dottssa dottore dottoressa sig sigra signor signora avv",                // it
		"eng engo exmo exma",    // pt
		"dhr mevr mw drs ir",    // nl
		"mgr inż pan pani hab",  // pl
		"bay bayan av",          // tr
		"господин госпожа проф", // ru
		"د دكتور الدكتور دكتورة الدكتورة السيد السيدة", // ar
		"bwana bibi daktari", // sw
	}

	all := map[string]bool{}
	for _, list := range byLanguage {
		for title := range strings.FieldsSeq(list) {
			all[Fold(title)] = true
		}
	}
	return all
})
