package repocheck

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestClaims checks that the quotations and tests in testdata/claims.txt exist, and that every list
// item with a bold heading, and every row of the assurances, has a line there.
func TestClaims(t *testing.T) {
	t.Parallel()
	texts := repositoryTexts(t)
	tests := testNames(texts)
	quoted := map[string][]string{}
	var document string
	for line := range strings.Lines(readText(t, "testdata/claims.txt")) {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		if name, ok := strings.CutPrefix(line, "document "); ok {
			document = name
			continue
		}
		claim, evidence, _ := strings.Cut(line, " => ")
		quoted[document] = append(quoted[document], claim)
		if !containsWords(texts[document], claim) {
			t.Errorf("%s no longer says %q; update testdata/claims.txt", document, claim)
		}
		for ref := range strings.SplitSeq(evidence, "; ") {
			file, text, _ := strings.Cut(ref, ": ")
			if !tests[ref] && (text == "" || !containsWords(texts[file], text)) {
				t.Errorf("%q rests on %q, which does not exist", claim, ref)
			}
		}
	}

	boldItem := regexp.MustCompile(`(?m)^\* \*\*.*(?:\n  .*)*`)
	boldRow := regexp.MustCompile(`(?m)^\| \*\*.*`)
	promises := map[string]*regexp.Regexp{
		"README.md":                    boldItem,
		"docs/design/threat-model.md":  boldItem,
		"docs/reference/assurances.md": boldRow,
	}
	for document, promise := range promises {
		for _, item := range promise.FindAllString(texts[document], -1) {
			if !slices.ContainsFunc(quoted[document], func(claim string) bool { return containsWords(item, claim) }) {
				t.Errorf("testdata/claims.txt names no test for this item of %s:\n%s", document, item)
			}
		}
	}
}

// testNames returns the Go tests as DIRECTORY.FUNCTION, and the command scripts by file name.
func testNames(texts map[string]string) map[string]bool {
	function := regexp.MustCompile(`\nfunc ((?:Test|Fuzz)\w+)\(`)
	names := map[string]bool{}
	for file, text := range texts {
		if script, ok := strings.CutPrefix(file, scriptsDir); ok {
			names[script] = true
		} else if strings.HasSuffix(file, "_test.go") {
			for _, match := range function.FindAllStringSubmatch(text, -1) {
				names[path.Dir(file)+"."+match[1]] = true
			}
		}
	}
	return names
}

// containsWords is like strings.Contains, but treats all runs of white space as equal.
func containsWords(text, words string) bool {
	return strings.Contains(strings.Join(strings.Fields(text), " "), words)
}
