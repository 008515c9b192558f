package manual

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestText(t *testing.T) {
	t.Parallel()
	const markdown = `# Title

Press **Save**, and read [the contents](../README.md#start),
[the steps](#steps) or [age](https://age-encryption.org).

![A drawing](../images/a.svg)

## Steps

1. First:

       pyvnode run
2. Second
   * nested
   * again

| flag | meaning |
| --- | --- |
| ` + "`--a`" + ` | see [rules](../alerts.yml) |
| b | |
`
	const want = `Title
=====

Press *Save*, and read the contents (help manual#start), the steps or age (https://age-encryption.org).

[Picture: A drawing]

Steps
-----

1. First:

       pyvnode run

2. Second

   * nested
   * again

flag: ` + "`--a`" + `
    meaning: see rules (/help/alerts.yml in the console)

flag: b
`
	p, err := readPage(sampleFiles(markdown), "guides/sample.md")
	must(t, err)
	style := TextStyle{
		Wrap:    func(text string, _ int) []string { return []string{text} },
		Command: func(topic string) string { return "help " + topic },
	}
	if diff := cmp.Diff(want, textRenderer{p, style}.text()); diff != "" {
		t.Errorf("text (-want +got):\n%s", diff)
	}
}
