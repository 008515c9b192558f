package nodecmd

import (
	"cmp"
	"io"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/base/text/qr"
	"pyvnode/node/core/health"
	"pyvnode/node/frontend/localapi"
)

func newInviteCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "invite",
		Short: "Show how others can join the network through this node",
		Long: `Prints the running node's address, the network's fingerprint and the command for joining, with a QR code on a
terminal. None of it is secret. Confirm the fingerprint separately, for example by phone, because it authenticates the
genesis document.`,
		Example: `  pyvnode invite`,
		Args:    terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *localapi.Client) error {
				s, err := c.Status(cmd.Context())
				if err != nil {
					return err
				}

				invitation := s.InviteObserver()
				if tunnel := s.TunnelAddr(); tunnel != "" && tunnel != invitation.Address {
					a.Talk("An observer who cannot reach this address can use the public one instead: --from %s", tunnel)
				}
				return printInvitation(a, invitation)
			})
		},
	}
}

const loopbackNote = "Only this machine can reach this node: run it with --listen and an address that others can reach."

func printInvitation(a *cli.App, i health.Invitation) error {
	if a.JSON() {
		return terminal.PrintJSON(a.Stdout, i)
	}
	if i.Nearby {
		a.Talk(loopbackNote)
	}
	err := a.Buffered(func(w io.Writer) error {
		err := terminal.Pairs(w, [2]string{"name", i.Name}, [2]string{"network", cmp.Or(i.Fingerprint, i.Network).String()}, [2]string{"address", i.Address}, [2]string{"to join"})
		if err != nil {
			return err
		}
		return terminal.PrintLine(w, "%s", i.Command) // never wrapped, because it is pasted into a shell
	})
	if err != nil || !terminal.IsTerminal(a.Stdout) {
		return err
	}
	modules, err := qr.Modules(i.Command)
	if err != nil {
		return err
	}
	_, err = io.WriteString(a.Stdout, "\n"+terminal.QRText(modules))
	return err
}
