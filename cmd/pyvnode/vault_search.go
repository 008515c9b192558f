package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/ballots/registry"
	"pyvnode/node/vault"
)

func newVaultSearchCmd(a *app) *cobra.Command {
	var key keySource
	var query, ballot string
	var limit int
	cmd := &cobra.Command{
		Use:   "search",
		Short: "Find people by name, phone, e-mail or number",
		Long: `Finds people in the vault. The search text is asked for on the terminal, or read from a file; it is never an argument,
which others on the machine could see. For a name, give the beginnings of its words, in any order, with or without
accents and capitals; for a telephone number, its last digits, with or without a prefix; for an e-mail address, its
beginning up to and including the @. A membership number must be complete.`,
		Example: `  pyvnode vault search
  pyvnode vault search --query-file - --ballot 2b3c5d…`,
		Args: terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := errors.Join(oneInput(query, key.passphrase.File), vault.CheckBallot(ballot)); err != nil {
				return err
			}
			if limit < 1 || limit > vault.MaxFound {
				return terminal.UsageError(fmt.Sprintf("--limit is %d; want 1 to %d", limit, vault.MaxFound), "")
			}
			ballot = a.keptUnder(cmd.Context(), ballot)
			return a.openVault(cmd.Context(), &key, func(v *vault.Vault) error {
				text, err := a.readQuery(cmd.Context(), query)
				if err != nil {
					return err
				}
				found, more, err := v.Search(text, ballot, limit)
				if err != nil {
					return err
				}
				return a.printPeople(v, found, more)
			})
		},
	}
	key.addFlags(cmd.Flags())
	flags := cmd.Flags()
	flags.StringVar(&query, "query-file", "", "read the search text from the first line of this file; - is standard input")
	flags.StringVar(&ballot, "ballot", "", "only entries for this ballot or book, by its content ID")
	flags.IntVar(&limit, "limit", 50, "show at most this many")
	return cmd
}

func (a *app) readQuery(ctx context.Context, file string) (text string, err error) {
	switch {
	case file == "-":
		text, err = terminal.ReadLine(a.Stdin)
	case file != "":
		err = terminal.WithFile(file, func(f *os.File) error { text, err = terminal.ReadLine(f); return err })
	case terminal.IsTerminal(a.Stdin):
		return a.AskShown(ctx, "name, telephone, e-mail or number: ")
	default:
		return "", terminal.UsageError("there is no terminal to ask for the search text", "give a file that holds it: --query-file FILE, or - for standard input")
	}
	if errors.Is(err, io.EOF) {
		return "", nil // an empty query matches nothing
	}
	return text, err
}

func (a *app) printPeople(v *vault.Vault, found []vault.Entry, more int) error {
	err := a.Buffered(func(w io.Writer) error {
		rows := make([][]string, len(found))
		for i, e := range found {
			if a.JSON() {
				if err := terminal.PrintJSON(w, registry.VaultEntryOf(v, e)); err != nil {
					return err
				}
			}
			rows[i] = []string{e.ID.String(), e.Person.Born, e.Person.Name}
		}
		if a.JSON() {
			return nil
		}
		return terminal.RowsOrNone(w, []int{36, 10, 0}, []string{"ID", "BORN", "NAME"}, rows)
	})
	if err == nil && more > 0 {
		a.Talk("and %d more", more)
	}
	return err
}
