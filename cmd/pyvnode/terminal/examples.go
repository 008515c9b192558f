package terminal

import (
	"regexp"
	"strings"
)

const (
	exampleIndent      = "  "
	continuationIndent = "    "
	continuation       = ` \`
)

// shellWord matches one word of a command line, with any quoted spaces.
var shellWord = regexp.MustCompile(`(?:'[^']*'|"[^"]*"|\S)+`)

// examples wraps example commands with shell line continuations. It never breaks a line inside
// quotation marks, because the pasted command would then have a different argument.
func examples(text string) string {
	var b strings.Builder
	for line := range strings.SplitSeq(text, "\n") {
		indent := exampleIndent
		if strings.HasPrefix(line, continuationIndent) {
			indent = continuationIndent
		}

		line, continued := strings.CutSuffix(line, continuation)
		parts := wrapWords(shellWord.FindAllString(line, -1), Screen-len(continuationIndent+continuation))

		b.WriteString(indent + strings.Join(parts, continuation+"\n"+continuationIndent))
		if continued {
			b.WriteString(continuation)
		}
		b.WriteByte('\n')
	}
	return b.String()
}
