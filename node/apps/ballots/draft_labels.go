package ballots

import (
	"fmt"
	"strings"
	"unicode"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"

	"pyvnode/ledger/record"
)

// foldLabel removes differences of case and Unicode normalisation, and invisible characters.
func foldLabel(label string) string {
	folded := norm.NFKC.String(cases.Fold().String(norm.NFKC.String(label)))
	folded = strings.NewReplacer("ı", "i", "i\u0307", "i").Replace(folded) // Turkish pairs ı with I, and i with İ
	return strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.Cf, unicode.Variation_Selector) {
			return -1
		}
		return r
	}, folded)
}

// similarOptions returns a warning for each option that voters could mistake for an earlier one.
func (q *DraftQuestion) similarOptions() (warnings []string) {
	seen := map[string]string{}
	for _, o := range q.Options {
		key := strings.Join(strings.Fields(foldLabel(o.Label)), "")
		if first, ok := seen[key]; ok {
			warnings = append(warnings, fmt.Sprintf("the options %q and %q differ only in case, spacing or Unicode form, so voters may not tell them apart",
				record.Shorten(first), record.Shorten(o.Label)))
			continue
		}
		seen[key] = o.Label
	}
	return warnings
}
