package rootcmd

import (
	"context"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/settings"
)

// completionTimeout limits how long tab completion may take.
const completionTimeout = 2 * time.Second

// addCompletions registers shell completion for ballots, books and setting values.
func addCompletions(a *cli.App, root *cobra.Command) {
	choices := map[string][]string{} // by flag name
	for _, s := range settings.Table() {
		if len(s.Choices) > 0 {
			choices[s.Flag()] = s.Choices
		}
	}
	var add func(*cobra.Command)
	add = func(cmd *cobra.Command) {
		completeArguments(a, cmd, choices)
		for _, sub := range cmd.Commands() {
			add(sub)
		}
	}
	add(root)
}

// completeArguments registers completion for one command. choices maps flag names to their values.
func completeArguments(a *cli.App, cmd *cobra.Command, choices map[string][]string) {
	takes := strings.Fields(cmd.Use)
	if len(takes) > 1 && cmd.ValidArgsFunction == nil {
		switch strings.Trim(takes[1], "[]{") {
		case "BALLOT":
			cmd.ValidArgsFunction = completeFirst(a, ballotNames)
		case "BOOK":
			cmd.ValidArgsFunction = completeFirst(a, bookNames)
		}
	}
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		var complete cobra.CompletionFunc
		switch {
		case len(choices[f.Name]) > 0:
			complete = cobra.FixedCompletions(choices[f.Name], cobra.ShellCompDirectiveNoFileComp)
		case f.Name == "ballot":
			complete = completeWith(a, ballotNames)
		default:
			return
		}
		_ = cmd.RegisterFlagCompletionFunc(f.Name, complete) // fails only if one is already registered
	})
}

// completeFirst completes the first argument of a command.
func completeFirst(a *cli.App, names func(context.Context, *cli.App) ([]string, error)) cobra.CompletionFunc {
	first := completeWith(a, names)
	return func(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
		if len(args) > 0 {
			return nil, cobra.ShellCompDirectiveDefault // may be a file name
		}
		return first(cmd, args, begun)
	}
}

// completeWith offers names from the ledger. If the ledger is unreadable it offers none, because an
// error message would garble the command line.
func completeWith(a *cli.App, names func(context.Context, *cli.App) ([]string, error)) cobra.CompletionFunc {
	return func(cmd *cobra.Command, _ []string, begun string) (offered []string, _ cobra.ShellCompDirective) {
		ctx, cancel := context.WithTimeout(cmd.Context(), completionTimeout)
		defer cancel()
		a.Quiet = true
		if err := a.Configure(cmd); err != nil {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		all, _ := names(ctx, a)
		for _, name := range all {
			if strings.HasPrefix(strings.ToLower(name), strings.ToLower(begun)) {
				offered = append(offered, name)
			}
		}
		return offered, cobra.ShellCompDirectiveNoFileComp
	}
}

func ballotNames(ctx context.Context, a *cli.App) (names []string, err error) {
	err = a.WithElections(ctx, cli.Source{}, func(e ballots.Elections) error {
		all, err := e.List(ctx, ballots.ListBallots{}, nil)
		for _, b := range all {
			names = append(names, b.Title)
		}
		return err
	})
	return names, err
}

func bookNames(ctx context.Context, a *cli.App) (names []string, err error) {
	err = a.WithBooks(ctx, cli.Source{}, func(b books.Books) error {
		all, err := b.List(ctx, books.ListBooks{}, nil)
		for _, book := range all {
			names = append(names, book.Title)
		}
		return err
	})
	return names, err
}
