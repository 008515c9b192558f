package repocheck

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestScriptsAvoidChanceMatches rejects assertions that forbid or count a string so short that it
// sooner or later turns up in a random ID, hash, port or time.
func TestScriptsAvoidChanceMatches(t *testing.T) {
	t.Parallel()
	assertion := regexp.MustCompile(`(?:! (?:stdout|stderr|grep)|-count=\d+) (?:'([^']*)'|(\S+))`)
	group := regexp.MustCompile(`\([^?][^()]*\)`)
	short := regexp.MustCompile(`^(\(\?i\))?([[:alnum:]]{1,4}|[0-9a-f]{1,7})$`)

	files, err := filepath.Glob(repositoryRoot + scriptsDir + "*.txtar")
	must(t, err)
	if len(files) == 0 {
		t.Fatalf("%s has no scripts", scriptsDir)
	}

	for _, file := range files {
		script, err := os.ReadFile(file)
		must(t, err)
		for _, m := range assertion.FindAllStringSubmatch(string(script), -1) {
			alternatives := strings.Split(group.ReplaceAllString(m[1]+m[2], "x"), "|")
			if slices.ContainsFunc(alternatives, short.MatchString) {
				t.Errorf(`%s: %s can match by chance; add quotes or \b around the word`, file, m[0])
			}
		}
	}
}
