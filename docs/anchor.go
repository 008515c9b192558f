package docs

import (
	"regexp"
	"strings"
)

var notInAnchor = regexp.MustCompile(`[^\p{L}\p{N} _-]`)

// Anchor returns the URL fragment of a Markdown heading, by the same rule as GitHub.
func Anchor(heading string) string {
	return strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(heading), ""), " ", "-")
}
