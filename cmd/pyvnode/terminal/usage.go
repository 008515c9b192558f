package terminal

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pyvnode/node/base/settings"
)

// HelpHint returns a hint that points to cmd's help.
func HelpHint(cmd *cobra.Command) string { return fmt.Sprintf("see: %s --help", cmd.CommandPath()) }

// FlagError converts a pflag error to a readable usage error.
func FlagError(cmd *cobra.Command, err error) error {
	var unknown *pflag.NotExistError
	var invalid *pflag.InvalidValueError
	switch {
	case !cmd.HasParent() && cmd.Flags().NArg() > 0: // the flag follows an unknown command
		return SubcommandOnly(cmd, cmd.Flags().Args())
	case errors.As(err, &invalid):
		f := invalid.GetFlag()
		wants := map[string]string{
			"int": "a whole number", "uint64": "a whole number that is not negative", "bool": "true or false", "duration": "a duration, such as 30s or 5m",
		}
		if want := wants[f.Value.Type()]; want != "" {
			return UsageError(fmt.Sprintf("--%s: %q is not allowed: want %s", f.Name, invalid.GetValue(), want), HelpHint(cmd))
		}
		return UsageError(fmt.Sprintf("--%s: %q is not allowed: %v", f.Name, invalid.GetValue(), errors.Unwrap(invalid)), HelpHint(cmd))
	case errors.As(err, &unknown) && strings.IndexAny(unknown.GetSpecifiedShortnames(), "0123456789") == 0:
		amount := "-" + unknown.GetSpecifiedShortnames()
		return UsageError(fmt.Sprintf("%s looks like a flag", amount), fmt.Sprintf("put negative numbers at the end, after --: %s … -- %s", cmd.CommandPath(), amount))
	case errors.As(err, &unknown) && unknown.GetSpecifiedShortnames() == "":
		best, at := 3, ""
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if d := settings.Distance(unknown.GetSpecifiedName(), f.Name); d < best {
				best, at = d, f.Name
			}
		})
		if at != "" {
			return UsageError(err.Error(), fmt.Sprintf("did you mean --%s? See: %s --help", at, cmd.CommandPath()))
		}
	}
	return UsageError(err.Error(), HelpHint(cmd))
}

// SubcommandOnly rejects arguments to a command that only has subcommands, and suggests similar
// names.
func SubcommandOnly(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	hint := HelpHint(cmd)
	if near := suggestions(cmd, args[0]); len(near) > 0 {
		hint = fmt.Sprintf("did you mean %s?", strings.Join(near, " or "))
	}
	return UsageError(fmt.Sprintf("unknown command %q for %s", args[0], cmd.CommandPath()), hint)
}

// suggestions returns the commands that an unknown name may mean: similar subcommands of cmd, and
// then commands of exactly that name one level down, such as "network join" for "join".
func suggestions(cmd *cobra.Command, name string) []string {
	cmd.SuggestionsMinimumDistance = 2
	near := cmd.SuggestionsFor(name)
	slices.SortStableFunc(near, func(x, y string) int {
		return cmp.Compare(settings.Distance(name, x), settings.Distance(name, y))
	})

	for _, parent := range cmd.Commands() {
		for _, sub := range parent.Commands() {
			if sub.Name() == name && sub.IsAvailableCommand() {
				near = append(near, strconv.Quote(parent.Name()+" "+name))
			}
		}
	}
	return near
}

// Arguments wraps a cobra argument validator so that it returns usage errors.
func Arguments(check cobra.PositionalArgs) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if check(cmd, args) != nil {
			return UsageError(fmt.Sprintf("wrong number of arguments: %d", len(args)), "usage: "+cmd.UseLine())
		}
		return nil
	}
}
