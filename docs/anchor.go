package docs

import (
	"strings"
	"unicode"
)

// Anchor returns the URL fragment of a Markdown heading, by the same rule as GitHub.
func Anchor(heading string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == ' ':
			return '-'
		case r == '-' || r == '_' || unicode.IsLetter(r) || unicode.IsNumber(r):
			return unicode.ToLower(r)
		}
		return -1 // dropped
	}, heading)
}
