package repocheck

import (
	"path"
	"regexp"
	"strings"
	"testing"
)

// TestRulesAreCited checks that both counting programs cite every numbered rule of the specification.
func TestRulesAreCited(t *testing.T) {
	t.Parallel()
	heading := regexp.MustCompile(`(?m)^#+ ([A-Z]\d+)\. `)
	goCitation := regexp.MustCompile(`rules? ([A-Z]\d+)(?: and ([A-Z]\d+))?`)
	pythonCitation := regexp.MustCompile(`\b([A-Z]\d+)\b`)

	rules := map[string]bool{}
	inGo := map[string]bool{}
	inPython := map[string]bool{}
	for file, text := range repositoryTexts(t) {
		switch {
		case path.Dir(file) == "docs/design/spec":
			collectGroups(rules, heading, text)
		case path.Dir(file) == "docs/design/verifier" && path.Ext(file) == ".py":
			collectGroups(inPython, pythonCitation, text)
		case path.Ext(file) == ".go" && !strings.HasSuffix(file, "_test.go"):
			collectGroups(inGo, goCitation, text)
		}
	}

	if len(rules) == 0 {
		t.Fatal("the specification has no numbered rules")
	}
	notInRecount := map[string]bool{"V23": true, "V24": true} // they define what a running node reports
	for rule := range rules {
		if !inGo[rule] {
			t.Errorf("no Go comment cites rule %s", rule)
		}
		if !inPython[rule] && !notInRecount[rule] {
			t.Errorf("the Python verifier does not cite rule %s", rule)
		}
	}
}

// collectGroups adds the groups of all matches in text to a set.
func collectGroups(set map[string]bool, pattern *regexp.Regexp, text string) {
	for _, match := range pattern.FindAllStringSubmatch(text, -1) {
		for _, group := range match[1:] {
			set[group] = true
		}
	}
}
