package e2e

import (
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// allowance is a line of testdata/twin/allowed.txt, with the reason that it stands under.
type allowance struct {
	document, quote string         // the page that allows the difference, and its words
	proposal        *regexp.Regexp // or the words with which a proposal has to name it

	verb, answers, pattern, replacement string
}

type allowances []allowance

func readAllowed(t *testing.T) (all allowances) {
	raw, err := os.ReadFile("testdata/twin/allowed.txt")
	must(t, err)

	var reason *allowance
	for line := range strings.Lines(string(raw)) {
		fields := strings.Split(strings.TrimSuffix(line, "\n"), "\t")
		switch {
		case strings.TrimSpace(line) == "" || strings.HasPrefix(strings.TrimSpace(line), "#"):
		case len(fields) == 1 && fields[0] == "random":
			reason = &allowance{}
		case len(fields) == 2 && fields[0] == "proposal":
			reason = &allowance{proposal: regexp.MustCompile(fields[1])}
		case len(fields) == 2 && strings.HasPrefix(fields[0], "docs/"):
			reason = &allowance{document: fields[0], quote: fields[1]}
		case fields[0] == "" && reason != nil && len(fields) >= 3 && slices.Contains([]string{"skip", "drop", "replace"}, fields[1]):
			fields = append(fields, "", "")
			a := *reason
			a.verb = fields[1]
			a.answers = fields[2]
			a.pattern = fields[3]
			a.replacement = fields[4]
			all = append(all, a)
		default:
			t.Fatalf("allowed.txt: cannot read %q", line)
		}
	}
	return all
}

// rule is an allowance that applies to a run.
type rule struct {
	verb             string
	answers, pattern *regexp.Regexp
	replacement      string
}

// after returns the rules for a run, given what its proposals said.
func (all allowances) after(proposals []string) (rules []rule) {
	add := func(a allowance, title string) {
		compile := func(pattern string) *regexp.Regexp {
			return regexp.MustCompile(strings.ReplaceAll(pattern, "TITLE", `\b`+regexp.QuoteMeta(title)+`\b`))
		}
		rules = append(rules, rule{verb: a.verb, answers: compile(a.answers), pattern: compile(a.pattern), replacement: a.replacement})
	}

	for _, a := range all {
		if a.proposal == nil {
			add(a, "")
			continue
		}
		for _, said := range proposals {
			if found := a.proposal.FindStringSubmatch(said); found != nil {
				add(a, found[len(found)-1])
			}
		}
	}
	return rules
}

// continuation matches the break in a line that a command has wrapped. Where it falls depends on the
// lengths of IDs and on the other rows.
var continuation = regexp.MustCompile(`\n {4,}`)

// normalise applies the rules to the answers. It returns the questions in order, and counts the lines
// of each answer. The order of lines is ignored, because it often follows random IDs.
func normalise(answers []answer, rules []rule) (questions []string, lines map[string]map[string]int) {
	lines = map[string]map[string]int{}
	for _, a := range answers {
		applying := slices.DeleteFunc(slices.Clone(rules), func(r rule) bool { return !r.answers.MatchString(a.question) })
		if slices.ContainsFunc(applying, func(r rule) bool { return r.verb == "skip" }) {
			continue
		}
		rewrite := func(line string) string {
			line = strings.Join(strings.Fields(line), " ")
			for _, r := range applying {
				if r.verb == "replace" {
					line = r.pattern.ReplaceAllString(line, r.replacement)
				} else if r.pattern.MatchString(line) {
					return ""
				}
			}
			return strings.Join(strings.Fields(line), " ")
		}

		question := rewrite("> " + a.question)
		for lines[question] != nil {
			question += " (again)"
		}
		questions = append(questions, question)
		lines[question] = map[string]int{}

		text := a.text
		if strings.HasPrefix(text, "exit code") && !strings.HasPrefix(a.question, "book export") {
			text = continuation.ReplaceAllString(text, " ")
		}
		text = strings.ReplaceAll(text, `,"`, "\n\"") // a line for each field of JSON
		for line := range strings.Lines(text) {
			if line = rewrite(line); line != "" {
				lines[question][line]++
			}
		}
	}
	return questions, lines
}

// differences describes each answer that differs between two runs, in the order of the story.
func differences(plain, twin []answer, rules []rule) (all []string) {
	questions, want := normalise(plain, rules)
	twinQuestions, got := normalise(twin, rules)
	questions = append(questions, slices.DeleteFunc(twinQuestions, func(q string) bool { return want[q] != nil })...)

	for _, q := range questions {
		if maps.Equal(want[q], got[q]) {
			continue
		}
		text := q
		for _, line := range slices.Sorted(maps.Keys(want[q])) {
			if want[q][line] > got[q][line] {
				text += "\n  plain: " + line
			}
		}
		for _, line := range slices.Sorted(maps.Keys(got[q])) {
			if got[q][line] > want[q][line] {
				text += "\n  twin:  " + line
			}
		}
		all = append(all, text)
	}
	return all
}

// reportDifferences fails with the first difference, from which the others usually follow. With -v it
// lists them all.
func reportDifferences(t *testing.T, plain, twin []answer, rules []rule) {
	all := differences(plain, twin, rules)
	if len(all) == 0 {
		t.Logf("compared %d answers", len(plain))
		return
	}
	t.Errorf("%d of %d answers differ. The first is\n%s", len(all), len(plain), all[0])
	if testing.Verbose() {
		t.Log(strings.Join(all[1:], "\n"))
	}
}

// TestTwinsNoticeDifferences checks that the rules hide neither a changed amount, nor a vote that
// disappears although no proposal has named it.
func TestTwinsNoticeDifferences(t *testing.T) {
	t.Parallel()
	const cancels = `the vote "Roof" has not opened, and the change cancels it with its roll and cards`
	const turnoutChart = "When people voted highest: 1\n5 January 2027, 16:20 UTC 5 January 2027, 16:30 UTC\n" +
		"Show the numbers\nFrom When people voted\n5 January 2027, 16:20 UTC 1\n5 January 2027, 16:30 UTC 1\n"
	for _, c := range []struct {
		question, plain, twin, proposal string
		want                            int
	}{
		{"election list", "4f1d22aa defined 3 0 Roof", "9b3f0c77 defined 3 0 Roof", "", 0},
		{"election list", "4f1d22aa defined 3 0 Roof", "", "", 1},
		{"election open Roof", "exit code 0", "exit code 1", "", 1},
		{"election open Roof", "exit code 0", "exit code 1", cancels, 0},
		{"election open Roofing", "exit code 0", "exit code 1", cancels, 1},
		{"book balance Relief", "holding Bank 900.00", "holding Bank 901.00", cancels, 1},
		{"public /en/elections/Board", "Ana 2", turnoutChart + "Ana 2", "", 0},
		{"public /en/elections/Board", "Ana 2", turnoutChart + "Ana 1", "", 1},
	} {
		t.Run(fmt.Sprint(c.question, " ", c.want), func(t *testing.T) {
			rules := readAllowed(t).after([]string{c.proposal})
			if got := differences([]answer{{c.question, c.plain}}, []answer{{c.question, c.twin}}, rules); len(got) != c.want {
				t.Errorf("differences: %q, want %d", got, c.want)
			}
		})
	}
}
