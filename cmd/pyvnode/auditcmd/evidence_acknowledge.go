package auditcmd

import (
	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/records"
)

func newEvidenceAcknowledgeCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "acknowledge ORIGIN|ID",
		Short: "Stop the alerts about evidence that you have looked into",
		Long: `Records that you have looked into a piece of evidence. It then no longer fails "pyvnode audit", and "pyvnode doctor"
and the metrics no longer warn of it. Audits still list it, and the log stays frozen.

The acknowledgement applies only to this data directory. New evidence raises the alert again, and so does this fork if
cosigners turn out to have backed another branch of it.`,
		Example: `  pyvnode evidence acknowledge 8f44519264e7`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithReader(cmd.Context(), func(r *records.Reader) error {
				f, err := operations.AcknowledgeEvidence.Run(cmd.Context(), a.Caller(), r, args[0])
				if err != nil {
					return err
				}

				return a.Say(f, "acknowledged evidence %s against %s", f.ID.Short(), accused(f))
			})
		},
	}
}
