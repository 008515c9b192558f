package files

import (
	"cmp"
	"strings"
	"unicode"
)

// downloadName makes a sender's name safe for a client that saves a download under it. The result is no
// path and no hidden file, and has no character that could disguise its extension.
func downloadName(name string) string {
	safe := strings.Map(func(r rune) rune {
		if strings.ContainsRune(`/\:`, r) || unicode.Is(unicode.Bidi_Control, r) {
			return '_'
		}
		return r
	}, name)
	return cmp.Or(strings.Trim(safe, ". "), "file")
}
