package settings

import (
	"fmt"
	"strings"
)

// suggest returns a hint with the known name closest to name, or all known names if none is close.
// The shared prefix is ignored when comparing.
func suggest(name, prefix string, known []string) string {
	name = strings.TrimPrefix(name, prefix)
	best, at := len(name)/2+1, -1
	for i, k := range known {
		if d := Distance(name, strings.TrimPrefix(k, prefix)); d < best {
			best, at = d, i
		}
	}
	if at < 0 {
		return "known settings: " + strings.Join(known, ", ")
	}
	return fmt.Sprintf("did you mean %s?", known[at])
}

// Distance returns the Levenshtein distance between the first 64 bytes of a and b.
func Distance(a, b string) int {
	a, b = a[:min(len(a), 64)], b[:min(len(b), 64)]
	row := make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diagonal := row[0]
		row[0] = i + 1
		for j := range len(b) {
			change := diagonal
			if a[i] != b[j] {
				change++
			}
			diagonal = row[j+1]
			row[j+1] = min(change, row[j]+1, row[j+1]+1)
		}
	}
	return row[len(b)]
}
