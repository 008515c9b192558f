package sheet

import (
	"regexp"
	"sync"
)

// Pattern returns a lazily compiled regular expression. The table readers have dozens, and
// compiling them all would slow down every start of the program.
func Pattern(text string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(text) })
}
