package nodecmd

import (
	"io"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/health"
	"pyvnode/node/localapi"
)

func newDoctorCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "doctor",
		Short: "Show what is wrong with the running node, and how to fix it",
		Long: `Lists the running node's warnings and how to fix them, the most serious first. The console shows the
same list. The exit code is 1 if there are any.`,
		Example: `  pyvnode doctor`,
		Args:    terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *localapi.Client) error {
				s, err := c.Status(cmd.Context())
				if err != nil {
					return err
				}
				*s = s.With(cli.CommandOf)
				if err := a.Buffered(func(w io.Writer) error { return printWarnings(a, w, s) }); err != nil {
					return err
				}
				return health.WarningsError(s.Warnings)
			})
		},
	}
}

func printWarnings(a *cli.App, w io.Writer, s *health.Status) error {
	if a.JSON() {
		return terminal.EachJSON(w, s.Warnings)
	}
	_, sentence := s.Sentence()
	if err := terminal.PrintLine(w, "%s", sentence); err != nil {
		return err
	}
	for _, row := range routeRows(s) {
		if row[0] == "route" {
			if err := terminal.Indented(w, row[1]); err != nil {
				return err
			}
		}
	}
	for _, one := range s.Warnings {
		sign := "!"
		if one.Grave {
			sign = "✗"
		}
		if err := terminal.PrintLine(w, "%s %s", sign, one.Message); err != nil {
			return err
		}
		if err := terminal.Indented(w, one.Hint); err != nil {
			return err
		}
	}
	return nil
}
