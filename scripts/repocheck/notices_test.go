package repocheck

import (
	"path"
	"regexp"
	"testing"
)

// TestWarningsShareOneBox keeps a new warning from adding a box to a page. Templates pass a list of warnings
// to "warnings" or "caveats", which draw one box for all.
func TestWarningsShareOneBox(t *testing.T) {
	t.Parallel()
	boxPerWarning := regexp.MustCompile(`range [^}]*(?i:warnings|caveats)[^}]*}}\s*(\{\{-? ?note "warn"|<div class="note warn)`)
	if !boxPerWarning.MatchString(`{{range .Warnings}}{{note "warn" .}}{{end}}`) {
		t.Fatal("the pattern finds nothing")
	}

	for file, text := range repositoryTexts(t) {
		if found := boxPerWarning.FindString(text); found != "" && path.Ext(file) == ".html" {
			t.Errorf("%s draws a box for each warning: %s", file, found)
		}
	}
}
