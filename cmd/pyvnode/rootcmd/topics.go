package rootcmd

import (
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/docs"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/frontend/manual"
)

// addTopics extends Cobra's help command, so that it also prints the pages of the manual.
func addTopics(root *cobra.Command) {
	root.InitDefaultHelpCmd()
	help, _, _ := root.Find([]string{"help"}) // it was just added

	help.Use = "help [COMMAND | TOPIC]"
	help.Short = "Describe a command, or print a page of the manual"
	help.Long = `Describe a command with all its flags, or print a page of the manual.
The topic "` + docs.ContentsTopic + `" lists the pages.`
	help.Example = `  pyvnode help election define
  pyvnode help manual
  pyvnode help upgrading | less`

	describeCommand := help.Run
	help.Run = nil
	help.RunE = func(cmd *cobra.Command, args []string) error {
		if page, ok := docs.Find(strings.Join(args, " ")); ok {
			return printPage(cmd, page)
		}
		describeCommand(cmd, args)

		if found, _, _ := root.Find(args); found == root && len(args) > 0 {
			return suggestTopics(cmd.ErrOrStderr(), args[0])
		}
		return nil
	}
}

// suggestTopics names the topics that contain an unknown word, or that differ from it by a typing mistake.
func suggestTopics(w io.Writer, word string) error {
	const maxMistakes, maxSuggestions = 2, 5

	word = strings.ToLower(word)
	var similar []string
	for _, page := range docs.Pages() {
		topic := docs.Topic(page)
		if strings.Contains(topic, word) || settings.Distance(word, topic) <= maxMistakes {
			similar = append(similar, topic)
		}
	}

	hint := "pyvnode help " + docs.ContentsTopic + " lists the topics of the manual"
	if len(similar) > 0 {
		hint += ", such as " + strings.Join(similar[:min(len(similar), maxSuggestions)], ", ")
	}
	return terminal.PrintLine(w, "hint: %s", hint)
}

func printPage(cmd *cobra.Command, page string) error {
	text, err := manual.Text(page, manual.TextStyle{
		Width:   terminal.Screen,
		Wrap:    terminal.Wrap,
		Command: func(topic string) string { return cli.CommandOf(problem.Do(problem.ReadManual, topic)) },
	})
	if err != nil {
		return err
	}
	_, err = fmt.Fprint(cmd.OutOrStdout(), text)
	return err
}
