package networkcmd

import (
	"context"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/localapi"
)

// withdrawFlags selects what "network withdraw" takes back. Without flags, that is the proposal.
type withdrawFlags struct {
	answer     bool
	force      bool
	invitation string
}

func newNetworkWithdrawCmd(a *cli.App) *cobra.Command {
	var f withdrawFlags
	cmd := &cobra.Command{
		Use:   "withdraw",
		Short: "Withdraw this party's proposal, an invitation, or its answer to one",
		Long: `Withdraws this party's pending proposal permanently, so that the others can approve another one. It is
possible until the change is under way.

With --answer, it withdraws this node's answer to an invitation instead, so that the node can store records or choose
another network. The inviting node is told, and drops the answer. The command fails if that node cannot be reached, or
has already proposed or added this party. Add --force only once the inviting party knows that this node will not join.`,
		Example: `  pyvnode network withdraw
  pyvnode network withdraw --answer
  pyvnode network withdraw --invitation "Oak Praty"`,
		Args: terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			namesInvitation := cmd.Flags().Changed("invitation")
			switch {
			case f.answer && namesInvitation:
				return terminal.UsageError("--answer cannot be used with --invitation", "give only one of them")
			case f.force && !f.answer:
				return terminal.UsageError("--force requires --answer", terminal.HelpHint(cmd))
			}

			return a.WithClient(cmd.Context(), func(c *localapi.Client) error {
				switch {
				case f.answer:
					return withdrawAnswer(cmd.Context(), a, c, f.force)
				case namesInvitation:
					return withdrawInvitation(cmd.Context(), a, c, f.invitation)
				}
				p, err := localapi.Call(cmd.Context(), c, operations.WithdrawChange, operations.None{}, nil)
				if err != nil {
					return err
				}
				return printProposal(a, p)
			})
		},
	}
	cmd.Flags().BoolVar(&f.answer, "answer", false, "withdraw this node's answer to an invitation")
	cmd.Flags().BoolVar(&f.force, "force", false, "withdraw the answer even if the inviting party may still count on it")
	cmd.Flags().StringVar(&f.invitation, "invitation", "", "withdraw the invitation of this party")
	return cmd
}

func withdrawAnswer(ctx context.Context, a *cli.App, c *localapi.Client, force bool) error {
	if _, err := localapi.Call(ctx, c, operations.WithdrawAnswer, force, nil); err != nil {
		return err
	}
	a.Talk("The answer is withdrawn.")
	return nil
}

func withdrawInvitation(ctx context.Context, a *cli.App, c *localapi.Client, party string) error {
	if _, err := localapi.Call(ctx, c, operations.UninviteParty, party, nil); err != nil {
		return err
	}
	a.Talk("The invitation is withdrawn. If %s has answered it, tell them to withdraw their answer.", terminal.Printable(party))
	return nil
}
