package repocheck

import (
	"go/scanner"
	"go/token"
	"path"
	"regexp"
	"strings"
	"testing"

	"pyvnode/docs"
)

// TestTextsNameTopics keeps paths of the repository out of what users read, because users have only the
// program. A hint names a topic of the manual instead, with problem.ReadManual.
func TestTextsNameTopics(t *testing.T) {
	t.Parallel()
	docsPath := regexp.MustCompile(`docs/(design|guides|operating|reference)\S*`)
	for file, text := range repositoryTexts(t) {
		if found := docsPath.FindString(shownText(file, text)); found != "" {
			t.Errorf("%s shows users the path %s; name a help topic", file, found)
		}
	}
}

// shownText returns the parts of a file that users may see.
func shownText(file, text string) string {
	switch {
	case file == "scripts/package" || file == "scripts/install.sh":
		return text
	case strings.HasPrefix(file, "scripts/") || strings.Contains(file, "/testdata/") || strings.HasSuffix(file, "_test.go"):
		return ""
	case path.Ext(file) == ".html" || path.Ext(file) == ".json":
		return text
	case path.Ext(file) == ".go":
		return stringLiterals(text)
	}
	return ""
}

func stringLiterals(source string) string {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), []byte(source), nil, 0)

	var literals strings.Builder
	for {
		switch _, kind, literal := s.Scan(); kind {
		case token.STRING:
			literals.WriteString(literal + "\n")
		case token.EOF:
			return literals.String()
		}
	}
}

// TestNamedTopicsExist checks the topics that hints, help texts and documents name.
func TestNamedTopicsExist(t *testing.T) {
	t.Parallel()
	texts := repositoryTexts(t)
	commands := texts["docs/reference/commands/README.md"]
	mention := regexp.MustCompile(`(pyvnode help |ReadManual, "|help topic ")([a-z][a-z/-]*)`)

	for file, text := range texts {
		for _, match := range mention.FindAllStringSubmatch(text, -1) {
			_, isTopic := docs.Find(match[2])
			isCommand := match[1] == "pyvnode help " && strings.Contains(commands, "[pyvnode "+match[2]+"]")
			if !isTopic && !isCommand {
				t.Errorf("%s names the help topic %q, which does not exist", file, match[2])
			}
		}
	}
}
