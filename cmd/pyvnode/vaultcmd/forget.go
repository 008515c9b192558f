package vaultcmd

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/google/uuid"
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/privacy"
	"pyvnode/node/core/records"
	"pyvnode/node/services/serviceops"
)

// maxForgotten is the number of IDs that fit in one journal entry.
const maxForgotten = 8

func newVaultForgetCmd(a *cli.App) *cobra.Command {
	var key cli.KeySource
	var ballot string
	var members, dryRun, acceptRisk bool
	cmd := &cobra.Command{
		Use:   "forget {ID … | --ballot BALLOT | --members}",
		Short: "Destroy vault entries permanently",
		Long: `Destroys up to eight vault entries by ID, or all those of one ballot, meeting or book, with their attached
receipts, stored codes and email. Vaults that were set aside or stayed with an earlier network are included if the same
key opens them. The vault is re-encrypted with a new data key, and the old file is overwritten. Published records stay
in the ledger. Notarised files remain too, until you erase each with "pyvnode file erase".

It lists the copies that remain, such as backups. SSDs and file system snapshots may retain the old encrypted bytes for
a while.`,
		Example: `  pyvnode vault forget 6f1c0c1e-0d5c-4b67-9d0e-0c1f2a3b4c5d
  pyvnode vault forget --ballot 2b3c5d…`,
		PreRunE: a.RequireData,
		RunE: func(cmd *cobra.Command, args []string) error {
			if members {
				ballot = vault.MemberList
			}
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
			tag, err := ballotID(cmd.Context(), a, ballot)
			if err != nil {
				return err
			}
			index, err := compartments(cmd.Context(), a)
			needsLedger := tag != "" && !members && !errors.As(err, new(*records.NoLedgerError))
			if err != nil && needsLedger && !acceptRisk {
				return fmt.Errorf("nothing is erased, because only the ledger can tell whether a ballot has finished: %w", err)
			}
			if err != nil {
				a.Log.Warn("the ledger cannot be read, so entries under a ballot's or book's other IDs are not found", "error", err)
			}
			r := privacy.Request{Index: index, Tag: tag, IDs: ids, DryRun: dryRun, AcceptRisk: acceptRisk}
			return a.WithVault(cmd.Context(), &key, func(v *vault.Vault) error { return forget(cmd.Context(), a, v, r) })
		},
	}
	key.AddFlags(cmd.Flags())
	cmd.Flags().StringVar(&ballot, "ballot", "", "all vault entries for this ballot or book, by its title or content ID")
	cmd.Flags().BoolVar(&members, "members", false, "the whole member list")
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "only count what would be destroyed")
	cmd.Flags().BoolVar(&acceptRisk, "accept-risk", false, "with --ballot: although it has not finished, or the ledger cannot be read")
	cmd.MarkFlagsMutuallyExclusive("ballot", "members")
	return cmd
}

func forget(ctx context.Context, a *cli.App, v *vault.Vault, r privacy.Request) error {
	r.Stores = node.Stores.Personal(a.Config.Data())
	report, err := serviceops.ForgetPeople.Run(ctx, a.Caller(), v, serviceops.Erasure{Request: r})
	if err != nil {
		return err
	}
	for _, text := range slices.Concat(report.Warnings, report.Remaining) {
		a.Talk("%s", terminal.Printable(text))
	}
	if report.Entries == 0 && !report.Elsewhere {
		return vault.ErrNoEntry
	}
	if report.Entries == 0 {
		a.Talk("The vault has no such entries. This erases only card files, stored codes, the agenda and copies of the vault.")
	}

	status := vaultStatus{Status: "checked", Entries: &report.Entries, Warnings: report.Warnings, Remaining: report.Remaining}
	entries := problem.Plural(report.Entries, "entry", "entries")
	if r.DryRun {
		return printVault(a, status, fmt.Sprintf("would forget %s, of %s and %s", entries,
			problem.Plural(report.People, "person", "people"), problem.Plural(report.Receipts, "receipt", "receipts")))
	}
	status.Status, status.Overwritten = "forgotten", &report.Overwritten
	warnOfOldCopies(a, report.Overwritten)
	return printVault(a, status, "forgot "+entries)
}
