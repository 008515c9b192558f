package rootcmd

import (
	"strings"
	"testing"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/docs"
)

// TestTopics checks that each page has a topic of its own, which hides no command and prints the page.
func TestTopics(t *testing.T) {
	t.Parallel()
	root := New(new(cli.App))
	root.InitDefaultCompletionCmd()

	for _, page := range docs.Pages() {
		topic := docs.Topic(page)
		if found, _ := docs.Find(topic); found != page {
			t.Errorf("%s and %s have the same topic", page, found)
		}
		if cmd, _, _ := root.Find([]string{topic}); cmd != root {
			t.Errorf("%s has the name of the command %q", page, cmd.CommandPath())
		}

		var out strings.Builder
		root.SetOut(&out)
		root.SetArgs([]string{"help", topic})
		if err := root.Execute(); err != nil || !strings.Contains(out.String(), "\n===") {
			t.Errorf("help %s: %v; want a page with a title, got:\n%s", topic, err, &out)
		}
	}
}
