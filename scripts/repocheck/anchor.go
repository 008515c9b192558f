package repocheck

import (
	"regexp"
	"strings"
)

var notInAnchor = regexp.MustCompile(`[^\p{L}\p{N} _-]`)

// Anchor returns the URL fragment of a Markdown heading.
func Anchor(heading string) string {
	return strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(heading), ""), " ", "-")
}
