package nodecmd

import (
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/base/settings"
	"pyvnode/node/frontend/localapi"
)

func newLogLevelCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "loglevel [PART=LEVEL …]",
		Short: "Show or set the log levels of the running node",
		Long: `Shows the log level of each part of the running node, or sets it until the node stops. LEVEL without PART= applies to
all parts. Parts are ` + strings.Join(settings.LogParts(), ", ") + `; levels are debug, info, warn, error.`,
		Example: `  pyvnode loglevel
  pyvnode loglevel p2p=debug store=warn`,
		Args: terminal.Arguments(cobra.ArbitraryArgs),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *localapi.Client) error {
				var levels map[string]string
				var err error
				if len(args) == 0 {
					levels, err = c.Levels(cmd.Context())
				} else {
					levels, err = c.SetLevels(cmd.Context(), args...)
				}
				if err != nil {
					return err
				}
				var rows [][2]string
				for _, part := range slices.Sorted(maps.Keys(levels)) {
					rows = append(rows, [2]string{part, levels[part]})
				}
				return a.Show(levels, rows...)
			})
		},
	}
}
