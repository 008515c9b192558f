package vaultcmd

import (
	"context"
	"fmt"

	"github.com/google/uuid"
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/operations"
	"pyvnode/node/problem"
	"pyvnode/node/vault"
)

// maxForgotten is the number of IDs that fit in one journal entry.
const maxForgotten = 8

func newVaultForgetCmd(a *cli.App) *cobra.Command {
	var key cli.KeySource
	var ballot string
	cmd := &cobra.Command{
		Use:   "forget {ID … | --ballot BALLOT}",
		Short: "Destroy entries permanently",
		Long: `Destroys up to eight entries by ID, or all entries of one ballot. Their data and salts are deleted, the
vault is re-encrypted with a new data key, and the old file is overwritten. Published records stay in the ledger, but
can no longer be linked to a person.

Backups and copies of the data directory still hold the entries, so destroy those too. SSDs and file system snapshots
may retain the old encrypted bytes for a while.`,
		Example: `  pyvnode vault forget 6f1c0c1e-0d5c-4b67-9d0e-0c1f2a3b4c5d
  pyvnode vault forget --ballot 2b3c5d…`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if (len(args) > 0) == (ballot != "") || len(args) > maxForgotten {
				return terminal.UsageError(fmt.Sprintf("want 1 to %d IDs, or --ballot", maxForgotten), "usage: "+cmd.UseLine())
			}
			var ids []uuid.UUID
			for _, arg := range args {
				id, err := parseEntryID(arg)
				if err != nil {
					return err
				}
				ids = append(ids, id)
			}
			if err := vault.CheckBallot(ballot); err != nil {
				return err
			}
			aliases := aliasesOf(cmd.Context(), a, ballot)
			return a.WithVault(cmd.Context(), &key, func(v *vault.Vault) error { return forget(cmd.Context(), a, v, aliases, ids) })
		},
	}
	key.AddFlags(cmd.Flags())
	cmd.Flags().StringVar(&ballot, "ballot", "", "all entries for this ballot or book, by its content ID")
	return cmd
}

func forget(ctx context.Context, a *cli.App, v *vault.Vault, aliases []string, ids []uuid.UUID) error {
	ballot := aliases[len(aliases)-1]
	if ballot != "" {
		for e, err := range v.Of(aliases...) {
			if err != nil {
				return err
			}
			ids = append(ids, e.ID)
		}
		if len(ids) == 0 {
			return vault.ErrNoEntry
		}
	}
	overwritten, err := operations.ForgetPeople.Run(ctx, a.Caller(), v, operations.Erasure{Ballot: ballot, IDs: ids})
	if err != nil {
		return err
	}
	n := len(ids)
	warnOfOldCopies(a, overwritten)
	return printVault(a, vaultStatus{Status: "forgotten", Entries: &n, Overwritten: &overwritten}, "forgot "+problem.Plural(n, "entry", "entries"))
}
