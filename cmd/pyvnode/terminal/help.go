package terminal

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// SetHelp installs help and usage functions that wrap to the screen width. "COMMAND --help" shows a
// command's usual flags, and "help COMMAND" all of them. groupsOf says which flags are usual.
func SetHelp(root *cobra.Command, groupsOf func(*cobra.Command) []FlagGroup) {
	usage := func(cmd *cobra.Command) string {
		all := runningHelpCommand(root) != nil && !cmd.Flags().Changed("help")
		return usageText(cmd) + flagsText(cmd, groupsOf(cmd), all)
	}

	root.SetUsageFunc(func(cmd *cobra.Command) error {
		_, err := fmt.Fprint(cmd.OutOrStderr(), usage(cmd))
		return err
	})
	root.SetHelpFunc(func(cmd *cobra.Command, _ []string) {
		about := cmd.Long
		if about == "" {
			about = cmd.Short
		}
		_, _ = fmt.Fprint(cmd.OutOrStdout(), paragraphs(about)+"\n\n"+usage(cmd)) // nowhere to report a write error
		_, _ = fmt.Fprint(cmd.ErrOrStderr(), unknownTopicNote(cmd))
	})
}

// runningHelpCommand returns the help command if the command line was "help COMMAND", or else nil.
func runningHelpCommand(root *cobra.Command) *cobra.Command {
	for _, cmd := range root.Commands() {
		if cmd.CalledAs() == "help" {
			return cmd
		}
	}
	return nil
}

// unknownTopicNote returns a note if the user asked for help on a subcommand that cmd does not have.
// Cobra then shows cmd's own help, and succeeds.
func unknownTopicNote(cmd *cobra.Command) string {
	if !cmd.HasAvailableSubCommands() {
		return ""
	}

	args := cmd.Flags().Args()
	if help := runningHelpCommand(cmd.Root()); help != nil {
		_, args, _ = cmd.Root().Find(help.Flags().Args()) // cannot fail: Cobra found cmd this way
	}

	failure, rejected := errors.AsType[*Failure](cmd.ValidateArgs(args))
	if len(args) == 0 || !rejected {
		return ""
	}
	return fmt.Sprintf("\nnote: %s\nhint: %s\n", failure.Message, failure.Hint)
}

// usageText returns a command's usage, examples and subcommands.
func usageText(cmd *cobra.Command) string {
	var b strings.Builder
	b.WriteString("Usage:\n")
	if cmd.Runnable() {
		for line := range strings.SplitSeq(cmd.UseLine(), " | "+cmd.Name()+" ") { // alternative forms
			if !strings.HasPrefix(line, cmd.Root().Name()) {
				line = cmd.CommandPath() + " " + line
			}
			b.WriteString(hanging(line))
		}
	}
	if cmd.HasAvailableSubCommands() {
		b.WriteString(hanging(cmd.CommandPath() + " COMMAND"))
	}
	if cmd.HasExample() {
		b.WriteString("\nExamples:\n" + examples(cmd.Example))
	}
	if cmd.HasAvailableSubCommands() {
		for _, group := range cmd.Groups() {
			b.WriteString(commandList(cmd, group))
		}
		b.WriteString(commandList(cmd, &cobra.Group{Title: "Commands"})) // ungrouped commands
		b.WriteString("\n" + paragraphs(fmt.Sprintf("More about a command: %s COMMAND --help", cmd.CommandPath())) + "\n")
	}
	return b.String()
}

// commandList lists the subcommands in a group under its title. It returns "" if there are none.
func commandList(cmd *cobra.Command, group *cobra.Group) string {
	var b strings.Builder
	for _, sub := range cmd.Commands() {
		if sub.GroupID == group.ID && (sub.IsAvailableCommand() || sub.Name() == "help") {
			b.WriteString(entryText(sub.Name(), cmd.NamePadding()+columnGap, sub.Short))
		}
	}
	if b.Len() == 0 {
		return ""
	}
	return "\n" + group.Title + ":\n" + b.String()
}

// hanging wraps text with a hanging indent.
func hanging(text string) string {
	const indent = 2
	var b strings.Builder
	for i, line := range Wrap(text, Screen-2*indent) {
		b.WriteString(strings.Repeat(" ", indent*min(i+1, 2)) + line + "\n")
	}
	return b.String()
}

// entryText formats a term, with its description starting at column.
func entryText(word string, column int, meaning string) string {
	var l layout
	l.put(columnGap, word)
	l.put(columnGap+column, meaning)
	l.end()
	return l.b.String()
}

// paragraphs rewraps paragraphs separated by blank lines. Indented lines are kept apart, and their
// last column wraps with a hanging indent.
func paragraphs(text string) string {
	var out []string
	var open string // the current paragraph
	end := func() {
		if open != "" {
			out = append(out, Wrap(open, Screen)...)
		}
		open = ""
	}
	for line := range strings.SplitSeq(strings.TrimSpace(text), "\n") {
		switch {
		case strings.TrimSpace(line) == "":
			end()
			out = append(out, "")
		case line[0] == ' ' || line[0] == '\t':
			end()
			at := len(line) - len(strings.TrimLeft(line, " \t"))
			if gap := strings.LastIndex(line, "  "); gap > at {
				at = gap + columnGap
			}
			for i, part := range Wrap(line[at:], Screen-ColumnsOf(line[:at])) {
				if i == 0 {
					part = line[:at] + part
				} else {
					part = strings.Repeat(" ", ColumnsOf(line[:at])) + part
				}
				out = append(out, part)
			}
		case open == "":
			open = line
		default:
			open += " " + line
		}
	}
	end()
	return strings.Join(out, "\n")
}

// A CommandGroup is a heading in --help and the space-separated names of the commands under it.
type CommandGroup struct{ Title, Commands string }

// GroupCommands assigns the subcommands of parent to their groups.
func GroupCommands(parent *cobra.Command, groups []CommandGroup) {
	for _, g := range groups {
		parent.AddGroup(&cobra.Group{ID: g.Title, Title: g.Title})
		names := strings.Fields(g.Commands)
		for _, sub := range parent.Commands() {
			if slices.Contains(names, sub.Name()) {
				sub.GroupID = g.Title
			}
		}
		// Cobra adds these two commands later, when it executes the root.
		if slices.Contains(names, "help") {
			parent.SetHelpCommandGroupID(g.Title)
		}
		if slices.Contains(names, "completion") {
			parent.SetCompletionCommandGroupID(g.Title)
		}
	}
}
