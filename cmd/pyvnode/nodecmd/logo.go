package nodecmd

import (
	"os"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/core/operations"
	"pyvnode/node/services/serviceops"
)

func newLogoCmd(a *cli.App) *cobra.Command {
	return cli.Group("logo", "Put the organisation's logo on pages and letters",
		newLogoSetCmd(a), newLogoRemoveCmd(a),
	)
}

func newLogoSetCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "set FILE",
		Short: "Set the logo",
		Long: `Reads a PNG, JPEG or GIF image of up to 8 MB and 8 million pixels, and stores it in the data directory as a PNG of at
most 512 by 512 pixels. A running node shows it at once.`,
		Example: `  pyvnode logo set society.png`,
		Args:    terminal.Arguments(cobra.ExactArgs(1)),
		PreRunE: a.RequireData,
		RunE: func(cmd *cobra.Command, args []string) error {
			file, err := os.Open(args[0])
			if err != nil {
				return err
			}
			defer func() { _ = file.Close() }()
			if err := serviceops.SetLogo.Do(cmd.Context(), a.Caller(), a.Config.Data(), file); err != nil {
				return err
			}
			return printLogoChange(a, "logo-set", "the logo is set")
		},
	}
}

func newLogoRemoveCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:     "remove",
		Short:   "Remove the logo",
		Long:    `Removes the logo, if there is one. Pages then show the first letter of the organisation's name.`,
		Example: `  pyvnode logo remove`,
		Args:    terminal.Arguments(cobra.NoArgs),
		PreRunE: a.RequireData,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := serviceops.RemoveLogo.Do(cmd.Context(), a.Caller(), a.Config.Data(), operations.None{}); err != nil {
				return err
			}
			return printLogoChange(a, "logo-removed", "the logo is removed")
		},
	}
}

func printLogoChange(a *cli.App, status, text string) error {
	result := struct {
		Status string `json:"status"`
	}{status}
	return a.Say(result, "%s", text)
}
