package vaultcmd

import (
	"fmt"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/vault"
	"pyvnode/node/services/serviceops"
)

func newVaultSearchCmd(a *cli.App) *cobra.Command {
	var key cli.KeySource
	var query, ballot string
	var limit int
	cmd := &cobra.Command{
		Use:   "search",
		Short: "Find people by name, phone, e-mail or number",
		Long: `Finds people in the vault. The search text is read from a prompt or a file; it is never an argument,
which other users could see. Search by:

  name    prefixes of its words in any order, ignoring case and accents
  phone   the last digits, with or without a dialling code
  email   at least the part up to and including the @
  number  the complete membership number`,
		Example: `  pyvnode vault search
  pyvnode vault search --query-file - --ballot 2b3c5d…`,
		Args: terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := cli.CheckOneStdin(query, key.Passphrase.File); err != nil {
				return err
			}
			if limit < 1 || limit > vault.MaxFound {
				return terminal.UsageError(fmt.Sprintf("--limit is %d; want 1 to %d", limit, vault.MaxFound), "")
			}
			id, err := ballotID(cmd.Context(), a, ballot)
			if err != nil {
				return err
			}
			aliases := aliasesOf(cmd.Context(), a, id)
			return a.WithVault(cmd.Context(), &key, func(v *vault.Vault) error {
				text, err := a.ReadQuery(cmd.Context(), query)
				if err != nil {
					return err
				}
				query := serviceops.VaultQuery{Apps: node.VaultApps, Text: text, Ballot: aliases[0], Aliases: aliases[1:], Limit: limit}
				found, err := serviceops.SearchVault.Run(cmd.Context(), a.Caller(), v, query)
				if err != nil {
					return err
				}
				return printPeople(a, v, found.Entries, found.More)
			})
		},
	}
	key.AddFlags(cmd.Flags())
	flags := cmd.Flags()
	flags.StringVar(&query, "query-file", "", "read the search text from the first line of this file; - is standard input")
	flags.StringVar(&ballot, "ballot", "", "only vault entries for this ballot or book, by its title or content ID")
	flags.IntVar(&limit, "limit", 50, "show at most this many")
	return cmd
}

func printPeople(a *cli.App, v *vault.Vault, found []vault.Entry, more int) error {
	entries := make([]registry.VaultEntry, len(found))
	for i, e := range found {
		entries[i] = registry.VaultEntryOf(v, e)
	}

	err := cli.Table[registry.VaultEntry]{
		Heads:  []string{"ID", "BORN", "NAME"},
		Widths: []int{36, 10, 0},
		Row: func(e registry.VaultEntry) (cells, details []string) {
			return []string{e.ID.String(), e.Person.Born, e.Person.Name}, nil
		},
	}.Print(a, entries)
	if err == nil && more > 0 {
		a.Talk("and %d more", more)
	}
	return err
}
