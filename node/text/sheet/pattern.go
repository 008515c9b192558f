package sheet

import (
	"regexp"
	"sync"
)

// Pattern returns a regular expression that is compiled when it is first used. Whoever reads tables has
// dozens of them, and each start of the program would wait for all.
func Pattern(text string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(text) })
}
