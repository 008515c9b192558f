package main

import (
	"context"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pyvnode/node/ballots"
	"pyvnode/node/books"
	"pyvnode/node/settings"
)

// completionTimeout limits how long tab completion may take.
const completionTimeout = 2 * time.Second

// addCompletions registers shell completion for ballots, books and setting values.
func addCompletions(a *app, root *cobra.Command) {
	choices := map[string][]string{} // by flag name
	for _, s := range settings.Table() {
		if len(s.Choices) > 0 {
			choices[s.Flag()] = s.Choices
		}
	}
	var add func(*cobra.Command)
	add = func(cmd *cobra.Command) {
		a.completeArguments(cmd, choices)
		for _, sub := range cmd.Commands() {
			add(sub)
		}
	}
	add(root)
}

// completeArguments registers completion for one command. choices maps flag names to their values.
func (a *app) completeArguments(cmd *cobra.Command, choices map[string][]string) {
	takes := strings.Fields(cmd.Use)
	if len(takes) > 1 && cmd.ValidArgsFunction == nil {
		switch strings.Trim(takes[1], "[]{") {
		case "BALLOT":
			cmd.ValidArgsFunction = a.completeFirst((*app).ballotNames)
		case "BOOK":
			cmd.ValidArgsFunction = a.completeFirst((*app).bookNames)
		}
	}
	cmd.LocalFlags().VisitAll(func(f *pflag.Flag) {
		var complete cobra.CompletionFunc
		switch {
		case len(choices[f.Name]) > 0:
			complete = cobra.FixedCompletions(choices[f.Name], cobra.ShellCompDirectiveNoFileComp)
		case f.Name == "ballot":
			complete = a.complete((*app).ballotNames)
		default:
			return
		}
		_ = cmd.RegisterFlagCompletionFunc(f.Name, complete) // fails only if one is already registered
	})
}

// completeFirst completes the first argument of a command.
func (a *app) completeFirst(names func(*app, context.Context) ([]string, error)) cobra.CompletionFunc {
	first := a.complete(names)
	return func(cmd *cobra.Command, args []string, begun string) ([]string, cobra.ShellCompDirective) {
		if len(args) > 0 {
			return nil, cobra.ShellCompDirectiveDefault // may be a file name
		}
		return first(cmd, args, begun)
	}
}

// complete offers names from the ledger. If the ledger is unreadable it offers none, because an
// error message would garble the command line.
func (a *app) complete(names func(*app, context.Context) ([]string, error)) cobra.CompletionFunc {
	return func(cmd *cobra.Command, _ []string, begun string) (offered []string, _ cobra.ShellCompDirective) {
		ctx, cancel := context.WithTimeout(cmd.Context(), completionTimeout)
		defer cancel()
		a.Quiet = true
		if err := a.configure(cmd); err != nil {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		all, _ := names(a, ctx)
		for _, name := range all {
			if strings.HasPrefix(strings.ToLower(name), strings.ToLower(begun)) {
				offered = append(offered, name)
			}
		}
		return offered, cobra.ShellCompDirectiveNoFileComp
	}
}

func (a *app) ballotNames(ctx context.Context) (names []string, err error) {
	err = a.askElections(ctx, ledgerSource{}, func(e ballots.Elections) error {
		all, err := e.List(ctx, ballots.ListBallots{}, nil)
		for _, b := range all {
			names = append(names, b.Title)
		}
		return err
	})
	return names, err
}

func (a *app) bookNames(ctx context.Context) (names []string, err error) {
	err = a.askBooks(ctx, ledgerSource{}, func(b books.Books) error {
		all, err := b.List(ctx, books.ListBooks{}, nil)
		for _, book := range all {
			names = append(names, book.Title)
		}
		return err
	})
	return names, err
}
