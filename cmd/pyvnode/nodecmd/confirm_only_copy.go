package nodecmd

import (
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/localapi"
	"pyvnode/p2p/netstatus"
)

const onlyCopyRisk = `If another copy of this node has written since this one last ran, writing here forks the node's log, and
the other parties reject its key for good. Do not confirm on a replaced computer, in a copied data
directory or after rolling back a disk. New records exist only here until another node is back.`

const pausedRisk = `After a restore or a copy, confirm only if no other copy runs and no offline node can have newer records, not
even a reader or a party that joined later. Otherwise writing here forks the node's log, which is then frozen for good.`

func newConfirmOnlyCopyCmd(a *cli.App) *cobra.Command {
	var yes bool
	var in operations.OnlyCopy
	cmd := &cobra.Command{
		Use:   "confirm-only-copy",
		Short: "Let the running node write while other parties are offline",
		Long: `After a start, a node writes nothing until a peer has confirmed that its log is up to date. This command
ends the wait, until the next start. A node that was restored or copied, or that has a twin, waits for all
parties. It needs an answer from at least one peer, if it has any, before you can end that wait. On a terminal the
command asks first.

It refuses while the node's log lacks entries that it once had; see "pyvnode rebuild --help". It also refuses once
a peer has shown a different entry of the log, even after a restart. A network's only party that has admitted
observers must first get its newest records back from them, and then give --observers-asked.

` + onlyCopyRisk + "\n\n" + pausedRisk,
		Example: `  pyvnode confirm-only-copy`,
		Args:    terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			ctx := cmd.Context()
			return a.WithClient(ctx, func(c *localapi.Client) error {
				s, err := c.Status(ctx)
				if err != nil {
					return err
				}
				if s.Confirmable {
					risk := onlyCopyRisk
					if s.Paused != "" {
						a.Talk("The node is waiting: %s.", s.SigningWhy)
						risk = pausedRisk
					}
					a.Talk("%s", strings.ReplaceAll(risk, "\n", " "))
					if !yes && a.CanAsk() {
						if sure, err := a.Asker().Yes(ctx, "Is this the only copy of the node?"); err != nil || !sure {
							return err
						}
					}
				}

				if err := c.ConfirmOnlyCopy(ctx, in); err != nil {
					return err
				}
				result := map[string]netstatus.SigningState{"signing": netstatus.SigningReady}
				return a.Say(result, "The node can write.")
			})
		},
	}
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask for confirmation")
	cmd.Flags().BoolVar(&in.ObserversAsked, "observers-asked", false, "each observer has returned their records, or no longer has a copy")
	return cmd
}
