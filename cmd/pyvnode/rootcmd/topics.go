package rootcmd

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/docs"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/frontend/manual"
)

// addTopics extends Cobra's help command, so that it also prints and searches the pages of the manual.
func addTopics(root *cobra.Command) {
	root.InitDefaultHelpCmd()
	help, _, _ := root.Find([]string{"help"}) // it was just added

	help.Use = "help [COMMAND | TOPIC | WORDS]"
	help.Short = "Describe a command, or print or search the manual"
	help.Long = `Describe a command with all its flags, or print a page of the manual. Any other words are searched for.
The topic "` + docs.ContentsTopic + `" lists the pages.`
	help.Example = `  pyvnode help election define
  pyvnode help upgrading | less
  pyvnode help "a member lost their card"`

	describeCommand := help.Run
	help.Run = nil
	help.RunE = func(cmd *cobra.Command, args []string) error {
		words := strings.Join(args, " ")
		topic, anchor, _ := strings.Cut(words, "#")
		if page, ok := docs.Find(topic); ok {
			return printPage(cmd, page, anchor)
		}

		found, rest, _ := root.Find(args)
		if len(rest) == 0 || isMistypedSubcommand(found, rest) {
			describeCommand(cmd, args)
			return nil
		}

		if err := printHits(cmd.OutOrStdout(), words); err != nil {
			return err
		}
		if found != root {
			return terminal.PrintLine(cmd.ErrOrStderr(), "hint: %s --help describes the command", found.CommandPath())
		}
		return suggestTopics(cmd.ErrOrStderr(), words)
	}
}

// isMistypedSubcommand reports whether the words after a command resemble one of its subcommands.
func isMistypedSubcommand(cmd *cobra.Command, rest []string) bool {
	if !cmd.HasParent() || len(rest) != 1 {
		return false
	}
	return slices.ContainsFunc(cmd.Commands(), func(sub *cobra.Command) bool {
		return settings.Distance(rest[0], sub.Name()) <= 1
	})
}

// printHits prints the best sections for a query, each with an excerpt and the command that prints it.
func printHits(w io.Writer, query string) error {
	const (
		maxHits         = 5
		maxExcerptLines = 2
		indent          = "    "
	)

	hits, err := manual.Search(query, maxHits)
	if err != nil {
		return err
	}
	if len(hits) == 0 {
		return terminal.PrintLine(w, "Nothing was found in the manual. Try other words.")
	}

	var entries []string
	for _, hit := range hits {
		excerpt := terminal.Wrap(hit.Passage, terminal.Screen-len(indent+" ..."))
		if len(excerpt) > maxExcerptLines {
			excerpt = excerpt[:maxExcerptLines]
			excerpt[maxExcerptLines-1] += " …"
		}

		entry := strings.Join(terminal.Wrap(hit.Title(), terminal.Screen), "\n") + "\n"
		for _, line := range append(excerpt, topicCommand(hit.Topic)) {
			if line != "" {
				entry += indent + line + "\n"
			}
		}
		entries = append(entries, entry)
	}
	_, err = io.WriteString(w, strings.Join(entries, "\n"))
	return err
}

// topicCommand returns the command line that prints a topic.
func topicCommand(topic string) string { return cli.CommandOf(problem.Do(problem.ReadManual, topic)) }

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

func printPage(cmd *cobra.Command, page, anchor string) error {
	text, err := manual.Text(page, anchor, manual.TextStyle{
		Width:   terminal.Screen,
		Wrap:    terminal.Wrap,
		Command: topicCommand,
	})
	if err != nil {
		return err
	}
	_, err = fmt.Fprint(cmd.OutOrStdout(), text)
	return err
}
